package changes_test

import (
	"testing"

	. "github.com/onsi/gomega"

	"github.com/portcullis-operator/portcullis/internal/cli"
	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// If an app of apps cannot be rendered, an edit of what its Applications may deploy must not pass unchecked.
func TestAnEditBelowAnUnknownAppOfAppsDoesNotPass(t *testing.T) {
	edits := map[string]Files{
		"a default":          {"charts/wiki/values.yaml": "claim: " + Changed("pages", "files")},
		"a deleted template": {"charts/wiki/templates/cache.yaml": Removed(Claim{Name: "cache"}.YAML())},
		"a values file":      {"overrides/wiki.yaml": "claim: " + Changed("pages", "files")},
	}

	for reason, repository := range unknownAppsOfApps() {
		for name, edit := range edits {
			t.Run(reason+"/"+name, func(t *testing.T) {
				t.Parallel()
				g := NewWithT(t)

				output, exitCode := Validate(t, repository.With(wikiChart()).With(edit))

				g.Expect(exitCode).To(Equal(cli.ExitFailure), output)
				g.Expect(output).To(ContainSubstring("changed, but not compared: "))
			})
		}
	}
}

// Documents, comments, chart tests and the files of other tools cannot change what the unknown Application deploys.
func TestAnUnrelatedEditBesideAnUnknownAppOfAppsPasses(t *testing.T) {
	edits := Files{
		"charts/wiki/README.md":    Changed("old", "new"),
		"charts/wiki/values.yaml":  "claim: pages # " + Changed("old", "new"),
		"charts/wiki/tests/a.yaml": "suite: " + Changed("old", "new"),
		"ansible/hosts.yaml":       "all: " + Changed("old", "new"),
		"tools/settings.yaml": ConfigMap{
			Name:      "settings",
			Namespace: "web",
			Data:      "color: " + Changed("red", "blue"),
		}.YAML(),
	}

	for reason, repository := range unknownAppsOfApps() {
		t.Run(reason, func(t *testing.T) {
			t.Parallel()

			Case{Files: repository.With(wikiChart()).With(edits), WantExitCode: cli.ExitOK}.Check(t)
		})
	}
}

// Nothing names settings/prod.yaml, but it has the key that the root chart lacks.
func TestAnEditOfTheValuesOfAnUndeclaredRootChartDoesNotPass(t *testing.T) {
	t.Parallel()
	edit := Files{"settings/prod.yaml": "wiki: {enabled: " + Changed("true", "false") + "}"}

	Case{
		Files: rootChart().
			With(wikiChart()).
			With(edit),
		WantExitCode: 2,
		WantFindings: []string{"warning RenderFailed"},
		WantOutput:   "not compared: new/settings/prod.yaml",
	}.Check(t)
}

// wikiApplication is the Application that each app of apps of these tests declares.
const wikiApplication = `apiVersion: argoproj.io/v1alpha1
kind: Application
metadata: {name: wiki, namespace: argocd}
spec:
  project: default
  destination: {name: in-cluster, namespace: web}
  syncPolicy: {automated: {prune: true}, syncOptions: [CreateNamespace=true]}
  source:
    repoURL: https://git.example.com/fleet.git
    path: charts/wiki
    helm: {valueFiles: [../../overrides/wiki.yaml]}
`

// wikiChart returns the files that wikiApplication deploys: a chart with the claim pages, and its values.
func wikiChart() Files {
	return Files{
		"charts/wiki/Chart.yaml":           "{apiVersion: v2, name: wiki, version: 1.0.0}",
		"charts/wiki/values.yaml":          "claim: pages",
		"charts/wiki/templates/claim.yaml": Claim{Name: "'{{ .Values.claim }}'"}.YAML(),
		"overrides/wiki.yaml":              "{}",
	}
}

// rootChart returns an app of apps that fails to render unless its values have the key "wiki".
func rootChart() Files {
	return Files{
		"root/Chart.yaml":          "{apiVersion: v2, name: root, version: 1.0.0}",
		"root/templates/wiki.yaml": "{{ if .Values.wiki.enabled }}\n" + wikiApplication + "{{ end }}",
	}
}

// undeclaredRoots returns the repositories that only need a .portcullis.yaml.
func undeclaredRoots() map[string]Files {
	return map[string]Files{
		"a root chart whose values are elsewhere": rootChart().With(Files{
			"settings/prod.yaml": "wiki: {enabled: true}",
		}),
		"a root chart whose defaults install nothing": rootChart().With(Files{
			"root/values.yaml":   "wiki: {enabled: false}",
			"settings/prod.yaml": "{wiki: {enabled: true}, region: north}",
		}),
		"a root chart whose defaults install something else": rootChart().With(Files{
			"root/values.yaml":         "wiki: {enabled: false}",
			"root/templates/docs.yaml": pruningApplication("docs", "docs"),
			"docs/all.yaml":            Namespace("web"),
			"settings/prod.yaml":       "wiki: {enabled: true}",
		}),
		"a root chart with shared values": rootChart().With(Files{
			"root/templates/region.yaml": "# {{ .Values.region.name }}",
			"root/values-common.yaml":    "region: {name: north}",
			"root/values-prod.yaml":      "wiki: {enabled: true}",
		}),
		"a root chart that is declared for another environment": rootChart().With(Files{
			"root/values-dev.yaml":  "wiki: {enabled: false}",
			"root/values-prod.yaml": "wiki: {enabled: true}",
			".portcullis.yaml": `version: 1
clusters:
  - {name: dev, rootCharts: [{path: root, valuesFiles: [root/values-dev.yaml]}]}`,
		}),
		"a root chart with unused values files": rootChart().With(Files{
			"root/values.yaml":      "wiki: {enabled: false}",
			"root/values-dev.yaml":  "wiki: {enabled: false}",
			"root/values-prod.yaml": "wiki: {enabled: true}",
		}),
	}
}

// unknownAppsOfApps returns a repository for each reason why the Application wiki is unknown in both revisions.
func unknownAppsOfApps() map[string]Files {
	const source = "{repoURL: '" + ownURL + "', path: 'charts/wiki', helm: {valueFiles: ['../../overrides/wiki.yaml']}}"

	repositories := undeclaredRoots()
	repositories["a declared root chart that fails"] = rootChart().With(Files{
		".portcullis.yaml": "{version: 1, clusters: [{name: prod, rootCharts: [{path: root}]}]}",
	})
	repositories["an installed chart that fails"] = rootChart().With(Files{
		"root.yaml": pruningApplication("root", "root"),
	})
	repositories["a dependency that is not available"] = rootChart().With(Files{
		"root.yaml": pruningApplication("root", "root"),
		"root/Chart.yaml": `{apiVersion: v2, name: root, version: 1.0.0,
  dependencies: [{name: common, version: 1.0.0, repository: "https://charts.example.com"}]}`,
	})
	repositories["a chart that is not available"] = Files{
		"root.yaml": Object{
			APIVersion: "argoproj.io/v1alpha1",
			Kind:       "Application",
			Name:       "root",
			Namespace:  "argocd",
			Body: `spec:
  project: default
  destination: {name: in-cluster, namespace: argocd}
  source:
    repoURL: https://charts.example.com
    chart: argocd-apps
    targetRevision: 2.0.0
    helm: {valuesObject: {applications: {wiki: {source: ` + source + `}}}}`,
		}.YAML(),
	}
	repositories["a plugin"] = Files{
		"root.yaml": Application{
			Name:   "root",
			Path:   "root",
			Source: "plugin: {name: cue}",
			Spec:   AutomatedPrune,
		}.YAML(),
		"root/wiki.cue": "spec: source: " + source,
	}
	repositories["Jsonnet"] = Files{
		"root.yaml":         pruningApplication("root", "root"),
		"root/wiki.jsonnet": "{spec: {source: " + source + "}}",
	}

	return repositories
}
