package derive_test

import (
	"slices"
	"testing"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/derive"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// The chart's ACME issuer needs an email. It is on by default for Ingress in chart 9, and for Gateway API in chart 10.
func TestIssuerIsTurnedOffUnlessItHasAnEmail(t *testing.T) {
	const withEmail = `{"certmanager-issuer": {"email": "admin@example.com"}}`

	tests := []struct {
		name         string
		chartVersion string
		values       string
		wantOff      []string // The keys below global whose configureCertmanager is false.
	}{
		{
			name:         "chart 9 without an email",
			chartVersion: "9.10.0",
			values:       `{}`,
			wantOff:      []string{"ingress"},
		},
		{
			name:         "chart 10 without an email",
			chartVersion: "10.4.1",
			values:       `{}`,
			wantOff:      []string{"gatewayApi"},
		},
		{
			name:         "an empty email",
			chartVersion: "9.10.0",
			values:       `{"certmanager-issuer": {"email": ""}}`,
			wantOff:      []string{"ingress"},
		},
		{
			name:         "chart 9 with an email",
			chartVersion: "9.10.0",
			values:       withEmail,
		},
		{
			name:         "chart 10 with an email",
			chartVersion: "10.4.1",
			values:       withEmail,
		},
		{
			name:         "the user turns the issuer on",
			chartVersion: "9.10.0",
			values:       `{"global": {"ingress": {"configureCertmanager": true}}}`,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			tree, err := values.DecodeJSON([]byte(tt.values))
			if err != nil {
				t.Fatalf("parsing the values: %v", err)
			}

			layers, err := derive.GitLabCore(&v2alpha1.GitLabCore{}, derive.GitLabCoreFacts{
				ChartVersion: tt.chartVersion,
				References:   []derive.Reference{{Kind: "Secret", Name: "values", Sensitive: true, Tree: tree}},
			})
			if err != nil {
				t.Fatalf("GitLabCore() error = %v", err)
			}

			var off []string
			for _, routing := range []string{"ingress", "gatewayApi"} {
				value, _ := values.Merge(layers...).Lookup(values.Path{"global", routing, "configureCertmanager"})
				if on, isSet := value.(bool); isSet && !on {
					off = append(off, routing)
				}
			}
			if !slices.Equal(off, tt.wantOff) {
				t.Errorf("configureCertmanager is false for %q, want %q", off, tt.wantOff)
			}
		})
	}
}
