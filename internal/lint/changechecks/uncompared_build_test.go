package changechecks_test

import (
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// Without the objects of the base, nobody can tell what a change deletes. Exit code 2 says that the check is
// incomplete.
func TestAnEditOfAKustomizationThatDidNotBuildIsNotCompared(t *testing.T) {
	const notCompared = `base revision does not build.*\[NotCompared\]`
	overlay := func(kustomization string) Files {
		return FluxApps{Spec: "prune: true"}.Files().With(Files{
			"apps/kustomization.yaml": kustomization,
			"apps/claim.yaml":         dataClaim,
		})
	}

	RunCases(t, []Case{
		{
			Name:         "cannot check a repaired patch",
			Files:        overlay("resources: [all.yaml" + Removed(", claim.yaml") + "]" + Removed(failingPatch)),
			WantExitCode: 2,
			WantFindings: []string{"warning NotCompared"},
			WantMatch:    notCompared,
		},
		{
			Name:         "cannot check a missing file that is dropped from the list",
			Files:        overlay("resources: [all.yaml" + Removed(", gone.yaml") + "]"),
			WantExitCode: 2,
			WantFindings: []string{"warning NotCompared"},
			WantMatch:    notCompared,
		},
		{
			Name:         "cannot check an edit of a build that still fails",
			Files:        overlay("resources: [all.yaml" + Removed(", claim.yaml") + "]" + failingPatch),
			WantExitCode: 2,
			WantFindings: []string{"warning NotCompared"},
			WantOutput:   "the change is not compared, because neither revision builds",
		},
		{
			Name: "accepts an edit beside a failing build",
			Files: overlay("resources: [all.yaml]" + failingPatch).With(Files{
				"clusters/prod/more.yaml": Added(EmptyConfigMap("more")),
			}),
			WantNoMatch: anyErrorOrWarning,
		},
		{
			Name: "accepts an edit of a file that is listed beside a missing one",
			Files: overlay("resources: [all.yaml, gone.yaml]").With(Files{
				"apps/all.yaml": EmptyConfigMap(Changed("a", "b")),
			}),
			WantNoMatch: anyErrorOrWarning,
		},
		{
			Name: "cannot check the removal of a failing Kustomization",
			Files: overlay(Removed("resources: [claim.yaml]" + failingPatch)).With(Files{
				"clusters/prod/apps.yaml": Removed(Kustomization{
					Name: "apps",
					Path: "./apps",
					Spec: "prune: true",
				}.YAML()),
			}),
			WantExitCode: 2,
			WantFindings: []string{"warning NotCompared"},
			WantMatch:    notCompared,
		},
		{
			Name: "accepts the removal of a failing folder that nothing applies",
			Files: FluxApps{Spec: "prune: true"}.Files().With(Files{
				"attic/kustomization.yaml": Removed("resources: [gone.yaml]"),
			}),
			WantNoMatch: anyErrorOrWarning,
		},
	})
}
