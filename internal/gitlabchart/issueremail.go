package gitlabchart

import (
	"slices"
	"strings"
	"text/template"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/versioning"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// The chart has one ACME issuer for Ingresses and one for its Gateway. Both use the same email address.
const (
	issuerEmail         = "certmanager-issuer.email"
	ingressIssuerSwitch = "global.ingress.configureCertmanager"
	gatewayIssuerSwitch = "global.gatewayApi.configureCertmanager"

	// firstChartWithGatewayEmail is the first chart whose issuer for the Gateway requires the address.
	firstChartWithGatewayEmail = "10.0.0"
)

// FixesFor returns advice on the values that the chart names when it refuses to render. It may return nil.
//
// The chart asks for certmanager-issuer.email without naming the switches that make it ask. One of them is on by
// default, so a user who wants no issuer would otherwise give an address and get one.
func (in Input) FixesFor(dottedPaths []string) []finding.Fix {
	if !slices.Contains(dottedPaths, issuerEmail) {
		return nil
	}

	r := newReview(in)
	switches := switchesThatRequireEmail(r)
	if len(switches) == 0 {
		return nil
	}

	giveEmail := "set " + r.Settings.PathOf(issuerEmail).String()
	if isGatewayIssuerOverlooked(r) {
		dropUnusedIssuer := turnOffAdvice(r, gatewayIssuerSwitch) +
			", since the Gateway API is off but its issuer is on by default"
		if !slices.Contains(switches, ingressIssuerSwitch) {
			return []finding.Fix{{When: "to need no email", Do: dropUnusedIssuer}}
		}
		giveEmail += ", and " + dropUnusedIssuer
	}

	return []finding.Fix{
		{When: "to use the chart's issuer", Do: giveEmail},
		{When: "to provide the certificates yourself", Do: turnOffAdvice(r, switches...)},
	}
}

// switchesThatRequireEmail returns the switches that are on and make the chart require the issuer's email address.
// It returns nil if one of the switches is unknown.
func switchesThatRequireEmail(r *review) []string {
	switches := []string{ingressIssuerSwitch}
	if !versioning.Older(r.Version, firstChartWithGatewayEmail) {
		switches = append(switches, gatewayIssuerSwitch)
	}
	if r.hasUnknownSwitch(switches) {
		return nil
	}

	return slices.DeleteFunc(switches, func(path string) bool {
		isOn, _ := template.IsTrue(r.Settings.Value(path)) // Every YAML value is either true or false in a template.
		return !isOn
	})
}

// isGatewayIssuerOverlooked reports whether the Gateway API is off, while the user has left the switch of its issuer
// unset. The operator's default does not count, because it keeps that issuer off only until an address is set.
func isGatewayIssuerOverlooked(r *review) bool {
	if versioning.Older(r.Version, firstChartWithGatewayEmail) {
		return false
	}

	_, isWritten := r.Settings.Written(gatewayIssuerSwitch)
	isDecidedByUser := isWritten && r.originOf(gatewayIssuerSwitch).Kind != values.Derived
	return !isDecidedByUser && r.Settings.Value("global.gatewayApi.enabled") == false
}

// turnOffAdvice tells the user to turn off some switches of GitLab's chart.
func turnOffAdvice(r *review, switches ...string) string {
	paths := make([]string, len(switches))
	for i, path := range switches {
		paths[i] = r.Settings.PathOf(path).String()
	}
	return "set " + strings.Join(paths, " and ") + " to false"
}
