package gitlabchart

import (
	"cmp"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/references"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// wholeGateway is the sectionName of a policy that targets a Gateway rather than one of its listeners.
const wholeGateway = ""

// checkEscapedSlashes warns if Envoy Gateway would break GitLab's API. API paths contain escaped slashes, as in
// /projects/group%2Fproject. Envoy Gateway redirects such paths unless a ClientTrafficPolicy tells it to keep them.
func checkEscapedSlashes(r *review) []finding.Fault {
	policyKind := schema.GroupKind{Group: groupEnvoy, Kind: "ClientTrafficPolicy"}

	var renderedPolicies []*unstructured.Unstructured
	for _, obj := range r.Rendered.Objects {
		if obj.GroupVersionKind().GroupKind() == policyKind {
			renderedPolicies = append(renderedPolicies, obj)
		}
	}

	for _, ref := range parentGateways(r, webserviceHTTPRoutes(r)) {
		gateway := resolveGateway(r, ref)
		if !isServedByEnvoy(r, gateway) {
			continue
		}

		// Only the policies in the Gateway's namespace apply to it.
		policies, complete := r.Surroundings.List(ref.namespace, policyKind)
		if !complete {
			continue
		}
		if ref.namespace == r.Key.Namespace {
			policies = append(policies, renderedPolicies...)
		}

		for _, listener := range webListenerNames(r, gateway) {
			winners := winningPolicies(policies, gateway, listener)
			if len(winners) == 0 {
				return []finding.Fault{missingClientPolicyFault(r, ref, renderedPolicies)}
			}
			if slices.ContainsFunc(winners, unescapesSlashes) {
				return []finding.Fault{wrongClientPolicyFault(r)}
			}
		}
	}
	return nil
}

func missingClientPolicyFault(r *review, ref gatewayRef, renderedPolicies []*unstructured.Unstructured) finding.Fault {
	remedy := "create a ClientTrafficPolicy for the Gateway with path.escapedSlashesAction: KeepUnchanged, " +
		"and the other policies that 'portcullis explain NotProvided' links to"
	if canConfigureEnvoy(r, ref) && len(renderedPolicies) == 0 {
		remedy = configureEnvoyRemedy(r)
	}

	return r.warn(warning{
		code:   finding.NotProvided,
		id:     "Envoy's policies",
		origin: gatewayOrigin(r),
		message: "the chart's traffic policies are not rendered, and without a ClientTrafficPolicy, " +
			"Envoy Gateway redirects API paths with %2F, and GitLab answers 404",
		remedy: remedy,
	})
}

func wrongClientPolicyFault(r *review) finding.Fault {
	return r.warn(warning{
		code:   finding.NotProvided,
		id:     "Envoy's policies",
		origin: gatewayOrigin(r),
		message: "Envoy Gateway applies only one ClientTrafficPolicy to GitLab's listener, " +
			"and one that can win redirects API paths with %2F, so GitLab answers 404",
		remedy: "set path.escapedSlashesAction: KeepUnchanged in each policy of that listener or, if it has none, " +
			"in each of the Gateway",
	})
}

// webListenerNames returns the listeners of a Gateway at which the requests for GitLab's hostname arrive.
func webListenerNames(r *review, gateway *unstructured.Unstructured) []string {
	// The chart's routes name the main listener first, before the listeners for Geo and smartcards.
	for _, route := range webserviceHTTPRoutes(r) {
		for _, parentRef := range values.MapsAt(route.Object, "spec", "parentRefs") {
			sectionName := values.StringAt(parentRef, "sectionName")
			if values.StringAt(parentRef, "name") == gateway.GetName() && sectionName != "" {
				return []string{sectionName}
			}
		}
	}

	// Without a sectionName, a route attaches to every listener that matches its hostname.
	namesByProtocol := map[string][]string{}
	for _, listener := range values.MapsAt(gateway.Object, "spec", "listeners") {
		pattern := cmp.Or(values.StringAt(listener, "hostname"), "*")
		if matchesHostname(pattern, gitLabHostnames(r.Settings)) {
			protocol := values.StringAt(listener, "protocol")
			namesByProtocol[protocol] = append(namesByProtocol[protocol], values.StringAt(listener, "name"))
		}
	}

	if len(namesByProtocol["HTTPS"]) > 0 {
		return namesByProtocol["HTTPS"]
	}
	return namesByProtocol["HTTP"]
}

// winningPolicies returns the one policy that Envoy Gateway applies to a listener. A policy for the listener wins over
// a policy for the whole Gateway, and then the oldest wins. If an age is unknown, as in a file, it returns all
// policies that could win.
func winningPolicies(
	policies []*unstructured.Unstructured,
	gateway *unstructured.Unstructured,
	listener string,
) []*unstructured.Unstructured {
	for _, sectionName := range []string{listener, wholeGateway} {
		var candidates []*unstructured.Unstructured
		for _, policy := range policies {
			if targetsSection(policy, gateway, sectionName) {
				candidates = append(candidates, policy)
			}
		}
		if len(candidates) == 0 {
			continue
		}

		oldest := slices.MinFunc(candidates, compareCreationThenName)
		if created := oldest.GetCreationTimestamp(); created.IsZero() {
			return candidates
		}
		return []*unstructured.Unstructured{oldest}
	}
	return nil
}

func compareCreationThenName(a, b *unstructured.Unstructured) int {
	if order := a.GetCreationTimestamp().Compare(b.GetCreationTimestamp().Time); order != 0 {
		return order
	}
	return cmp.Compare(a.GetName(), b.GetName())
}

// targetsSection reports whether a policy targets exactly the named listener of a Gateway, or the wholeGateway.
func targetsSection(policy, gateway *unstructured.Unstructured, sectionName string) bool {
	targetRefs := values.MapsAt(policy.Object, "spec", "targetRefs")
	singleRef, _ := values.At(policy.Object, "spec", "targetRef").(map[string]any)
	for _, ref := range append(targetRefs, singleRef) {
		if values.StringAt(ref, "name") == gateway.GetName() && values.StringAt(ref, "sectionName") == sectionName {
			return true
		}
	}

	return sectionName == wholeGateway && selectsGateway(policy, gateway)
}

// selectsGateway reports whether a policy's targetSelectors match a Gateway. An invalid selector matches nothing.
func selectsGateway(policy, gateway *unstructured.Unstructured) bool {
	gatewayLabels := labels.Set(references.Labels(values.At(gateway.Object, "metadata", "labels")))

	for _, target := range values.MapsAt(policy.Object, "spec", "targetSelectors") {
		var labelSelector metav1.LabelSelector
		if err := runtime.DefaultUnstructuredConverter.FromUnstructured(target, &labelSelector); err != nil {
			continue
		}

		selector, err := metav1.LabelSelectorAsSelector(&labelSelector)
		if err == nil && selector.Matches(gatewayLabels) {
			return true
		}
	}
	return false
}

func unescapesSlashes(policy *unstructured.Unstructured) bool {
	return values.StringAt(policy.Object, "spec", "path", "escapedSlashesAction") != "KeepUnchanged"
}
