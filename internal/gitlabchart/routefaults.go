package gitlabchart

import (
	"cmp"
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// checkHostnameRoute warns if GitLab would run but be unreachable, because neither the release nor the user's own
// objects route its hostname.
func checkHostnameRoute(r *review) []finding.Fault {
	faults := checkRenderedHostnameRoute(r)
	if len(faults) == 0 || hasUserWebRoute(r) || r.hasUnknownSwitch(routeSwitches("gitlab.webservice")) {
		return nil
	}
	return faults
}

// checkRenderedHostnameRoute warns if the release renders no route for the hostname, or one that no controller serves.
func checkRenderedHostnameRoute(r *review) []finding.Fault {
	if !needsRoute(r, routeHTTP) {
		return nil
	}

	faults := checkControllerClasses(r)
	if !r.routes().lacksHTTP() {
		return faults
	}

	const message = "no Ingress or HTTPRoute serves the hostname"
	fault := r.warn(warning{
		code:    finding.NoRoute,
		id:      message,
		origin:  values.Origin{Field: r.Fields.Hostname},
		message: message + unseenRouteCaveat(r),
		fixes:   httpRouteFixes(r, finding.NoRoute),
	})
	fault.Minor = r.isHelmCommand() && isHTTPRouteDisabledByUser(r, "gitlab.webservice")
	return append(faults, withRouteName(fault, routeHTTP))
}

// checkControllerClasses warns about an Ingress or Gateway that keeps the chart's default class, although the bundled
// controller of that class is not installed.
func checkControllerClasses(r *review) []finding.Fault {
	var faults []finding.Fault

	// Chart 9 renders its Ingress in addition to any other route, in which case the Ingress is not needed.
	hasOtherRoute := slices.ContainsFunc(r.routes().HTTP, func(kind string) bool { return kind != "Ingress" })
	ingressClass := findUnservedClass(r, "Ingress", "ingressClassName")
	if ingressClass != "" && !hasOtherRoute {
		origin := r.firstUserOrigin("gitlab.webservice.ingress.enabled", "global.ingress.enabled")
		fault := unservedClassFault(r, "Ingress", ingressClass, origin)
		faults = append(faults, fault.Advise("name the class of your controller in global.ingress.class"))
	}

	// ClusterName is the name that the operator gives to a release's own GatewayClass, not a default of the chart.
	gatewayClass := findUnservedClass(r, "Gateway", "gatewayClassName")
	if gatewayClass != "" && gatewayClass != r.Key.ClusterName() {
		origin := r.firstUserOrigin("global.gatewayApi.enabled")
		fault := unservedClassFault(r, "Gateway", gatewayClass, origin)
		classPath := gatewayPathsOf(r.Version).className
		faults = append(faults, fault.Advise("name the class of your controller in "+classPath))
	}

	return faults
}

func unservedClassFault(r *review, kind, class string, origin values.Origin) finding.Fault {
	reason := "which is turned off"
	if r.Operator {
		reason = "which the operator does not run"
	}

	message := fmt.Sprintf("the %s has the class of the chart's bundled controller, %s", kind, reason)
	if r.canShowNames() {
		message = fmt.Sprintf("the %s has the class %q of the chart's bundled controller, %s", kind, class, reason)
	}

	origin.Field = cmp.Or(origin.Field, r.Fields.Hostname)
	fault := r.warn(warning{code: finding.NoRoute, id: message, origin: origin, message: message})
	return withRouteName(fault, routeHTTP)
}

// findUnservedClass returns the class of a rendered Ingress or Gateway if the user did not choose that class and
// nothing defines it. Otherwise it returns "". The class is read from classField in the object's spec.
func findUnservedClass(r *review, kind, classField string) string {
	classKind := kind + "Class"
	for _, obj := range r.Rendered.Objects {
		class := values.StringAt(obj.Object, "spec", classField)
		if obj.GetKind() != kind || class == "" {
			continue
		}

		// The user's own copy of the chart may have the chosen class as a default.
		if r.isNamedByUser(class) || r.Settings.Value("global.ingress.class") == class {
			continue
		}

		// A class in a cluster proves nothing, because it may be left over from a bundled controller.
		isInRepository := r.Audience == FileOwner && r.Surroundings.Get(classKind, "", class) != nil
		if !isInRepository && !containsObject(r.Rendered.Objects, classKind, class) {
			return class
		}
	}
	return ""
}

// isUnservedIngress reports whether an object is an Ingress for a bundled controller that is not installed.
func isUnservedIngress(r *review, obj *unstructured.Unstructured) bool {
	class := values.StringAt(obj.Object, "spec", "ingressClassName")
	return obj.GetKind() == "Ingress" && class != "" && class == findUnservedClass(r, "Ingress", "ingressClassName")
}

func containsObject(objects []*unstructured.Unstructured, kind, name string) bool {
	return slices.ContainsFunc(objects, func(obj *unstructured.Unstructured) bool {
		return obj.GetKind() == kind && obj.GetName() == name
	})
}

// unseenRouteCaveat returns a suffix for a message about a missing route, if routes may exist that no check sees.
func unseenRouteCaveat(r *review) string {
	if r.Surroundings.Partial {
		return ", unless one exists outside the release"
	}
	return ""
}

// httpRouteFixes lists the ways to route the hostname. The advice for an Ingress includes its certificate, because
// chart 10 no longer asks cert-manager for one.
func httpRouteFixes(r *review, code finding.Code) []finding.Fix {
	return []finding.Fix{
		{Do: "set global.ingress.enabled: true, global.ingress.class and global.ingress.tls.secretName"},
		{Do: nameGatewayRemedy(r)},
		r.externalRouteFix("for a route of your own", code, routeHTTP),
	}
}
