package cli_test

import (
	"maps"
	"path"
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/cli"
)

// Unless they are decrypted first, two env files both have the key sops_mac, and a patch has no readable kind.
// Flux decrypts them only with spec.decryption, and Argo CD only through a plugin. A build that must fail gives
// ExitFaults; one that cannot be checked without the key gives ExitFailure.
func TestEncryptedInputsFailABuildThatNothingDecrypts(t *testing.T) {
	const (
		metadata    = "sops_mac=" + ciphertext + "\nsops_version=3.9.1\n"
		twoEnvFiles = "secretGenerator: [{name: login, namespace: default, envs: [a.env, b.env]}]"
		patch       = "patches: [{path: patch.yaml}]"
		legacyPatch = "patchesStrategicMerge: [patch.yaml]"

		repeatedKey  = "error: .*illegally repeats the key `sops_mac`"
		notChecked   = "not checked: kind encrypted"
		notDecrypted = "patch.yaml:1:1: error: .*is not decrypted"
	)
	argoCDWithSource := func(source string) repoFiles {
		return repoFiles{"argo/a.yaml": `apiVersion: argoproj.io/v1alpha1
kind: Application
metadata: {name: a, namespace: argocd}
spec:
  project: default
  destination: {name: in-cluster, namespace: default}
  source: {repoURL: 'https://git.example.com/fleet.git', path: apps` + source + "}\n"}
	}

	plainArgoCD := argoCDWithSource("")
	sidecar := repoFiles{"install/values.yaml": "configs: {cmp: {plugins: {sops: {discover: {fileName: '*.env'}}}}}\n"}

	tests := []struct {
		name          string
		applier       repoFiles
		kustomization string
		wantExitCode  int
		wantOutput    outputCheck
	}{
		{
			name:          "env files fail under Flux without decryption",
			applier:       fluxApplyingApps("prod"),
			kustomization: twoEnvFiles,
			wantExitCode:  cli.ExitFaults,
			wantOutput:    matches(repeatedKey),
		},
		{
			name:          "env files pass if Flux decrypts them",
			applier:       fluxApplyingApps("prod", sopsDecryption),
			kustomization: twoEnvFiles,
			wantExitCode:  cli.ExitOK,
			wantOutput:    doesNotMatch("sops_mac"),
		},
		{
			name:          "env files fail under Argo CD",
			applier:       plainArgoCD,
			kustomization: twoEnvFiles,
			wantExitCode:  cli.ExitFaults,
			wantOutput:    matches(repeatedKey),
		},
		{
			name:          "env files are not checked under a plugin",
			applier:       argoCDWithSource(", plugin: {name: sops}"),
			kustomization: twoEnvFiles,
			wantExitCode:  cli.ExitFailure,
			wantOutput:    doesNotMatch("sops_mac"),
		},
		{
			name:          "env files are not checked beside KSOPS",
			applier:       plainArgoCD,
			kustomization: twoEnvFiles + "\ngenerators: [ksops.yaml]",
			wantExitCode:  cli.ExitFailure,
			wantOutput:    doesNotMatch("sops_mac"),
		},
		{
			name:          "env files pass if a sidecar may decrypt them",
			applier:       plainArgoCD.with(sidecar),
			kustomization: twoEnvFiles,
			wantExitCode:  cli.ExitOK,
			wantOutput:    doesNotMatch("sops_mac"),
		},
		{
			name:          "env files pass if nothing applies them",
			applier:       repoFiles{},
			kustomization: twoEnvFiles,
			wantExitCode:  cli.ExitOK,
			wantOutput:    doesNotMatch("sops_mac"),
		},
		{
			name:          "a patch fails under Flux without decryption",
			applier:       fluxApplyingApps("prod"),
			kustomization: patch,
			wantExitCode:  cli.ExitFaults,
			wantOutput:    matches(notDecrypted + ".*spec.decryption"),
		},
		{
			name:          "a patch is not checked while suspended",
			applier:       fluxApplyingApps("prod", "suspend: true"),
			kustomization: patch,
			wantExitCode:  cli.ExitFailure,
			wantOutput:    matches(notChecked),
		},
		{
			name:          "a patch fails in patchesStrategicMerge despite decryption",
			applier:       fluxApplyingApps("prod", sopsDecryption),
			kustomization: legacyPatch,
			wantExitCode:  cli.ExitFaults,
			wantOutput:    matches(notDecrypted + ".*list it under patches"),
		},
		{
			name:          "a patch fails under Argo CD",
			applier:       plainArgoCD,
			kustomization: patch,
			wantExitCode:  cli.ExitFaults,
			wantOutput:    matches(notDecrypted),
		},
		{
			name:          "a patch is not checked if nothing applies it",
			applier:       repoFiles{},
			kustomization: patch,
			wantExitCode:  cli.ExitFailure,
			wantOutput:    matches(notChecked),
		},
		{
			name:          "a patch fails in one cluster and is not checked in the one that decrypts",
			applier:       fluxApplyingApps("prod").with(fluxApplyingApps("test", sopsDecryption)),
			kustomization: patch,
			wantExitCode:  cli.ExitFaults,
			wantOutput:    matches(notChecked),
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			files := tt.applier.with(filesNamedBy(tt.kustomization)).with(repoFiles{
				"apps/kustomization.yaml": "resources: [a.yaml]\n" + tt.kustomization,
				"apps/a.yaml":             configMapInDefault("a"),
				"apps/a.env":              "a=" + ciphertext + "\n" + metadata,
				"apps/b.env":              "b=" + ciphertext + "\n" + metadata,
			})

			files.expectRun(t, "validate .", tt.wantExitCode, tt.wantOutput, doesNotMatch(`ENC\[`))
		})
	}
}

// filesNamedBy returns the patch and the generator that a kustomization file names.
func filesNamedBy(kustomization string) repoFiles {
	files := repoFiles{
		"apps/patch.yaml": fullyEncryptedManifest,
		"apps/ksops.yaml": "apiVersion: viaduct.ai/v1\nkind: ksops\nmetadata: {name: a}\n",
	}

	maps.DeleteFunc(files, func(name, _ string) bool { return !strings.Contains(kustomization, path.Base(name)) })
	return files
}
