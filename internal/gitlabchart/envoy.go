package gitlabchart

import (
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/versioning"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// firstToConfigureEnvoy is the first chart that renders Envoy Gateway's policies without the bundled controller.
const firstToConfigureEnvoy = "10.4.0-0"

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
		{
			"gatewayApiResources.envoy.clientTrafficPolicySpec",
			"ClientTrafficPolicy",
			"",
			"these settings have no effect",
		},
		{"global.shell.tcp.proxyProtocol", "BackendTrafficPolicy", "proxyProtocol",
			"Envoy Gateway sends gitlab-shell no PROXY header"},
		{"global.appConfig.smartcard.enabled", "ClientTrafficPolicy", "tls.clientValidation",
			"Envoy Gateway asks for no client certificate"},
		{"global.geo.gatewayApi.additionalHostname", "ClientTrafficPolicy", "path",
			"Envoy Gateway redirects API paths with %2F on that hostname"},
	}
}

// askedPolicyFaults warns of values for a policy that is neither rendered nor beside the release.
func askedPolicyFaults(r *review) []finding.Fault {
	parents := parentsOf(r, r.Rendered.Objects)
	var out []finding.Fault
	for _, asked := range askedPolicies() {
		origin, written := r.chosen().At(asked.value)
		value, _ := r.Settings.Written(asked.value)
		table, isTable := value.(map[string]any)
		if !written || value == false || (isTable && len(table) == 0) || len(parents) == 0 {
			continue
		}
		// Smartcards, Geo and the PROXY protocol also work with other controllers.
		if !strings.Contains(asked.value, ".envoy.") && !isServedByEnvoy(r, gatewayOf(r, parents[0])) {
			continue
		}

		kind := schema.GroupKind{Group: groupEnvoy, Kind: asked.kind}
		namespace := r.Key.Namespace
		if r.Audience == FileOwner {
			namespace = parents[0].namespace
		}

		own, _ := r.List(namespace, kind)
		if slices.ContainsFunc(slices.Concat(own, r.Rendered.Objects), func(o *unstructured.Unstructured) bool {
			return o.GroupVersionKind().GroupKind() == kind &&
				(asked.mark == "" || values.At(o.Object["spec"], strings.Split(asked.mark, ".")...) != nil)
		}) {
			continue
		}

		remedy := "create that " + asked.kind + " yourself"
		if !versioning.Older(r.Version, firstToConfigureEnvoy) && parents[0].namespace == r.Key.Namespace {
			remedy = remedyConfigureEnvoy(r)
		}

		out = append(out, r.warn(finding.NotProvided, asked.value, origin,
			"the chart's "+asked.kind+" for this value is not rendered, so "+asked.effect, remedy))
	}

	return out
}

// envoyFaults warns of a route to webservice through Envoy Gateway, unless the policy that applies to it keeps escaped
// slashes.
func envoyFaults(r *review) []finding.Fault {
	kind := schema.GroupKind{Group: groupEnvoy, Kind: "ClientTrafficPolicy"}
	rendered := slices.DeleteFunc(slices.Clone(r.Rendered.Objects), func(o *unstructured.Unstructured) bool {
		return o.GroupVersionKind().GroupKind() != kind
	})
	for _, named := range parentsOf(r, webRoutes(r)) {
		gateway := gatewayOf(r, named)
		if !isServedByEnvoy(r, gateway) {
			continue
		}

		policies, known := r.List(named.namespace, kind)
		if !known {
			continue
		}

		remedy := "create a ClientTrafficPolicy for the Gateway with path.escapedSlashesAction: KeepUnchanged, " +
			"and the other policies that 'portcullis explain NotProvided' links to"
		if named.namespace == r.Key.Namespace {
			policies = append(policies, rendered...)
			if !versioning.Older(r.Version, firstToConfigureEnvoy) && len(rendered) == 0 {
				remedy = remedyConfigureEnvoy(r)
			}
		}

		for _, listener := range webListeners(r, gateway) {
			switch winners := winningPolicies(policies, gateway, listener); {
			case len(winners) == 0:
				return []finding.Fault{r.warn(finding.NotProvided, "Envoy's policies", gatewayOrigin(r),
					"the chart's traffic policies are not rendered, and without a ClientTrafficPolicy, "+
						"Envoy Gateway redirects API paths with %2F, and GitLab answers 404", remedy)}
			case slices.ContainsFunc(winners, unescapesSlashes):
				return []finding.Fault{r.warn(finding.NotProvided, "Envoy's policies", gatewayOrigin(r),
					"Envoy Gateway applies only one ClientTrafficPolicy to GitLab's listener, "+
						"and one that can win redirects API paths with %2F, so GitLab answers 404",
					"set path.escapedSlashesAction: KeepUnchanged in each policy of that listener or, if it has none, "+
						"in each of the Gateway")}
			}
		}
	}

	return nil
}

// gatewayOf returns the Gateway that a route names, or nil if it is not known.
func gatewayOf(r *review, named parent) *unstructured.Unstructured {
	gateway := findRendered(r, "Gateway", named.name)
	if gateway == nil || named.namespace != r.Key.Namespace {
		return r.Get("Gateway", named.namespace, named.name)
	}
	return gateway
}

// isServedByEnvoy goes by the controller of the Gateway's class. Where the class cannot be read, only its usual names
// tell.
func isServedByEnvoy(r *review, gateway *unstructured.Unstructured) bool {
	if gateway == nil {
		return false
	}

	name := values.StringAt(gateway.Object, "spec", "gatewayClassName")
	class := findRendered(r, "GatewayClass", name)
	if class == nil {
		class = r.Get("GatewayClass", "", name)
	}
	if class == nil {
		// An adopted release keeps the policies that Helm created with the chart's own class.
		bundled := name == "gitlab-gw" && !r.Adopts
		return r.Audience == FileOwner && (bundled || name == "eg" || name == "envoy" || name == "envoy-gateway")
	}

	return strings.HasPrefix(values.StringAt(class.Object, "spec", "controllerName"), groupEnvoy+"/")
}

func remedyConfigureEnvoy(r *review) string {
	remedy := "set global.gatewayApi.configureEnvoy: true"
	if r.Operator {
		remedy += ", or configureEnvoy: true in " + r.Fields.Networking
	}
	return remedy
}
