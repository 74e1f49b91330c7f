package gitlabchart

import (
	"slices"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/binding"
)

// AnnotationExternalRoutes lets a user declare routes that the release does not have to provide, so that they are not
// reported as missing. Its value is a comma-separated list of RouteNames:
//
//	operator.gitlab.com/external-routes: http,ssh
const AnnotationExternalRoutes = "operator.gitlab.com/external-routes"

// The names by which users refer to the routes into a GitLab instance.
const (
	routeHTTP     = "http"     // GitLab's hostname. In the annotation it covers the other hostnames too.
	routeSSH      = "ssh"      // Git over SSH.
	routeRegistry = "registry" // The container registry.
	routeKAS      = "kas"      // The agent server for Kubernetes.
	routePages    = "pages"    // GitLab Pages.
)

// RouteNames returns the names that are valid in AnnotationExternalRoutes and in the "route" of an ignore entry.
func RouteNames() []string {
	return []string{routeHTTP, routeSSH, routeRegistry, routeKAS, routePages}
}

// ExternalRoutes returns the route names that a resource lists in AnnotationExternalRoutes.
func ExternalRoutes(annotations map[string]string) []string {
	return binding.Entries(annotations[AnnotationExternalRoutes])
}

// UnusedRoutes returns the kinds of rendered route that no Gateway has to accept, because the user has declared an
// external route for their traffic.
func UnusedRoutes(annotations map[string]string) []string {
	external := ExternalRoutes(annotations)

	var kinds []string
	if slices.Contains(external, routeHTTP) {
		kinds = append(kinds, "HTTPRoute")
	}
	if slices.Contains(external, routeSSH) {
		kinds = append(kinds, "TCPRoute")
	}
	return kinds
}

// needsRoute reports whether the release has to provide a route, because the user has not declared it as external.
func needsRoute(r *review, routeName string) bool {
	return !slices.Contains(ExternalRoutes(r.Annotations), routeName)
}

// RouteOf returns the name of the missing or removed route that a finding reports, or "" for any other finding.
func RouteOf(fault finding.Fault) string {
	if fault.Code != finding.NoRoute && fault.Code != finding.RouteRemoved {
		return ""
	}
	return fault.Subject
}

// withRouteName records which route a finding is about, so that a user can ignore the findings of that route alone.
func withRouteName(fault finding.Fault, routeName string) finding.Fault {
	fault.Subject = routeName
	return fault
}
