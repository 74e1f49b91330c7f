package hazard_test

import (
	"testing"

	"github.com/portcullis-operator/portcullis/internal/kube/diff"
	"github.com/portcullis-operator/portcullis/internal/kube/hazard"
)

func TestARefusalNamesTheChangedFieldFirst(t *testing.T) {
	changed := []diff.Field{{Shape: "spec.template.spec"}}

	for refusedField, want := range map[string]string{
		"spec":               "spec.template.spec changes, but REASON",
		"spec.template":      "spec.template.spec changes (spec.template: REASON)",
		"spec.template.spec": "spec.template.spec: REASON",
	} {
		got := hazard.Refusal{Field: refusedField, Detail: "REASON", Changed: changed}.Message("Job a")
		if got != "Job a cannot be updated: "+want {
			t.Errorf("%s: got %q, want it to end in %q", refusedField, got, want)
		}
	}
}
