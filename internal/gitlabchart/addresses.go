package gitlabchart

import (
	"cmp"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// addressFaults warns of the addresses that GitLab gives to its users and that do not work from outside: they have no
// route, no listener or no certificate. The Value of a finding says which gap it is, so that two revisions can be
// compared.
func addressFaults(r *review) []finding.Fault {
	if len(unroutedFaults(r)) > 0 {
		if !hasOwnWebRoute(r) {
			return faultsBesideUnroutedHostname(r)
		}
		return slices.Concat(sshFaults(r), siblingsBesideOwnRoute(r), portFaults(r))
	}

	out := slices.Concat(
		sshFaults(r), parentFaults(r), listenerFaults(r), askedPolicyFaults(r),
		portFaults(r),
	)
	if needsRoute(r, "http") {
		out = slices.Concat(out, siblingFaults(r), certificateFaults(r), envoyFaults(r), timeoutFaults(r))
	}

	return out
}

// sshFaults counts the ConfigMap for NGINX only with its controller: the chart renders it in any case.
func sshFaults(r *review) []finding.Fault {
	routes := r.routes()
	if !needsRoute(r, "ssh") || !routes.Shell {
		return nil
	}
	if len(routes.SSH) > 0 || routes.Forwarded || hasOwnSSHRoute(r) {
		return sshListenerFaults(r)
	}

	origin, _ := r.chosen().At("gitlab.gitlab-shell.gatewayRoute.enabled", "gitlab.gitlab-shell.service.type")
	origin.Field = cmp.Or(origin.Field, r.Fields.Networking)
	f := r.warn(finding.NoRoute, "ssh", origin,
		"GitLab shows SSH clone addresses, but no route leads to gitlab-shell"+r.unlessElsewhere(), "").
		WithFix(sshFixes(r, finding.NoRoute)...)
	f.Minor = r.isHelmCommand() && turnsOff(r, "gitlab.gitlab-shell.gatewayRoute.enabled")

	return []finding.Fault{aboutRoute("ssh", f)}
}

// sibling is a component with a hostname of its own.
type sibling struct {
	// name is its entry in AnnotationExternalRoutes, app its label, and key the path of its values.
	name, title, app, key string
	// toggle turns it on. It is empty for a component that is on by default.
	toggle string
}

func siblings() []sibling {
	return []sibling{
		{"registry", "the registry", "registry", "registry", "registry.enabled"},
		{"kas", "the agent server (KAS)", "kas", "gitlab.kas", ""},
		{"pages", "Pages", "gitlab-pages", "gitlab.gitlab-pages", "global.pages.enabled"},
	}
}

// siblingFaults warns of a component that is left out where the release routes the hostname.
func siblingFaults(r *review) []finding.Fault {
	var out []finding.Fault
	for _, s := range siblings() {
		// The chart routes all components alike unless one of these values says otherwise.
		origin, caused := r.chosen().At(s.key+".ingress.enabled", s.key+".gatewayRoute.enabled",
			"gitlab.webservice.ingress.enabled", "gitlab.webservice.gatewayRoute.enabled", "gitlab.webservice.service.type")
		if !caused && advertises(r, s) {
			origin = values.Origin{Field: r.Fields.Hostname}
			caused = true
		}
		if !caused || (s.name == "kas" && kasIsElsewhere(r)) || !lacksRoute(r, s) {
			continue
		}

		setting := "set " + s.key + ".ingress.enabled: true"
		if slices.Contains(r.routes().HTTP, "HTTPRoute") {
			setting = remedyGatewayRoute(r, s.key)
		} else if _, hasClass := r.chosen().At("global.ingress.class"); !hasClass {
			setting += ", and name the class of your controller in global.ingress.class"
		}

		f := r.warn(finding.NoRoute, s.name, origin,
			"GitLab shows the address of "+s.title+", but no route leads there"+r.unlessElsewhere(),
			setting).
			WithFix(r.externalRouteFix("for a route of your own", finding.NoRoute, s.name))
		f.Minor = r.isHelmCommand() && turnsOffHTTPRoute(r, s.key)
		out = append(out, aboutRoute(s.name, f))
	}

	return out
}

// advertises reports whether Rails gives out the address of a component that runs. KAS may have only an internal one.
func advertises(r *review, s sibling) bool {
	return s.toggle != "" || slices.ContainsFunc(r.Rendered.Objects, func(o *unstructured.Unstructured) bool {
		return strings.Contains(values.StringAt(o.Object, "data", "gitlab.yml.erb"), " external_url:")
	})
}

// siblingsBesideOwnRoute warns of a component that the user has turned on and left out of their own routes. KAS is on
// by default, and many who write their own routes do without it.
func siblingsBesideOwnRoute(r *review) []finding.Fault {
	var out []finding.Fault
	for _, s := range siblings() {
		if s.toggle == "" || !lacksRoute(r, s) {
			continue
		}
		origin, _ := r.chosen().At(s.toggle)
		f := r.warn(finding.NoRoute, s.name, origin,
			"GitLab shows the address of "+s.title+", but no route leads there",
			"create a route to "+r.describe("Service", servicesOf(r.Rendered.Objects, s.app)[0])).
			WithFix(r.externalRouteFix("for a route elsewhere", finding.NoRoute, s.name))
		out = append(out, aboutRoute(s.name, f))
	}
	return out
}

// lacksRoute reports whether a component runs, and no route or load balancer leads to it.
func lacksRoute(r *review, s sibling) bool {
	services := servicesOf(r.Rendered.Objects, s.app)
	if len(services) == 0 || !needsRoute(r, s.name) {
		return false
	}
	return len(renderedRoutesTo(r, services)) == 0 && !hasOwnRoute(r, s.app, httpRouteKinds(), nil)
}

func renderedRoutesTo(r *review, services []string) []*unstructured.Unstructured {
	var out []*unstructured.Unstructured
	kinds := append(httpRouteKinds(), tcpRouteKinds()...)
	for _, o := range r.Rendered.Objects {
		isLoadBalancer := o.GetKind() == "Service" && exposed(o) && slices.Contains(services, o.GetName())
		isRoute := slices.ContainsFunc(kinds, func(kind schema.GroupKind) bool { return kind.Kind == o.GetKind() })
		if isLoadBalancer || (isRoute && mentions(o.Object["spec"], services) && !isUnserved(r, o)) {
			out = append(out, o)
		}
	}
	return out
}

// isUnserved reports whether an object is an Ingress with the class of the bundled NGINX.
func isUnserved(r *review, o *unstructured.Unstructured) bool {
	class := values.StringAt(o.Object, "spec", "ingressClassName")
	return o.GetKind() == "Ingress" && class != "" && class == missingClass(r, "Ingress", "ingressClassName")
}

// kasIsElsewhere reports whether the user gave agents another address, such as a path of the hostname, which Workhorse
// forwards.
func kasIsElsewhere(r *review) bool {
	_, named := r.chosen().At("global.appConfig.gitlab_kas.externalUrl")
	host, _ := r.Settings.Written("global.hosts.kas.name")
	name, _ := host.(string)
	return named || slices.Contains(hostsOf(r.Settings), name)
}
