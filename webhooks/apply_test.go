package webhooks

import (
	"slices"
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/render"
)

// A render is nearly all that a request costs, so their number shows a slowdown without a clock.
func TestApplyStaysWithinItsNumberOfRenders(t *testing.T) {
	archive, source := gitlabArchive(t)
	gitlab := installGitLab(t, archive, render.NewInProcess().Render)

	for _, tt := range applyCases(source) {
		t.Run(tt.name, func(t *testing.T) {
			gitlab.renders.Store(0)

			gitlab.checkApply(t, tt)

			if got := gitlab.renders.Load(); got > tt.maxRenders {
				t.Errorf("renders = %d, want at most %d", got, tt.maxRenders)
			}
		})
	}
}

// applyCase is a change to examples/gitlab.yaml, as a person sends it with kubectl apply.
type applyCase struct {
	name        string
	onlyWith    chartSource // Empty if both charts read these values.
	create      bool
	chartPatch  string // Merged into spec.chart.
	wantRefused bool
	wantText    string // A substring of the refusal or of a warning.
	maxRenders  int64  // Includes the renders that the manager would answer from its cache.
}

// applyCases returns the cases for one chart. BenchmarkApply runs them too.
func applyCases(source chartSource) []applyCase {
	cases := []applyCase{
		{
			name:       "creation",
			create:     true,
			maxRenders: 1,
		},
		{
			name:       "update",
			maxRenders: 1,
		},
		// A warning is repeated to the caller only if a render without the referenced values has it too.
		{
			name:       "creation with valuesFrom",
			create:     true,
			chartPatch: "valuesFrom: [{kind: ConfigMap, name: values}]",
			maxRenders: 2,
		},
		{
			name:       "update with valuesFrom",
			chartPatch: "valuesFrom: [{kind: ConfigMap, name: values}]",
			maxRenders: 2,
		},
		{
			name:       "warning of a key",
			chartPatch: "values: {gitlab: {gitaly: {enable: true}}}",
			wantText:   "enable: unknown key",
			maxRenders: 1,
		},
		{
			name:       "warning of an object",
			onlyWith:   standInChart,
			chartPatch: "values: {gitlab: {webservice: {pdb: {maxUnavailable: 0}}}}",
			wantText:   "maxUnavailable: renders",
			maxRenders: 2,
		},
		{
			name:       "warning of an object",
			onlyWith:   publishedChart,
			chartPatch: "values: {gitlab: {webservice: {maxUnavailable: 0}}}",
			wantText:   "maxUnavailable: renders",
			maxRenders: 2,
		},
		// A refusal renders the stored spec too, whose own faults would pass.
		{
			name:        "refusal of the README",
			chartPatch:  "values: {global: {ingress: {class: NGINX}}}",
			wantRefused: true,
			wantText:    "ingress.class [ObjectInvalid]",
			maxRenders:  3,
		},
		{
			name:        "refusal by a schema",
			onlyWith:    standInChart,
			chartPatch:  "values: {gitlab: {webservice: {minReplicas: two}}}",
			wantRefused: true,
			wantText:    "minReplicas [",
			maxRenders:  2,
		},
		{
			name:        "refusal of a type",
			onlyWith:    publishedChart,
			chartPatch:  "values: {gitlab: {webservice: {minReplicas: two}}}",
			wantRefused: true,
			wantText:    "minReplicas [",
			maxRenders:  3,
		},
		{
			name:        "refusal of a label",
			onlyWith:    publishedChart,
			chartPatch:  "values: {gitlab: {webservice: {podLabels: {team: not a label}}}}",
			wantRefused: true,
			wantText:    "podLabels.team [ObjectInvalid]",
			maxRenders:  2,
		},
		{
			name:        "refusal by a template",
			onlyWith:    publishedChart,
			chartPatch:  "values: {gitlab: {sidekiq: {timeout: 40}}}",
			wantRefused: true,
			wantText:    "timeout",
			maxRenders:  4,
		},
		{
			name:        "refusal of an immutable field",
			onlyWith:    publishedChart,
			chartPatch:  "values: {gitlab: {gitaly: {persistence: {size: 70Gi}}}}",
			wantRefused: true,
			wantText:    "persistence.size [UpdateRefused]",
			maxRenders:  3,
		},
	}

	return slices.DeleteFunc(cases, func(tt applyCase) bool { return tt.onlyWith != "" && tt.onlyWith != source })
}

// checkApply sends the change of a case to the webhooks, and checks their answer.
func (g *runningGitLab) checkApply(tb testing.TB, tt applyCase) {
	tb.Helper()

	edited, stored := g.edited(tb, tt.chartPatch), g.stored
	if tt.create {
		edited.SetName("new")
		stored = nil
	}

	refused, text := g.send(tb, edited, stored)

	if testing.Verbose() {
		tb.Log(text)
	}
	if refused != tt.wantRefused {
		tb.Errorf("refused = %t, want %t; answer:\n%s", refused, tt.wantRefused, text)
	}
	if !strings.Contains(text, tt.wantText) {
		tb.Errorf("answer = %q, want it to contain %q", text, tt.wantText)
	}
	if strings.Contains(text, "not rendered") {
		tb.Errorf("answer = %q, want no skipped render", text)
	}
}
