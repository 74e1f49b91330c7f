package changechecks_test

import (
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// The new Application must take the objects over once the old one is gone.
func TestAdviceSyncsTheSuccessorOfARenamedApplication(t *testing.T) {
	rootWith := func(application string) Files {
		return Files{
			"apps/root.yaml": pruningRootApplication("apps"),
			"apps/db.yaml":   application,
			"db/all.yaml":    dataClaim,
		}
	}

	RunCases(t, []Case{
		{
			Name: "syncs the new Application after a rename",
			Files: rootWith(Application{
				Name:     Changed("db", "data"),
				Metadata: ResourcesFinalizer,
				Path:     "db",
				Spec:     AutomatedPrune,
			}.YAML()),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantOutput:   "once Application argocd/db is gone: argocd app sync argocd/data --prune;",
		},
		{
			Name: "syncs nothing after a removal",
			Files: rootWith(Removed(Application{
				Name:     "db",
				Metadata: ResourcesFinalizer,
				Path:     "db",
				Spec:     AutomatedPrune,
			}.YAML())),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			// No further step stands between the annotation and the closing hint "to accept".
			WantMatch: "on PersistentVolumeClaim web/data: [^;]+; to accept",
		},
	})
}

// With that option, the Application b would never adopt the claim of the Application a.
func TestAdviceOnAMoveRemovesFailOnSharedResourceFromTheNewOwner(t *testing.T) {
	t.Parallel()

	Case{
		Files: Files{
			"apps/all.yaml": pruningRootApplication("apps") +
				Application{Name: "a", Path: "a", Spec: AutomatedPrune}.YAML() +
				Application{
					Name: "b",
					Path: "b",
					Spec: "syncPolicy: {automated: {prune: true}, syncOptions: [FailOnSharedResource=true]}",
				}.YAML(),
			"a/all.yaml": EmptyConfigMap("a") + Removed(dataClaim),
			"b/all.yaml": EmptyConfigMap("b") + Added(dataClaim),
		},
		WantExitCode: 1,
		WantFindings: []string{"error DataLoss"},
		WantMatch: `in a commit of its own, first deploy [^;]+; ` +
			`\(2\) remove FailOnSharedResource=true from Application argocd/b;`,
	}.Check(t)
}
