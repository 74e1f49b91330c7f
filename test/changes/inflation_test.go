package changes

import (
	"strings"
	"testing"
)

// inflated returns an overlay with an Ingress for the Service of a chart in its base. The chart reads a generated ConfigMap.
func inflated(base, overlay string) Files {
	pods := strings.Replace(Workload("Deployment", "web, namespace: '{{ .Release.Namespace }}'", "web", "web:1", ""), "'web:1'", "'web:1', envFrom: [{configMapRef: {name: made}}]", 1)
	return Files{
		"base/kustomization.yaml":      "helmCharts: [{name: store, releaseName: store, includeCRDs: true}]\nconfigMapGenerator: [{name: made, literals: [a=b]}]\n" + base,
		"base/charts/store/Chart.yaml": "apiVersion: v2\nname: store\nversion: 1.0.0\n", "base/charts/store/values.yaml": "{}\n",
		"base/charts/store/crds/disk.yaml": CRD("example.com", ""),
		"base/charts/store/templates/all.yaml": pods + Claim("data", "1Gi", "") + ConfigMap("a: b") +
			Object("v1", "Service", "web, namespace: '{{ .Release.Namespace }}'", "spec: {selector: {app: web}, ports: [{port: 80}]}"),
		"prod/kustomization.yaml": "resources: [../base, route.yaml]\n" + overlay,
		"prod/route.yaml":         Object("networking.k8s.io/v1", "Ingress", "web", "spec: {defaultBackend: {service: {name: web, port: {number: 80}}}}"),
	}
}

func TestAnOverlayChangesWhatAChartRenders(t *testing.T) {
	applied := Files{"app.yaml": Application("web", "prod", prune)}
	unavailable := func(overlay string) Files {
		return inflated("", overlay).With(applied).With(Files{"base/kustomization.yaml": "helmCharts: [{name: other, repo: 'https://charts.example.com', version: 1.0.0}]\n"})
	}
	for name, v := range map[string]verdict{
		"a name prefix":                  {inflated("", "<<|namePrefix: a-\n>>namespace: web\n").With(applied), 1, `prod/kustomization.yaml:2:\d+: error: .*web/data is deleted`, "ReferenceMissing"},
		"the namespace of the app":       {inflated("", "<<|namespace: web\n>>").With(applied), 0, "", "DataLoss"},
		"a new overlay without an owner": {inflated("", "").With(Files{"prod/kustomization.yaml": "<<|resources: [../base]\n>>"}), 0, "", "DataLoss"},
		"an image of a missing chart":    {unavailable("images: [{name: web, newTag: '<<1|2>>'}]\n"), 2, "ChartPending", ""},
		"a manifest beside it":           {unavailable("").With(Files{"prod/route.yaml": ConfigMap("a: <<b|c>>")}), 0, "", anyFinding},
	} {
		t.Run(name, v.check)
	}
}

func TestABuildWithChartsFailsOnlyForCause(t *testing.T) {
	const second, absent = "{name: store, releaseName: second, namespace: other}", "{name: other, repo: 'https://charts.example.com', version: 1.0.0}"
	patch := func(kind, name string) string {
		return "<<|patches:\n  - patch: '{apiVersion: apps/v1, kind: " + kind + ", metadata: {name: " + name + "}, spec: {replicas: 2}}'\n>>"
	}
	build := func(chart, template, overlay string) Files {
		return Files{
			"app.yaml":                     Application("web", "prod", prune),
			"prod/kustomization.yaml":      "resources: [../base]\n" + overlay,
			"base/kustomization.yaml":      "helmCharts:\n  - {name: store, releaseName: web, namespace: web}\n" + chart,
			"base/charts/store/Chart.yaml": "apiVersion: v2\nname: store\nversion: 1.0.0\n",
			"base/charts/store/templates/web.yaml": Workload("Deployment", "'{{ .Release.Name }}', namespace: '{{ .Release.Namespace }}'", "web", "web:1", "") +
				"<<|# edited\n>>",
			"base/charts/store/templates/more.yaml": template,
		}
	}
	conditional := "{{ if .Capabilities.APIVersions.Has \"example.com/v1\" }}\n" + Workload("StatefulSet", "db", "db", "db:1", "") + "{{ end }}\n"
	const atPatch, twice = `prod/kustomization.yaml:3:\d+: error: .*PostRenderFailed`, `(?s): error: .*: error: `
	for name, v := range map[string]verdict{
		"a patch without its object":        {build("", "", patch("Deployment", "wbe")), 1, atPatch, twice},
		"one beside two charts":             {build("  - "+second+"\n", "", patch("Deployment", "wbe")), 1, atPatch, twice},
		"one in a build that renames":       {build("  - "+second+"\n", "", patch("Deployment", "wbe")+"namePrefix: a-\n"), 1, atPatch, twice},
		"a patch for the second chart":      {build("  - "+second+"\n", "", patch("Deployment", "second, namespace: other")), 0, "", anyFinding},
		"one for a chart that is not there": {build("  - "+absent+"\n", "", patch("Deployment", "other")), 2, "ChartPending", "PostRenderFailed"},
		"one for an object behind an API":   {build("", conditional, patch("StatefulSet", "db")), 0, "", anyFinding},
		"a typo beside that object":         {build("", conditional, patch("Deployment", "wbe")), 1, atPatch, twice},
		"two charts with one object":        {build("<<|  - "+second+"\n>>", ConfigMap("a: b"), ""), 1, `base/kustomization.yaml:\d:\d+: error: .*settings`, twice},
	} {
		t.Run(name, v.check)
	}
}
