package schema

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/portcullis-operator/portcullis/internal/values"
)

func TestValuesPutOverAllDefaultsAreWhatHelmsRulesLeadTo(t *testing.T) {
	quiet(t)
	var overlaid int
	for seed := range uint64(400) {
		r := source(seed)
		p, err := NewChecker().plan(randomChart(r, func() string { return "" }).chart(t))
		if err != nil {
			t.Fatal(err)
		}
		for range 10 {
			given := withGlobals(r, map[string]any{"a": randomTree(r, 2), "sub": map[string]any{"a": randomValue(r, 2)}})
			if r.IntN(2) == 0 {
				given = map[string]any{"global": given["global"], "b": randomValue(r, 1)}
			}
			dropNulls(given)
			v := p.variant(values.DeepCopy(given))
			if v.root == nil || len(v.badPlaces) > 0 {
				continue
			}
			got, ok := v.overlay(values.DeepCopy(given))
			if !ok {
				continue
			}
			overlaid++
			want := values.DeepCopy(given)
			new(coalescer).chart(v.root, want, nil)
			if diff := cmp.Diff(want, got); diff != "" {
				t.Fatalf("seed %d, %s (-want +got):\n%s", seed, jsonText(given), diff)
			}
		}
	}
	if overlaid < 300 {
		t.Errorf("only %d values were put over all defaults: the generator is too wild", overlaid)
	}
}

func dropNulls(tree map[string]any) {
	for key, value := range tree {
		if table, ok := value.(map[string]any); ok {
			dropNulls(table)
		} else if value == nil {
			delete(tree, key)
		}
	}
}

func TestASchemaSeesThroughTheSubchartsBetween(t *testing.T) {
	closed := `{"additionalProperties": false, "properties": {"deep": {"type": "object"}, "global": {"type": "object"}}}`
	for name, tc := range map[string]struct{ schema, field string }{
		"a value two levels down": {
			`{"properties": {"sub": {"properties": {"deep": {"properties": {"x": {"type": "string"}}}}}}}`, "spec.chart.values.sub.deep.x"},
		"a global one level down": {
			`{"properties": {"sub": {"properties": {"global": {"properties": {"x": {"type": "string"}}}}}}}`, "spec.chart.values.sub.global.x"},
	} {
		t.Run(name, func(t *testing.T) {
			deep := made{name: "deep", values: map[string]any{"x": 5.0}}
			sub := made{name: "sub", values: map[string]any{}, schema: closed, charts: []made{deep}}
			root := made{name: "root", values: map[string]any{"global": map[string]any{"x": 5.0}}, schema: tc.schema, charts: []made{sub}}
			c := root.chart(t)
			if _, err := helmValues(t, c, map[string]any{}); err == nil {
				t.Fatal("Helm accepts the defaults")
			}
			faults := check(t, NewChecker(), c, freeFormValues(nil))
			if len(faults) != 1 || !strings.Contains(faults[0].Text(), "set "+tc.field) {
				t.Errorf("got %v, want one fault of %s", lines(faults), tc.field)
			}
		})
	}
}
