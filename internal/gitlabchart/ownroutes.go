package gitlabchart

import (
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/portcullis-operator/portcullis/internal/values"
)

const (
	groupGateway = "gateway.networking.k8s.io"
	groupEnvoy   = "gateway.envoyproxy.io"
)

// httpRouteKinds are the kinds that lead a hostname to a Service.
func httpRouteKinds() []schema.GroupKind {
	return []schema.GroupKind{
		{Group: "networking.k8s.io", Kind: "Ingress"}, {Group: groupGateway, Kind: "HTTPRoute"},
		{Group: "route.openshift.io", Kind: "Route"}, {Group: "traefik.io", Kind: "IngressRoute"},
		{Group: "projectcontour.io", Kind: "HTTPProxy"}, {Group: "networking.istio.io", Kind: "VirtualService"},
	}
}

// tcpRouteKinds are the kinds that lead a port to a Service.
func tcpRouteKinds() []schema.GroupKind {
	return []schema.GroupKind{
		{Group: groupGateway, Kind: "TCPRoute"}, {Group: "traefik.io", Kind: "IngressRouteTCP"},
		{Group: "networking.istio.io", Kind: "VirtualService"},
	}
}

// hasOwnRoute reports whether the user has created a route or a load balancer that leads to a component. Without hosts,
// any host counts.
func hasOwnRoute(r *review, app string, kinds []schema.GroupKind, hosts []string) bool {
	return len(ownRoutes(r, app, kinds, hosts)) > 0
}

// ownRoutes returns those routes and load balancers.
func ownRoutes(r *review, app string, kinds []schema.GroupKind, hosts []string) []*unstructured.Unstructured {
	var out []*unstructured.Unstructured
	services := servicesOf(r.Rendered.Objects, app)
	for _, kind := range kinds {
		routes, _ := r.List(r.Key.Namespace, kind)
		for _, route := range routes {
			if mentions(route.Object["spec"], services) && servesHost(route, hosts) {
				out = append(out, route)
			}
		}
	}

	others, _ := r.List(r.Key.Namespace, schema.GroupKind{Kind: "Service"})
	for _, service := range others {
		release := values.StringAt(service.Object, "spec", "selector", "release")
		if exposed(service) && values.StringAt(service.Object, "spec", "selector", "app") == app &&
			(release == "" || release == r.Key.Name) {
			out = append(out, service)
		}
	}

	return out
}

func hasOwnWebRoute(r *review) bool {
	return hasOwnRoute(r, "webservice", httpRouteKinds(), hostsOf(r.Settings))
}

func hasOwnSSHRoute(r *review) bool {
	forwarded := slices.ContainsFunc(servicesOf(r.Rendered.Objects, "gitlab-shell"), r.Forwards)
	return forwarded || hasOwnRoute(r, "gitlab-shell", tcpRouteKinds(), nil)
}
