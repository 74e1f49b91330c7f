package routes_test

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/gitlab/admit"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/gitlab/version"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/binding"
	"github.com/portcullis-operator/portcullis/internal/testing/build"
)

func TestAnEditThatLocksGitLabOutOfOpenBaoIsRefused(t *testing.T) {
	const newHostname = `hostname: git.example.com`
	newAddress := withChartValue("global.openbao.host", "vault.example.com")

	tests := []struct {
		name          string
		publishedOnly bool
		before        []string // Parts of the running spec.
		after         []string // Parts of the new spec.
		want          []string
	}{
		{
			name:  "a new hostname",
			after: []string{newHostname},
			want:  []string{"error DataDetached spec.hostname"},
		},
		{
			name:          "a new hostname beside a pinned issuer",
			publishedOnly: true,
			after: []string{
				newHostname,
				withChartValue("openbao.config.initialize.boundIssuer", `"https://gitlab.example.com"`),
			},
			want: []string{"error DataDetached spec.hostname"},
		},
		{
			name:  "a new address of OpenBao",
			after: []string{newAddress},
			want:  []string{"error DataDetached spec.chart.values.global.openbao.host"},
		},
		{
			name:          "a new address that keeps the audience",
			publishedOnly: true,
			after: []string{
				newAddress,
				withChartValue("global.openbao.jwt_audience", `"https://openbao.example.com"`),
			},
		},
		{
			name:          "TLS for Workhorse",
			publishedOnly: true,
			after:         []string{workhorseTLS},
			want:          []string{"error DataDetached spec.chart.values.global.workhorse.tls.enabled"},
		},
		{
			name:          "TLS for Workhorse, with a first timeout as advised",
			publishedOnly: true,
			after:         []string{workhorseTLS, auditTimeout},
		},
		{
			name:          "TLS for Workhorse, with the timeout removed as advised",
			publishedOnly: true,
			before:        []string{auditTimeout},
			after:         []string{workhorseTLS},
		},
		{
			name:   "another timeout",
			before: []string{auditTimeout},
			after:  []string{strings.Replace(auditTimeout, "5s", "9s", 1)},
			want:   []string{"error DataDetached spec.chart.values.openbao.config.audit.http.requestTimeout"},
		},
		{
			name:  "another port of its database",
			after: []string{openBaoPort},
			want:  []string{"warning DataDetached spec.openbao.postgresql.port"},
		},
		{
			name:  "an unrelated edit",
			after: []string{withChartValue("global.time_zone", "UTC")},
		},
	}
	for _, tt := range tests {
		runOnCharts(t, tt.name, tt.publishedOnly, func(t *testing.T, reviewer *admit.Reviewer) {
			t.Helper()
			stored := runningCore(t, "10.3.0", withOpenBao(tt.before...)...)

			review := reviewUpdate(t, reviewer, stored, gitLabCore(t, "10.3.0", withOpenBao(tt.after...)...))

			expectFindings(t, dataFindings(review), tt.want...)
		})
	}
}

func TestARenamedInstanceMustRenameOpenBaosAuditDevice(t *testing.T) {
	tests := []struct {
		name        string
		parts, want []string
	}{
		{name: "the device keeps its name", want: []string{"error DataDetached spec"}},
		{name: "the device is renamed as advised", parts: []string{auditTimeout}},
	}
	onStandInAndPublishedCharts(t, func(t *testing.T, reviewer *admit.Reviewer) {
		t.Helper()
		for _, tt := range tests {
			t.Run(tt.name, func(t *testing.T) {
				installed := reviewCreate(t, reviewer, gitLabCore(t, "10.3.0", withOpenBao()...))
				webhook := asWebhook(reviewer, withRecordOf(t, &installed.Plan))

				renamed := gitLabCore(t, "10.3.0", withOpenBao(tt.parts...)...)
				renamed.SetName("code")
				renamed.SetAnnotations(map[string]string{version.AnnotationUseDatabaseOf: "gitlab"})
				review := reviewCreate(t, webhook, renamed)

				expectFindings(t, dataFindings(review), tt.want...)
			})
		}
	})
}

// withRecordOf adds the version record that an instance leaves behind.
func withRecordOf(t *testing.T, installed *plan.Plan) func(*build.Facts) {
	t.Helper()

	return withRecordedBindings(t, installed, installed.Bindings())
}

// withRecordedBindings is withRecordOf for a record with other bindings.
func withRecordedBindings(t *testing.T, installed *plan.Plan, recorded binding.Set) func(*build.Facts) {
	t.Helper()

	bindings, err := json.Marshal(recorded)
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
