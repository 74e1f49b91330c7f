package changes_test

import (
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// No file says which chart or Application was installed by hand. The checker guesses, and names what it left apart.
func TestTheRootOfArgoCDIsInferred(t *testing.T) {
	claimFolder := Files{"apps/db/pvc.yaml": pgClaim()}
	dbApplication := Application{Name: "db", Metadata: ResourcesFinalizer, Path: "apps/db", Spec: AutomatedPrune}.YAML()
	chartDropsDB := claimFolder.With(WebChart(pruningApplication("web", "apps/web") + Removed(dbApplication)))
	chartDropsDB["apps/web/a.yaml"] = ConfigMap{}.YAML()

	RunCases(t, []Case{
		{
			Name:         "refuses a loss if a chart that may be the root drops an Application",
			Files:        chartDropsDB,
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantMatch:    `web/pg is deleted.*no longer renders Application argocd/db`,
		},
		{
			Name:      "only names that chart if there is another app of apps",
			Files:     chartDropsDB.With(Files{"argo/root.yaml": pruningApplication("root", "argo")}),
			WantMatch: `charts whose Applications are not followed.*: 1 \(charts/web\)`,
		},
		{
			Name: "refuses to remove the Application of a chart although the chart stays",
			Files: claimFolder.With(WebChart(dbApplication)).With(Files{
				"argo/all.yaml": pruningApplication("root", "argo") +
					Removed(Application{
						Name:     "apps",
						Metadata: ResourcesFinalizer,
						Path:     "charts/web",
						Spec:     AutomatedPrune,
					}.YAML()),
			}),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantMatch:    `argo/all.yaml:.*error: .*web/pg is deleted.*argocd/apps is removed`,
		},
		{
			Name: "says that a copied Application is taken for another cluster",
			Files: claimFolder.With(Files{
				"apps/db/a.yaml": ConfigMap{}.YAML(),
				"a/app.yaml":     pruningApplication("a", "apps/db"),
				"b/app.yaml":     Added(pruningApplication("b", "apps/db")),
			}),
			WantMatch: `taken for different clusters.*: a, b;`,
		},
		{
			Name: "names an Application beside the app of apps",
			Files: claimFolder.With(Files{
				"boot/root.yaml": pruningApplication("root", "argo"),
				"argo/a.yaml":    pruningApplication("a", "apps/db"),
				"extra/b.yaml":   Added(pruningApplication("b", "apps/db")),
			}),
			WantMatch: `checked apart from the app of apps.*: extra/b.yaml;`,
		},
	})
}

// Terraform or a person may create the root Kustomization or its variables. Losses below it are found all the same.
func TestTheRootOfFluxIsInferred(t *testing.T) {
	claimFolder := Files{"apps/db/pvc.yaml": pgClaim()}

	RunCases(t, []Case{
		{
			Name: "refuses a variable that renames a claim, whatever the samples say",
			Files: Files{
				"clusters/eu/sync.yaml": FluxBootstrap("eu") +
					Kustomization{
						Name: "db",
						Path: "./db",
						Spec: "prune: true, postBuild: {substituteFrom: [{kind: ConfigMap, name: vars}]}",
					}.YAML(),
				"db/pvc.yaml": Claim{Name: "'${CLAIM}'", Namespace: "web"}.YAML(),
				"setup/vars.yaml": ConfigMap{
					Name:      "vars",
					Namespace: "flux-system",
					Data:      "CLAIM: " + Changed("pg", "other"),
				}.YAML(),
				"examples/vars.yaml": ConfigMap{
					Name:      "vars",
					Namespace: "flux-system",
					Data:      "CLAIM: sample",
				}.YAML(),
				"tests/vars.yaml": ConfigMap{
					Name:      "vars",
					Namespace: "flux-system",
					Data:      "CLAIM: sample",
				}.YAML(),
			},
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantMatch:    `error: .*web/pg is deleted`,
		},
		{
			Name: "refuses to remove the last Kustomization, and keeps the root's own claim",
			Files: claimFolder.With(Files{
				"clusters/eu/db.yaml":  Removed(pruningKustomization("db", "./apps/db")),
				"clusters/eu/own.yaml": Claim{Name: "own", Namespace: "web"}.YAML(),
			}),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantMatch:    `error: .*web/pg is deleted`,
			WantNoMatch:  `web/own|flux-system/flux-system is removed`,
		},
		{
			Name: "refuses a new kustomization.yaml that omits a Kustomization",
			Files: claimFolder.With(Files{
				"envs/eu/db.yaml":            pruningKustomization("db", "./apps/db"),
				"envs/eu/a.yaml":             ConfigMap{}.YAML(),
				"envs/eu/kustomization.yaml": Added("resources: [a.yaml]"),
			}),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantMatch:    `error: .*web/pg is deleted`,
		},
		{
			Name: "refuses a root that drops itself although another overlay lists it",
			Files: claimFolder.With(Files{
				"boot/kustomization.yaml":                    "resources: [../clusters/eu/flux-system]",
				"clusters/eu/kustomization.yaml":             "resources: [db.yaml" + Removed(", flux-system") + "]",
				"clusters/eu/flux-system/kustomization.yaml": "resources: [sync.yaml]",
				"clusters/eu/flux-system/sync.yaml":          FluxBootstrap("eu"),
				"clusters/eu/db.yaml":                        pruningKustomization("db", "./apps/db"),
			}),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantMatch:    `error: .*web/pg is deleted`,
		},
		{
			Name: "accepts renaming the folder of the cluster",
			Files: claimFolder.With(Files{
				"clusters/" + Changed("eu", "west") + "/db.yaml": pruningKustomization("db", "./apps/db"),
			}),
		},
	})
}
