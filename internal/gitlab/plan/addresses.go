package plan

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/settings"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// AddressFaults warns of the addresses that GitLab gives to its users and that do not work from outside: they have no route, no
// listener or no certificate. The Value of a finding says which gap it is, so that two plans can be compared.
func (p *Plan) AddressFaults(ctx context.Context, facts Objects) []finding.Fault {
	if !p.judgesNeeds() {
		return nil
	}
	chosen := settings.New(p.Effective, nil).Choices()
	if len(p.unroutedFaults())+len(p.classFaults(chosen)) > 0 {
		if !p.hasOwnWebRoute(ctx, facts) {
			return nil // The hostname needs a route first, and that choice decides the rest.
		}
		return slices.Concat(p.sshFaults(ctx, facts, chosen), p.siblingsBesideOwnRoute(ctx, facts, chosen), p.portFaults(ctx, facts, chosen))
	}
	out := slices.Concat(
		p.sshFaults(ctx, facts, chosen), p.parentFaults(ctx, facts, chosen), p.listenerFaults(ctx, facts, chosen), p.askedPolicyFaults(ctx, facts, chosen),
		p.portFaults(ctx, facts, chosen),
	)
	if p.needsRoute("http") {
		out = slices.Concat(out, p.siblingFaults(ctx, facts, chosen), p.certificateFaults(ctx, facts, chosen), p.envoyFaults(ctx, facts, chosen), p.timeoutFaults(chosen))
	}
	return out
}

// WithoutOwnRoutes returns the findings of a render without those about a missing route to the hostname, if the user has created one.
func (p *Plan) WithoutOwnRoutes(ctx context.Context, facts Objects, faults []finding.Fault) []finding.Fault {
	unrouted := func(f finding.Fault) bool { return f.Code == finding.NoRoute }
	if !slices.ContainsFunc(faults, unrouted) || !p.hasOwnWebRoute(ctx, facts) {
		return faults
	}
	return slices.DeleteFunc(slices.Clone(faults), unrouted)
}

func (p *Plan) hasOwnWebRoute(ctx context.Context, facts Objects) bool {
	return p.hasOwnRoute(ctx, facts, "webservice", httpRouteKinds(), hostsOf(p.Effective))
}

// sshFaults does not count the ConfigMap for NGINX: the chart renders it whether or not a controller reads it.
func (p *Plan) sshFaults(ctx context.Context, facts Objects, chosen settings.Choices) []finding.Fault {
	routes := p.Routes()
	if !p.needsRoute("ssh") || !routes.Shell || len(routes.SSH) > 0 || p.hasOwnRoute(ctx, facts, "gitlab-shell", tcpRouteKinds(), nil) {
		return nil
	}
	origin, _ := chosen.At("gitlab.gitlab-shell.gatewayRoute.enabled", "gitlab.gitlab-shell.service.type")
	origin.Field = cmp.Or(origin.Field, "spec.networking")
	return []finding.Fault{p.gap(finding.NoRoute, "ssh", origin,
		"GitLab shows SSH clone addresses, but no route leads to gitlab-shell", p.remedySSH())}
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
func (p *Plan) siblingFaults(ctx context.Context, facts Objects, chosen settings.Choices) []finding.Fault {
	var out []finding.Fault
	for _, s := range siblings() {
		// The chart routes all components alike unless one of these values says otherwise.
		origin, caused := chosen.At(s.key+".ingress.enabled", s.key+".gatewayRoute.enabled",
			"gitlab.webservice.ingress.enabled", "gitlab.webservice.gatewayRoute.enabled", "gitlab.webservice.service.type")
		if !caused && p.advertises(s) {
			origin, caused = values.Origin{Field: "spec.hostname"}, true
		}
		services := servicesOf(p.Rendered.Objects, s.app)
		if !caused || len(services) == 0 || !p.needsRoute(s.name) || p.routesTo(services, chosen) || s.name == "kas" && p.kasIsElsewhere(chosen) {
			continue
		}
		if p.hasOwnRoute(ctx, facts, s.app, httpRouteKinds(), nil) {
			continue
		}
		setting := "set " + s.key + ".ingress.enabled: true"
		if slices.Contains(p.Routes().HTTP, "HTTPRoute") {
			setting = p.remedyGatewayRoute(s.key)
		} else if _, hasClass := chosen.At("global.ingress.class"); !hasClass {
			setting += ", and name the class of your controller in global.ingress.class"
		}
		out = append(out, p.gap(finding.NoRoute, s.name, origin, "GitLab shows the address of "+s.title+", but no route leads there",
			setting+"; for a route of your own, "+p.declare(s.name)))
	}
	return out
}

// advertises reports whether Rails gives out the address of a component that runs. KAS may have only an internal one.
func (p *Plan) advertises(s sibling) bool {
	return s.toggle != "" || slices.ContainsFunc(p.Rendered.Objects, func(o *unstructured.Unstructured) bool {
		return strings.Contains(values.StringAt(o.Object, "data", "gitlab.yml.erb"), " external_url:")
	})
}

// siblingsBesideOwnRoute warns of a component that the user has turned on and left out of their own routes. KAS is on by default, and
// many who write their own routes do without it.
func (p *Plan) siblingsBesideOwnRoute(ctx context.Context, facts Objects, chosen settings.Choices) []finding.Fault {
	var out []finding.Fault
	for _, s := range siblings() {
		services := servicesOf(p.Rendered.Objects, s.app)
		if s.toggle == "" || len(services) == 0 || !p.needsRoute(s.name) || p.routesTo(services, chosen) || p.hasOwnRoute(ctx, facts, s.app, httpRouteKinds(), nil) {
			continue
		}
		origin, _ := chosen.At(s.toggle)
		out = append(out, p.gap(finding.NoRoute, s.name, origin, "GitLab shows the address of "+s.title+", but no route leads there",
			"create a route to "+p.called("Service", services[0])+"; for a route elsewhere, "+p.declare(s.name)))
	}
	return out
}

// routesTo reports whether a rendered route or load balancer leads to one of the Services.
func (p *Plan) routesTo(services []string, chosen settings.Choices) bool {
	return len(p.renderedRoutesTo(services, chosen)) > 0
}

func (p *Plan) renderedRoutesTo(services []string, chosen settings.Choices) []*unstructured.Unstructured {
	var out []*unstructured.Unstructured
	kinds := append(httpRouteKinds(), tcpRouteKinds()...)
	for _, o := range p.Rendered.Objects {
		isLoadBalancer := o.GetKind() == "Service" && exposed(o) && slices.Contains(services, o.GetName())
		isRoute := slices.ContainsFunc(kinds, func(kind schema.GroupKind) bool { return kind.Kind == o.GetKind() })
		if isLoadBalancer || isRoute && mentions(o.Object["spec"], services) && !p.isUnserved(o, chosen) {
			out = append(out, o)
		}
	}
	return out
}

// isUnserved reports whether an object is an Ingress with the class of the bundled NGINX.
func (p *Plan) isUnserved(o *unstructured.Unstructured, chosen settings.Choices) bool {
	class := values.StringAt(o.Object, "spec", "ingressClassName")
	return o.GetKind() == "Ingress" && class != "" && class == p.missingClass("Ingress", "ingressClassName", chosen)
}

// kasIsElsewhere reports whether the user gave agents another address, such as a path of the hostname, which Workhorse forwards.
func (p *Plan) kasIsElsewhere(chosen settings.Choices) bool {
	_, named := chosen.At("global.appConfig.gitlab_kas.externalUrl")
	host, _ := p.Effective.Lookup(values.Path{"global", "hosts", "kas", "name"})
	name, _ := host.(string)
	return named || slices.Contains(hostsOf(p.Effective), name)
}

// gap returns a warning at a value. A value that the audience may be unable to read is named by its entry of valuesFrom.
func (p *Plan) gap(code finding.Code, id string, origin values.Origin, message, remedy string) finding.Fault {
	if origin.Kind == values.Reference && p.Audience == AnyCaller || origin.Sensitive && p.Audience != FileOwner {
		origin = values.Origin{Field: origin.In.Reference}
	}
	origin.Field = cmp.Or(origin.Field, "spec")
	return finding.Fault{Severity: finding.Warning, Code: code, Message: message, Value: finding.Digest(id)}.Advise(remedy).At(origin)
}

// showsNames reports whether a message may have the names of rendered objects. A chart can make them of referenced values.
func (p *Plan) showsNames() bool { return p.Audience == FileOwner || !p.hidesValues() }

// called returns the kind and name of an object, as the audience may read them.
func (p *Plan) called(kind, name string) string {
	if !p.showsNames() {
		return "a " + kind
	}
	if p.Audience == FileOwner {
		name = p.Effective.ForOwner().Secrets(p.Release.Name, p.Release.Namespace).Clean(name)
	}
	return fmt.Sprintf("%s %q", kind, name)
}

// declare says how to add an entry to AnnotationExternalRoutes without losing those that it has.
func (p *Plan) declare(entry string) string {
	var entries []string
	for _, known := range []string{"http", "ssh", "registry", "kas", "pages"} {
		if known == entry || slices.Contains(p.externalRoutes(), known) {
			entries = append(entries, known)
		}
	}
	return "annotate the GitLabCore with " + AnnotationExternalRoutes + "=" + strings.Join(entries, ",")
}
