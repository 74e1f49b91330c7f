package routes_test

import (
	"encoding/json"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/gitlab/admit"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/gitlab/version"
	"github.com/portcullis-operator/portcullis/internal/testing/build"
)

func TestARenamedInstanceIsWarnedOfOpenBaosAuditDevice(t *testing.T) {
	tests := []struct {
		name        string
		parts, want []string
	}{
		{name: "the device keeps its name", want: []string{"warning DataDetached spec"}},
		{name: "the device is renamed as advised", parts: []string{auditTimeout}},
	}
	for _, tt := range tests {
		onCharts(t, tt.name, false, func(t *testing.T, r *admit.Reviewer) {
			t.Helper()
			installed := review(t, r, nil, core(t, "10.3.0", withOpenBao()...))
			webhook := asWebhook(r, withRecordOf(t, &installed.Plan))

			renamed := core(t, "10.3.0", withOpenBao(tt.parts...)...)
			renamed.SetName("code")
			renamed.SetAnnotations(map[string]string{version.AnnotationUseDatabaseOf: "gitlab"})
			found := review(t, webhook, nil, renamed)

			expectVerdict(t, detached(found), tt.want...)
		})
	}
}

// withRecordOf adds the version record that an instance leaves behind.
func withRecordOf(t *testing.T, installed *plan.Plan) func(*build.Facts) {
	t.Helper()
	bindings, err := json.Marshal(installed.Bindings())
	if err != nil {
		t.Fatal(err)
	}

	record := plan.Content{
		Presence: plan.Present,
		Data:     map[string]string{"version": installed.Target, "bindings": string(bindings)},
	}
	return func(facts *build.Facts) {
		facts.Objects = map[string]plan.Content{"ConfigMap " + version.RecordName(installed.Release.Name): record}
	}
}
