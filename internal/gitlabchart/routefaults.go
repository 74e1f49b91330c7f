package gitlabchart

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/binding"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// AnnotationExternalRoutes lists, on a resource, the routes that its release need not have: "http" for all hostnames,
// "ssh", "registry", "kas" and "pages", separated by commas.
const AnnotationExternalRoutes = "operator.gitlab.com/external-routes"

// httpFixes names the certificate too, because chart 10 no longer asks cert-manager for that of an Ingress.
func httpFixes(r *review, code finding.Code) []finding.Fix {
	return []finding.Fix{
		{Do: "set global.ingress.enabled: true, global.ingress.class and global.ingress.tls.secretName"},
		{Do: remedyGateway(r)},
		r.externalRouteFix("for a route of your own", code, "http"),
	}
}

func sshFixes(r *review, code finding.Code) []finding.Fix {
	route := "set gitlab.gitlab-shell.service.type: LoadBalancer, and a DNS name for it in global.hosts.ssh"
	if slices.Contains(r.routes().HTTP, "HTTPRoute") {
		route = remedyGatewayRoute(r, "gitlab.gitlab-shell")
	}
	return []finding.Fix{{Do: route}, r.externalRouteFix("for a route of your own or no SSH", code, "ssh")}
}

// ExternalRoutes returns the entries of AnnotationExternalRoutes.
func ExternalRoutes(annotations map[string]string) []string {
	return binding.Entries(annotations[AnnotationExternalRoutes])
}

// UnusedRoutes returns the kinds of route that no Gateway has to accept, because the user has declared other routes.
func UnusedRoutes(annotations map[string]string) []string {
	var kinds []string
	if slices.Contains(ExternalRoutes(annotations), "http") {
		kinds = append(kinds, "HTTPRoute")
	}
	if slices.Contains(ExternalRoutes(annotations), "ssh") {
		kinds = append(kinds, "TCPRoute")
	}
	return kinds
}

// needsRoute reports whether the release has to route a protocol itself.
func needsRoute(r *review, protocol string) bool {
	return !slices.Contains(ExternalRoutes(r.Annotations), protocol)
}

// hostnameFaults warns of an unreachable instance.
func hostnameFaults(r *review) []finding.Fault {
	found := unroutedFaults(r)
	if len(found) == 0 || hasOwnWebRoute(r) {
		return nil
	}
	return found
}

// unroutedFaults goes by the rendered objects alone.
func unroutedFaults(r *review) []finding.Fault {
	if !needsRoute(r, "http") {
		return nil
	}
	out := classFaults(r)
	if r.routes().Webservice && len(r.routes().HTTP) == 0 {
		message := "no Ingress or HTTPRoute serves the hostname"
		at := values.Origin{Field: r.Fields.Hostname}
		f := r.warn(finding.NoRoute, message, at, message+r.unlessElsewhere(), "").
			WithFix(httpFixes(r, finding.NoRoute)...)
		f.Minor = r.isHelmCommand() && turnsOffHTTPRoute(r, "gitlab.webservice")
		out = append(out, aboutRoute("http", f))
	}
	return out
}

// classFaults warns of a route with the class of a bundled controller, that does not run.
func classFaults(r *review) []finding.Fault {
	why := "which is turned off"
	if r.Operator {
		why = "which the operator does not run"
	}

	var out []finding.Fault
	warn := func(route, class, toggles, remedy string) {
		origin, _ := r.chosen().At(strings.Fields(toggles)...)
		origin.Field = cmp.Or(origin.Field, r.Fields.Hostname)
		message := fmt.Sprintf("the %s has the class %q of the chart's bundled controller, %s", route, class, why)
		if !r.showsNames() {
			message = fmt.Sprintf("the %s has the class of the chart's bundled controller, %s", route, why)
		}
		out = append(out, aboutRoute("http", r.warn(finding.NoRoute, message, origin, message, remedy)))
	}
	// Chart 9 renders its Ingress beside any other route.
	otherRoute := slices.ContainsFunc(r.routes().HTTP, func(kind string) bool { return kind != "Ingress" })
	if class := missingClass(r, "Ingress", "ingressClassName"); class != "" && !otherRoute {
		warn("Ingress", class, "gitlab.webservice.ingress.enabled global.ingress.enabled",
			"name the class of your controller in global.ingress.class")
	}
	if class := missingClass(r, "Gateway", "gatewayClassName"); class != "" && class != r.Key.ClusterName() {
		warn("Gateway", class, "global.gatewayApi.enabled",
			"name the class of your controller in gatewayApiResources.class.name")
	}

	return out
}

// missingClass returns a class of the objects of a kind that neither the user names nor the chart renders, or "".
func missingClass(r *review, kind, field string) string {
	for _, o := range r.Rendered.Objects {
		class := values.StringAt(o.Object, "spec", field)
		_, named := r.chosen().Naming(class)
		named = named ||
			r.Settings.Value("global.ingress.class") == class // A copy of the chart may have it as a default.
		if o.GetKind() != kind || class == "" || named {
			continue
		}

		isClass := func(c *unstructured.Unstructured) bool {
			return c.GetKind() == kind+"Class" && c.GetName() == class
		}
		// In a cluster, the class may be left over from a bundled controller.
		declared := r.Audience == FileOwner && r.Get(kind+"Class", "", class) != nil
		if !declared && !slices.ContainsFunc(r.Rendered.Objects, isClass) {
			return class
		}
	}

	return ""
}
