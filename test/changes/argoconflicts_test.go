package changes_test

import (
	"strings"
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// Two Applications that apply one object to one cluster overwrite each other.
func TestAnObjectOfTwoApplicationsIsAConflict(t *testing.T) {
	// The Application a has the ConfigMap settings. The change gives the folder apps/b one of the same name.
	withSecondApplication := func(second string) Files {
		return Files{
			"root.yaml":                 Application{Name: "root", Path: "argocd"}.YAML(),
			"argocd/a.yaml":             Application{Name: "a", Path: "apps/a"}.YAML(),
			"argocd/b.yaml":             second,
			"apps/a/settings.yaml":      ConfigMap{}.YAML(),
			"apps/a/kustomization.yaml": "resources: [settings.yaml]",
			"apps/b/settings.yaml":      Object{Kind: "ConfigMap", Name: Changed("other", "settings")}.YAML(),
			"apps/b/kustomization.yaml": "resources: [settings.yaml]",
		}
	}
	const twoSources = `spec:
  project: default
  destination: {name: in-cluster, namespace: web}
  sources:
    - {repoURL: https://git.example.com/fleet.git, path: charts/web, helm: {valuesObject: {a: 1}}}
    - {repoURL: https://git.example.com/fleet.git, path: charts/web, helm: {valuesObject: {a: x}}}`

	RunCases(t, []Case{
		{
			Name:         "warns of an object in two overlays",
			Files:        withSecondApplication(Application{Name: "b", Path: "apps/b"}.YAML()),
			WantFindings: []string{"warning OwnerConflict"},
			WantMatch:    "warning: .*ConfigMap web/settings belongs to both",
		},
		{
			Name: "warns of an object in a chart and a plain folder",
			Files: withSecondApplication(Application{Name: "b", Path: "charts/web"}.YAML()).
				With(WebChart(Added(ConfigMap{}.YAML()))).
				With(Files{"apps/a/kustomization.yaml": ""}),
			WantFindings: []string{"warning OwnerConflict"},
			WantMatch:    "warning: .*argocd/a applies too",
		},
		{
			Name: "accepts the same object on different clusters",
			Files: withSecondApplication(
				strings.Replace(Application{Name: "b", Path: "apps/b"}.YAML(), "in-cluster", "eu", 1),
			),
		},
		{
			Name: "lets a later source of one Application replace an invalid object",
			Files: WebChart(ConfigMap{Data: "a: {{ .Values.a }}"}.YAML()).With(Files{
				"app.yaml": Added(Object{
					APIVersion: "argoproj.io/v1alpha1",
					Kind:       "Application",
					Name:       "web",
					Namespace:  "argocd",
					Body:       twoSources,
				}.YAML()),
			}),
		},
	})
}

// The Secret that registers a cluster links its name to its server.
func TestADestinationByNameAndByServerIsTheSameCluster(t *testing.T) {
	const byName, byServer = "name: edge", "server: 'https://edge.example.com'"
	applicationTo := func(destination, name, dir string) string {
		return strings.Replace(pruningApplication(name, dir), "name: in-cluster", destination, 1)
	}
	registered := Files{
		"root.yaml":    pruningApplication("root", "argo"),
		"w/a/all.yaml": ConfigMap{}.YAML() + pgClaim(),
		"argo/edge.yaml": Object{
			Kind:      "Secret",
			Name:      "edge",
			Namespace: "argocd",
			Metadata:  "labels: {argocd.argoproj.io/secret-type: cluster}",
			Body:      "stringData: {" + byName + ", " + byServer + "}",
		}.YAML(),
	}

	RunCases(t, []Case{
		{
			Name: "warns of a claim that is applied under both spellings",
			Files: registered.With(Files{
				"argo/a.yaml":  applicationTo(byName, "a", "w/a"),
				"argo/b.yaml":  Added(applicationTo(byServer, "b", "w/b")),
				"w/b/all.yaml": Added(pgClaim()),
			}),
			WantFindings: []string{"warning OwnerConflict"},
		},
		{
			Name:  "accepts a change of the spelling",
			Files: registered.With(Files{"argo/a.yaml": applicationTo(Changed(byServer, byName), "a", "w/a")}),
		},
		{
			Name: "refuses to remove a claim while the spelling changes",
			Files: registered.With(Files{
				"argo/a.yaml":  applicationTo(Changed(byServer, byName), "a", "w/a"),
				"w/a/all.yaml": ConfigMap{}.YAML() + Removed(pgClaim()),
			}),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantMatch:    `error: .*web/pg is deleted`,
		},
	})
}
