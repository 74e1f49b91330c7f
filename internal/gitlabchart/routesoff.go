package gitlabchart

import (
	"slices"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/binding"
)

// "portcullis helm" sees no route beside the release, and a user who turns off the chart's route usually has one.
// Such a finding is marked as Minor. The command prints a note for it, unless the running release has the route.

func (i Installer) isHelmCommand() bool { return i.AcceptedBy == binding.ByFlag }

// turnsOffHTTPRoute reports whether the user wrote that a component, such as "gitlab.kas", gets no route.
func turnsOffHTTPRoute(r *review, component string) bool {
	if turnsOff(r, component+".gatewayRoute.enabled") {
		return true
	}
	if r.Settings.Value("global.gatewayApi.enabled") == true {
		return false
	}
	if turnsOff(r, component+".ingress.enabled") || turnsOff(r, "global.ingress.enabled") {
		return true
	}

	return turnsOff(r, "global.gatewayApi.enabled") && !expectsIngress(r, component)
}

// expectsIngress reports whether the values configure an Ingress, which chart 10 no longer renders by default.
func expectsIngress(r *review, component string) bool {
	_, forAll := r.Settings.Written("global.ingress")
	_, forComponent := r.Settings.Written(component + ".ingress")

	return forAll || forComponent || r.Settings.Value("nginx-ingress.enabled") == true
}

// faultsBesideUnroutedHostname returns the other missing routes of a release whose hostname has none.
// Without them, a note or an ignore for the hostname would hide a change that removes the route for SSH.
func faultsBesideUnroutedHostname(r *review) []finding.Fault {
	if !r.isHelmCommand() {
		return nil // The hostname needs a route first, and that choice decides the rest.
	}

	faults := slices.Concat(sshFaults(r), siblingFaults(r))
	for i := range faults {
		faults[i].Minor = true
	}

	return faults
}
