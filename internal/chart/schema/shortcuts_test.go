package schema

import (
	"encoding/json"
	"flag"
	"maps"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"
	helmchart "helm.sh/helm/v3/pkg/chart"
	"helm.sh/helm/v3/pkg/chartutil"

	"github.com/portcullis-operator/portcullis/internal/chart"
)

var randomCharts = flag.Int("random-charts", 200, "how many seeded charts are compared with Helm")

// Templates write to their values, so it counts as well which maps a chart shares with its subcharts.
func TestTemplatesGetTheValuesThatHelmWouldGiveThem(t *testing.T) {
	quiet(t)
	compared := 0
	for seed := range uint64(*randomCharts) {
		r := source(seed)
		made := randomChart(r, func() string { return "" })
		if seed%4 > 0 {
			for _, d := range slices.Concat(made.deps, made.charts[0].deps) {
				d.ImportValues = nil
			}
		}
		p, err := NewChecker().plan(made.chart(t))
		if err != nil {
			t.Fatal(err)
		}
		given := withGlobals(r, randomTree(r, 3))
		ours, helms := p.root.fresh(), p.root.fresh()
		err, helmErr := chart.ProcessDependencies(ours, given), chartutil.ProcessDependenciesWithMerge(helms, given)
		if (err == nil) != (helmErr == nil) {
			t.Fatalf("seed %d: Helm says %v, we say %v", seed, helmErr, err)
		} else if err != nil {
			continue
		}
		got, ok := Coalesce(ours, given)
		want, err := chartutil.CoalesceValues(helms, given)
		if ok != (err == nil) {
			t.Fatalf("seed %d: Helm says %v, we say %t", seed, err, ok)
		} else if !ok {
			continue
		}
		stamp(got, "")
		stamp(want.AsMap(), "")
		if diff := cmp.Diff([]any{want.AsMap(), describe(helms)}, []any{got, describe(ours)}); diff != "" {
			t.Fatalf("seed %d: Helm (-) and we (+) differ for %s:\n%s", seed, jsonText(given), diff)
		}
		compared++
	}
	if compared < *randomCharts/10 {
		t.Errorf("only %d charts were compared", compared)
	}
}

// stamp writes into every map and list the last path that leads to it.
func stamp(value any, path string) {
	switch v := value.(type) {
	case map[string]any:
		for _, key := range slices.Sorted(maps.Keys(v)) {
			stamp(v[key], path+"."+key)
		}
		v["stamp"] = path
	case []any:
		v[0] = path
	}
}

func describe(c *helmchart.Chart) []any {
	text, _ := json.Marshal([]any{c.Metadata, c.Values})
	out := []any{string(text)}
	for _, sub := range c.Dependencies() {
		out = append(out, describe(sub))
	}
	return out
}
