package gitlabchart

import (
	"github.com/portcullis-operator/portcullis/internal/finding"
)

// RouteNames returns the names of GitLab's routes, as AnnotationExternalRoutes and an ignore take them.
func RouteNames() []string { return []string{"http", "ssh", "registry", "kas", "pages"} }

// RouteOf returns the name of the route that a finding is about. It is empty for any other finding.
func RouteOf(f finding.Fault) string {
	if f.Code != finding.NoRoute && f.Code != finding.RouteRemoved {
		return ""
	}

	return f.Subject
}

// aboutRoute records the name that RouteOf returns.
func aboutRoute(route string, f finding.Fault) finding.Fault {
	f.Subject = route

	return f
}
