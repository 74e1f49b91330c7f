package gitlabchart

import (
	"cmp"
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/finding"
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
func parentsOf(r *review, routes []*unstructured.Unstructured) []parent {
	var out []parent
	for _, route := range routes {
		for _, ref := range values.MapsAt(route.Object, "spec", "parentRefs") {
			found := parentOf(r, ref)
			if cmp.Or(values.StringAt(ref, "kind"), "Gateway") == "Gateway" && !slices.Contains(out, found) &&
				len(out) < maxParents {
				out = append(out, found)
			}
		}
	}
	return out
}

// findRendered returns a Gateway or a GatewayClass of the release, or nil.
func findRendered(r *review, kind, name string) *unstructured.Unstructured {
	return findGatewayObject(r.Rendered.Objects, kind, name)
}

func findGatewayObject(objects []*unstructured.Unstructured, kind, name string) *unstructured.Unstructured {
	for _, o := range objects {
		if o.GetKind() == kind && o.GetName() == name && o.GroupVersionKind().Group == groupGateway {
			return o
		}
	}
	return nil
}

func parentOf(r *review, ref map[string]any) parent {
	return parent{cmp.Or(values.StringAt(ref, "namespace"), r.Key.Namespace), values.StringAt(ref, "name")}
}

func gatewayOrigin(r *review) values.Origin {
	origin, _ := r.chosen().At("global.gatewayApi.gatewayRef.name", "gatewayApiResources.class.name",
		"global.gatewayApi.enabled")
	return origin
}

// listenerFaults warns of routes that the user's Gateway does not accept. Among files, the check of the whole cluster
// does that.
func listenerFaults(r *review) []finding.Fault {
	if r.Audience == FileOwner {
		return nil
	}

	var out []finding.Fault
	for _, named := range parentsOf(r, r.Rendered.Objects) {
		if findRendered(r, "Gateway", named.name) != nil {
			continue
		}

		gateway := r.Get("Gateway", named.namespace, named.name)
		if gateway == nil {
			continue
		}

		for _, problem := range chartcheck.UnattachedRoutes(r.Rendered.Objects, gateway, r.Key.Namespace) {
			route := problem.Object
			protocol := "http"
			if route.GetKind() == "TCPRoute" {
				protocol = "ssh"
			}

			message := "the Gateway rejects at least one " + route.GetKind() + " of the release"
			if r.showsNames() {
				message = fmt.Sprintf("%s %s: %s %s", route.GetKind(), route.GetName(), problem.Path, problem.Rule)
			}

			f := r.warn(finding.RouteNotAccepted, problem.Subject, gatewayOrigin(r), message,
				"give the Gateway the listeners that the routes name, with the same hostnames")
			repeats := func(other finding.Fault) bool { return other.Value == f.Value || other.Message == f.Message }
			if needsRoute(r, protocol) && !slices.ContainsFunc(out, repeats) {
				out = append(out, f)
			}
		}
	}

	return out
}

// parentFaults warns of routes that name the chart's default Gateway where the release has none.
func parentFaults(r *review) []finding.Fault {
	for _, named := range parentsOf(r, r.Rendered.Objects) {
		_, written := r.chosen().Naming(named.name)
		if written || findRendered(r, "Gateway", named.name) != nil ||
			r.Get("Gateway", named.namespace, named.name) != nil {
			continue
		}

		origin, caused := r.chosen().At("gitlab.gitlab-shell.gatewayRoute.enabled", "gitlab.kas.gatewayRoute.enabled",
			"registry.gatewayRoute.enabled", "gitlab.gitlab-pages.gatewayRoute.enabled", "gitlab.webservice.gatewayRoute.enabled")
		if !caused {
			origin = gatewayOrigin(r)
		}
		// A Gateway of another namespace may exist unseen.
		if caused || named.namespace == r.Key.Namespace {
			return []finding.Fault{r.warn(finding.NoRoute, "default Gateway", origin,
				"a route names "+r.describe("Gateway", named.name)+", which nothing creates", remedyGateway(r))}
		}
	}

	return nil
}

func remedyGateway(r *review) string { return "name a Gateway that you created in " + r.Fields.Gateway }

// remedyGatewayRoute says how to give a component a route to the Gateway. Its own switch is enough only where all
// routes share one.
func remedyGatewayRoute(r *review, component string) string {
	remedy := "set " + component + ".gatewayRoute.enabled: true"
	if r.Settings.Value("global.gatewayApi.enabled") != true {
		remedy += ", and " + remedyGateway(r)
	}
	return remedy
}
