package gitlabchart

import (
	"slices"

	"github.com/portcullis-operator/portcullis/internal/finding"
)

// The command "portcullis helm" checks a single release and cannot see routes outside it. A user who disables one of
// the chart's routes usually has such a route, so the finding about the missing route is marked as Minor. The command
// prints a Minor finding as a note, unless the running release still has that route.

// isHTTPRouteDisabledByUser reports whether the user has deliberately left a component without an Ingress or
// HTTPRoute. componentPath is the component's section in the chart values, such as "gitlab.kas".
func isHTTPRouteDisabledByUser(r *review, componentPath string) bool {
	if r.isDisabledByUser(componentPath + ".gatewayRoute.enabled") {
		return true
	}

	// While the Gateway API is on, a user who disables the Ingress still expects an HTTPRoute.
	if r.Settings.Value("global.gatewayApi.enabled") == true {
		return false
	}
	if r.isDisabledByUser(componentPath+".ingress.enabled") || r.isDisabledByUser("global.ingress.enabled") {
		return true
	}

	return r.isDisabledByUser("global.gatewayApi.enabled") && !expectsIngress(r, componentPath)
}

// expectsIngress reports whether the values configure an Ingress. Chart 10 no longer renders one by default, so a
// missing Ingress is then an oversight.
func expectsIngress(r *review, componentPath string) bool {
	_, hasGlobalSettings := r.Settings.Written("global.ingress")
	_, hasComponentSettings := r.Settings.Written(componentPath + ".ingress")
	installsController := r.Settings.Value("nginx-ingress.enabled") == true

	return hasGlobalSettings || hasComponentSettings || installsController
}

// noteOtherMissingRoutes checks the remaining routes of a release whose hostname has no route, and marks the findings
// as Minor. Without them, a note or an ignore for the hostname would hide a change that removes the route for SSH.
func noteOtherMissingRoutes(r *review) []finding.Fault {
	if !r.isHelmCommand() {
		return nil // The user has to route the hostname first, and that choice decides the other routes.
	}

	faults := slices.Concat(checkSSHRoute(r), checkComponentRoutes(r))
	for i := range faults {
		faults[i].Minor = true
	}
	return faults
}
