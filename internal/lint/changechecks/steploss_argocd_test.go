package changechecks_test

import (
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// An automated Application may sync a commit before the root updates or deletes it. The root applies the child
// Applications. The child web applies the folder web, which has the claim.
func TestAnApplicationMaySyncTheNewFilesWithItsOldSpec(t *testing.T) {
	type children struct{ applications, webManifests string }
	rootWith := func(c children) Files {
		return Files{
			"root.yaml":     pruningRootApplication("apps"),
			"apps/all.yaml": EmptyConfigMap("root") + c.applications,
			"web/all.yaml":  EmptyConfigMap("web") + c.webManifests,
		}
	}

	pruningWeb := Application{Name: "web", Path: "web", Spec: AutomatedPrune}.YAML()
	pruningDB := Application{Name: "db", Path: "db", Spec: AutomatedPrune}.YAML()
	webStopsPruning := Application{
		Name: "web",
		Path: "web",
		Spec: "syncPolicy: {automated: {prune: " + Changed("true", "false") + "}}",
	}.YAML()
	moveClaimTo := func(newOwner string) Files {
		return rootWith(children{
			applications: pruningWeb + newOwner,
			webManifests: Removed(dataClaim),
		}).With(Files{"db/all.yaml": EmptyConfigMap("db") + Added(dataClaim)})
	}

	type set struct{ spec, webManifests string }
	webAndDBGeneratedBy := func(s set) Files {
		return rootWith(children{
			applications: applicationSet{Name: "all", Elements: "{id: web}, {id: db}", Spec: s.spec}.YAML(),
		}).With(Files{
			"web/all.yaml":  s.webManifests,
			"web/README.md": "web",
			"db/all.yaml":   EmptyConfigMap("db"),
		})
	}
	claimMovesAndEmptiesWeb := Files{
		"web/all.yaml":  Removed(dataClaim),
		"web/README.md": "moved",
		"db/all.yaml":   Added(dataClaim),
	}

	RunCases(t, []Case{
		{
			// The root prunes team, which has no finalizer, so nothing deletes its child db.
			Name: "warns of a grandchild that is left running without its folder",
			Files: rootWith(children{
				applications: Removed(Application{Name: "team", Path: "team", Spec: AutomatedPrune}.YAML()),
			}).With(Files{
				inRemovedFolder("team/all.yaml"): Removed(pruningDB),
				inRemovedFolder("db/all.yaml"):   Removed(EmptyConfigMap("db")),
			}),
			WantFindings: []string{"warning SpecNotApplied"},
			WantOutput:   "argocd/db is removed from the repository",
		},
		{
			Name:         "refuses a generated Application that becomes empty",
			Files:        webAndDBGeneratedBy(set{webManifests: Removed(dataClaim)}),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantOutput:   "automated sync needs allowEmpty to remove the last object",
		},
		{
			// create-only restricts the set. Its Applications still sync and prune.
			Name: "refuses a removed claim below a create-only set",
			Files: webAndDBGeneratedBy(set{
				spec:         "syncPolicy: {applicationsSync: create-only}",
				webManifests: EmptyConfigMap("web") + Removed(dataClaim),
			}),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
		},
		{
			Name:         "refuses a removed claim if the same commit turns pruning off",
			Files:        rootWith(children{applications: webStopsPruning, webManifests: Removed(dataClaim)}),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantOutput:   "spec.syncPolicy.automated first",
		},
		{
			Name: "accepts a removed claim with a new Prune=false under manual sync",
			Files: rootWith(children{
				applications: Application{
					Name: "web",
					Path: "web",
					Spec: Added("syncPolicy: {syncOptions: [Prune=false]}"),
				}.YAML(),
				webManifests: Removed(dataClaim),
			}),
		},
		{
			// The files do not tell when somebody applies the new spec.
			Name: "refuses the change if pruning is turned off in an Application that is applied by hand",
			Files: Files{
				"app.yaml":     webStopsPruning,
				"web/all.yaml": EmptyConfigMap("web") + Removed(dataClaim),
			},
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
		},
		{
			// Without allowEmpty, an automated sync of the old path does not prune the last object.
			Name: "accepts a new path if the old folder becomes empty",
			Files: rootWith(children{
				applications: Application{Name: "web", Path: Changed("web", "db"), Spec: AutomatedPrune}.YAML(),
			}).With(claimMovesAndEmptiesWeb),
		},
		{
			Name: "refuses a new path if the old folder becomes empty under allowEmpty",
			Files: rootWith(children{
				applications: Application{
					Name: "web",
					Path: Changed("web", "db"),
					Spec: "syncPolicy: {automated: {prune: true, allowEmpty: true}}",
				}.YAML(),
			}).With(claimMovesAndEmptiesWeb),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
		},
		{
			Name: "accepts an Application that is removed with all its files",
			Files: rootWith(children{
				applications: Removed(pruningWeb),
			}).With(Files{
				"web/all.yaml":   "",
				"web/claim.yaml": Removed(EmptyConfigMap("web") + dataClaim),
			}),
		},
		{
			Name:         "refuses a claim that moves to a sibling",
			Files:        moveClaimTo(pruningDB),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantOutput:   "nothing ensures that Application argocd/db takes it over first",
		},
		{
			Name:         "refuses a claim that moves to a new Application",
			Files:        moveClaimTo(Added(pruningDB)),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantOutput:   "the new owner does not exist yet",
		},
	})
}
