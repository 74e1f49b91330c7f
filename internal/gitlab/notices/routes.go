package notices

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// reasonNoEndpoints is Envoy Gateway's reason for a backend whose pods are not running, which Ready reports.
const reasonNoEndpoints = "EndpointsNotFound"

func externalRoutesHint(routeNames []string) string {
	return fmt.Sprintf("if this traffic is unused or served in another way, add %s to the annotation %s",
		strings.Join(routeNames, ","), gitlabchart.AnnotationExternalRoutes)
}

// checkRoute reports an Ingress, a route or a LoadBalancer Service that nothing serves.
func (in Input) checkRoute(obj *unstructured.Unstructured) []notice {
	switch gvk := obj.GroupVersionKind(); {
	case gitlabchart.IsRoutedExternally(obj, in.Annotations):
		return nil
	case isIngress(gvk):
		return in.checkIngressClass(obj)
	case isService(gvk):
		return in.checkLoadBalancer(obj)
	case isRoute(gvk):
		return in.checkParents(obj)
	}
	return nil
}

func (in Input) checkLoadBalancer(service *unstructured.Unstructured) []notice {
	isLoadBalancer := values.StringAt(service.Object, "spec", "type") == "LoadBalancer"
	externalIPs, _ := values.At(service.Object, "spec", "externalIPs").([]any)
	isReachable := hasAddress(service) || len(externalIPs) > 0
	if !isLoadBalancer || isReachable || in.isNew(service, v2alpha1.ReasonAddressPending) {
		return nil
	}

	return []notice{{
		reason:    v2alpha1.ReasonAddressPending,
		problem:   in.describeObject("Service", service.GetName()) + " of type LoadBalancer has no address",
		remedy:    "check the events of the Service, and that the cluster has a load balancer controller",
		routeName: gitlabchart.RouteNameOf(service),
	}}
}

func hasAddress(obj *unstructured.Unstructured) bool {
	return len(values.MapsAt(obj.Object, "status", "loadBalancer", "ingress")) > 0
}

// checkParents reports a route that none of its parents serves.
func (in Input) checkParents(route *unstructured.Unstructured) []notice {
	refs := parentRefsOf(route)
	if in.isNewRoute(route) {
		return in.checkRejections(route, refs)
	}

	var failedReads, lostGateways []notice
	var remaining []parentRef
	for _, ref := range refs {
		found := in.checkGateway(route, ref)
		if slices.ContainsFunc(found, notice.isFailure) {
			lostGateways = append(lostGateways, found...)
			continue
		}

		failedReads = append(failedReads, found...)
		remaining = append(remaining, ref)
	}

	switch {
	case hasReport(route, remaining):
		return append(failedReads, in.checkRejections(route, remaining)...)
	case len(lostGateways) > 0:
		return append(failedReads, lostGateways...)
	}

	// A Gateway that is missing in another namespace, or does not support the kind, writes no status at all.
	return append(failedReads, notice{
		reason:    v2alpha1.ReasonRouteNotAttached,
		problem:   "no Gateway has reported on " + in.describeObject(route.GetKind(), route.GetName()),
		remedy:    "check that the Gateway in spec.parentRefs exists, and that its controller supports the kind",
		routeName: gitlabchart.RouteNameOf(route),
	})
}

// isNewRoute reports whether a Gateway may not have had the time to report on a route.
func (in Input) isNewRoute(route *unstructured.Unstructured) bool {
	if len(values.MapsAt(route.Object, "status", "parents")) == 0 {
		return in.isRecent(route.GetCreationTimestamp().Time)
	}
	return in.hasNewSpec(route, v2alpha1.ReasonRouteNotAttached) // An edit may just have named another Gateway.
}

// checkRejections reports a route that one of the parents rejects, and none of them accepts.
func (in Input) checkRejections(route *unstructured.Unstructured, refs []parentRef) []notice {
	var notices []notice
	for _, parent := range values.MapsAt(route.Object, "status", "parents") {
		if !slices.Contains(refs, reportedRef(route, parent)) {
			continue
		}

		rejection := findRejection(route, parent)
		if rejection == "" && isAccepted(parent) {
			return nil
		}
		if rejection != "" {
			notices = append(notices, notice{
				reason:    v2alpha1.ReasonRouteRejected,
				problem:   in.describeObject(route.GetKind(), route.GetName()) + " has " + rejection,
				remedy:    "correct the Gateway's listener or the route's backend, as the status of the route says",
				routeName: gitlabchart.RouteNameOf(route),
			})
		}
	}
	return notices
}

// findRejection describes the condition with which a parent rejects the current generation of a route, or returns "".
func findRejection(route *unstructured.Unstructured, parent map[string]any) string {
	for _, found := range rejectionsIn(route, parent) {
		if found.reason != reasonNoEndpoints {
			return found.String()
		}
	}
	return ""
}

func isAccepted(parent map[string]any) bool {
	return slices.ContainsFunc(values.MapsAt(parent, "conditions"), func(c map[string]any) bool {
		return c["type"] == "Accepted" && c["status"] == "True"
	})
}

// hasReport reports whether the status of a route has an entry for one of the parents. The entry may leave out the
// listener or the port.
func hasReport(route *unstructured.Unstructured, refs []parentRef) bool {
	return slices.ContainsFunc(values.MapsAt(route.Object, "status", "parents"), func(parent map[string]any) bool {
		reported := reportedRef(route, parent)
		return slices.ContainsFunc(refs, func(ref parentRef) bool {
			return ref.namespace == reported.namespace && ref.name == reported.name
		})
	})
}

// reportedRef returns the reference that an entry of status.parents is about.
func reportedRef(route *unstructured.Unstructured, parent map[string]any) parentRef {
	entry, _ := parent["parentRef"].(map[string]any)
	return parseParentRef(route, entry)
}

// parentRef is a reference from a route to a Gateway, with its defaults filled in.
type parentRef struct {
	group       string
	kind        string
	namespace   string
	name        string
	sectionName string
	port        int64
}

func parentRefsOf(route *unstructured.Unstructured) []parentRef {
	entries := values.MapsAt(route.Object, "spec", "parentRefs")
	refs := make([]parentRef, len(entries))
	for i, entry := range entries {
		refs[i] = parseParentRef(route, entry)
	}
	return refs
}

func parseParentRef(route *unstructured.Unstructured, entry map[string]any) parentRef {
	port, _ := entry["port"].(int64)
	return parentRef{
		group:       cmp.Or(values.StringAt(entry, "group"), groupGateway),
		kind:        cmp.Or(values.StringAt(entry, "kind"), kindGateway),
		namespace:   cmp.Or(values.StringAt(entry, "namespace"), route.GetNamespace()),
		name:        values.StringAt(entry, "name"),
		sectionName: values.StringAt(entry, "sectionName"),
		port:        port,
	}
}
