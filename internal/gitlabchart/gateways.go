package gitlabchart

import (
	"cmp"
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/versioning"
	"github.com/portcullis-operator/portcullis/internal/values"
)

const (
	// groupGateway is the API group of the Kubernetes Gateway API.
	groupGateway = "gateway.networking.k8s.io"
	// maxGatewayLookups limits the number of Gateways that one check reads from the cluster.
	maxGatewayLookups = 4
)

// checkDefaultGateway warns if a route attaches to the chart's default Gateway although that Gateway does not exist.
// This happens when a user enables one component's gatewayRoute while global.gatewayApi.enabled is off.
func checkDefaultGateway(r *review) []finding.Fault {
	if r.hasUnknownSwitch([]string{"gitlab.*.gatewayRoute.enabled", "registry.gatewayRoute.enabled"}) {
		return nil
	}

	// OpenBao takes its Gateway from another value, and is left to checkOpenBaoGateway.
	objects := slices.DeleteFunc(slices.Clone(r.Rendered.Objects), belongsToOpenBao)
	for _, ref := range parentGateways(r, objects) {
		if r.isNamedByUser(ref.name) || rendersGateway(r, ref.name) {
			continue
		}
		if r.Surroundings.Get("Gateway", ref.namespace, ref.name) != nil {
			continue
		}

		origin, hasComponentSwitch := r.userValues().FirstSet(
			"gitlab.gitlab-shell.gatewayRoute.enabled",
			"gitlab.kas.gatewayRoute.enabled",
			"registry.gatewayRoute.enabled",
			"gitlab.gitlab-pages.gatewayRoute.enabled",
			"gitlab.webservice.gatewayRoute.enabled",
		)
		if !hasComponentSwitch {
			if ref.namespace != r.Key.Namespace {
				continue // A Gateway in another namespace may exist without being visible to the check.
			}
			origin = gatewayOrigin(r)
		}

		fault := r.warn(warning{
			code:    finding.NoRoute,
			id:      "default Gateway",
			origin:  origin,
			message: "a route names " + r.describeObject("Gateway", ref.name) + ", which nothing creates",
			remedy:  nameGatewayRemedy(r),
		})
		return []finding.Fault{fault}
	}
	return nil
}

// checkGatewayListeners warns about rendered routes that a Gateway outside the release does not accept, for example
// because it has no listener with the route's sectionName.
func checkGatewayListeners(r *review) []finding.Fault {
	if r.Audience == FileOwner {
		return nil // For a repository, a general check covers the routes of the whole cluster.
	}

	var faults []finding.Fault
	for _, ref := range parentGateways(r, r.Rendered.Objects) {
		if rendersGateway(r, ref.name) {
			continue
		}
		gateway := r.Surroundings.Get("Gateway", ref.namespace, ref.name)
		if gateway == nil {
			continue
		}

		for _, fault := range rejectedRouteFaults(r, gateway) {
			isDuplicate := slices.ContainsFunc(faults, func(other finding.Fault) bool {
				return other.Value == fault.Value || other.Message == fault.Message
			})
			if !isDuplicate {
				faults = append(faults, fault)
			}
		}
	}
	return faults
}

// rejectedRouteFaults returns a warning for each route that the release needs and the Gateway rejects.
func rejectedRouteFaults(r *review, gateway *unstructured.Unstructured) []finding.Fault {
	var faults []finding.Fault
	for _, problem := range chartcheck.UnattachedRoutes(r.Rendered.Objects, gateway, r.Key.Namespace) {
		route := problem.Object
		routeName := routeHTTP
		if route.GetKind() == "TCPRoute" {
			routeName = routeSSH
		}
		if !needsRoute(r, routeName) {
			continue
		}

		message := "the Gateway rejects at least one " + route.GetKind() + " of the release"
		if r.canShowNames() {
			message = fmt.Sprintf("%s %s: %s %s", route.GetKind(), route.GetName(), problem.Path, problem.Rule)
		}

		faults = append(faults, r.warn(warning{
			code:    finding.RouteNotAccepted,
			id:      problem.Subject,
			origin:  gatewayOrigin(r),
			message: message,
			remedy:  "give the Gateway the listeners that the routes name, with the same hostnames",
		}))
	}
	return faults
}

// gatewayRef identifies a Gateway that a route attaches to.
type gatewayRef struct {
	namespace string
	name      string
}

// parseParentRef reads an item of a route's spec.parentRefs. The namespace defaults to the release's.
func parseParentRef(r *review, parentRef map[string]any) gatewayRef {
	return gatewayRef{
		namespace: cmp.Or(values.StringAt(parentRef, "namespace"), r.Key.Namespace),
		name:      values.StringAt(parentRef, "name"),
	}
}

// parentGateways returns the distinct Gateways that the routes among the objects attach to, up to maxGatewayLookups.
func parentGateways(r *review, objects []*unstructured.Unstructured) []gatewayRef {
	var refs []gatewayRef
	for _, obj := range objects {
		for _, parentRef := range values.MapsAt(obj.Object, "spec", "parentRefs") {
			if kind := values.StringAt(parentRef, "kind"); kind != "" && kind != "Gateway" {
				continue
			}

			ref := parseParentRef(r, parentRef)
			if len(refs) < maxGatewayLookups && !slices.Contains(refs, ref) {
				refs = append(refs, ref)
			}
		}
	}
	return refs
}

// resolveGateway returns the referenced Gateway from the release or from outside it, or nil if it is unknown.
func resolveGateway(r *review, ref gatewayRef) *unstructured.Unstructured {
	rendered := findGatewayAPIObject(r.Rendered.Objects, "Gateway", ref.name)
	if rendered != nil && ref.namespace == r.Key.Namespace {
		return rendered
	}
	return r.Surroundings.Get("Gateway", ref.namespace, ref.name)
}

func rendersGateway(r *review, name string) bool {
	return findGatewayAPIObject(r.Rendered.Objects, "Gateway", name) != nil
}

// findGatewayAPIObject returns the Gateway or GatewayClass with the given name, or nil.
func findGatewayAPIObject(objects []*unstructured.Unstructured, kind, name string) *unstructured.Unstructured {
	for _, obj := range objects {
		if obj.GetKind() == kind && obj.GetName() == name && obj.GroupVersionKind().Group == groupGateway {
			return obj
		}
	}
	return nil
}

func isGateway(obj *unstructured.Unstructured) bool {
	return obj.GroupVersionKind().GroupKind() == schema.GroupKind{Group: groupGateway, Kind: "Gateway"}
}

// gatewayOrigin returns the value with which the user chose the Gateway. Findings about the Gateway point to it.
func gatewayOrigin(r *review) values.Origin {
	return r.firstUserOrigin(
		"global.gatewayApi.gatewayRef.name",
		"gatewayApiResources.class.name",
		"global.gatewayApi.enabled",
	)
}

func nameGatewayRemedy(r *review) string {
	remedy := "name a Gateway that you created in " + r.Fields.Gateway
	if versioning.Older(r.Version, versioning.FirstChartWithGatewayRef) {
		return "upgrade to chart " + versioning.FirstChartWithGatewayRef + " or later, then " + remedy
	}
	return remedy
}

// enableGatewayRouteRemedy says how to give a component, such as "gitlab.kas", a route. The component's own switch is
// enough only if the release has a Gateway for all its routes.
func enableGatewayRouteRemedy(r *review, componentPath string) string {
	remedy := "set " + componentPath + ".gatewayRoute.enabled: true"
	if r.Settings.Value("global.gatewayApi.enabled") != true {
		remedy += ", and " + nameGatewayRemedy(r)
	}
	return remedy
}
