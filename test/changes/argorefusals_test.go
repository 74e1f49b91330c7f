package changes

import (
	"strings"
	"testing"
)

func TestWhatArgoCDRefuses(t *testing.T) {
	web := Application("web", "apps/web", "")
	edited := func(old, now string) Files {
		return Files{"app.yaml": strings.Replace(web, old, "<<"+old+"|"+now+">>", 1), "apps/web/settings.yaml": ConfigMap("")}
	}
	with := func(name, text string) Files {
		return Files{"app.yaml": web, "apps/web/settings.yaml": ConfigMap(""), "apps/web/" + name: "<<|" + text + ">>"}
	}
	overlay := func(kustomization, options string) Files {
		return edited("path: apps/web", "path: apps/web, kustomize: {"+options+"}").With(Files{"apps/web/kustomization.yaml": "resources: [settings.yaml]\n" + kustomization})
	}
	set := func(name, element, metadata, spec string) string {
		return Object("argoproj.io/v1alpha1", "ApplicationSet", name+", namespace: argocd", "spec: {goTemplate: true, generators: [{list: {elements: ["+element+
			"]}}], template: {metadata: {name: '{{ .id }}', "+metadata+"}, spec: "+strings.Replace(ApplicationSpec("apps/web", ""), "namespace: web", "namespace: '{{ .ns }}'", 1)+"}, "+spec+"}")
	}
	generated := func(element, metadata, spec string) Files {
		return Files{"set.yaml": "<<|" + set("web", element, metadata, spec) + ">>", "apps/web/settings.yaml": ConfigMap("")}
	}
	pair := func(second string) Files {
		return Files{
			"root.yaml": Application("root", "argocd", ""), "argocd/a.yaml": Application("a", "apps/a", ""), "argocd/b.yaml": second,
			"apps/a/settings.yaml": ConfigMap(""), "apps/a/kustomization.yaml": "resources: [settings.yaml]",
			"apps/b/settings.yaml": Object("v1", "ConfigMap", "<<other|settings>>", ""), "apps/b/kustomization.yaml": "resources: [settings.yaml]",
		}
	}
	chartWith := func(value string) string {
		return "{repoURL: https://git.example.com/fleet.git, path: charts/web, helm: {valuesObject: {a: " + value + "}}}"
	}
	twoDocuments := Chart(`{{ if .Values.b }}{{ fail "second document" }}{{ end }}`).With(Files{
		"app.yaml": Application("web", "charts/web, helm: {valueFiles: [prod.yaml]}", ""), "charts/web/prod.yaml": "b: false\n<<|---\nb: true\n>>",
	})
	for name, v := range map[string]verdict{
		"name and server":              {edited("name: in-cluster", "name: in-cluster, server: https://kubernetes.default.svc"), 1, "error: .*both name and server", ""},
		"a cluster that is not listed": {edited("in-cluster", "us").With(Files{".portcullis.yaml": "{version: 1, argocd: {clusters: [{name: eu}]}}"}), 1, `error: .*"us" is not registered`, ""},
		"neither name nor server":      {edited("name: in-cluster,", ""), 1, "error: .*needs server or name", ""},
		"a version that a root chart may get": {Chart("<<|" + Object("argoproj.io/v1alpha1", "Application", "a", "spec:\n  project: default\n  destination: {name: in-cluster, namespace: a}\n"+
			"  source:\n    repoURL: https://charts.example.com\n    chart: a\n    targetRevision: {{ .Values.version }}") + ">>"), 2, "warning: .*must be set for a chart", ": error: "},
		"a path above the root": {edited("path: apps/web", "path: ../apps/web"), 1, "error: .*out of the repository", ""},
		"a path that is a file": {edited("path: apps/web", "path: apps/web/settings.yaml"), 1, "error: .*not a folder", ""},
		"a chart without a namespace": {Chart(ConfigMap("")).With(Files{
			"app.yaml": strings.Replace(Application("web", "charts/web", ""), ", namespace: web", "<<, namespace: web|>>", 1),
		}), 1, "error: .*spec.destination.namespace", ""},
		"objects with a namespace":    {edited(", namespace: web", "").With(Files{"apps/web/settings.yaml": Object("v1", "ConfigMap", "a, namespace: web", "")}), 0, "", anyFinding},
		"an option in lower case":     {edited("project: default", "project: default, syncPolicy: {syncOptions: [createNamespace=true]}"), 0, `warning: .*did you mean "CreateNamespace=true"`, ""},
		"options that are read":       {edited("project: default", "project: default, syncPolicy: {syncOptions: [Validate=true, PrunePropagationPolicy=orphan]}"), 0, "", anyFinding},
		"an option of an object":      {with("data.yaml", Claim("data"+SyncOptions("Delete=false, Prune=False"), "1Gi", "")), 0, `warning: .*did you mean "Prune=false"`, "Delete"},
		"a document without kind":     {with("more.yaml", Object("v1", "ConfigMap", "a", "")+"---\ndata: {}\n"), 1, `more.yaml:7:1: error: .*no kind`, ""},
		"JSON without kind":           {with("renovate.json", `{"extends": []}`), 1, `renovate.json:1:1: error: .*no kind`, ""},
		"an empty kustomization":      {with("kustomization.yaml", "# nothing yet"), 1, "error: .*is empty", "NotBuilt"},
		"a values file":               {with("values.yaml", "replicas: 2"), 0, "", anyFinding},
		"a file that is no manifest":  {with("notes.yaml", "a: [b"), 0, "", anyFinding},
		"a marked file":               {with("draft.yaml", "# +argocd:skip-file-rendering\napiVersion: v1\nkind: A\nmetadata: [a"), 0, "", anyFinding},
		"an object twice in a source": {with("twice.yaml", ConfigMap("")), 0, "warning: .*only the last one.*DuplicateObject", ""},
		"an annotation exists":        {overlay("commonAnnotations: {team: a}", "commonAnnotations: {team: b}"), 1, "error: .*forceCommonAnnotations", ""},
		"a forced label":              {overlay("commonLabels: {team: a}", "commonLabels: {team: b}, forceCommonLabels: true"), 0, "", anyFinding},
		"a label of another list":     {overlay("labels: [{pairs: {team: a}}]", "commonLabels: {team: b}"), 0, "", anyFinding},
		"a generated label":           {generated("{id: a, ns: a, team: a/b}", "labels: {team: '{{ .team }}'}", ""), 1, `error: .*invalid label value "a/b"`, ""},
		"a number in a patch":         {generated("{id: a, ns: a, tag: 1.5}", "", `templatePatch: 'spec: {source: {targetRevision: {{ .tag }} }}'`), 1, "error: .*spec.source.targetRevision must be a string", ""},
		"one namespace for two":       {generated("{id: a, ns: a}, {id: b, ns: a}", "", ""), 0, "warning: .*belongs to both", ""},
		"a namespace for each":        {generated("{id: a, ns: a}, {id: b, ns: b}", "", ""), 0, "", anyFinding},
		"two sets give one name": {Files{
			"sets.yaml": set("one", "{id: a, ns: a}", "", "") + set("two", "{id: <<b|a>>, ns: b}", "", ""), "apps/web/settings.yaml": ConfigMap(""),
		}, 1, "error: .*generated by ApplicationSet argocd/one too", ""},
		"two overlays share an object": {pair(Application("b", "apps/b", "")), 0, "warning: .*ConfigMap web/settings belongs to both", ""},
		"a chart shares an object": {pair(Application("b", "charts/web", "")).With(Chart("<<|" + ConfigMap("") + ">>")).With(Files{"apps/a/kustomization.yaml": ""}),
			0, "warning: .*argocd/a applies too", ""},
		"a later chart wins": {Chart(ConfigMap("a: {{ .Values.a }}")).With(Files{"app.yaml": "<<|" + Object("argoproj.io/v1alpha1", "Application", "web, namespace: argocd",
			"spec: {project: default, destination: {name: in-cluster, namespace: web}, sources: ["+chartWith("1")+", "+chartWith("x")+"]}") + ">>"}), 0, "", ": error: "},
		"Helm 4 reads every document": {twoDocuments, 1, "error: .*second document", ""},
		"Helm 3 by the setting":       {twoDocuments.With(Files{".portcullis.yaml": `{version: 1, argocd: {version: "3.4"}}`}), 0, "", ": error: "},
		"Helm 3 by the repository":    {twoDocuments.With(Files{"argocd/server.yaml": Workload("Deployment", "argocd-repo-server", "a", "quay.io/argoproj/argocd:v3.4.2", "")}), 0, "", ": error: "},
		"an upgrade of Argo CD": {Chart(`{{ if hasPrefix "v4" .Capabilities.HelmVersion.Version }}{{ fail "needs Helm 3" }}{{ end }}`).With(Files{
			"app.yaml": Application("web", "charts/web", ""), ".portcullis.yaml": `{version: 1, argocd: {version: "<<3.4|3.5>>"}}`,
		}), 1, "error: .*needs Helm 3", ""},
		"on different clusters": {pair(strings.Replace(Application("b", "apps/b", ""), "in-cluster", "eu", 1)), 0, "", anyFinding},
	} {
		t.Run(name, v.check)
	}
}
