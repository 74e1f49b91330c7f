package cli_test

import (
	"testing"

	"github.com/portcullis-operator/portcullis/internal/cli"
)

// The chart requires a password that the release lacks. That is only a warning if the encrypted patch in apps/a could
// set it.
// The patch's kind and name are encrypted, so only its keys and its folder show what it may target. With the warning,
// the release is not checked (ExitFailure).
func TestAnEncryptedPatchMaySetTheValuesOfARelease(t *testing.T) {
	const patchWithValues = "spec: {values: {password: '" + ciphertext + "'}}\n"
	const patchWarning = "warning: .*encrypted patch apps/a/patch.yaml"
	const renderError = "error: .*RenderFailed"

	tests := []struct {
		name          string
		patch         string
		releaseFolder string
		wantExitCode  int
		wantOutput    outputCheck
	}{
		{
			name:          "warns if the patch has values",
			patch:         patchWithValues,
			releaseFolder: "a",
			wantExitCode:  cli.ExitFailure,
			wantOutput:    matches(patchWarning),
		},
		{
			name:          "fails if the release is in another folder",
			patch:         patchWithValues,
			releaseFolder: "b",
			wantExitCode:  cli.ExitFaults,
			wantOutput:    matches(renderError),
		},
		{
			name:          "fails if the patch is for a Secret",
			patch:         "stringData: {a: '" + ciphertext + "'}\n",
			releaseFolder: "a",
			wantExitCode:  cli.ExitFaults,
			wantOutput:    matches(renderError),
		},
		{
			name:          "fails if the patch has no spec",
			patch:         "imagePullSecrets: [{name: '" + ciphertext + "'}]\n",
			releaseFolder: "a",
			wantExitCode:  cli.ExitFaults,
			wantOutput:    matches(renderError),
		},
		{
			name:          "fails if the patch has the spec of another kind",
			patch:         "spec: {host: '" + ciphertext + "'}\n",
			releaseFolder: "a",
			wantExitCode:  cli.ExitFaults,
			wantOutput:    matches(renderError),
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			files := webChart().with(fluxApplyingApps("prod", sopsDecryption)).with(repoFiles{
				"web/templates/password.yaml": `# {{ required "a password is needed" .Values.password }}`,
				"apps/kustomization.yaml":     "resources: [a, b]",
				"apps/a/patch.yaml":           fullyEncryptedManifest + tt.patch,
				"apps/a/kustomization.yaml":   "resources: [all.yaml]\npatches: [{path: patch.yaml}]",
				"apps/b/kustomization.yaml":   "resources: [all.yaml]",
				"apps/a/all.yaml":             configMapInDefault("a"),
				"apps/b/all.yaml":             configMapInDefault("b"),
			})
			files["apps/"+tt.releaseFolder+"/all.yaml"] = webHelmRelease()

			files.expectRun(t, "validate .", tt.wantExitCode, tt.wantOutput)

			// No value can repair a template that does not parse.
			files["web/templates/password.yaml"] = "{{ nope }}"
			files.expectRun(t, "validate .", cli.ExitFaults, matches(renderError))
		})
	}
}

// The change turns persist off, so Helm deletes the claim. The encrypted patch sets only a token.
func TestDataLossStaysAnErrorBesideAnEncryptedPatch(t *testing.T) {
	unchanged := webChart().with(fluxApplyingApps("prod", sopsDecryption)).with(repoFiles{
		"web/templates/claim.yaml": `{{ if .Values.persist }}
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: data}
spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
{{ end }}
`,
		"apps/kustomization.yaml": "resources: [all.yaml]\npatches: [{path: patch.yaml}]",
		"apps/patch.yaml":         fullyEncryptedManifest + "spec: {values: {token: '" + ciphertext + "'}}\n",
	})
	before := unchanged.with(repoFiles{"apps/all.yaml": webHelmRelease("values: {persist: true}")})
	after := unchanged.with(repoFiles{"apps/all.yaml": webHelmRelease("values: {persist: false}")})

	oldAndNew(before, after).expectRun(t, "validate --base old new", cli.ExitFaults, matches("error: .*DataLoss"))
}
