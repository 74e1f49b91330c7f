package gitlabchart

import (
	"fmt"
	"slices"
	"strings"
	"sync"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// checkLostRoutes refuses a chart upgrade that removes the last route for HTTP or SSH. That can happen with unchanged
// values, because the new chart has other defaults. The messages quote no values, so any audience may read them.
func checkLostRoutes(r *review) []finding.Fault {
	// Getting the old routes can render a chart, so it waits until a route turns out to be missing.
	oldRoutes := sync.OnceValue(func() Routes { return r.Previous.Running().Routes() })

	var faults []finding.Fault
	if needsRoute(r, routeHTTP) && r.routes().lacksHTTP() {
		faults = append(faults, checkLostHTTPRoute(r, oldRoutes())...)
	}
	if needsRoute(r, routeSSH) && r.routes().lacksSSH() {
		faults = append(faults, checkLostSSHRoute(r, oldRoutes())...)
	}
	return faults
}

// checkLostHTTPRoute refuses a missing route to the hostname if the running release has one and nothing replaces it.
func checkLostHTTPRoute(r *review, oldRoutes Routes) []finding.Fault {
	lostKinds := oldRoutes.HTTP
	isIntended := r.isDisabledByUser("global.ingress.enabled") && slices.Equal(lostKinds, []string{"Ingress"})
	if len(lostKinds) == 0 || isIntended || hasUserWebRoute(r) {
		return nil
	}

	fault := lostRouteError(r, r.Fields.Hostname, "to the hostname", lostKinds)
	fault = fault.WithFix(httpRouteFixes(r, finding.RouteRemoved)...)
	fault = withRouteName(fault, routeHTTP)
	return []finding.Fault{r.lowerIfEitherUnknown(fault, httpValues())}
}

// checkLostSSHRoute refuses a missing route for SSH if the running release has one and nothing replaces it.
// NGINX's TCP ConfigMap alone is no replacement, because there may be no controller that reads it.
func checkLostSSHRoute(r *review, oldRoutes Routes) []finding.Fault {
	lostKinds := oldRoutes.SSH
	if len(lostKinds) == 0 && losesNGINXForwarding(r, oldRoutes) {
		lostKinds = []string{"the TCP ConfigMap of NGINX"}
	}
	if len(lostKinds) == 0 || hasUserSSHRoute(r) {
		return nil
	}

	fault := lostRouteError(r, r.Fields.Networking, "for Git over SSH", lostKinds)
	fault = fault.WithFix(sshRouteFixes(r, finding.RouteRemoved)...)
	fault = withRouteName(fault, routeSSH)
	return []finding.Fault{r.lowerIfEitherUnknown(fault, sshValues())}
}

// losesNGINXForwarding reports whether a release that now lacks a route for SSH had it forwarded by NGINX before.
func losesNGINXForwarding(r *review, oldRoutes Routes) bool {
	if oldRoutes.Forwarded {
		return true
	}

	// The operator installs no controller, so it has to assume that the one behind the Ingress reads the ConfigMap.
	losesConfigMap := oldRoutes.TCPServices && !r.routes().TCPServices
	return r.Operator && losesConfigMap && slices.Contains(oldRoutes.HTTP, "Ingress")
}

func lostRouteError(r *review, field, purpose string, lostKinds []string) finding.Fault {
	message := fmt.Sprintf("chart %s removes the last route %s (%s)", r.Version, purpose, strings.Join(lostKinds, ", "))
	return chartcheck.Fault(finding.Error, finding.RouteRemoved, field, message)
}

// checkLostIngress refuses a chart upgrade whose defaults remove the Ingress or its controller, as chart 10 does.
// The hostname still has a route through the new Gateway, but DNS keeps pointing to the old address.
func checkLostIngress(r *review) []finding.Fault {
	if isLeavingIngressOnPurpose(r) || !needsRoute(r, routeHTTP) {
		return nil
	}
	if len(r.routes().HTTP) == 0 {
		return nil // checkLostRoutes covers a release without any route.
	}
	if hasServedIngress(r) && !losesBundledIngressClass(r) {
		return nil
	}

	running := r.Previous.Running()
	hadServedIngress := running.Rendered != nil && hasServedIngress(r.withRevision(running))
	if !hadServedIngress && !losesIngressToCopiedDefault(r) || hasUserWebRoute(r) {
		return nil
	}

	message := "chart " + r.Version + " removes the Ingress of the hostname or its controller, " +
		"so the current address stops serving GitLab"
	fault := chartcheck.Fault(finding.Error, finding.RouteRemoved, r.Fields.Hostname, message)
	fault = fault.WithFix(lostIngressFixes(r, running)...)
	fault = withRouteName(fault, routeHTTP)

	// The error becomes a warning if the address in DNS may keep working.
	if r.isSetByUser("global.hosts.externalIP") && slices.Contains(r.routes().HTTP, "HTTPRoute") {
		fault = fault.Lower(finding.Unless("the new Gateway takes over global.hosts.externalIP"))
	}
	if slices.ContainsFunc(r.Rendered.Objects, isWebserviceWithPublicAddress) {
		fault = fault.Lower(finding.Unless("the hostname points to the Service of webservice"))
	}
	return []finding.Fault{r.lowerIfEitherUnknown(fault, httpValues())}
}

// losesIngressToCopiedDefault reports whether a copied default disables the Ingress that was the hostname's only route.
// The reconciler cannot tell from the running chart, which it renders with the new values.
func losesIngressToCopiedDefault(r *review) bool {
	keepsIngress := slices.Contains(r.routes().HTTP, "Ingress")
	if keepsIngress || !r.userValues().MayBeCopied("global.ingress.enabled", false) {
		return false
	}
	return slices.Equal(RoutesOf(r.Previous.LastRender(), r.Settings).HTTP, []string{"Ingress"})
}

// isLeavingIngressOnPurpose reports whether the values ask for a Gateway, or disable the Ingress.
func isLeavingIngressOnPurpose(r *review) bool {
	gatewayEnabled, _ := r.Settings.Written("global.gatewayApi.enabled")
	enablesGateway := gatewayEnabled == true && !r.userValues().MayBeCopied("global.gatewayApi.enabled", true)
	return enablesGateway || r.isSetByUser("global.gatewayApi.gatewayRef.name") || r.isWebRouteTurnedOff("Ingress")
}

// hasServedIngress reports whether an Ingress routes the hostname, and its controller is not known to be missing.
func hasServedIngress(r *review) bool {
	return slices.Contains(r.routes().HTTP, "Ingress") && findUnservedClass(r, "Ingress", "ingressClassName") == ""
}

// losesBundledIngressClass reports whether an Ingress uses the class of a bundled controller that the new chart's
// defaults turn off.
func losesBundledIngressClass(r *review) bool {
	if r.Operator {
		return false // The operator never installs the controller.
	}
	if _, isExplicit := r.Settings.Written("nginx-ingress.enabled"); isExplicit {
		return false
	}

	oldObjects := r.Previous.LastRender()
	for _, obj := range r.Rendered.Objects {
		class := values.StringAt(obj.Object, "spec", "ingressClassName")
		isRemoved := containsObject(oldObjects, "IngressClass", class) &&
			!containsObject(r.Rendered.Objects, "IngressClass", class)
		if isRemoved && r.Surroundings.Get("IngressClass", "", class) == nil {
			return true
		}
	}
	return false
}

// lostIngressFixes offers both ways forward: restoring the running chart's settings, or moving to the Gateway.
func lostIngressFixes(r *review, running Revision) []finding.Fix {
	toRestore := []string{"global.ingress.enabled: true"}
	for _, path := range []string{"nginx-ingress.enabled", "global.ingress.configureCertmanager"} {
		if running.Settings.Value(path) == true && r.Settings.Value(path) != true {
			toRestore = append(toRestore, path+": true")
		}
	}

	toMove := "global.gatewayApi.enabled: true"
	if r.userValues().MayBeCopied("global.gatewayApi.enabled", true) {
		toMove = webIngressSwitch + ": false"
	}

	return []finding.Fix{
		{
			When: "to keep the Ingress",
			Do: "set " + strings.Join(toRestore, ", ") +
				", and turn off enabled, installEnvoy and configureCertmanager in global.gatewayApi",
		},
		{
			When: "to move to the chart's Gateway",
			Do:   "set " + toMove + " and point DNS to its address",
		},
	}
}

// isWebserviceWithPublicAddress reports whether an object is a Service of webservice that DNS can point to.
// A NodePort does not count: it is often only the backend of the cloud load balancer that serves the Ingress.
func isWebserviceWithPublicAddress(obj *unstructured.Unstructured) bool {
	if obj.GetKind() != "Service" || obj.GetLabels()["app"] != "webservice" {
		return false
	}

	externalIPs, _ := values.At(obj.Object, "spec", "externalIPs").([]any)
	return len(externalIPs) > 0 || values.StringAt(obj.Object, "spec", "type") == "LoadBalancer"
}
