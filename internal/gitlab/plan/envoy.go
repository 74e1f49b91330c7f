package plan

import (
	"context"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlab/derive"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/settings"
	"github.com/portcullis-operator/portcullis/internal/values"
)

const remedyConfigureEnvoy = "set global.gatewayApi.configureEnvoy: true, or configureEnvoy: true in spec.networking"

// askedPolicy is a policy of Envoy Gateway that the chart renders for a value.
type askedPolicy struct {
	value, kind string
	// mark is a dotted path in the spec of a policy that does the same. Without one, any policy of the kind does.
	mark string
	// effect is what is lost without it.
	effect string
}

func askedPolicies() []askedPolicy {
	return []askedPolicy{
		{"gatewayApiResources.envoy.securityPolicySpec", "SecurityPolicy", "", "these rules protect nothing"},
		{"gatewayApiResources.envoy.clientTrafficPolicySpec", "ClientTrafficPolicy", "", "these settings have no effect"},
		{"global.shell.tcp.proxyProtocol", "BackendTrafficPolicy", "proxyProtocol", "Envoy Gateway sends gitlab-shell no PROXY header"},
		{"global.appConfig.smartcard.enabled", "ClientTrafficPolicy", "tls.clientValidation", "Envoy Gateway asks for no client certificate"},
		{"global.geo.gatewayApi.additionalHostname", "ClientTrafficPolicy", "path", "Envoy Gateway redirects API paths with %2F on that hostname"},
	}
}

// askedPolicyFaults warns of values for a policy that is neither rendered nor beside the release.
func (p *Plan) askedPolicyFaults(ctx context.Context, facts Objects, chosen settings.Choices) []finding.Fault {
	parents := p.parentsOf(p.Rendered.Objects)
	var out []finding.Fault
	for _, asked := range askedPolicies() {
		origin, written := chosen.At(asked.value)
		value, _ := p.Effective.Lookup(strings.Split(asked.value, "."))
		if table, isTable := value.(map[string]any); !written || value == false || isTable && len(table) == 0 || len(parents) == 0 {
			continue
		}
		// Smartcards, Geo and the PROXY protocol also work with other controllers.
		if !strings.Contains(asked.value, ".envoy.") && !p.isServedByEnvoy(ctx, facts, p.gatewayOf(ctx, facts, parents[0])) {
			continue
		}
		kind, namespace := schema.GroupKind{Group: groupEnvoy, Kind: asked.kind}, p.Release.Namespace
		if p.Audience == FileOwner {
			namespace = parents[0].namespace
		}
		own, _ := p.neighbours(ctx, facts, namespace, kind)
		if slices.ContainsFunc(slices.Concat(own, p.Rendered.Objects), func(o *unstructured.Unstructured) bool {
			return o.GroupVersionKind().GroupKind() == kind && (asked.mark == "" || values.At(o.Object["spec"], strings.Split(asked.mark, ".")...) != nil)
		}) {
			continue
		}
		remedy := "create that " + asked.kind + " yourself"
		if derive.ConfiguresEnvoy(p.Target) && parents[0].namespace == p.Release.Namespace {
			remedy = remedyConfigureEnvoy
		}
		out = append(out, p.gap(finding.NotProvided, asked.value, origin, "the chart's "+asked.kind+" for this value is not rendered, so "+asked.effect, remedy))
	}
	return out
}

// envoyFaults warns of a route to webservice through Envoy Gateway, unless the policy that applies to it keeps escaped slashes.
func (p *Plan) envoyFaults(ctx context.Context, facts Objects, chosen settings.Choices) []finding.Fault {
	kind := schema.GroupKind{Group: groupEnvoy, Kind: "ClientTrafficPolicy"}
	rendered := slices.DeleteFunc(slices.Clone(p.Rendered.Objects), func(o *unstructured.Unstructured) bool { return o.GroupVersionKind().GroupKind() != kind })
	for _, named := range p.parentsOf(p.webRoutes()) {
		gateway := p.gatewayOf(ctx, facts, named)
		if !p.isServedByEnvoy(ctx, facts, gateway) {
			continue
		}
		policies, known := p.neighbours(ctx, facts, named.namespace, kind)
		if !known {
			continue
		}
		remedy := "create a ClientTrafficPolicy for the Gateway with path.escapedSlashesAction: KeepUnchanged, and the other policies " +
			"that 'portcullis explain NotProvided' links to"
		if named.namespace == p.Release.Namespace {
			policies = append(policies, rendered...)
			if derive.ConfiguresEnvoy(p.Target) && len(rendered) == 0 {
				remedy = remedyConfigureEnvoy
			}
		}
		for _, listener := range p.webListeners(gateway) {
			switch winners := winningPolicies(policies, gateway, listener); {
			case len(winners) == 0:
				return []finding.Fault{p.gap(finding.NotProvided, "Envoy's policies", p.gatewayOrigin(chosen),
					"the chart's traffic policies are not rendered; without a ClientTrafficPolicy, Envoy Gateway redirects API paths with %2F, and GitLab answers 404", remedy)}
			case slices.ContainsFunc(winners, unescapesSlashes):
				return []finding.Fault{p.gap(finding.NotProvided, "Envoy's policies", p.gatewayOrigin(chosen),
					"Envoy Gateway applies only one ClientTrafficPolicy to GitLab's listener, and one that can win redirects API paths with %2F, so GitLab answers 404",
					"set path.escapedSlashesAction: KeepUnchanged in each policy of that listener or, if it has none, in each of the Gateway")}
			}
		}
	}
	return nil
}

// gatewayOf returns the Gateway that a route names, or nil if it is not known.
func (p *Plan) gatewayOf(ctx context.Context, facts Objects, named parent) *unstructured.Unstructured {
	gateway := p.rendered("Gateway", named.name)
	if gateway == nil || named.namespace != p.Release.Namespace {
		return p.neighbour(ctx, facts, "Gateway", named.namespace, named.name)
	}
	return gateway
}

// isServedByEnvoy goes by the controller of the Gateway's class. Where the class cannot be read, only its usual names tell.
func (p *Plan) isServedByEnvoy(ctx context.Context, facts Objects, gateway *unstructured.Unstructured) bool {
	if gateway == nil {
		return false
	}
	name := values.StringAt(gateway.Object, "spec", "gatewayClassName")
	class := p.rendered("GatewayClass", name)
	if class == nil {
		class = p.neighbour(ctx, facts, "GatewayClass", "", name)
	}
	if class == nil {
		// An adopted release keeps the policies that Helm created with the chart's own class.
		core, _ := p.Resource.Object().(*v2alpha1.GitLabCore)
		bundled := name == "gitlab-gw" && core != nil && !core.Spec.AdoptHelmRelease
		return p.Audience == FileOwner && (bundled || name == "eg" || name == "envoy" || name == "envoy-gateway")
	}
	return strings.HasPrefix(values.StringAt(class.Object, "spec", "controllerName"), groupEnvoy+"/")
}
