package build

import (
	"fmt"
	"reflect"
	"testing"
)

// seriesTemplates are the objects of a chart, which refer to each other. Each has a %d that varies between renders.
var seriesTemplates = []string{
	`apiVersion: v1
kind: ServiceAccount
metadata: {name: web, labels: {n: '%d'}}
`,
	`apiVersion: v1
kind: Pod
metadata: {name: web}
spec: {serviceAccountName: web, containers: [{name: c%d, image: web, envFrom: [{configMapRef: {name: env}}]}]}
`,
	`apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: web%d}
subjects: [{kind: ServiceAccount, name: web}]
`,
}

// A ChartSeries reuses work when Kustomize transforms several renders of one chart.
func TestChartSeriesBuildsEachRenderAsAFreshBuildWould(t *testing.T) {
	tests := []struct {
		name          string
		kustomization string
	}{
		{name: "no transformer"},
		{
			name:          "namespace",
			kustomization: "namespace: shop",
		},
		{
			name:          "name prefix",
			kustomization: "namePrefix: a-",
		},
		{
			name:          "image",
			kustomization: "images: [{name: web, newTag: v2}]",
		},
		{
			name:          "generated ConfigMap",
			kustomization: "configMapGenerator: [{name: env, literals: [a=b]}]",
		},
		{
			name: "strategic merge patch",
			kustomization: `patches:
  - patch: "{apiVersion: v1, kind: Pod, metadata: {name: web}, spec: {hostname: h}}"`,
		},
		{
			name: "JSON patch that renames an object",
			kustomization: `patches:
  - target: {kind: ServiceAccount}
    patch: '[{"op": "replace", "path": "/metadata/name", "value": "other"}]'`,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			files := repositoryOf(map[string]string{
				"web/kustomization.yaml": "helmCharts: [{name: web}]\n" + tt.kustomization,
			})

			for version, is57 := range map[string]bool{"default Kustomize": false, "Kustomize 5.7": true} {
				t.Run(version, func(t *testing.T) {
					options := Options{Kustomize57: func(string) (bool, bool) { return is57, is57 }}
					overlay, _ := ReadKustomizationWithCharts(files, "web/kustomization.yaml", options)

					expectSeriesEqualsFreshBuilds(t, overlay.Inflation)
				})
			}
		})
	}
}

// expectSeriesEqualsFreshBuilds passes one series a render for each subset of edited templates.
func expectSeriesEqualsFreshBuilds(t *testing.T, inflation *Inflation) {
	t.Helper()

	var series ChartSeries
	for editedBits := range 1 << len(seriesTemplates) {
		var output ChartOutput
		for i, template := range seriesTemplates {
			text := fmt.Sprintf(template, editedBits>>i&1)
			output.Documents = append(output.Documents, ChartDocument{Text: text})
		}

		want, err := inflation.Apply(inflation.Chart("helmCharts[0]", output))
		if err != nil {
			t.Fatalf("building afresh: %v", err)
		}
		got, err := series.Apply(inflation, inflation.Chart("helmCharts[0]", output))
		if err != nil {
			t.Fatalf("building in the series: %v", err)
		}

		if !reflect.DeepEqual(got, want) {
			t.Errorf("objects with the templates %03b edited:\ngot  %v\nwant %v", editedBits, got, want)
		}
	}
}
