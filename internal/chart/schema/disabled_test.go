package schema

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	helmchart "helm.sh/helm/v3/pkg/chart"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// shopWithStats returns a chart whose subcharts stats and logs are disabled by default.
func shopWithStats(t *testing.T) made {
	t.Helper()
	stats := readingChart(t, "stats", "{image: s, retention: 1, global: {scrapeInterval: 1, proxy: {port: 1}}}",
		"{{ .Values.global.region }}{{ .Values.global.zone }}"+
			"{{ toYaml .Values.global.tls }}{{ toYaml .Values.global.mail }}")
	stats.charts = []made{readingChart(t, "agent", "{image: a, global: {token: a, db: {user: a}}}", "")}
	logs := readingChart(t, "logs", "{image: l}", "{{ .Values.global.zone }}")

	const shopDefaults = `
image: s
stats: {install: false}
tags: {logging: false}
global: {region: a, mail: {from: a}}`
	shop := readingChart(t, "shop", shopDefaults,
		"{{ toYaml .Values.global.tls }}{{ range .Values.global.proxy }}{{ . }}{{ end }}")
	shop.charts = []made{stats, logs}
	shop.deps = []*helmchart.Dependency{
		{Name: "stats", Version: "1.0.0", Condition: "stats.install"},
		{Name: "logs", Version: "1.0.0", Alias: "audit", Tags: []string{"logging"}},
	}
	return shop
}

func TestAGlobalThatOnlyDisabledSubchartsReadIsReported(t *testing.T) {
	tests := []struct {
		name       string
		values     string
		referenced string
		unknown    values.UnknownSources
		wantKeys   []string
	}{
		{
			name:     "reports a declared global",
			values:   "global: {scrapeInterval: 2}",
			wantKeys: []string{"global.scrapeInterval"},
		},
		{name: "reports an undeclared global", values: "global: {zone: b}", wantKeys: []string{"global.zone"}},
		{
			name:     "reports a global of a nested subchart",
			values:   "global: {token: b}",
			wantKeys: []string{"global.token"},
		},
		{
			name:     "reports a key of a map that only the subchart prints",
			values:   "global: {mail: {to: b}}",
			wantKeys: []string{"global.mail.to"},
		},
		{name: "reports a map once", values: "global: {db: {user: b}}", wantKeys: []string{"global.db"}},
		{name: "keeps a typo's field", values: "global: {db: {usre: b}}", wantKeys: []string{"global.db.usre"}},
		{name: "accepts it if a condition enables the subchart", values: "{global: {zone: b}, stats: {install: true}}"},
		{name: "accepts it if a tag enables another reader", values: "{global: {zone: b}, tags: {logging: true}}"},
		{
			name:       "accepts it if a referenced object enables the subchart",
			values:     "global: {zone: b}",
			referenced: "stats: {install: true}",
		},
		{
			name:    "accepts it if an unreadable file can enable the subchart",
			values:  "global: {zone: b}",
			unknown: values.UnknownSources{{}},
		},
		{
			name:     "reports it if an unreadable source sets another value",
			values:   "global: {zone: b}",
			unknown:  values.UnknownSources{{Path: values.Path{"image"}}},
			wantKeys: []string{"global.zone"},
		},
		{name: "accepts a global that the chart reads by name too", values: "global: {region: b}"},
		{name: "accepts a global that the chart prints too", values: "global: {tls: {mode: b}}"},
		{name: "accepts a global that the chart loops over", values: "global: {proxy: {port: 2}}"},
		{
			name:   "accepts a global that the user's template reads",
			values: "{global: {zone: b}, image: '{{ .Values.global.zone }}'}",
		},
		{name: "accepts an unchanged default", values: "global: {scrapeInterval: 1}"},
		{name: "accepts a key below the subchart's name", values: "stats: {retention: 2}"},
	}

	shop := shopWithStats(t).chart(t)
	checker := NewChecker() // All cases share one analysis of the chart.
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			configMap := decode(t, "{"+tt.referenced+"}")
			referenced := values.ReferenceTree("spec.chart.valuesFrom[0]", "ConfigMap c", false, configMap)
			effective := values.Merge(referenced, freeForm(t, tt.values))

			warnings, err := checker.Unknown(t.Context(), shop, effective, nil, tt.unknown...)
			if err != nil {
				t.Fatalf("Unknown() error = %v", err)
			}

			if got := reportedKeys(warnings); !slices.Equal(got, tt.wantKeys) {
				t.Errorf("reported keys = %q, want %q", got, tt.wantKeys)
			}
		})
	}
}

func TestAGlobalOfOneEnabledSubchartAmongManyIsAccepted(t *testing.T) {
	const subcharts = 70 // More than the analysis tells apart.
	shop := made{name: "shop"}
	for i := range subcharts {
		name := fmt.Sprintf("part%d", i)
		shop.charts = append(shop.charts, readingChart(t, name, "{install: false}", "{{ .Values.global."+name+" }}"))
		shop.deps = append(shop.deps, &helmchart.Dependency{Name: name, Version: "1.0.0", Condition: name + ".install"})
	}

	shopChart := shop.chart(t)
	checker := NewChecker()
	for _, part := range shop.charts {
		written := decode(t, fmt.Sprintf("{global: {%[1]s: a}, %[1]s: {install: true}}", part.name))
		warnings, err := checker.Unknown(t.Context(), shopChart, freeFormValues(written), nil)
		if err != nil {
			t.Fatalf("Unknown() error = %v", err)
		}
		if len(warnings) > 0 {
			t.Errorf("warnings with %s enabled = %q, want none", part.name, lines(warnings))
		}
	}
}

func TestAWrongSwitchIsReportedUnlessAnEnabledChartPrintsIt(t *testing.T) {
	tests := []struct {
		name, parentTemplate, subchartTemplate string
		wantKeys                               []string
	}{
		{name: "no chart prints it", wantKeys: []string{"db.enabled"}},
		{name: "the subchart prints it", subchartTemplate: "{{ toJson .Values }}", wantKeys: []string{"db.enabled"}},
		{name: "the parent prints it", parentTemplate: "{{ toJson .Values.db }}"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			shop := readingChart(t, "shop", "{installDb: false}", tt.parentTemplate)
			shop.charts = []made{readingChart(t, "db", "{size: 1}", tt.subchartTemplate)}
			shop.deps = []*helmchart.Dependency{{Name: "db", Version: "1.0.0", Condition: "installDb"}}
			written := freeFormValues(decode(t, "db: {enabled: true}"))

			warnings, err := NewChecker().Unknown(t.Context(), shop.chart(t), written, nil)
			if err != nil {
				t.Fatalf("Unknown() error = %v", err)
			}

			if got := reportedKeys(warnings); !slices.Equal(got, tt.wantKeys) {
				t.Errorf("reported keys = %q, want %q", got, tt.wantKeys)
			}
		})
	}
}

// reportedKeys returns the path of each warning within the values.
func reportedKeys(warnings []finding.Fault) []string {
	var keys []string
	for _, warning := range warnings {
		keys = append(keys, strings.TrimPrefix(warning.Field, "spec.chart.values."))
	}
	return keys
}
