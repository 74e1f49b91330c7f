package changes_test

import (
	"strings"
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// Argo CD does not sync an Application whose destination or source it cannot resolve.
func TestAnApplicationNeedsAValidDestinationAndSource(t *testing.T) {
	const versionFromValues = `spec:
  project: default
  destination: {name: in-cluster, namespace: a}
  source:
    repoURL: https://charts.example.com
    chart: a
    targetRevision: {{ .Values.version }}`

	RunCases(t, []Case{
		{
			Name: "refuses a destination with both name and server",
			Files: editApplication(
				"name: in-cluster",
				"name: in-cluster, server: https://kubernetes.default.svc",
			),
			WantExitCode: 1,
			WantFindings: []string{"error FieldInvalid"},
			WantMatch:    "error: .*both name and server",
		},
		{
			Name: "refuses a cluster that the configuration does not list",
			Files: editApplication("in-cluster", "us").With(Files{
				".portcullis.yaml": "{version: 1, argocd: {clusters: [{name: eu}]}}",
			}),
			WantExitCode: 1,
			WantFindings: []string{"error ReferenceMissing"},
			WantMatch:    `error: .*"us" is not registered`,
		},
		{
			Name:         "refuses a destination with neither name nor server",
			Files:        editApplication("name: in-cluster,", ""),
			WantExitCode: 1,
			WantFindings: []string{"error FieldInvalid"},
			WantMatch:    "error: .*needs server or name",
		},
		{
			Name: "only warns of an empty version that the values of a root chart may set",
			Files: WebChart(Added(Object{
				APIVersion: "argoproj.io/v1alpha1",
				Kind:       "Application",
				Name:       "a",
				Body:       versionFromValues,
			}.YAML())),
			WantExitCode: 2,
			WantFindings: []string{"warning FieldInvalid"},
			WantMatch:    "warning: .*must be set for a chart",
		},
		{
			Name:         "refuses a path above the root",
			Files:        editApplication("path: apps/web", "path: ../apps/web"),
			WantExitCode: 1,
			WantFindings: []string{"error FieldInvalid"},
			WantMatch:    "error: .*out of the repository",
		},
		{
			Name:         "refuses a path that is a file",
			Files:        editApplication("path: apps/web", "path: apps/web/settings.yaml"),
			WantExitCode: 1,
			WantFindings: []string{"error FieldInvalid"},
			WantMatch:    "error: .*not a folder",
		},
		{
			Name: "refuses a chart without a destination namespace",
			Files: WebChart(ConfigMap{}.YAML()).With(Files{
				"app.yaml": strings.Replace(
					Application{Name: "web", Path: "charts/web"}.YAML(),
					", namespace: web",
					Removed(", namespace: web"),
					1,
				),
			}),
			WantExitCode: 1,
			WantFindings: []string{"error ObjectInvalid"},
			WantMatch:    "error: .*spec.destination.namespace",
		},
		{
			Name:  "needs no destination namespace if each object has its own",
			Files: editApplication(", namespace: web", "").With(Files{"apps/web/settings.yaml": EmptyConfigMap("a")}),
		},
	})
}

// Argo CD silently ignores a sync option in the wrong case.
func TestAMisspelledSyncOptionIsAWarning(t *testing.T) {
	withOptions := func(options string) Files {
		return editApplication("project: default", "project: default, syncPolicy: {syncOptions: ["+options+"]}")
	}

	RunCases(t, []Case{
		{
			Name:         "warns of an option in lower case",
			Files:        withOptions("createNamespace=true"),
			WantFindings: []string{"warning FieldUnknown"},
			WantMatch:    `warning: .*did you mean "CreateNamespace=true"`,
		},
		{
			Name:  "accepts options that Argo CD reads",
			Files: withOptions("Validate=true, PrunePropagationPolicy=orphan"),
		},
		{
			Name: "warns of only the misspelled option of an object",
			Files: addSourceFile(
				"data.yaml",
				Claim{Name: "data", Annotations: "argocd.argoproj.io/sync-options: 'Delete=false, Prune=False'"}.YAML(),
			),
			WantFindings: []string{"warning FieldUnknown"},
			WantMatch:    `warning: .*did you mean "Prune=false"`,
			WantNoMatch:  "Delete",
		},
	})
}

// Argo CD skips files that do not look like manifests, and fails on broken ones that do.
func TestAFileInASourceFolderIsReadAsArgoCDReadsIt(t *testing.T) {
	RunCases(t, []Case{
		{
			Name:         "refuses a document without a kind",
			Files:        addSourceFile("more.yaml", Object{Kind: "ConfigMap", Name: "a"}.YAML()+"---\ndata: {}\n"),
			WantExitCode: 1,
			WantFindings: []string{"error ManifestInvalid"},
			WantMatch:    `more.yaml:7:1: error: .*no kind`,
		},
		{
			Name:         "refuses JSON without a kind",
			Files:        addSourceFile("renovate.json", `{"extends": []}`),
			WantExitCode: 1,
			WantFindings: []string{"error ManifestInvalid"},
			WantMatch:    `renovate.json:1:1: error: .*no kind`,
		},
		{
			Name:         "refuses an empty kustomization",
			Files:        addSourceFile("kustomization.yaml", "# nothing yet"),
			WantExitCode: 1,
			WantFindings: []string{"error ManifestInvalid"},
			WantMatch:    "error: .*is empty",
			WantNoMatch:  "NotBuilt",
		},
		{
			Name:  "skips a values file",
			Files: addSourceFile("values.yaml", "replicas: 2"),
		},
		{
			Name:  "skips malformed YAML that is no manifest",
			Files: addSourceFile("notes.yaml", "a: [b"),
		},
		{
			Name:  "skips a file with the skip marker",
			Files: addSourceFile("draft.yaml", "# +argocd:skip-file-rendering\napiVersion: v1\nkind: A\nmetadata: [a"),
		},
		{
			Name:         "warns of an object that another file has too",
			Files:        addSourceFile("twice.yaml", ConfigMap{}.YAML()),
			WantFindings: []string{"warning DuplicateObject"},
			WantMatch:    "warning: .*only the last one.*DuplicateObject",
		},
	})
}

// Argo CD runs "kustomize edit add", which overwrites a key of the overlay only if forced.
func TestKustomizeOptionsMustNotRepeatAKeyOfTheOverlay(t *testing.T) {
	withOptions := func(options string) Files {
		return editApplication("path: apps/web", "path: apps/web, kustomize: {"+options+"}")
	}
	overlay := func(fields string) Files {
		return Files{"apps/web/kustomization.yaml": "resources: [settings.yaml]\n" + fields}
	}

	RunCases(t, []Case{
		{
			Name:         "refuses an annotation that the overlay has",
			Files:        overlay("commonAnnotations: {team: a}").With(withOptions("commonAnnotations: {team: b}")),
			WantExitCode: 1,
			WantFindings: []string{"error ManifestInvalid"},
			WantMatch:    "error: .*forceCommonAnnotations",
		},
		{
			Name: "accepts a forced label",
			Files: overlay("commonLabels: {team: a}").With(
				withOptions("commonLabels: {team: b}, forceCommonLabels: true"),
			),
		},
		{
			Name:  "accepts a label that the overlay has in another field",
			Files: overlay("labels: [{pairs: {team: a}}]").With(withOptions("commonLabels: {team: b}")),
		},
	})
}

// editApplication returns a change that replaces a text in the Application of the folder apps/web.
func editApplication(from, to string) Files {
	application := Application{Name: "web", Path: "apps/web"}.YAML()

	return Files{
		"app.yaml":               strings.Replace(application, from, Changed(from, to), 1),
		"apps/web/settings.yaml": ConfigMap{}.YAML(),
	}
}

// addSourceFile returns a change that adds a file to the folder of an Application.
func addSourceFile(name, text string) Files {
	return Files{
		"app.yaml":               Application{Name: "web", Path: "apps/web"}.YAML(),
		"apps/web/settings.yaml": ConfigMap{}.YAML(),
		"apps/web/" + name:       Added(text),
	}
}
