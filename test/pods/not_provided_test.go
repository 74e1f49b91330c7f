package pods_test

import (
	"slices"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlab/admit"
	"github.com/portcullis-operator/portcullis/internal/testing/build"
)

func TestTheChartsIssuerNeedsCertManager(t *testing.T) {
	const chartsIssuer = `
certmanager-issuer: {email: admin@example.com}
global: {gatewayApi: {enabled: true, configureCertmanager: true}}`

	tests := []struct {
		name        string
		servedAPIs  []string
		wantWarning bool
	}{
		{
			name:        "warns if the cluster lacks cert-manager",
			servedAPIs:  []string{"example.com/v1"},
			wantWarning: true,
		},
		{
			name:       "is silent if the cluster has cert-manager",
			servedAPIs: []string{"cert-manager.io/v1", "cert-manager.io/v1/Issuer"},
		},
		{
			name: "is silent if the cluster's APIs are unknown",
		},
	}
	reviewer := standInReviewer(t, "10.3.0")
	facts, _ := reviewer.Facts.(build.Facts)
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			facts.Served = tt.servedAPIs
			reviewer.Facts = facts

			review, err := reviewer.Review(t.Context(), admit.Request{New: exampleWithValues(t, chartsIssuer)})
			must(t, err)

			warned := slices.ContainsFunc(review.Verdict.Faults, func(fault finding.Fault) bool {
				return fault.Code == finding.NotProvided && fault.Field == "spec.chart.values.certmanager-issuer.email"
			})
			if warned != tt.wantWarning {
				t.Errorf("warned = %t, want %t; findings: %v", warned, tt.wantWarning, review.Verdict.Faults)
			}
		})
	}
}

// An instance that was admitted before a rule existed must stay editable.
func TestPagesWithoutAStoreIsRefusedOnlyWhenItIsNew(t *testing.T) {
	const pagesWithoutStore = `{global: {pages: {enabled: true, objectStore: {enabled: false}}}}`

	tests := []struct {
		name         string
		oldValues    string
		wantSeverity finding.Severity
	}{
		{
			name:         "refuses an update that adds it",
			oldValues:    "{}",
			wantSeverity: finding.Error,
		},
		{
			name:         "only warns if the instance already has it",
			oldValues:    pagesWithoutStore,
			wantSeverity: finding.Warning,
		},
	}
	reviewer := standInReviewer(t, "10.3.0")
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			request := admit.Request{
				Old: exampleWithValues(t, tt.oldValues),
				New: exampleWithValues(t, pagesWithoutStore, `{global: {time_zone: Europe/Berlin}}`),
			}

			review, err := reviewer.Review(t.Context(), request)
			must(t, err)

			reported := slices.ContainsFunc(review.Verdict.Faults, func(fault finding.Fault) bool {
				return fault.Code == finding.NotProvided && fault.Severity == tt.wantSeverity
			})
			if !reported {
				t.Errorf("findings = %v, want NotProvided with severity %s", review.Verdict.Faults, tt.wantSeverity)
			}
		})
	}
}
