package gitops

import (
	"testing"
	"testing/fstest"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

func appset(spec string) *unstructured.Unstructured {
	return parsed("apiVersion: argoproj.io/v1alpha1\nkind: ApplicationSet\nmetadata: {name: web, namespace: argocd}\nspec: " + spec)
}

// TestWhatIsWrongWithAResourceOfArgoCDIsSaid: whatever the chart is.
func TestWhatIsWrongWithAResourceOfArgoCDIsSaid(t *testing.T) {
	facts := cluster{files: fstest.MapFS{
		"web/Chart.yaml":      {Data: []byte("name: web\nversion: 1.0.0\n")},
		"team/Chart.yaml":     {Data: []byte("name: team\nversion: 1.0.0\ndependencies: [{name: prometheus, version: 1.x}, {name: grafana, version: 1.x, condition: dashboards.enabled}]\n")},
		"team/values.yaml":    {Data: []byte("global: {}\nprometheuss: {a: 1}\ndashboards: {enabled: true}\nreplicas: 2\n")},
		"clusters/east/x.txt": {},
	}}
	const template = "template: {metadata: {name: 'web-{{name}}'}, spec: {source: {repoURL: x, path: web}}}"
	for name, c := range map[string]struct {
		of   *unstructured.Unstructured
		want []string
	}{
		"values beside valuesObject": {argo("{source: {path: web, helm: {values: 'a: 1', valuesObject: {b: 1}}}}"),
			[]string{"warning spec.source.helm.values: has no effect, since valuesObject is set; " +
				"move the values that you need into valuesObject, and remove this field"}},
		"a reference to no source": {argo("{sources: [{path: web, helm: {valueFiles: [$vals/web.yaml]}}, {repoURL: x, ref: values}]}"),
			[]string{`error spec.sources[0].helm.valueFiles[0]: no source has ref "vals"`}},
		"values of a chart that no dependency has": {argo("{source: {path: team}}"), []string{
			`warning spec.source.path (team/values.yaml, prometheuss): is not a dependency of the chart, so it has no effect; did you mean "prometheus"?`,
			"warning spec.source.path (team/values.yaml, replicas): is not a dependency of the chart, so it has no effect",
		}},
		"a generator that is none": {appset("{generators: [{lists: {elements: [{name: a}]}}], " + template + "}"), []string{
			"error spec.generators[0].lists: is not a generator; use list, git, clusters, matrix, merge, plugin, pullRequest, scmProvider or clusterDecisionResource",
		}},
		"folders that do not exist": {appset("{generators: [{git: {repoURL: x, directories: [{path: 'cluster/*'}]}}], " + template + "}"),
			[]string{"warning spec.generators[0].git: matches nothing in this repository, so nothing is generated"}},
		"a parameter that no generator gives": {appset("{generators: [{list: {elements: [{cluster: a}]}}], " + template + "}"),
			[]string{"error spec.template.metadata.name: has a parameter that no generator gives: web-{{name}}"}},
		"a number in a list generator": {appset("{generators: [{list: {elements: [{name: 1}]}}], " + template + "}"),
			[]string{"error spec.generators[0].list.elements[0]: name must be a string; set spec.goTemplate to use other types"}},
		"the same name twice": {appset("{generators: [{list: {elements: [{name: a}, {name: a}]}}], " + template + "}"),
			[]string{`error spec.template.metadata.name: gives several Applications the name "web-a", and Argo CD creates none of those; ` +
				"add a parameter to the name that differs between them"}},
	} {
		t.Run(name, func(t *testing.T) {
			releases, faults := Releases(c.of, facts)
			for _, r := range releases {
				faults = append(faults, r.Values(nil).Faults...)
			}
			var got []string
			for _, f := range faults {
				got = append(got, f.Severity.String()+" "+f.Field+": "+f.Text())
			}
			if diff := cmp.Diff(c.want, got); diff != "" {
				t.Errorf("-want +got:\n%s", diff)
			}
		})
	}
}
