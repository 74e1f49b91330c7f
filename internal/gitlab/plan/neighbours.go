package plan

import (
	"context"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/values"
)

const (
	groupGateway = "gateway.networking.k8s.io"
	groupEnvoy   = "gateway.envoyproxy.io"
)

// Neighbours is implemented by the Facts that can read the routes, Gateways and traffic policies beside a release. No message may
// quote their content, because the caller of a webhook may be unable to read them.
type Neighbours interface {
	// Neighbour returns an object that a release of a namespace names. It is nil if the object is missing or cannot be read.
	Neighbour(ctx context.Context, namespace string, o NamedObject) *unstructured.Unstructured
	// Neighbours returns the objects of a kind in a namespace, and false if they cannot be read.
	Neighbours(ctx context.Context, namespace string, kind schema.GroupKind) ([]*unstructured.Unstructured, bool)
}

// neighbour returns a Gateway or a GatewayClass. A cluster is not asked about another namespace, where the author of the resource need
// not be allowed to look.
func (p *Plan) neighbour(ctx context.Context, facts Objects, kind, namespace, name string) *unstructured.Unstructured {
	beside, reads := facts.(Neighbours)
	if !reads || name == "" || namespace != "" && namespace != p.Release.Namespace && p.Audience != FileOwner {
		return nil
	}
	return beside.Neighbour(ctx, p.Release.Namespace, NamedObject{APIVersion: versionGateway, Kind: kind, Namespace: namespace, Name: name})
}

// neighbours leaves out the objects of the release itself, which the plan replaces.
func (p *Plan) neighbours(ctx context.Context, facts Objects, namespace string, kind schema.GroupKind) ([]*unstructured.Unstructured, bool) {
	beside, reads := facts.(Neighbours)
	if !reads {
		return nil, false
	}
	found, known := beside.Neighbours(ctx, namespace, kind)
	return slices.DeleteFunc(slices.Clone(found), p.owns), known
}

func (p *Plan) owns(o *unstructured.Unstructured) bool {
	owner, _ := object.ReleaseOf(o)
	return owner == p.Release
}

// httpRouteKinds are the kinds that lead a hostname to a Service.
func httpRouteKinds() []schema.GroupKind {
	return []schema.GroupKind{
		{Group: "networking.k8s.io", Kind: "Ingress"}, {Group: groupGateway, Kind: "HTTPRoute"}, {Group: "route.openshift.io", Kind: "Route"},
		{Group: "traefik.io", Kind: "IngressRoute"}, {Group: "projectcontour.io", Kind: "HTTPProxy"}, {Group: "networking.istio.io", Kind: "VirtualService"},
	}
}

// tcpRouteKinds are the kinds that lead a port to a Service.
func tcpRouteKinds() []schema.GroupKind {
	return []schema.GroupKind{
		{Group: groupGateway, Kind: "TCPRoute"}, {Group: "traefik.io", Kind: "IngressRouteTCP"}, {Group: "networking.istio.io", Kind: "VirtualService"},
	}
}

// hasOwnRoute reports whether the user has created a route or a load balancer that leads to a component. Without hosts, any host counts.
func (p *Plan) hasOwnRoute(ctx context.Context, facts Objects, app string, kinds []schema.GroupKind, hosts []string) bool {
	return len(p.ownRoutes(ctx, facts, app, kinds, hosts)) > 0
}

// ownRoutes returns those routes and load balancers.
func (p *Plan) ownRoutes(ctx context.Context, facts Objects, app string, kinds []schema.GroupKind, hosts []string) []*unstructured.Unstructured {
	var out []*unstructured.Unstructured
	services := servicesOf(p.Rendered.Objects, app)
	for _, kind := range kinds {
		routes, _ := p.neighbours(ctx, facts, p.Release.Namespace, kind)
		for _, route := range routes {
			if mentions(route.Object["spec"], services) && servesHost(route, hosts) {
				out = append(out, route)
			}
		}
	}
	others, _ := p.neighbours(ctx, facts, p.Release.Namespace, schema.GroupKind{Kind: "Service"})
	for _, service := range others {
		release := values.StringAt(service.Object, "spec", "selector", "release")
		if exposed(service) && values.StringAt(service.Object, "spec", "selector", "app") == app && (release == "" || release == p.Release.Name) {
			out = append(out, service)
		}
	}
	return out
}
