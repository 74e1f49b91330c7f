package changes_test

import (
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// Argo CD renders with Helm 3 up to 3.4, and with Helm 4 from 3.5. Only Helm 4 reads a second document of values.
func TestChartsAreRenderedWithTheHelmOfArgoCD(t *testing.T) {
	twoDocuments := WebChart(`{{ if .Values.b }}{{ fail "second document" }}{{ end }}`).With(Files{
		"app.yaml": Application{
			Name:   "web",
			Path:   "charts/web",
			Source: "helm: {valueFiles: [prod.yaml]}",
		}.YAML(),
		"charts/web/prod.yaml": "b: false\n" + Added("---\nb: true\n"),
	})
	needsHelm3 := WebChart(
		`{{ if hasPrefix "v4" .Capabilities.HelmVersion.Version }}{{ fail "needs Helm 3" }}{{ end }}`,
	)

	RunCases(t, []Case{
		{
			Name:         "uses Helm 4 by default",
			Files:        twoDocuments,
			WantExitCode: 1,
			WantFindings: []string{"error RenderFailed"},
			WantMatch:    "error: .*second document",
		},
		{
			Name:         "uses Helm 3 if the configuration names Argo CD 3.4",
			Files:        twoDocuments.With(Files{".portcullis.yaml": `{version: 1, argocd: {version: "3.4"}}`}),
			WantFindings: []string{"warning ValuesReferenceInvalid"}, // The second document is never read.
		},
		{
			Name: "uses Helm 3 if the repository installs Argo CD 3.4",
			Files: twoDocuments.With(Files{
				"argocd/server.yaml": Workload{
					Kind:     "Deployment",
					Name:     "argocd-repo-server",
					AppLabel: "a",
					Image:    "quay.io/argoproj/argocd:v3.4.2",
				}.YAML(),
			}),
			WantFindings: []string{"warning ValuesReferenceInvalid"},
		},
		{
			Name: "refuses an upgrade of Argo CD that breaks a chart",
			Files: needsHelm3.With(Files{
				"app.yaml":         Application{Name: "web", Path: "charts/web"}.YAML(),
				".portcullis.yaml": `{version: 1, argocd: {version: "` + Changed(`3.4`, `3.5`) + `"}}`,
			}),
			WantExitCode: 1,
			WantFindings: []string{"error RenderFailed"},
			WantMatch:    "error: .*needs Helm 3",
		},
	})
}

// The upgrade to 3.5 loses the claim, but only in the cluster whose Argo CD is upgraded.
func TestEachClusterUsesTheHelmOfItsOwnArgoCD(t *testing.T) {
	type versions struct{ prod, stage string }
	fleet := func(argoCD versions) Files {
		files := prodAndStage()
		files["clusters/prod/all.yaml"] += repoServer(argoCD.prod)
		files["clusters/stage/all.yaml"] += repoServer(argoCD.stage)

		return files
	}

	RunCases(t, []Case{
		{
			Name:         "reports only stage when it is upgraded first",
			Files:        fleet(versions{prod: "3.4.6", stage: Changed("3.4.6", "3.5.1")}),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantMatch:    `clusters/stage/all.yaml.*web/pg is deleted`,
			WantNoMatch:  "prod",
		},
		{
			Name:         "reports only prod when it follows",
			Files:        fleet(versions{prod: Changed("3.4.6", "3.5.1"), stage: "3.5.1"}),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantMatch:    `clusters/prod/all.yaml.*web/pg is deleted`,
			WantNoMatch:  "stage",
		},
		{
			Name: "ignores a newer Argo CD that nothing applies",
			Files: fleet(versions{prod: "3.4.6", stage: "3.4.6"}).With(Files{
				"next/server.yaml": Added(repoServer("3.5.1")),
			}),
		},
		{
			Name: "assumes Helm 4 if the files disagree",
			Files: claimOnlyUnderHelm3().With(Files{
				"web.yaml":      pruningApplication("web", "charts/web"),
				"a/server.yaml": repoServer(Changed("3.4.6", "3.4.7")),
				"b/server.yaml": repoServer("3.5.1"),
			}),
			WantOutput:  "Helm 4 is assumed",
			WantNoMatch: "in the base",
		},
	})
}

// If no cluster applies the manifest of Argo CD, only its path tells which cluster it belongs to.
func TestAnArgoCDThatIsInstalledByHandIsMatchedToAClusterByItsPath(t *testing.T) {
	const uncertainLoss = `error: .*web/pg is deleted.*unless the change upgrades the Argo CD of another cluster`
	older := repoServer("3.4.6")
	newer := repoServer("3.5.1")
	upgraded := repoServer(Changed("3.4.6", "3.5.1"))

	RunCases(t, []Case{
		{
			Name: "refuses the loss in the cluster that the folder names",
			Files: prodAndStage().With(Files{
				"boot/prod/a.yaml":  older,
				"boot/stage/a.yaml": upgraded,
			}),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantMatch:    `stage/all.yaml.*web/pg is deleted`,
			WantNoMatch:  "prod",
		},
		{
			Name: "refuses the loss in the cluster that the file names",
			Files: prodAndStage().With(Files{
				"boot/prod.yaml":  upgraded,
				"boot/stage.yaml": newer,
			}),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantMatch:    `prod/all.yaml.*web/pg is deleted`,
			WantNoMatch:  "stage",
		},
		{
			Name: "refuses the first upgrade for each cluster if no path names a cluster",
			Files: prodAndStage().With(Files{
				"a/a.yaml": older,
				"b/a.yaml": upgraded,
			}),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss", "error DataLoss"},
			WantMatch:    uncertainLoss,
		},
		{
			Name: "refuses the second upgrade for each cluster if no path names a cluster",
			Files: prodAndStage().With(Files{
				"a/a.yaml": older,
				"b/a.yaml": upgraded,
				"c/a.yaml": newer,
			}),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss", "error DataLoss"},
			WantMatch:    uncertainLoss,
		},
		{
			Name: "refuses the last upgrade for each cluster if no path names a cluster",
			Files: prodAndStage().With(Files{
				"a/a.yaml": upgraded,
				"b/a.yaml": newer,
			}),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss", "error DataLoss"},
			WantMatch:    uncertainLoss,
		},
		{
			Name: "refuses the loss if there is only one cluster",
			Files: prodAndStage().With(Files{
				"a/a.yaml":                older,
				"b/a.yaml":                upgraded,
				"clusters/stage/all.yaml": "", // Leaves the file out.
			}),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantMatch:    `error: .*web/pg is deleted`,
		},
	})
}

// claimOnlyUnderHelm3 returns a chart that renders the claim web/pg with Helm 3, and not with Helm 4.
func claimOnlyUnderHelm3() Files {
	const ifHelm3 = `{{ if semverCompare "<4.0.0-0" .Capabilities.HelmVersion.Version }}`

	return WebChart(ifHelm3 + "\n" + pgClaim() + "{{ end }}\n" + ConfigMap{}.YAML())
}

// prodAndStage returns two clusters that install claimOnlyUnderHelm3.
func prodAndStage() Files {
	files := claimOnlyUnderHelm3()
	for _, name := range []string{"prod", "stage"} {
		files["clusters/"+name+"/all.yaml"] = Application{
			Name: "root",
			Path: "clusters/" + name,
			Spec: AutomatedPrune,
		}.YAML() +
			pruningApplication("web", "charts/web")
	}

	return files
}

// repoServer returns the Deployment whose image tells the version of Argo CD.
func repoServer(version string) string {
	return Workload{
		Kind:      "Deployment",
		Name:      "argocd-repo-server",
		Namespace: "argocd",
		AppLabel:  "repo",
		Image:     "quay.io/argoproj/argocd:v" + version,
	}.YAML()
}
