package plan

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// AnnotationExternalRoutes lists, on a GitLabCore, the routes that its release need not have: "http", "ssh" or "http,ssh".
const AnnotationExternalRoutes = "operator.gitlab.com/external-routes"

const (
	remedyHTTP = "set spec.networking, or global.ingress.enabled: true and global.ingress.class in spec.chart.values; " +
		"for a route of your own, annotate the GitLabCore with " + AnnotationExternalRoutes + "=http"
	remedySSH = "set spec.networking, or gitlab.gitlab-shell.service.type: LoadBalancer in spec.chart.values; " +
		"for a route of your own or none, annotate the GitLabCore with " + AnnotationExternalRoutes + "=ssh"
)

// needsRoute reports whether the release is the one to route a protocol.
func (p *Plan) needsRoute(protocol string) bool {
	external := strings.FieldsFunc(p.Resource.Object().GetAnnotations()[AnnotationExternalRoutes], func(r rune) bool { return r == ',' || r == ' ' })
	return p.Release.Kind == ReleaseKindGitLabCore && p.Rendered != nil && !slices.Contains(external, protocol)
}

// unroutedFaults warns of an unreachable instance. Values that were not read may hold the route.
func (p *Plan) unroutedFaults() []finding.Fault {
	if !p.needsRoute("http") || p.Incomplete() {
		return nil
	}
	if routes := p.Routes(); !routes.Webservice || len(routes.HTTP) > 0 {
		return nil
	}
	return []finding.Fault{chartcheck.Fault(finding.Warning, finding.NoRoute, "spec.hostname",
		"no Ingress or HTTPRoute serves the hostname").Advise(remedyHTTP)}
}

// LostRoutes refuses a rendered plan without a route that the instance has before the upgrade. Before may render a chart, so it
// is called only where a route is missing. The messages quote no value.
func (p *Plan) LostRoutes(before func() Routes) []finding.Fault {
	after := p.Routes()
	var out []finding.Fault
	lost := func(field, what string, kinds []string, remedy string) {
		out = append(out, chartcheck.Fault(finding.Error, finding.RouteRemoved, field, fmt.Sprintf(
			"chart %s removes the last route %s (%s)", p.Target, what, strings.Join(kinds, ", "))).Advise(remedy))
	}
	if p.needsRoute("http") && after.Webservice && len(after.HTTP) == 0 {
		if had := before().HTTP; len(had) > 0 && !p.ingressTurnedOff(had) {
			lost("spec.hostname", "to the hostname", had, remedyHTTP)
		}
	}
	if p.needsRoute("ssh") && after.Shell && len(after.SSH) == 0 {
		switch had := before(); {
		case len(had.SSH) > 0: // The ConfigMap of NGINX does not replace these: no controller may read it.
			lost("spec.networking", "for Git over SSH", had.SSH, remedySSH)
		case had.nginxSSH() && !after.TCPServices:
			lost("spec.networking", "for Git over SSH", []string{"the TCP ConfigMap of NGINX"}, remedySSH)
		}
	}
	return finding.Soften(out, p.provisional(), func(finding.Fault) bool { return p.Incomplete() })
}

// ingressTurnedOff reports whether the only route was an Ingress and the values say that there is to be none.
func (p *Plan) ingressTurnedOff(had []string) bool {
	written, _ := p.Effective.Lookup(values.Path{"global", "ingress", "enabled"})
	enabled, said := written.(bool)
	return said && !enabled && slices.Equal(had, []string{"Ingress"})
}

// Running returns the plan before the upgrade: that of the stored spec, if that is for the chart that runs, or else this chart
// with the values of the plan. Stored may be nil. Without the chart it has no render.
func (p *Plan) Running(ctx context.Context, tools chartcheck.Tools, facts Facts, stored *Plan) *Plan {
	hop := Hop{Version: p.Resource.running().Version}
	if stored != nil && stored.Rendered != nil && stored.Target == hop.Version {
		return stored
	}
	var err error
	if hop.Chart, hop.Err, err = open(facts, p.Resource, hop.Version); err != nil || hop.Chart == nil {
		return &Plan{}
	}
	running, err := compose(ctx, tools, p.AtHop(hop), Options{})
	if err != nil {
		return &Plan{}
	}
	running.render(ctx, tools) // Its faults are not those of the upgrade.
	return &running
}
