package gitlabchart

import (
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// Many users disable the chart's routes and create their own, such as an Istio VirtualService or a LoadBalancer
// Service. The checks look for these user routes in the release's namespace before they report a route as missing.

// hasUserWebRoute reports whether a route outside the release leads GitLab's hostname to webservice.
func hasUserWebRoute(r *review) bool {
	routes := findUserRoutes(r, "webservice", httpRouteKinds(), gitLabHostnames(r.Settings))
	return len(routes) > 0
}

// hasUserSSHRoute reports whether a route or an ingress controller outside the release leads to gitlab-shell.
func hasUserSSHRoute(r *review) bool {
	services := serviceNames(r.Rendered.Objects, "gitlab-shell")
	if slices.ContainsFunc(services, r.Surroundings.Forwards) {
		return true
	}

	routes := findUserRoutes(r, "gitlab-shell", tcpRouteKinds(), nil)
	return len(routes) > 0
}

// findUserRoutes returns the routes and exposed Services outside the release that lead to the component with the
// given "app" label. A route has to serve one of the hostnames, unless hostnames is empty.
func findUserRoutes(r *review, app string, kinds []schema.GroupKind, hostnames []string) []*unstructured.Unstructured {
	backends := serviceNames(r.Rendered.Objects, app)

	var found []*unstructured.Unstructured
	for _, kind := range kinds {
		routes, _ := r.Surroundings.List(r.Key.Namespace, kind) // A match counts even in an incomplete list.
		for _, route := range routes {
			if mentionsService(route.Object["spec"], backends) && servesHost(route, hostnames) {
				found = append(found, route)
			}
		}
	}

	services, _ := r.Surroundings.List(r.Key.Namespace, schema.GroupKind{Kind: "Service"})
	for _, service := range services {
		if isExposed(service) && selectsComponent(service, r.Key.Name, app) {
			found = append(found, service)
		}
	}
	return found
}

// selectsComponent reports whether a Service selects the "app" label and is not restricted to another release.
func selectsComponent(service *unstructured.Unstructured, releaseName, app string) bool {
	if values.StringAt(service.Object, "spec", "selector", "app") != app {
		return false
	}

	selectedRelease := values.StringAt(service.Object, "spec", "selector", "release")
	return selectedRelease == "" || selectedRelease == releaseName
}

// httpRouteKinds lists the kinds that route a hostname to a Service.
func httpRouteKinds() []schema.GroupKind {
	return []schema.GroupKind{
		{Group: "networking.k8s.io", Kind: "Ingress"},
		{Group: groupGateway, Kind: "HTTPRoute"},
		{Group: "route.openshift.io", Kind: "Route"},
		{Group: "traefik.io", Kind: "IngressRoute"},
		{Group: "projectcontour.io", Kind: "HTTPProxy"},
		{Group: "networking.istio.io", Kind: "VirtualService"},
	}
}

// tcpRouteKinds lists the kinds that route a TCP port to a Service.
func tcpRouteKinds() []schema.GroupKind {
	return []schema.GroupKind{
		{Group: groupGateway, Kind: "TCPRoute"},
		{Group: "traefik.io", Kind: "IngressRouteTCP"},
		{Group: "networking.istio.io", Kind: "VirtualService"},
	}
}
