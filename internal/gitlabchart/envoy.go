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

const (
	// groupEnvoy is the API group of Envoy Gateway's policies, and the prefix of its controller name.
	groupEnvoy = "gateway.envoyproxy.io"
	// firstChartWithConfigureEnvoy is the first chart that can render those policies without the bundled controller.
	firstChartWithConfigureEnvoy = "10.4.0-0"
)

// checkEnvoyFeatures warns about chart values that have no effect because their Envoy Gateway policy is missing.
// For example, a securityPolicySpec protects nothing unless the chart or the user creates a SecurityPolicy.
func checkEnvoyFeatures(r *review) []finding.Fault {
	gateways := parentGateways(r, r.Rendered.Objects)
	if len(gateways) == 0 {
		return nil
	}
	gateway := gateways[0]

	var faults []finding.Fault
	for _, feature := range envoyFeatures() {
		if !feature.isRequested(r) || r.hasUnknownSwitch([]string{"global.gatewayApi.configureEnvoy"}) {
			continue
		}
		if feature.worksWithOtherControllers && !isServedByEnvoy(r, resolveGateway(r, gateway)) {
			continue
		}
		if feature.hasPolicy(r, gateway) {
			continue
		}

		remedy := "create that " + feature.policyKind + " yourself"
		if canConfigureEnvoy(r, gateway) {
			remedy = configureEnvoyRemedy(r)
		}

		faults = append(faults, r.warn(warning{
			code:    finding.NotProvided,
			id:      feature.valuePath,
			origin:  r.originOf(feature.valuePath),
			message: "the chart's " + feature.policyKind + " for this value is not rendered, so " + feature.consequence,
			remedy:  remedy,
		}))
	}
	return faults
}

// envoyFeature is a feature that the chart implements with a policy of Envoy Gateway.
type envoyFeature struct {
	// valuePath is the chart value that requests the feature.
	valuePath  string
	policyKind string
	// policyField is the field in the policy's spec that implements the feature. If it is nil, any policy counts.
	policyField values.Path
	// consequence tells the user the effect of the missing policy.
	consequence string
	// worksWithOtherControllers is true if the policy is needed only when Envoy Gateway serves the Gateway.
	worksWithOtherControllers bool
}

func envoyFeatures() []envoyFeature {
	return []envoyFeature{
		{
			valuePath:   "gatewayApiResources.envoy.securityPolicySpec",
			policyKind:  "SecurityPolicy",
			consequence: "these rules protect nothing",
		},
		{
			valuePath:   "gatewayApiResources.envoy.clientTrafficPolicySpec",
			policyKind:  "ClientTrafficPolicy",
			consequence: "these settings have no effect",
		},
		{
			valuePath:                 "global.shell.tcp.proxyProtocol",
			policyKind:                "BackendTrafficPolicy",
			policyField:               values.Path{"proxyProtocol"},
			consequence:               "Envoy Gateway sends gitlab-shell no PROXY header",
			worksWithOtherControllers: true,
		},
		{
			valuePath:                 "global.appConfig.smartcard.enabled",
			policyKind:                "ClientTrafficPolicy",
			policyField:               values.Path{"tls", "clientValidation"},
			consequence:               "Envoy Gateway asks for no client certificate",
			worksWithOtherControllers: true,
		},
		{
			valuePath:                 "global.geo.gatewayApi.additionalHostname",
			policyKind:                "ClientTrafficPolicy",
			policyField:               values.Path{"path"},
			consequence:               "Envoy Gateway redirects API paths with %2F on that hostname",
			worksWithOtherControllers: true,
		},
	}
}

// isRequested reports whether the user has set the feature's value to something other than false or an empty map.
func (f envoyFeature) isRequested(r *review) bool {
	if !r.isSetByUser(f.valuePath) {
		return false
	}

	value, _ := r.Settings.Written(f.valuePath)
	if spec, isMap := value.(map[string]any); isMap {
		return len(spec) > 0
	}
	return value != false && !r.hasUnknownSwitch([]string{f.valuePath})
}

// hasPolicy reports whether the release or the user provides a policy that implements the feature.
func (f envoyFeature) hasPolicy(r *review, gateway gatewayRef) bool {
	// In a cluster, the readers of the finding may have no access to other namespaces.
	namespace := r.Key.Namespace
	if r.Audience == FileOwner {
		namespace = gateway.namespace
	}

	kind := schema.GroupKind{Group: groupEnvoy, Kind: f.policyKind}
	userPolicies, _ := r.Surroundings.List(namespace, kind)
	for _, obj := range slices.Concat(userPolicies, r.Rendered.Objects) {
		if obj.GroupVersionKind().GroupKind() != kind {
			continue
		}
		if f.policyField == nil || values.At(obj.Object["spec"], f.policyField...) != nil {
			return true
		}
	}
	return false
}

// isServedByEnvoy reports whether Envoy Gateway is the controller of a Gateway's class. The Gateway may be nil.
func isServedByEnvoy(r *review, gateway *unstructured.Unstructured) bool {
	if gateway == nil {
		return false
	}

	className := values.StringAt(gateway.Object, "spec", "gatewayClassName")
	class := findGatewayAPIObject(r.Rendered.Objects, "GatewayClass", className)
	if class == nil {
		class = r.Surroundings.Get("GatewayClass", "", className)
	}
	if class != nil {
		controllerName := values.StringAt(class.Object, "spec", "controllerName")
		return strings.HasPrefix(controllerName, groupEnvoy+"/")
	}

	// A repository need not contain the GatewayClass, so there the usual names decide.
	if r.Audience != FileOwner {
		return false
	}
	switch className {
	case "eg", "envoy", "envoy-gateway":
		return true
	case "gitlab-gw":
		// This is the chart's own class. An adopted release keeps the policies that Helm created with it.
		return !r.Adopts
	}
	return false
}

// canConfigureEnvoy reports whether global.gatewayApi.configureEnvoy would give the Gateway the chart's policies.
func canConfigureEnvoy(r *review, gateway gatewayRef) bool {
	return gateway.namespace == r.Key.Namespace && !versioning.Older(r.Version, firstChartWithConfigureEnvoy)
}

func configureEnvoyRemedy(r *review) string {
	remedy := "set global.gatewayApi.configureEnvoy: true"
	if r.Operator {
		remedy += ", or configureEnvoy: true in " + r.Fields.Networking
	}
	return remedy
}
