package hazard_test

import (
	"testing"

	"github.com/portcullis-operator/portcullis/internal/kube/diff"
	"github.com/portcullis-operator/portcullis/internal/kube/hazard"
)

// The API server often refuses a parent of the field that the user changed.
func TestRefusalMessageNamesTheChangedFieldFirst(t *testing.T) {
	changed := []diff.Field{{Shape: "spec.template.spec"}}

	tests := []struct {
		name         string
		refusedField string
		want         string
	}{
		{
			name:         "leaves out a refused field that is the whole spec",
			refusedField: "spec",
			want:         "Job a cannot be updated: spec.template.spec changes, but REASON",
		},
		{
			name:         "adds a refused parent in parentheses",
			refusedField: "spec.template",
			want:         "Job a cannot be updated: spec.template.spec changes (spec.template: REASON)",
		},
		{
			name:         "names the field once if it is the refused one",
			refusedField: "spec.template.spec",
			want:         "Job a cannot be updated: spec.template.spec: REASON",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			refusal := hazard.Refusal{Field: tt.refusedField, Detail: "REASON", Changed: changed}

			if got := refusal.Message("Job a"); got != tt.want {
				t.Errorf("Message() = %q, want %q", got, tt.want)
			}
		})
	}
}
