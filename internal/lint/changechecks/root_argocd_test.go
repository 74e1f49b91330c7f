package changechecks_test

import (
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// A root that applies itself is pruned once its manifest is removed. The finalizer then deletes its objects.
func TestARootApplicationThatLeavesItsOwnFilesPrunesItself(t *testing.T) {
	RunCases(t, []Case{
		{
			Name: "refuses a removed root with the finalizer",
			Files: Files{
				"apps/root.yaml": Removed(Application{
					Name:     "root",
					Metadata: ResourcesFinalizer,
					Path:     "apps",
					Spec:     AutomatedPrune,
				}.YAML()),
				"apps/all.yaml": dataClaim,
			},
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantOutput:   "Application argocd/root applies itself",
		},
		{
			Name: "accepts a removed root without the finalizer",
			Files: Files{
				"apps/root.yaml": Removed(pruningRootApplication("apps")),
				"apps/all.yaml":  dataClaim,
			},
		},
		{
			Name: "refuses a removed root that is synced by hand",
			Files: Files{
				"apps/root.yaml": Removed(Application{Name: "root", Metadata: ResourcesFinalizer, Path: "apps"}.YAML()),
				"apps/all.yaml":  dataClaim,
			},
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantOutput:   "unless it is left out of every manual prune",
		},
	})
}

// A bootstrap file is applied once by hand, so it does not keep the root from pruning itself.
func TestACopyOfARemovedRootHelpsOnlyIfAnotherApplicationAppliesIt(t *testing.T) {
	root := Application{Name: "root", Metadata: ResourcesFinalizer, Path: "apps", Spec: AutomatedPrune}.YAML()

	RunCases(t, []Case{
		{
			Name: "refuses the change if only a bootstrap copy remains",
			Files: Files{
				"boot/root.yaml": root,
				"apps/root.yaml": Removed(root),
				"apps/all.yaml":  dataClaim,
			},
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantOutput:   "is no longer in its own source, so it prunes itself",
		},
		{
			Name: "refuses the change if only a bootstrap copy remains and a child has the claim",
			Files: Files{
				"boot/root.yaml": root,
				"apps/root.yaml": Removed(root),
				"apps/db.yaml": Application{
					Name:     "db",
					Metadata: ResourcesFinalizer,
					Path:     "db",
					Spec:     AutomatedPrune,
				}.YAML(),
				"db/all.yaml": dataClaim,
			},
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantOutput:   "is no longer in its own source, so it prunes itself",
		},
		{
			Name: "refuses the change if another root may take it over",
			Files: Files{
				"top.yaml":       Application{Name: "top", Path: "top", Spec: AutomatedPrune}.YAML(),
				"top/all.yaml":   EmptyConfigMap("top") + Added(root),
				"apps/root.yaml": Removed(root),
				"apps/all.yaml":  dataClaim,
			},
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantOutput:   "Application argocd/top takes it over",
		},
	})
}

// Argo CD does not prune an Application that would become empty, but this root still has itself.
func TestARootThatAppliesItselfPrunesItsLastChild(t *testing.T) {
	t.Parallel()

	Case{
		Files: Files{
			"apps/root.yaml": pruningRootApplication("apps"),
			"apps/db.yaml": Removed(Application{
				Name:     "db",
				Metadata: ResourcesFinalizer,
				Path:     "db",
				Spec:     AutomatedPrune,
			}.YAML()),
			"db/all.yaml": dataClaim,
		},
		WantExitCode: 1,
		WantFindings: []string{"error DataLoss"},
		WantOutput:   "Application argocd/db is removed",
	}.Check(t)
}

// A root that applies itself reads the commit with its old spec first.
func TestARootMustFindItsNewManifestWithItsOldSpec(t *testing.T) {
	RunCases(t, []Case{
		{
			Name: "accepts a new spec in the same file",
			Files: Files{
				"apps/root.yaml": Application{
					Name:     "root",
					Metadata: ResourcesFinalizer,
					Path:     "apps",
					Spec:     AutomatedPrune + Added(", revisionHistoryLimit: 3"),
				}.YAML(),
				"apps/all.yaml": dataClaim,
			},
		},
		{
			Name: "accepts a new spec in another file of the folder",
			Files: Files{
				Changed("apps/root.yaml", "apps/self.yaml"): Application{
					Name:     "root",
					Metadata: ResourcesFinalizer,
					Path:     "apps",
					Source:   Added("directory: {recurse: true}"),
					Spec:     AutomatedPrune,
				}.YAML(),
				"apps/all.yaml": dataClaim,
			},
		},
		{
			Name: "refuses a move to a subfolder that only the new spec reads",
			Files: Files{
				Changed("apps/root.yaml", "apps/argo/root.yaml"): Application{
					Name:     "root",
					Metadata: ResourcesFinalizer,
					Path:     "apps",
					Source:   Added("directory: {recurse: true}"),
					Spec:     AutomatedPrune,
				}.YAML(),
				"apps/all.yaml": dataClaim,
			},
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantOutput:   "is no longer in its own source, so it prunes itself",
		},
	})
}
