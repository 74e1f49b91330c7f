package changes_test

import (
	"fmt"
	"strings"
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// Kustomize transforms the objects of helmCharts like any others, so an edit of an overlay can rename a chart's claim.
func TestAnEditOfAnOverlayReachesTheObjectsOfItsChart(t *testing.T) {
	overlayOfMissingChart := func(overlay string) Files {
		return overlayOfChart(overlay).With(Files{
			"base/kustomization.yaml": "helmCharts: [{name: other, " +
				"repo: 'https://charts.example.com', version: 1.0.0}]\n",
		})
	}

	RunCases(t, []Case{
		{
			Name:         "refuses a name prefix, which renames the claim and keeps references intact",
			Files:        overlayOfChart(Added("namePrefix: a-\n") + "namespace: web\n"),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantMatch:    `prod/kustomization.yaml:2:\d+: error: .*web/data is deleted`,
			WantNoMatch:  "ReferenceMissing",
		},
		{
			Name:        "accepts the namespace that the Application already gives",
			Files:       overlayOfChart(Added("namespace: web\n")),
			WantNoMatch: "DataLoss",
		},
		{
			Name: "accepts a new overlay that nothing applies",
			Files: withoutPath(overlayOfChart(""), "app.yaml").With(Files{
				"prod/kustomization.yaml": Added("resources: [../base]\n"),
			}),
			WantNoMatch: "DataLoss",
		},
		{
			Name:         "cannot check a new image for a chart that is not available",
			Files:        overlayOfMissingChart("images: [{name: web, newTag: '" + Changed("1", "2") + "'}]\n"),
			WantExitCode: 2,
			WantFindings: []string{"warning ChartPending"},
		},
		{
			Name: "accepts an edit of a manifest beside a chart that is not available",
			Files: overlayOfMissingChart("").With(Files{
				"prod/route.yaml": ConfigMap{Data: "a: " + Changed("b", "c")}.YAML(),
			}),
		},
	})
}

// A patch needs a target in one of the charts, and no object may come twice. Each mistake is one error.
func TestABuildWithChartsFailsOnlyForAMissingPatchTargetOrADuplicate(t *testing.T) {
	const (
		secondRelease = "  - {name: store, releaseName: second, namespace: other}\n"
		missingChart  = "  - {name: other, repo: 'https://charts.example.com', version: 1.0.0}\n"
		errorAtPatch  = `prod/kustomization.yaml:3:\d+: error: .*PostRenderFailed`
	)
	addedPatch := func(kind, metadata string) string {
		return Added(fmt.Sprintf(`patches:
  - patch: '{apiVersion: apps/v1, kind: %s, metadata: {%s}, spec: {replicas: 2}}'
`, kind, metadata))
	}
	misspelledPatch := addedPatch("Deployment", "name: wbe")
	conditional := "{{ if .Capabilities.APIVersions.Has \"example.com/v1\" }}\n" +
		Workload{Kind: "StatefulSet", Name: "db", AppLabel: "db", Image: "db:1"}.YAML() +
		"{{ end }}\n"

	RunCases(t, []Case{
		{
			Name:         "refuses a patch without a target",
			Files:        chartBuild{overlay: misspelledPatch}.files(),
			WantExitCode: 1,
			WantFindings: []string{"error PostRenderFailed"},
			WantMatch:    errorAtPatch,
		},
		{
			Name:         "refuses it once for two charts",
			Files:        chartBuild{moreCharts: secondRelease, overlay: misspelledPatch}.files(),
			WantExitCode: 1,
			WantFindings: []string{"error PostRenderFailed"},
			WantMatch:    errorAtPatch,
		},
		{
			Name:         "refuses it once in a build that renames",
			Files:        chartBuild{moreCharts: secondRelease, overlay: misspelledPatch + "namePrefix: a-\n"}.files(),
			WantExitCode: 1,
			WantFindings: []string{"warning RenderSkipped", "error PostRenderFailed"},
			WantMatch:    errorAtPatch,
		},
		{
			Name: "accepts a patch for the second chart",
			Files: chartBuild{
				moreCharts: secondRelease,
				overlay:    addedPatch("Deployment", "name: second, namespace: other"),
			}.files(),
		},
		{
			Name: "cannot check a patch if a chart is not available",
			Files: chartBuild{
				moreCharts: missingChart,
				overlay:    addedPatch("Deployment", "name: other"),
			}.files(),
			WantExitCode: 2,
			WantFindings: []string{"warning ChartPending"},
			WantNoMatch:  "PostRenderFailed",
		},
		{
			Name:  "accepts a patch for an object that depends on an API of the cluster",
			Files: chartBuild{template: conditional, overlay: addedPatch("StatefulSet", "name: db")}.files(),
		},
		{
			Name:         "refuses a patch without a target beside such an object",
			Files:        chartBuild{template: conditional, overlay: misspelledPatch}.files(),
			WantExitCode: 1,
			WantFindings: []string{"error PostRenderFailed"},
			WantMatch:    errorAtPatch,
		},
		{
			Name: "refuses two charts that render the same object",
			Files: chartBuild{
				moreCharts: Added(secondRelease),
				template:   ConfigMap{Data: "a: b"}.YAML(),
			}.files(),
			WantExitCode: 1,
			WantFindings: []string{"error PostRenderFailed"},
			WantMatch:    `base/kustomization.yaml:\d:\d+: error: .*settings`,
		},
	})
}

// overlayOfChart returns an Application of an overlay with further fields.
// The overlay has an Ingress for a chart in its base. The chart has a claim, and reads a generated ConfigMap.
func overlayOfChart(overlay string) Files {
	pods := Workload{
		Kind:      "Deployment",
		Name:      "web",
		Namespace: "'{{ .Release.Namespace }}'",
		AppLabel:  "web",
		Image:     "web:1",
	}.YAML()
	pods = strings.Replace(pods, "'web:1'", "'web:1', envFrom: [{configMapRef: {name: made}}]", 1)

	return Files{
		"app.yaml": pruningApplication("web", "prod"),
		"base/kustomization.yaml": `helmCharts: [{name: store, releaseName: store, includeCRDs: true}]
configMapGenerator: [{name: made, literals: [a=b]}]
`,
		"base/charts/store/Chart.yaml":     "apiVersion: v2\nname: store\nversion: 1.0.0\n",
		"base/charts/store/values.yaml":    "{}\n",
		"base/charts/store/crds/disk.yaml": DiskCRD{Group: "example.com"}.YAML(),
		"base/charts/store/templates/all.yaml": pods + Claim{Name: "data"}.YAML() + ConfigMap{Data: "a: b"}.YAML() +
			Object{
				Kind:      "Service",
				Name:      "web",
				Namespace: "'{{ .Release.Namespace }}'",
				Body:      "spec: {selector: {app: web}, ports: [{port: 80}]}",
			}.YAML(),
		"prod/kustomization.yaml": "resources: [../base, route.yaml]\n" + overlay,
		"prod/route.yaml": Object{
			APIVersion: "networking.k8s.io/v1",
			Kind:       "Ingress",
			Name:       "web",
			Body:       "spec: {defaultBackend: {service: {name: web, port: {number: 80}}}}",
		}.YAML(),
	}
}

// chartBuild is an overlay whose base renders a chart with the Deployment web.
type chartBuild struct {
	moreCharts string // Further items of helmCharts.
	template   string // A further template of the chart.
	overlay    string // Further fields of the overlay's kustomization.
}

// files returns the repository, with an Application of the overlay.
func (b chartBuild) files() Files {
	return Files{
		"app.yaml":                pruningApplication("web", "prod"),
		"prod/kustomization.yaml": "resources: [../base]\n" + b.overlay,
		"base/kustomization.yaml": "helmCharts:\n  - {name: store, releaseName: web, namespace: web}\n" +
			b.moreCharts,
		"base/charts/store/Chart.yaml": "apiVersion: v2\nname: store\nversion: 1.0.0\n",
		"base/charts/store/templates/web.yaml": Workload{
			Kind:      "Deployment",
			Name:      "'{{ .Release.Name }}'",
			Namespace: "'{{ .Release.Namespace }}'",
			AppLabel:  "web",
			Image:     "web:1",
		}.YAML() +
			Added("# edited\n"),
		"base/charts/store/templates/more.yaml": b.template,
	}
}
