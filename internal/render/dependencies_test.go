package render

import (
	"fmt"
	"math/rand/v2"
	"testing"
)

func TestEarlierRendersNeverChangeWhichSubchartsAreEnabled(t *testing.T) {
	c := chartOf(t, map[string]string{
		"Chart.yaml": "{apiVersion: v2, name: top, version: 1.0.0, dependencies: [{name: sub, version: 1.x, alias: a, condition: 'a.use,global.use'}," +
			" {name: sub, version: 1.x, tags: [t], import-values: [{child: m, parent: imported}]}]}",
		"values.yaml": "a: {use: false}", "templates/t.yaml": `{{ $_ := set .Values.a "n" (add1 .Values.a.n) }}{{ toJson .Values }}`,
		"charts/sub/Chart.yaml":  "{apiVersion: v2, name: sub, version: 1.0.0, dependencies: [{name: leaf, version: 1.x, condition: deep}]}",
		"charts/sub/values.yaml": "m: {k: 1}", "charts/sub/templates/s.yaml": "sub",
		"charts/sub/charts/leaf/Chart.yaml": "{apiVersion: v2, name: leaf, version: 1.0.0}", "charts/sub/charts/leaf/templates/l.yaml": "leaf",
	})
	random, used, outputs := rand.New(rand.NewPCG(1, 2)), mustPrepare(t, c), map[string]bool{}
	paths := [][2]string{{"a", "use"}, {"global", "use"}, {"tags", "t"}, {"sub", "deep"}, {"a", "deep"}, {"a", "leaf"}, {"a", "other"}, {"sub", "m"}}
	choices := []any{true, false, nil, "true", map[string]any{}, map[string]any{"k": 2.0}}
	values := map[string]any{}
	for i := range 600 {
		path := paths[random.IntN(len(paths))]
		values[path[0]] = map[string]any{path[1]: choices[random.IntN(len(choices))]}
		req := requestFor(c, values)
		req.Helm4 = i < 300
		got, want := fmt.Sprint(used.Probe(t.Context(), req)), fmt.Sprint(mustPrepare(t, c).Probe(t.Context(), req))
		if outputs[want] = true; got != want {
			t.Fatalf("%v: got %s, a first render gives %s", values, got, want)
		}
	}
	if len(outputs) < 100 {
		t.Errorf("only %d different outputs", len(outputs))
	}
}

// Values reach tpl, so one release must not be able to change what the next one sees.
func TestTemplatesCannotChangeTheChartOfLaterRenders(t *testing.T) {
	for name, change := range map[string]string{
		"annotations":  `mergeOverwrite (dict "x" .Chart.Annotations) (dict "x" .Subcharts.sub.Chart.Annotations)`,
		"keywords":     `sortAlpha .Chart.Keywords`,
		"maintainers":  `mergeOverwrite (dict "x" (first .Chart.Maintainers)) (dict "x" (last .Chart.Maintainers))`,
		"dependencies": `mergeOverwrite (dict "x" (first .Chart.Dependencies)) (dict "x" (last .Chart.Dependencies))`,
		"imports":      `(first .Chart.Dependencies).ImportValues }}{{ $_ = mergeOverwrite (dict "x" (first $_)) (dict "x" (last $_))`,
		"defaults":     `set (first .Values.sub.list) "k" 2`,
	} {
		c := chartOf(t, map[string]string{
			"Chart.yaml": "{apiVersion: v2, name: top, version: 1.0.0, annotations: {k: top}, keywords: [b, a], maintainers: [{name: a}, {name: b}]," +
				" dependencies: [{name: sub, version: 1.x, import-values: [p, q]}, {name: sub, version: 1.x, alias: other}]}",
			"templates/t.yaml":       "{{ toJson .Chart }}{{ toJson .Values }}{{ $_ := " + change + " }}",
			"charts/sub/Chart.yaml":  "{apiVersion: v2, name: sub, version: 1.0.0, annotations: {k: sub}}",
			"charts/sub/values.yaml": "list: [{k: 1}]",
		})
		for _, helm4 := range []bool{false, true} {
			prepared, req := mustPrepare(t, c), requestFor(c, nil)
			req.Helm4 = helm4
			first, err := prepared.Probe(t.Context(), req)
			if second, _ := prepared.Probe(t.Context(), req); err != nil || first != second {
				t.Errorf("%s, Helm 4 %t: the second render differs (error %v)", name, helm4, err)
			}
		}
	}
}
