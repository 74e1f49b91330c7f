package plan_test

import (
	"strings"
	"testing"

	"sigs.k8s.io/yaml"

	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/testing/build"
)

// addOnEdit has a part of the spec of a Siphon and of its Orbit. The Siphon writes to the host "clickhouse", and the
// graph is on another host.
type addOnEdit struct{ siphon, orbit string }

const sinkWithTLS = "sink: {ssl: true, port: 9440}"

func TestTLSMismatchWithClickHouseGetsAFindingThatItsAdviceResolves(t *testing.T) {
	tests := []struct {
		name       string
		mistake    addOnEdit
		wantError  bool
		wantField  string
		wantAdvice string
		fix        addOnEdit
	}{
		{
			name: "a sink with TLS on the default port",
			mistake: addOnEdit{
				siphon: "sink: {ssl: true}",
				orbit:  "graph: {host: clickhouse, ssl: true, port: 8443}",
			},
			wantField:  "spec.sink.ssl",
			wantAdvice: "set spec.sink.port to 9440",
			fix:        addOnEdit{siphon: "sink: {port: 9440}"},
		},
		{
			name:       "a graph with TLS on the plain port, which the datalake shares",
			mistake:    addOnEdit{orbit: "graph: {host: clickhouse, ssl: true, port: 8123}"},
			wantField:  "spec.graph.ssl",
			wantAdvice: "set spec.graph.port to 8443",
			fix:        addOnEdit{orbit: "graph: {port: 8443}"},
		},
		{
			name: "a graph whose plain port is a chart value",
			mistake: addOnEdit{
				orbit: "{graph: {ssl: true}, chart: {values: {clickhouse: {graph: {httpPort: 8123}}}}}",
			},
			wantField:  "spec.graph.ssl",
			wantAdvice: "set spec.chart.values.clickhouse.graph.httpPort to 8443",
			fix:        addOnEdit{orbit: "chart: {values: {clickhouse: {graph: {httpPort: 8443}}}}"},
		},
		{
			name:       "a datalake with TLS on the default port",
			mistake:    addOnEdit{orbit: "chart: {values: {clickhouse: {datalake: {ssl: true}}}}"},
			wantField:  "spec.chart.values.clickhouse.datalake.ssl",
			wantAdvice: "set spec.chart.values.clickhouse.datalake.httpPort to 8443",
			fix:        addOnEdit{orbit: "chart: {values: {clickhouse: {datalake: {ssl: true, httpPort: 8443}}}}"},
		},
		{
			name:      "a sink with TLS, and the graph on another host",
			mistake:   addOnEdit{siphon: sinkWithTLS, orbit: "graph: {ssl: true, port: 8443}"},
			wantError: true,
			wantField: "spec.datalake",
			wantAdvice: "set spec.chart.values.clickhouse.datalake.ssl to true " +
				"and spec.chart.values.clickhouse.datalake.httpPort to 8443",
			fix: addOnEdit{orbit: "chart: {values: {clickhouse: {datalake: {ssl: true, httpPort: 8443}}}}"},
		},
		{
			name:       "a sink with TLS, and a graph without TLS on the same host",
			mistake:    addOnEdit{siphon: sinkWithTLS, orbit: "graph: {host: clickhouse}"},
			wantError:  true,
			wantField:  "spec.datalake",
			wantAdvice: "set spec.graph.ssl to true and spec.graph.port to 8443",
			fix:        addOnEdit{orbit: "graph: {ssl: true, port: 8443}"},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			got := addOnFindings(t, tt.mistake)
			if len(got) != 1 {
				t.Fatalf("findings = %q, want one", got)
			}
			severity := "warning"
			if tt.wantError {
				severity = "error"
			}
			if want := severity + " SettingInvalid " + tt.wantField + ":"; !strings.HasPrefix(got[0], want) {
				t.Errorf("finding = %q, want it to start with %q", got[0], want)
			}
			if !strings.Contains(got[0], tt.wantAdvice) {
				t.Errorf("finding = %q, want the advice %q", got[0], tt.wantAdvice)
			}

			if got := addOnFindings(t, tt.mistake, tt.fix); len(got) > 0 {
				t.Errorf("findings after the fix = %q, want none", got)
			}
		})
	}
}

func TestDeliberateConnectionsToClickHouseGetNoWarning(t *testing.T) {
	for name, edit := range map[string]addOnEdit{
		"no TLS anywhere": {},
		"a provider's ports": {
			siphon: "sink: {ssl: true, port: 21001}",
			orbit:  "graph: {host: clickhouse, ssl: true, port: 21002}",
		},
		"TLS turned off for the datalake": {
			siphon: sinkWithTLS,
			orbit:  "chart: {values: {clickhouse: {datalake: {ssl: false}}}}",
		},
	} {
		t.Run(name, func(t *testing.T) {
			if got := addOnFindings(t, edit); len(got) > 0 {
				t.Errorf("findings = %q, want none", got)
			}
		})
	}
}

// addOnFindings returns the findings of a Siphon and its Orbit after the edits.
func addOnFindings(t *testing.T, edits ...addOnEdit) []string {
	t.Helper()
	siphon, orbit := events(nil), build.Orbit()
	for _, edit := range edits {
		if err := yaml.UnmarshalStrict([]byte(edit.siphon), &siphon.Spec); err != nil {
			t.Fatal(err)
		}
		if err := yaml.UnmarshalStrict([]byte(edit.orbit), &orbit.Spec); err != nil {
			t.Fatal(err)
		}
	}

	facts := around(gitLab(nil), siphon)
	ofSiphon := warned(composed(t, gathered(t, facts, plan.OfSiphon(siphon))))
	ofOrbit := warned(composed(t, gathered(t, facts, plan.OfOrbit(orbit))))
	return append(ofSiphon, ofOrbit...)
}
