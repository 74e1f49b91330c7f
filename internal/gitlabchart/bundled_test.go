package gitlabchart_test

import (
	"testing"

	"github.com/portcullis-operator/portcullis/internal/gitlabchart"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/settings"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// The chart installs its own PostgreSQL by default, even if GitLab is pointed to another one.
func TestBundledPostgreSQLIsReportedOnlyBesideAnExternalHost(t *testing.T) {
	chartDefaults := map[string]any{"postgresql": map[string]any{"install": true}}

	tests := []struct {
		name         string
		values       string
		wantFindings int
	}{
		{name: "an external host", values: "global: {psql: {host: x}}", wantFindings: 1},
		{name: "only a port", values: "global: {psql: {port: x}}"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			tree, err := values.Decode([]byte(tt.values))
			if err != nil {
				t.Fatalf("parsing the values: %v", err)
			}
			effective := values.Merge(values.Tree(values.FreeForm, "spec.chart.values", tree))
			revision := gitlabchart.Revision{Effective: effective, Settings: settings.New(effective, chartDefaults)}

			got := gitlabchart.Check(gitlabchart.Input{Current: revision}, gitlabchart.OfValues)

			if len(got) != tt.wantFindings {
				t.Errorf("Check() = %v, want %d findings", got, tt.wantFindings)
			}
		})
	}
}
