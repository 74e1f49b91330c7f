package routes_test

import (
	"testing"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/values"
)

func TestReplacingAResourcePostponesOnlyChangedValues(t *testing.T) {
	const approval = `upgrade: {requireApproval: true}`
	tests := []struct {
		name  string
		parts []string
		want  []string
	}{
		{name: "the file lacks the stored defaults", parts: []string{approval}},
		{
			name:  "the file has another edition",
			parts: []string{approval, `edition: ce`},
			want:  []string{"warning ChangePostponed spec"},
		},
	}
	r := reviewerOf(t, standIns(t))
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			stored := r.WithDefaults(core(t, "10.2.4", approval))
			stored.Object["status"] = map[string]any{"version": "10.2.4", "observedGeneration": int64(1)}

			found := review(t, r, stored, core(t, "10.3.0", tt.parts...))

			expectVerdict(t, withCode(found.Verdict.Faults, finding.ChangePostponed), tt.want...)
		})
	}
}

func TestSettingTheEditionReplacesItsStoredDefault(t *testing.T) {
	r := reviewerOf(t, standIns(t))
	stored := r.WithDefaults(running(t, "10.3.0"))

	found := review(t, r, stored, core(t, "10.3.0", `edition: ce`))

	expectVerdict(t, withCode(found.Verdict.Faults, finding.ShadowedField))
	if got := values.At(found.Plan.Effective.Values(), "global", "edition"); got != "ce" {
		t.Errorf("global.edition = %v, want ce", got)
	}
}
