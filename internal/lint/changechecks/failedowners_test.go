package changechecks_test

import (
	"strings"
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// An owner whose build fails prunes nothing, so the failure is reported and no loss.
func TestAFailedBuildDeletesNothing(t *testing.T) {
	kustomizationFile := Files{"apps/kustomization.yaml": "resources: [all.yaml]"}
	removeAPIVersion := func(manifest string) string {
		return strings.Replace(manifest, "apiVersion: v1\n", Removed("apiVersion: v1\n"), 1)
	}

	// removeVariables removes the ConfigMap that gives a claim its name.
	removeVariables := func(referenceOptions string) Files {
		return FluxApps{
			Spec: "prune: true, postBuild: {substituteFrom: [{kind: ConfigMap, name: env, " + referenceOptions +
				"}]}",
			Manifests: Claim{Name: "'${env:=dev}'", Namespace: "web"}.YAML(),
		}.Files().With(Files{
			"clusters/prod/env.yaml": Removed(ConfigMap{
				Name:      "env",
				Namespace: "flux-system",
				Data:      "env: prod",
			}.YAML()),
		})
	}

	RunCases(t, []Case{
		{
			Name: "reports no loss if a claim loses its apiVersion",
			Files: FluxApps{Spec: "prune: true", Manifests: removeAPIVersion(dataClaim)}.Files().With(
				kustomizationFile,
			),
			WantExitCode: 1,
			WantFindings: []string{"error ManifestInvalid"},
			WantOutput:   "apiVersion: must be set",
		},
		{
			Name: "reports no loss if another object loses its apiVersion",
			Files: FluxApps{
				Spec:      "prune: true",
				Manifests: dataClaim + removeAPIVersion(EmptyConfigMap("a")),
			}.Files().With(kustomizationFile),
			WantExitCode: 1,
			WantFindings: []string{"error ManifestInvalid"},
		},
		{
			Name:         "reports no loss if a claim loses its apiVersion under Argo CD",
			Files:        ArgoApps{Manifests: EmptyConfigMap("a") + removeAPIVersion(dataClaim)}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error ManifestInvalid"},
		},
		{
			Name: "reports no loss if a new kustomization lists a missing file",
			Files: FluxApps{Spec: "prune: true", Manifests: dataClaim}.Files().With(Files{
				"apps/kustomization.yaml": Added("resources: [gone.yaml]"),
			}),
			WantExitCode: 1,
			WantFindings: []string{"error ManifestInvalid"},
			WantOutput:   `resource "gone.yaml" not found`,
		},
		{
			Name: "reports no loss if a moved file is still listed",
			Files: TwoKustomizations{}.Files().With(Files{
				"a/kustomization.yaml":                  "resources: [all.yaml, claim.yaml]",
				Changed("a/claim.yaml", "b/claim.yaml"): dataClaim,
			}),
			WantExitCode: 1,
			WantFindings: []string{"error ManifestInvalid"},
			WantOutput:   `resource "claim.yaml" not found`,
		},
		{
			Name:         "only warns of the loss if the removed variables are required",
			Files:        removeVariables(""),
			WantExitCode: 1,
			WantFindings: []string{"warning DataLoss", "error ReferenceMissing"},
			WantOutput:   "unless the removal of ConfigMap flux-system/env stops",
		},
		{
			Name:         "reports the loss if the removed variables are optional",
			Files:        removeVariables("optional: true"),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
		},
	})
}
