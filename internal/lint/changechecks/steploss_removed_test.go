package changechecks_test

import (
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// A Kustomization may or may not apply the commit before its parent deletes it. Its deletion prunes every object that
// lacks the annotation "prune: disabled" at that moment. So a claim is safe only if it has the annotation both before
// and after the commit.
func TestARemovedKustomizationDeletesAClaimThatEitherRevisionLeavesUnprotected(t *testing.T) {
	removedApps := Removed(Kustomization{Name: "apps", Path: "./apps", Spec: "prune: true"}.YAML())

	RunCases(t, []Case{
		{
			Name: "refuses the removal even if another Kustomization is not built",
			Files: FluxApps{Manifests: dataClaim}.Files().With(Files{
				"clusters/prod/apps.yaml": removedApps,
				"clusters/prod/blog.yaml": Kustomization{
					Name: "blog",
					Path: "./blog",
					Spec: "prune: true",
				}.YAML(),
				// The folder moves away from the path of blog.
				Changed("blog/all.yaml", "moved/all.yaml"): EmptyConfigMap("blog"),
			}),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss", "warning NotBuilt"},
		},
		{
			Name: "refuses the removal if the claim loses its annotation in the same commit",
			Files: FluxApps{
				Manifests: Claim{
					Name:      "data",
					Namespace: "web",
					Metadata:  Removed(annotations(fluxPruneDisabled)),
				}.YAML(),
			}.Files().With(Files{
				"clusters/prod/apps.yaml": removedApps,
			}),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantOutput:   "removes the setting that keeps it",
		},
		{
			Name: "refuses the removal if the claim gets its annotation in the same commit",
			Files: FluxApps{
				Manifests: Claim{
					Name:      "data",
					Namespace: "web",
					Metadata:  Added(annotations(fluxPruneDisabled)),
				}.YAML(),
			}.Files().With(Files{
				"clusters/prod/apps.yaml": removedApps,
			}),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantMatch:    "nothing ensures that .* applies the new setting",
		},
	})
}
