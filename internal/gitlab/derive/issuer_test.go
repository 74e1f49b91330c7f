package derive_test

import (
	"testing"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/derive"
	"github.com/portcullis-operator/portcullis/internal/values"
)

func TestTheIssuerIsOffUnlessItHasAnEmail(t *testing.T) {
	const email = `{"certmanager-issuer": {"email": "admin@example.com"}}`
	for name, c := range map[string]struct{ version, written, off string }{
		"chart 9":                {"9.10.0", `{}`, "ingress"},
		"chart 10":               {"10.4.1", `{}`, "gatewayApi"},
		"an empty email":         {"9.10.0", `{"certmanager-issuer": {"email": ""}}`, "ingress"},
		"chart 9 with an email":  {"9.10.0", email, ""},
		"chart 10 with an email": {"10.4.1", email, ""},
		"turned on in values":    {"9.10.0", `{"global": {"ingress": {"configureCertmanager": true}}}`, ""},
	} {
		t.Run(name, func(t *testing.T) {
			tree, err := values.DecodeJSON([]byte(c.written))
			if err != nil {
				t.Fatal(err)
			}
			layers, err := derive.GitLabCore(&v2alpha1.GitLabCore{}, derive.GitLabCoreFacts{
				ChartVersion: c.version,
				References:   []derive.Reference{{Kind: "Secret", Name: "values", Sensitive: true, Tree: tree}},
			})
			if err != nil {
				t.Fatal(err)
			}
			for _, routing := range []string{"ingress", "gatewayApi"} {
				got, _ := values.Merge(layers...).Lookup(values.Path{"global", routing, "configureCertmanager"})
				if on, set := got.(bool); (set && !on) != (routing == c.off) {
					t.Errorf("global.%s.configureCertmanager is %v", routing, got)
				}
			}
		})
	}
}
