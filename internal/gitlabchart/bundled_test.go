package gitlabchart_test

import (
	"testing"

	"github.com/portcullis-operator/portcullis/internal/gitlabchart"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/settings"
	"github.com/portcullis-operator/portcullis/internal/values"
)

func TestABundledServerIsReportedOnlyBesideAnExternalOne(t *testing.T) {
	defaults := map[string]any{"postgresql": map[string]any{"install": true}}
	for key, want := range map[string]int{"host": 1, "port": 0} {
		e := values.Merge(values.Tree(values.FreeForm, "spec.chart.values", map[string]any{"global": map[string]any{"psql": map[string]any{key: "x"}}}))
		in := gitlabchart.Input{Current: gitlabchart.Revision{Effective: e, Settings: settings.New(e, defaults)}}
		if got := gitlabchart.Check(in, gitlabchart.OfValues); len(got) != want {
			t.Errorf("with global.psql.%s: %v, want %d findings", key, got, want)
		}
	}
}
