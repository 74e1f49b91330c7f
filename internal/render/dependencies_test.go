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
