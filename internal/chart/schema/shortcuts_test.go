package schema

import (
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

// ProcessDependencies and Coalesce are faster versions of Helm's functions, and must give the same results.
func TestTemplatesGetTheValuesThatHelmWouldGiveThem(t *testing.T) {
	quiet(t)
	compared := 0
	for seed := range uint64(*randomCharts) {
		if compareCoalescingWithHelm(t, seed) {
			compared++
		}
	}

	if want := *randomCharts / 10; compared < want {
		t.Errorf("compared %d charts, want at least %d that Helm accepts", compared, want)
	}
}

// compareCoalescingWithHelm compares the results for a random chart and values. It returns false if both refuse them.
func compareCoalescingWithHelm(t *testing.T, seed uint64) bool {
	t.Helper()
	random := source(seed)
	noSchema := func() string { return "" }
	generated := randomChart(random, noSchema)
	if seed%4 > 0 { // Only every fourth chart keeps its import-values.
		for _, dependency := range slices.Concat(generated.deps, generated.charts[0].deps) {
			dependency.ImportValues = nil
		}
	}
	planned, err := NewChecker().plan(generated.chart(t))
	if err != nil {
		t.Fatalf("seed %d: plan() error = %v", seed, err)
	}
	given := withGlobals(random, randomTree(random, 3))
	ourChart, helmChart := planned.root.fresh(), planned.root.fresh()

	err = chart.ProcessDependencies(ourChart, given)
	helmErr := chartutil.ProcessDependenciesWithMerge(helmChart, given)
	if (err == nil) != (helmErr == nil) {
		t.Fatalf("seed %d: ProcessDependencies() error = %v, but Helm's = %v", seed, err, helmErr)
	}
	if err != nil {
		return false
	}

	got, ok := Coalesce(ourChart, given)
	want, helmErr := chartutil.CoalesceValues(helmChart, given)
	if ok != (helmErr == nil) {
		t.Fatalf("seed %d: Coalesce() ok = %t, but Helm's error = %v", seed, ok, helmErr)
	}
	if !ok {
		return false
	}

	// Templates write to their values, so it also matters which maps a chart shares with its subcharts.
	stamp(got, "")
	stamp(want.AsMap(), "")
	if diff := cmp.Diff(want.AsMap(), got); diff != "" {
		t.Fatalf("seed %d: values for %s (-Helm +ours):\n%s", seed, jsonText(given), diff)
	}
	if diff := cmp.Diff(metadataAndDefaults(helmChart), metadataAndDefaults(ourChart)); diff != "" {
		t.Fatalf("seed %d: charts for %s (-Helm +ours):\n%s", seed, jsonText(given), diff)
	}
	return true
}

// stamp writes into every map and list the last path that leads to it, so that a diff shows which are shared.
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

// metadataAndDefaults returns a comparable form of a chart and its subcharts.
func metadataAndDefaults(c *helmchart.Chart) []any {
	out := []any{jsonText([]any{c.Metadata, c.Values})}
	for _, sub := range c.Dependencies() {
		out = append(out, metadataAndDefaults(sub))
	}
	return out
}
