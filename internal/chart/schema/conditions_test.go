package schema

import (
	"fmt"
	"slices"
	"testing"

	helmchart "helm.sh/helm/v3/pkg/chart"
	"helm.sh/helm/v3/pkg/chartutil"

	"github.com/portcullis-operator/portcullis/internal/chart"
)

// wrapperOfForge returns a chart whose dependency forge has a proxy with a condition, and one other subchart.
func wrapperOfForge(t *testing.T, otherSubchart, condition string, byDefault bool) *chart.Chart {
	t.Helper()
	forge := made{
		name:   "forge",
		values: decode(t, fmt.Sprintf("{global: {proxy: %v, edge: {proxy: %[1]v}}}", byDefault)),
		deps:   []*helmchart.Dependency{{Name: "proxy", Version: "1.0.0", Condition: condition}},
		charts: []made{{name: "proxy"}, {name: otherSubchart}},
	}
	wrapper := made{name: "shop", deps: []*helmchart.Dependency{{Name: "forge", Version: "1.0.0"}}, charts: []made{forge}}

	return wrapper.chart(t)
}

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

// A switch is reported exactly if Helm ignores it, and the advice makes Helm obey it.
func TestIgnoredConditionsAgreeWithHelm(t *testing.T) {
	formats := map[string]string{"global.proxy": "global: {proxy: %v}", "global.edge.proxy": "global: {edge: {proxy: %v}}"}
	switches := []struct{ byDefault, wanted bool }{{true, false}, {false, true}, {true, true}, {false, false}}

	reported := 0
	for _, other := range []string{"forge", "web"} {
		for condition, format := range formats {
			for _, s := range switches {
				c := wrapperOfForge(t, other, condition, s.byDefault)
				global := fmt.Sprintf(format, s.wanted)
				nested := "forge: {" + global + "}"

				faults := NewChecker().IgnoredConditions(c, freeFormValues(decode(t, nested)))
				reported += len(faults)
				ignored := helmInstallsProxy(t, c, nested) != s.wanted
				if ignored != (len(faults) == 1) {
					t.Errorf("%s beside %s, %+v: Helm ignores it: %v, got %v", condition, other, s, ignored, lines(faults))
				}

				advised := nested + "\n" + global
				faults = NewChecker().IgnoredConditions(c, freeFormValues(decode(t, advised)))
				if len(faults) > 0 || helmInstallsProxy(t, c, advised) != s.wanted {
					t.Errorf("%s beside %s, %+v: the advice does not work: %v", condition, other, s, lines(faults))
				}
			}
		}
	}

	if reported == 0 {
		t.Error("Helm obeyed every switch")
	}
}
