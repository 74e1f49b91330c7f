package derive_test

import (
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/testing/build"
)

// An Orbit has two ClickHouse databases. Here the datalake is on the host "lake", and the graph has TLS on port 8443.
func TestDatalakeTakesTheTLSSettingsOfAGraphOnTheSameHost(t *testing.T) {
	tests := []struct {
		name      string
		graphHost string
		values    string // JSON members of the chart value "clickhouse".
		want      string
	}{
		{
			name:      "follows a graph on the same host",
			graphHost: "lake",
			want:      "https://lake:8443",
		},
		{
			name:      "ignores the case of the host",
			graphHost: "Lake",
			want:      "https://lake:8443",
		},
		{
			name:      "keeps the default if the graph is on another host",
			graphHost: "graph",
			want:      "http://lake:8123",
		},
		{
			name:      "follows the graph's port in the chart values",
			graphHost: "lake",
			values:    `"graph":{"httpPort":443}`,
			want:      "https://lake:443",
		},
		{
			name:      "keeps the default if the chart values move the datalake",
			graphHost: "lake",
			values:    `"datalake":{"host":"proxy"}`,
			want:      "http://proxy:8123",
		},
		{
			name:      "adds no TLS to a port that the user wrote",
			graphHost: "lake",
			values:    `"datalake":{"httpPort":8124}`,
			want:      "http://lake:8124",
		},
		{
			name:      "keeps the plain port if the user turned TLS off",
			graphHost: "lake",
			values:    `"datalake":{"ssl":false}`,
			want:      "http://lake:8123",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			resources := completeAddOns()
			resources.siphon.Spec.Sink.Host = "lake"
			spec := &resources.orbit.Spec
			spec.Graph.Host = tt.graphHost
			spec.Graph.Port = 8443
			spec.Graph.SSL = true
			spec.Chart = &v2alpha1.ChartValues{Values: build.Values(`{"clickhouse":{` + tt.values + `}}`)}

			configurations := resources.configurations(t)

			for _, deployment := range graphWriters {
				if got := configurations[deployment]; !strings.Contains(got, "datalake:\n  url: "+tt.want+"\n") {
					t.Errorf("configuration of %s = %s, want the datalake at %s", deployment, got, tt.want)
				}
			}
		})
	}
}
