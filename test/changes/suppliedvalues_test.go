package changes_test

import (
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// The chart requires api.key. An encrypted Secret sets only the value that its targetPath names.
func TestARequiredValueMayComeFromAnEncryptedSecret(t *testing.T) {
	secretWithTargetPath := func(path string) Files {
		secret := Object{
			Kind:      "Secret",
			Name:      "login",
			Namespace: "web",
			Body: `stringData: {key: 'ENC[AES256_GCM,data:YQ==,iv:YQ==,tag:YQ==,type:str]'}
sops: {version: 3.9.0, mac: a}`,
		}.YAML()
		from := "valuesFrom: [{kind: Secret, name: login, valuesKey: key, targetPath: " + path + "}]"
		return FluxRelease{
			Template: ConfigMap{Data: `key: {{ required "set api.key" .Values.api.key }} `}.YAML(),
			Spec:     from,
		}.Files().With(Files{
			"charts/web/values.yaml": "api: {key: '', user: ''}\n",
			"clusters/prod/apps.yaml": Namespace("web") +
				Kustomization{Name: "apps", Path: "./apps", Spec: "prune: true, decryption: {provider: sops}"}.YAML(),
			"apps/login.yaml": secret,
		})
	}

	runCasesWithoutBase(t, []Case{
		{
			Name:      "renders if the Secret sets the required value",
			Files:     secretWithTargetPath("api.key"),
			WantMatch: "0 skipped\n",
		},
		{
			Name:         "fails if the Secret sets another value",
			Files:        secretWithTargetPath("api.user"),
			WantExitCode: 1,
			WantFindings: []string{"error RenderFailed"},
			WantOutput:   "set api.key",
		},
	})
}

// Only the parent defines ZONE. It substitutes the whole manifest of its child, including the child's patches.
func TestAParentReplacesTheVariablesInAPatchOfItsChild(t *testing.T) {
	const sealed = "spec: {encryptedData: {ZONE: AgB4}}"
	childPatchWith := func(value string) Files {
		operations := `[{"op": "add", "path": "/data/zone", "value": "` + value + `"}]`
		patch := "patches: [{target: {kind: ConfigMap}, patch: '" + operations + "'}]"

		return Files{
			"clusters/prod/sync.yaml": FluxBootstrap("prod") + Namespace("web") +
				Object{
					APIVersion: "bitnami.com/v1alpha1",
					Kind:       "SealedSecret",
					Name:       "settings",
					Namespace:  "flux-system",
					Body:       sealed,
				}.YAML() +
				Kustomization{
					Name: "parent",
					Path: "./parent",
					Spec: "prune: true, postBuild: {substituteFrom: [{kind: Secret, name: settings}]}",
				}.YAML(),
			"parent/child.yaml": Kustomization{
				Name: "child",
				Path: "./child",
				Spec: "prune: true, postBuild: {substitute: {a: b}}, " + patch,
			}.YAML(),
			"child/all.yaml": ConfigMap{Name: "a", Namespace: "web", Data: "a: b"}.YAML(),
		}
	}

	runCasesWithoutBase(t, []Case{
		{
			Name:  "accepts a variable of the parent",
			Files: childPatchWith("${ZONE}"),
		},
		{
			Name:         "warns of an escaped variable, which is left to the child",
			Files:        childPatchWith("$${ZONE}"),
			WantFindings: []string{"warning ManifestInvalid"},
		},
	})
}

// A plugin of Argo CD may replace a reference such as <path:...> after rendering. Flux has no such plugins.
func TestAReferenceForASecretsPluginIsValidOnlyUnderArgoCD(t *testing.T) {
	ingress := Object{
		APIVersion: "networking.k8s.io/v1",
		Kind:       "Ingress",
		Name:       "web",
		Body:       "spec: {rules: [{host: '{{ .Values.host }}'}]}",
	}.YAML()
	invalid := Case{WantExitCode: 1, WantFindings: []string{"error ObjectInvalid"}}
	valid := Case{WantExitCode: 0}

	tests := []struct {
		host            string
		wantUnderArgoCD Case
	}{
		{host: "<path:kv/web#host>", wantUnderArgoCD: valid},
		{host: "a.<secret:domain>", wantUnderArgoCD: valid},
		{host: "<vault:web~host>", wantUnderArgoCD: valid},
		{host: "a.<domain>", wantUnderArgoCD: invalid},
	}
	for _, tt := range tests {
		t.Run(tt.host+" under Argo CD", func(t *testing.T) {
			files := ArgoRelease{Template: ingress}.Files()
			files["charts/web/values.yaml"] = "host: " + tt.host + "\n"

			output, exitCode := runWithoutBase(t, files, "validate", ".")

			tt.wantUnderArgoCD.CheckResult(t, output, exitCode)
		})
		t.Run(tt.host+" under Flux", func(t *testing.T) {
			files := FluxRelease{Template: ingress, Spec: "values: {host: '" + tt.host + "'}"}.Files()

			output, exitCode := runWithoutBase(t, files, "validate", ".")

			invalid.CheckResult(t, output, exitCode)
		})
	}
}
