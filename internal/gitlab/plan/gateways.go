package plan

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/settings"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// maxParents bounds the Gateways that one check asks for.
const maxParents = 4

// parent is a Gateway that a route names.
type parent struct{ namespace, name string }

func isGateway(o *unstructured.Unstructured) bool {
	return o.GroupVersionKind().GroupKind() == schema.GroupKind{Group: groupGateway, Kind: "Gateway"}
}

// parentsOf returns the Gateways that some of the rendered routes name, each once.
func (p *Plan) parentsOf(routes []*unstructured.Unstructured) []parent {
	var out []parent
	for _, route := range routes {
		for _, ref := range values.MapsAt(route.Object, "spec", "parentRefs") {
			found := parent{cmp.Or(values.StringAt(ref, "namespace"), p.Release.Namespace), values.StringAt(ref, "name")}
			if cmp.Or(values.StringAt(ref, "kind"), "Gateway") == "Gateway" && !slices.Contains(out, found) && len(out) < maxParents {
				out = append(out, found)
			}
		}
	}
	return out
}

// rendered returns a Gateway or a GatewayClass of the plan, or nil.
func (p *Plan) rendered(kind, name string) *unstructured.Unstructured {
	return counterpart(p.Rendered.Objects, likeGateway(kind, name))
}

func likeGateway(kind, name string) *unstructured.Unstructured {
	return &unstructured.Unstructured{Object: map[string]any{"apiVersion": versionGateway, "kind": kind, "metadata": map[string]any{"name": name}}}
}

func (p *Plan) gatewayOrigin(chosen settings.Choices) values.Origin {
	origin, _ := chosen.At("global.gatewayApi.gatewayRef.name", "gatewayApiResources.class.name", "global.gatewayApi.enabled")
	return origin
}

// listenerFaults warns of routes that the user's Gateway does not accept. Among files, the check of the whole cluster does that.
func (p *Plan) listenerFaults(ctx context.Context, facts Objects, chosen settings.Choices) []finding.Fault {
	if p.Audience == FileOwner {
		return nil
	}
	var out []finding.Fault
	for _, named := range p.parentsOf(p.Rendered.Objects) {
		if p.rendered("Gateway", named.name) != nil {
			continue
		}
		gateway := p.neighbour(ctx, facts, "Gateway", named.namespace, named.name)
		if gateway == nil {
			continue
		}
		for _, problem := range chartcheck.UnattachedRoutes(p.Rendered.Objects, gateway, p.Release.Namespace) {
			route, protocol := problem.Object, "http"
			if route.GetKind() == "TCPRoute" {
				protocol = "ssh"
			}
			message := "the Gateway rejects at least one " + route.GetKind() + " of the release"
			if p.showsNames() {
				message = fmt.Sprintf("%s %s: %s %s", route.GetKind(), route.GetName(), problem.Path, problem.Rule)
			}
			f := p.gap(finding.RouteNotAccepted, problem.Subject, p.gatewayOrigin(chosen), message,
				"give the Gateway the listeners that the routes name, with the same hostnames")
			if p.needsRoute(protocol) && !slices.ContainsFunc(out, func(other finding.Fault) bool { return other.Value == f.Value || other.Message == f.Message }) {
				out = append(out, f)
			}
		}
	}
	return out
}

// parentFaults warns of routes that name the chart's default Gateway where the release has none.
func (p *Plan) parentFaults(ctx context.Context, facts Objects, chosen settings.Choices) []finding.Fault {
	for _, named := range p.parentsOf(p.Rendered.Objects) {
		_, written := chosen.Naming(named.name)
		if written || p.rendered("Gateway", named.name) != nil || p.neighbour(ctx, facts, "Gateway", named.namespace, named.name) != nil {
			continue
		}
		origin, caused := chosen.At("gitlab.gitlab-shell.gatewayRoute.enabled", "gitlab.kas.gatewayRoute.enabled", "registry.gatewayRoute.enabled",
			"gitlab.gitlab-pages.gatewayRoute.enabled", "gitlab.webservice.gatewayRoute.enabled")
		if !caused {
			origin = p.gatewayOrigin(chosen)
		}
		// A Gateway of another namespace may exist unseen.
		if caused || named.namespace == p.Release.Namespace {
			return []finding.Fault{p.gap(finding.NoRoute, "default Gateway", origin, "a route names "+p.called("Gateway", named.name)+", which nothing creates", remedyGateway)}
		}
	}
	return nil
}

const remedyGateway = "name a Gateway that you created in spec.networking.gateway"

// remedyGatewayRoute says how to give a component a route to the Gateway. Its own switch is enough only where all routes share one.
func (p *Plan) remedyGatewayRoute(component string) string {
	remedy := "set " + component + ".gatewayRoute.enabled: true"
	if shared, _ := p.Effective.Lookup(values.Path{"global", "gatewayApi", "enabled"}); shared != true {
		remedy += ", and " + remedyGateway
	}
	return remedy
}
