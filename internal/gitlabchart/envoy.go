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
func checkEnvoyFeatures(r *review) []finding.Fault {
	var faults []finding.Fault
	for _, feature := range envoyFeatures() {
		if fault, isMissing := feature.checkPolicy(r); isMissing {
			faults = append(faults, fault)
		}
	}
	return faults
}

// checkAccessRules refuses a securityPolicySpec that protects nothing, because neither the chart nor the user creates
// a SecurityPolicy. A user with a policy that no check sees loses nothing by removing the value.
func checkAccessRules(r *review) []finding.Fault {
	accessRules := envoyFeature{
		valuePath:   "gatewayApiResources.envoy.securityPolicySpec",
		policyKind:  "SecurityPolicy",
		consequence: "these rules protect nothing",
	}

	fault, isMissing := accessRules.checkPolicy(r)
	if !isMissing || r.hasUnknownSwitch(gatewaySwitches()) || len(checkRenderedHostnameRoute(r)) > 0 {
		return nil
	}

	fault = fault.AsPreventive().Advise("remove this value")
	if _, isListed := r.Surroundings.List(r.Key.Namespace, accessRules.kind()); !isListed && r.Audience != FileOwner {
		fault = fault.Lower(finding.Unless("the namespace has one, which could not be read"))
	}
	return []finding.Fault{fault}
}

// checkPolicy returns a warning if the user asks for the feature, and nothing provides its policy.
func (f envoyFeature) checkPolicy(r *review) (fault finding.Fault, isMissing bool) {
	if !f.isRequested(r) || r.hasUnknownSwitch([]string{"global.gatewayApi.configureEnvoy"}) {
		return finding.Fault{}, false
	}

	gateways := parentGateways(r, r.Rendered.Objects)
	if len(gateways) == 0 {
		return finding.Fault{}, false
	}

	gateway := gateways[0]
	needsPolicy := !f.worksWithOtherControllers || isServedByEnvoy(r, resolveGateway(r, gateway))
	if !needsPolicy || f.hasPolicy(r, gateway) {
		return finding.Fault{}, false
	}

	remedy := "create that " + f.policyKind + " yourself"
	if canConfigureEnvoy(r, gateway) {
		remedy = configureEnvoyRemedy(r)
	}

	return r.warn(warning{
		code:    finding.NotProvided,
		id:      f.valuePath,
		origin:  r.originOf(f.valuePath),
		message: "the chart's " + f.policyKind + " for this value is not rendered, so " + f.consequence,
		remedy:  remedy,
	}), true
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

func (f envoyFeature) kind() schema.GroupKind {
	return schema.GroupKind{Group: groupEnvoy, Kind: f.policyKind}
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

	userPolicies, _ := r.Surroundings.List(namespace, f.kind())
	for _, obj := range slices.Concat(userPolicies, r.Rendered.Objects) {
		if obj.GroupVersionKind().GroupKind() != f.kind() {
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
