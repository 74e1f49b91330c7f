package derive

import (
	"github.com/Masterminds/semver/v3"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// firstGatewayAPIMajor is the first major version of the GitLab chart that uses the Gateway API by default.
const firstGatewayAPIMajor = 10

// defaultIssuer turns off the chart's ACME issuer unless the user has set certmanager-issuer.email.
// The chart enables the issuer by default, but does not render without that address.
func defaultIssuer(defaults *values.Builder, chartVersion string, userLayers []values.Layer) {
	userValues := values.Merge(userLayers...)
	if textAt(userValues, "certmanager-issuer", "email") != "" {
		return
	}

	defaults.Set(operatorOwn, false, "global", defaultRoutingKey(chartVersion), "configureCertmanager")
}

// defaultRoutingKey returns the section of the global values whose issuer the chart enables by default.
// An unknown version is treated as a current chart.
func defaultRoutingKey(chartVersion string) string {
	version, err := semver.NewVersion(chartVersion)
	if err == nil && version.Major() < firstGatewayAPIMajor {
		return "ingress"
	}
	return "gatewayApi"
}
