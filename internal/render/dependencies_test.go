package render

import (
	"fmt"
	"math/rand/v2"
	"testing"
)

// A prepared chart is reused between renders. Whatever came before, it must render as a freshly prepared one does.
func TestEarlierRendersNeverChangeWhichSubchartsAreEnabled(t *testing.T) {
	chart := chartOf(t, map[string]string{
		"Chart.yaml": `
apiVersion: v2
name: top
version: 1.0.0
dependencies:
- {name: sub, version: 1.x, alias: a, condition: 'a.use,global.use'}
- {name: sub, version: 1.x, tags: [t], import-values: [{child: m, parent: imported}]}
`,
		"values.yaml":      "a: {use: false}",
		"templates/t.yaml": `{{ $_ := set .Values.a "n" (add1 .Values.a.n) }}{{ toJson .Values }}`,
		"charts/sub/Chart.yaml": `
apiVersion: v2
name: sub
version: 1.0.0
dependencies:
- {name: leaf, version: 1.x, condition: deep}
`,
		"charts/sub/values.yaml":                  "m: {k: 1}",
		"charts/sub/templates/s.yaml":             "sub",
		"charts/sub/charts/leaf/Chart.yaml":       "{apiVersion: v2, name: leaf, version: 1.0.0}",
		"charts/sub/charts/leaf/templates/l.yaml": "leaf",
	})
	settings := []struct{ section, key string }{
		{"a", "use"},      // The first condition of the alias.
		{"global", "use"}, // Its second condition.
		{"tags", "t"},     // The tag of sub.
		{"sub", "deep"},   // The condition of leaf.
		{"a", "deep"},     // The same, below the alias.
		{"a", "leaf"},     // The values of leaf.
		{"a", "other"},    // An unrelated value.
		{"sub", "m"},      // The imported value.
	}
	choices := []any{true, false, nil, "true", map[string]any{}, map[string]any{"k": 2.0}}

	const renders = 600
	random := rand.New(rand.NewPCG(1, 2))
	reused := mustPrepare(t, chart)
	values := map[string]any{}
	distinctOutcomes := map[string]bool{}
	for i := range renders {
		setting := settings[random.IntN(len(settings))]
		values[setting.section] = map[string]any{setting.key: choices[random.IntN(len(choices))]}
		request := requestFor(chart, values)
		request.Helm4 = i < renders/2

		// An outcome is the digest of the output, or the error for values that the chart refuses.
		got := fmt.Sprint(reused.Probe(t.Context(), request))
		want := fmt.Sprint(mustPrepare(t, chart).Probe(t.Context(), request))

		if got != want {
			t.Fatalf("render %d with %v: the reused chart gives %s, a fresh one %s", i, values, got, want)
		}
		distinctOutcomes[want] = true
	}

	if got := len(distinctOutcomes); got < 100 {
		t.Errorf("the random values gave %d distinct outcomes, want at least 100", got)
	}
}

// Values reach tpl, so one release must not be able to change what the next one sees.
func TestTemplatesCannotChangeTheChartOfLaterRenders(t *testing.T) {
	const chartYAML = `
apiVersion: v2
name: top
version: 1.0.0
annotations: {k: top}
keywords: [b, a]
maintainers: [{name: a}, {name: b}]
dependencies:
- {name: sub, version: 1.x, import-values: [p, q]}
- {name: sub, version: 1.x, alias: other}
`
	tests := []struct {
		name     string
		mutation string // Runs after the template has printed the chart and its values.
	}{
		{
			name: "overwriting annotations",
			mutation: `{{ $_ := mergeOverwrite
				(dict "x" .Chart.Annotations) (dict "x" .Subcharts.sub.Chart.Annotations) }}`,
		},
		{
			name:     "sorting keywords",
			mutation: `{{ $_ := sortAlpha .Chart.Keywords }}`,
		},
		{
			name: "overwriting a maintainer",
			mutation: `{{ $_ := mergeOverwrite
				(dict "x" (first .Chart.Maintainers)) (dict "x" (last .Chart.Maintainers)) }}`,
		},
		{
			name: "overwriting a dependency",
			mutation: `{{ $_ := mergeOverwrite
				(dict "x" (first .Chart.Dependencies)) (dict "x" (last .Chart.Dependencies)) }}`,
		},
		{
			name: "overwriting an import",
			mutation: `{{ $imports := (first .Chart.Dependencies).ImportValues -}}
				{{ $_ := mergeOverwrite (dict "x" (first $imports)) (dict "x" (last $imports)) }}`,
		},
		{
			name:     "setting a default inside a list",
			mutation: `{{ $_ := set (first .Values.sub.list) "k" 2 }}`,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			chart := chartOf(t, map[string]string{
				"Chart.yaml":             chartYAML,
				"templates/t.yaml":       "{{ toJson .Chart }}{{ toJson .Values }}" + tt.mutation,
				"charts/sub/Chart.yaml":  "{apiVersion: v2, name: sub, version: 1.0.0, annotations: {k: sub}}",
				"charts/sub/values.yaml": "list: [{k: 1}]",
			})

			for _, request := range []Request{requestFor(chart, nil), helm4Request(chart, nil)} {
				prepared := mustPrepare(t, chart)

				first := outputDigest(t, prepared, request)
				second := outputDigest(t, prepared, request)

				if second != first {
					t.Errorf("Helm4=%t: digest of the second render = %q, want %q again", request.Helm4, second, first)
				}
			}
		})
	}
}
