package notices

import (
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// rejection is a condition Accepted or ResolvedRefs that is False.
type rejection struct {
	conditionType string
	reason        string
}

func (r rejection) String() string {
	return fmt.Sprintf("%s False with the reason %s", r.conditionType, r.reason)
}

// rejectionsIn returns the rejections of an object's current generation in a part of its status.
func rejectionsIn(obj *unstructured.Unstructured, status any) []rejection {
	var rejections []rejection
	for _, c := range values.MapsAt(status, "conditions") {
		generation, hasGeneration := c["observedGeneration"].(int64)
		isOutdated := hasGeneration && generation < obj.GetGeneration()
		decidesServing := c["type"] == "Accepted" || c["type"] == "ResolvedRefs"
		if decidesServing && c["status"] == "False" && !isOutdated {
			rejections = append(rejections, rejection{
				conditionType: values.StringAt(c, "type"),
				reason:        values.StringAt(c, "reason"),
			})
		}
	}
	return rejections
}

// checkGatewayStatus reports a Gateway that its controller rejects, or else the rejected listeners that a route uses.
func (in Input) checkGatewayStatus(
	route *unstructured.Unstructured, parent parentRef, gateway *unstructured.Unstructured,
) []notice {
	gatewayName := in.describeObject(kindGateway, parent.name)
	rejected := func(subject string, found rejection) notice {
		return notice{
			reason:    v2alpha1.ReasonRouteNotAttached,
			problem:   subject + " has " + found.String(),
			remedy:    "fix the cause that the Gateway's status names: kubectl -n " + parent.namespace + " describe gateways",
			routeName: gitlabchart.RouteNameOf(route),
		}
	}

	for _, found := range rejectionsIn(gateway, gateway.Object["status"]) {
		// Traefik rejects a Gateway for one invalid listener, and goes on serving the others.
		if found.conditionType == "Accepted" && found.reason != "ListenersNotValid" {
			return []notice{rejected(gatewayName, found)}
		}
	}

	var notices []notice
	for _, listener := range statusOfUsedListeners(route, parent, gateway) {
		subject := in.describeObject("listener", values.StringAt(listener, "name")) + " of " + gatewayName
		for _, found := range rejectionsIn(gateway, listener) {
			if in.needsReport(found, route, listener) {
				notices = append(notices, rejected(subject, found))
				break
			}
		}
	}
	return notices
}

// needsReport reports whether the rejection of a listener affects a route, and no other condition says so.
func (in Input) needsReport(found rejection, route *unstructured.Unstructured, listener map[string]any) bool {
	if found.reason == "InvalidRouteKinds" {
		isKindOfRoute := func(kind map[string]any) bool { return kind["kind"] == route.GetKind() }
		return !slices.ContainsFunc(values.MapsAt(listener, "supportedKinds"), isKindOfRoute)
	}

	// CertificateUnusable has the exact cause of a missing or broken certificate.
	return found.conditionType != "ResolvedRefs" || !slices.ContainsFunc(in.checkCertificates(route), notice.isFailure)
}

// statusOfUsedListeners returns the entries of a Gateway's status.listeners through which it serves a route.
func statusOfUsedListeners(
	route *unstructured.Unstructured, parent parentRef, gateway *unstructured.Unstructured,
) []map[string]any {
	used := map[string]bool{}
	for _, protocol := range protocolsOf(route) {
		for _, hostname := range hostnamesAt(route.Object, "spec", "hostnames") {
			used[values.StringAt(chooseListener(gateway, parent, protocol, hostname), "name")] = true
		}
	}

	listeners := values.MapsAt(gateway.Object, "status", "listeners")
	return slices.DeleteFunc(listeners, func(listener map[string]any) bool {
		return !used[values.StringAt(listener, "name")]
	})
}

// protocolsOf returns the protocols of the listeners that can serve a route.
func protocolsOf(route *unstructured.Unstructured) []string {
	switch route.GetKind() {
	case "TCPRoute":
		return []string{"TCP"}
	case "TLSRoute":
		return []string{"TLS"}
	default:
		return []string{"HTTP", "HTTPS"}
	}
}
