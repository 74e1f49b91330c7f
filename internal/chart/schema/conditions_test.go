package schema

import (
	"fmt"
	"slices"
	"testing"

	helmchart "helm.sh/helm/v3/pkg/chart"
	"helm.sh/helm/v3/pkg/chartutil"

	"github.com/portcullis-operator/portcullis/internal/chart"
)

// A global that switches a nested subchart is written below the dependency forge. Helm does not always obey it there.
// The switch must be reported exactly if Helm ignores it, and repeating it at the top level must make Helm obey.
func TestIgnoredConditionsAgreeWithHelm(t *testing.T) {
	const flatGlobal, nestedGlobal = "global: {proxy: %v}", "global: {edge: {proxy: %v}}"
	tests := []struct {
		name          string
		otherSubchart string
		condition     string
		valuesFormat  string
	}{
		{
			name:          "a flat global beside a subchart named like its parent",
			otherSubchart: "forge",
			condition:     "global.proxy",
			valuesFormat:  flatGlobal,
		},
		{
			name:          "a nested global beside a subchart named like its parent",
			otherSubchart: "forge",
			condition:     "global.edge.proxy",
			valuesFormat:  nestedGlobal,
		},
		{
			name:          "a flat global beside an ordinary subchart",
			otherSubchart: "web",
			condition:     "global.proxy",
			valuesFormat:  flatGlobal,
		},
		{
			name:          "a nested global beside an ordinary subchart",
			otherSubchart: "web",
			condition:     "global.edge.proxy",
			valuesFormat:  nestedGlobal,
		},
	}
	switches := []struct {
		name               string
		byDefault, written bool
	}{
		{name: "turned off", byDefault: true},
		{name: "turned on", written: true},
		{name: "left on", byDefault: true, written: true},
		{name: "left off"},
	}

	reported := 0
	for _, tt := range tests {
		for _, proxy := range switches {
			t.Run(tt.name+"/"+proxy.name, func(t *testing.T) {
				c := wrapperOfForge(t, tt.otherSubchart, tt.condition, proxy.byDefault)
				global := fmt.Sprintf(tt.valuesFormat, proxy.written)
				nested := "forge: {" + global + "}"

				faults := NewChecker().IgnoredConditions(c, freeFormValues(decode(t, nested)))
				reported += len(faults)
				ignored := helmInstallsProxy(t, c, nested) != proxy.written
				if ignored != (len(faults) == 1) {
					t.Errorf("findings = %q, but Helm ignores the switch: %t", lines(faults), ignored)
				}

				advised := nested + "\n" + global
				faults = NewChecker().IgnoredConditions(c, freeFormValues(decode(t, advised)))
				if len(faults) > 0 {
					t.Errorf("findings after the advice = %q, want none", lines(faults))
				}
				if got := helmInstallsProxy(t, c, advised); got != proxy.written {
					t.Errorf("Helm installs the proxy after the advice = %t, want %t", got, proxy.written)
				}
			})
		}
	}

	if reported == 0 {
		t.Error("no switch was reported, want at least one case that Helm ignores")
	}
}

// wrapperOfForge returns a chart whose dependency forge has a proxy with a condition, and one other subchart.
func wrapperOfForge(t *testing.T, otherSubchart, condition string, byDefault bool) *chart.Chart {
	t.Helper()
	forge := made{
		name:   "forge",
		values: decode(t, fmt.Sprintf("{global: {proxy: %v, edge: {proxy: %[1]v}}}", byDefault)),
		deps:   []*helmchart.Dependency{{Name: "proxy", Version: "1.0.0", Condition: condition}},
		charts: []made{{name: "proxy"}, {name: otherSubchart}},
	}
	wrapper := made{
		name:   "shop",
		deps:   []*helmchart.Dependency{{Name: "forge", Version: "1.0.0"}},
		charts: []made{forge},
	}

	return wrapper.chart(t)
}

// helmInstallsProxy reports whether Helm keeps the subchart proxy with the written values.
func helmInstallsProxy(t *testing.T, c *chart.Chart, written string) bool {
	t.Helper()
	loaded, err := c.Helm()
	if err != nil {
		t.Fatal(err)
	}
	if err := chartutil.ProcessDependenciesWithMerge(loaded, decode(t, written)); err != nil {
		t.Fatal(err)
	}

	subcharts := loaded.Dependencies()[0].Dependencies()
	return slices.ContainsFunc(subcharts, func(sub *helmchart.Chart) bool { return sub.Name() == "proxy" })
}
