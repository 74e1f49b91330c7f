package cli_test

import (
	"testing"

	"github.com/portcullis-operator/portcullis/internal/cli"
)

// fullyEncryptedManifest is a manifest in which SOPS has encrypted every value, even the kind.
const fullyEncryptedManifest = `apiVersion: ` + ciphertext + `
kind: ` + ciphertext + `
metadata:
  name: ` + ciphertext + `
sops:
  mac: ` + ciphertext + `
  unencrypted_suffix: _unencrypted
`

// Without the key, such a manifest cannot be checked (ExitFailure). It is an error (ExitFaults) only if Flux must fail
// on it: because nothing decrypts it, or because Kustomize edits it first.
func TestAnEncryptedKindIsNotCheckedIfFluxDecryptsIt(t *testing.T) {
	const (
		asResource = "resources: [a.yaml, secret.yaml]"
		notChecked = `^not checked: kind encrypted with SOPS \(1\): apps/secret.yaml`
	)

	tests := []struct {
		name          string
		cluster       repoFiles
		kustomization string
		wantExitCode  int
		wantOutput    outputCheck
	}{
		{
			name:          "does not check a resource",
			cluster:       fluxApplyingApps("prod", sopsDecryption),
			kustomization: asResource,
			wantExitCode:  cli.ExitFailure,
			wantOutput:    matches(notChecked),
		},
		{
			name:          "does not check a patch",
			cluster:       fluxApplyingApps("prod", sopsDecryption),
			kustomization: "resources: [a.yaml]\npatches: [{path: secret.yaml}]",
			wantExitCode:  cli.ExitFailure,
			wantOutput:    matches(notChecked),
		},
		{
			name:          "fails without decryption",
			cluster:       fluxApplyingApps("prod"),
			kustomization: asResource,
			wantExitCode:  cli.ExitFaults,
			wantOutput:    matches("error: .*set spec.decryption"),
		},
		{
			name:          "does not check it while suspended",
			cluster:       fluxApplyingApps("prod", "suspend: true"),
			kustomization: asResource,
			wantExitCode:  cli.ExitFailure,
			wantOutput:    matches(notChecked),
		},
		{
			name:          "fails if Kustomize adds a plain label",
			cluster:       fluxApplyingApps("prod", sopsDecryption),
			kustomization: asResource + "\nlabels: [{pairs: {a: b}}]",
			wantExitCode:  cli.ExitFaults,
			wantOutput:    matches("error: .*metadata.labels.a is a plain"),
		},
		{
			name:          "fails if Kustomize sets a namespace",
			cluster:       fluxApplyingApps("prod", sopsDecryption),
			kustomization: asResource + "\nnamespace: default",
			wantExitCode:  cli.ExitFaults,
			wantOutput:    matches("error: .*kustomize build failed"),
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			files := tt.cluster.with(repoFiles{
				"apps/kustomization.yaml": tt.kustomization,
				"apps/a.yaml":             configMapInDefault("a"),
				"apps/secret.yaml":        fullyEncryptedManifest,
			})

			files.expectRun(t, "validate .", tt.wantExitCode, tt.wantOutput, doesNotMatch(`ENC\[`))
		})
	}

	t.Run("does not check it if nothing applies it", func(t *testing.T) {
		files := repoFiles{
			"apps/kustomization.yaml": "resources: [secret.yaml]",
			"apps/secret.yaml":        fullyEncryptedManifest,
		}

		files.expectRun(t, "validate .", cli.ExitFailure, matches(notChecked))
	})
}

// The change removes the PersistentVolumeClaim data from a folder that Flux prunes.
func TestAnEncryptedKindHidesNoDeletionBesideIt(t *testing.T) {
	after := fluxApplyingApps("prod", sopsDecryption).with(repoFiles{"apps/secret.yaml": fullyEncryptedManifest})
	before := after.with(repoFiles{"apps/claim.yaml": volumeClaimYAML})

	oldAndNew(before, after).expectRun(t, "validate --base old new", cli.ExitFaults, matches("data.*DataLoss"))
}

// The base cannot be encrypted anew, so the advice about encrypted_regex would not help.
func TestRemovingAnEncryptedKindNeedsAReviewByHand(t *testing.T) {
	after := fluxApplyingApps("prod", sopsDecryption).with(repoFiles{"apps/a.yaml": configMapInDefault("a")})
	before := after.with(repoFiles{"apps/secret.yaml": fullyEncryptedManifest})

	oldAndNew(before, after).expectRun(t, "validate --base old new", cli.ExitFailure,
		matches("by hand and pass --allow-unchecked .NotCompared"),
		doesNotMatch("encrypted_regex"),
	)
}

// sopsDecryption makes a Flux Kustomization decrypt its files.
const sopsDecryption = "decryption: {provider: sops}"
