package rules_test

import (
	"strings"
	"testing"

	"sigs.k8s.io/yaml"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/gitlab/derive"
	"github.com/portcullis-operator/portcullis/internal/gitlab/rules"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/internal/testing/build"
	"github.com/portcullis-operator/portcullis/internal/testing/testfile"
	"github.com/portcullis-operator/portcullis/internal/values"
	"github.com/portcullis-operator/portcullis/test/charts"
)

// anOrbit is the effective values of an Orbit that renders but for its free-form values.
func anOrbit(t *testing.T, freeForm string) values.Effective {
	t.Helper()
	raw, err := yaml.YAMLToJSON([]byte(freeForm))
	if err != nil {
		t.Fatal(err)
	}
	orbit := build.Orbit(func(o *v2alpha1.Orbit) { o.Spec.Chart = &v2alpha1.ChartValues{Values: build.Values(string(raw))} })
	layers, err := derive.Orbit(orbit, derive.OrbitFacts{GitLabURL: "https://gitlab.example.org", StreamName: "stream", Siphon: &v2alpha1.Siphon{}})
	if err != nil {
		t.Fatal(err)
	}
	return values.Merge(layers...)
}

// pooled counts the indexer pools the chart renders.
func pooled(t *testing.T, orbit *chart.Chart, e values.Effective) int {
	t.Helper()
	out, err := render.Render(t.Context(), render.Request{
		Release: object.ReleaseKey{Name: "graph", Namespace: "team", Kind: "orbit"}, Chart: orbit, Values: e.Values(), Capabilities: render.BuiltIn("v1.35.0"),
	})
	if err != nil {
		t.Fatal(err)
	}
	count := 0
	for _, o := range out.Objects {
		if o.GetKind() == "Deployment" && strings.Contains(o.GetName(), "-indexer-") {
			count++
		}
	}
	return count
}

func TestTheRuleOnIndexerPoolsAgreesWithTheChart(t *testing.T) {
	orbit := testfile.Chart(t, charts.Orbit(), "4.1.0")
	for name, tc := range pools() {
		t.Run(name, func(t *testing.T) {
			e := anOrbit(t, tc.freeForm)
			refused, count := len(rules.OrbitValues(e)) > 0, pooled(t, orbit, e)
			if refused != (count == 0) {
				t.Errorf("refused is %v, and the chart renders %d pools", refused, count)
			}
		})
	}
}
