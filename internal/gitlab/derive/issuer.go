package derive

import (
	"github.com/Masterminds/semver/v3"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// defaultIssuer turns the chart's ACME issuer off unless the written values have the email address
// without which it does not render. The issuer that is on by default is that of the Ingress before
// chart 10, and that of the Gateway from then on.
func defaultIssuer(b *values.Builder, chartVersion string, written []values.Layer) {
	if textAt(values.Merge(written...), "certmanager-issuer", "email") != "" {
		return
	}
	routing := "gatewayApi"
	if v, err := semver.NewVersion(chartVersion); err == nil && v.Major() < 10 {
		routing = "ingress"
	}
	b.Set(operatorOwn, false, "global", routing, "configureCertmanager")
}
