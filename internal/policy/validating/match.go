package validating

import (
	"slices"
	"strings"

	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apiserver/pkg/admission/plugin/webhook/predicates/rules"

	"github.com/portcullis-operator/portcullis/internal/memo"
)

// Match says how certain it is that the resource rules and selectors of a policy cover a request. Files do not show
// every label that exists in the cluster, so there are more answers than yes and no.
//
// The values are ordered: min combines conditions that must all match, and max combines alternatives.
type Match int

const (
	// Never means that the request is certainly not covered.
	Never Match = iota
	// Possibly means that the match depends on a label, or a label's value, that the files do not show.
	Possibly
	// Converted means that a rule covers another API version of the resource, whose fields may differ.
	Converted
	// Probably means that the request is covered, unless its Namespace has labels that the files do not show.
	Probably
	// Always means that the request is certainly covered.
	Always
)

// Match reports whether both the binding and its policy cover a request. The objects need not have their defaults.
func (b Binding) Match(request Request) Match {
	request.selectors = &b.Policy.selectors

	policyMatch := request.Match(b.Policy.spec.MatchConstraints)
	if policyMatch == Never || request.isExempt() {
		return Never
	}
	return min(policyMatch, request.Match(b.MatchResources))
}

// Match reports whether the constraints of a policy or a binding cover the request. Nil covers every request.
func (r Request) Match(constraints *admissionregistrationv1.MatchResources) Match {
	if constraints == nil {
		return Always
	}

	matchPolicy := admissionregistrationv1.Equivalent
	if constraints.MatchPolicy != nil {
		matchPolicy = *constraints.MatchPolicy
	}

	ruleMatch := Always
	if len(constraints.ResourceRules) > 0 {
		ruleMatch = r.matchRules(constraints.ResourceRules, matchPolicy)
	}
	if ruleMatch == Never || r.matchRules(constraints.ExcludeResourceRules, matchPolicy) != Never {
		return Never
	}

	return min(ruleMatch, r.matchNamespace(constraints.NamespaceSelector), r.matchObject(constraints.ObjectSelector))
}

// isExempt reports whether the request is for an admission policy or its binding.
// The API server applies no policies to these, so that a broken policy can always be repaired.
func (r Request) isExempt() bool {
	exemptResources := []string{
		"validatingadmissionpolicies",
		"validatingadmissionpolicybindings",
		"mutatingadmissionpolicies",
		"mutatingadmissionpolicybindings",
	}
	return r.Resource.Group == admissionregistrationv1.GroupName &&
		slices.Contains(exemptResources, r.Resource.Resource)
}

// matchRules reports whether a rule covers the request in its own API version, or else in an equivalent version.
func (r Request) matchRules(
	resourceRules []admissionregistrationv1.NamedRuleWithOperations,
	matchPolicy admissionregistrationv1.MatchPolicyType,
) Match {
	// Most rules are for other resources. Rule them out before building the costly input of the API server's matcher.
	if !slices.ContainsFunc(resourceRules, r.isResourceListedIn) {
		return Never
	}
	if r.isCoveredBy(resourceRules) {
		return Always
	}
	if matchPolicy != admissionregistrationv1.Equivalent {
		return Never
	}

	for _, version := range r.OtherVersions {
		converted := r
		converted.Resource.Version = version
		if converted.isCoveredBy(resourceRules) {
			return Converted
		}
	}
	return Never
}

// isResourceListedIn reports whether a rule lists the request's group and resource. It ignores subresources,
// so "secrets/*" counts as "secrets".
func (r Request) isResourceListedIn(rule admissionregistrationv1.NamedRuleWithOperations) bool {
	if !slices.Contains(rule.APIGroups, "*") && !slices.Contains(rule.APIGroups, r.Resource.Group) {
		return false
	}

	return slices.ContainsFunc(rule.Resources, func(entry string) bool {
		resource, _, _ := strings.Cut(entry, "/")
		return resource == "*" || resource == r.Resource.Resource
	})
}

// isCoveredBy asks the API server's matcher whether one of the rules covers the request.
func (r Request) isCoveredBy(resourceRules []admissionregistrationv1.NamedRuleWithOperations) bool {
	attributes := r.attributes()
	for _, rule := range resourceRules {
		matcher := rules.Matcher{Rule: rule.RuleWithOperations, Attr: attributes}
		coversName := len(rule.ResourceNames) == 0 || slices.Contains(rule.ResourceNames, attributes.GetName())
		if coversName && matcher.Matches() {
			return true
		}
	}
	return false
}

// matchNamespace applies a namespaceSelector. A Namespace is matched by its own labels, and any other cluster-scoped
// object always matches.
func (r Request) matchNamespace(selector *metav1.LabelSelector) Match {
	if r.isNamespace() {
		return r.matchLabels(selector, labelsOf(r.subject()))
	}
	if r.Namespace == nil {
		return Always
	}
	return r.matchLabels(selector, knownLabels{set: r.Namespace.Labels, isComplete: r.NamespaceKnown})
}

// matchObject applies an objectSelector to both the new and the old object, so that removing a label does not let an
// update escape a policy.
func (r Request) matchObject(selector *metav1.LabelSelector) Match {
	match := Never
	for _, object := range []*unstructured.Unstructured{r.Object, r.OldObject} {
		if object != nil {
			match = max(match, r.matchLabels(selector, labelsOf(object)))
		}
	}
	return match
}

// matchLabels applies a label selector, allowing for unknown labels and for placeholders such as ${TEAM}.
func (r Request) matchLabels(selector *metav1.LabelSelector, known knownLabels) Match {
	if selector == nil {
		return Always
	}

	parsed, err := r.selectors.parse(selector)
	if err != nil {
		return Never // The API server would not store a policy or binding with an invalid selector.
	}

	match := Always
	requirements, _ := parsed.Requirements()
	for _, requirement := range requirements {
		value, hasLabel := known.set[requirement.Key()]
		mayHaveLabelInCluster := !hasLabel && !known.isComplete
		isSatisfied := requirement.Matches(known.set)

		switch {
		case r.Placeholder(value), mayHaveLabelInCluster && !isSatisfied:
			match = min(match, Possibly)
		case mayHaveLabelInCluster:
			match = min(match, Probably)
		case !isSatisfied:
			return Never
		}
	}
	return match
}

// knownLabels holds the labels of an object as far as the files show them.
type knownLabels struct {
	set labels.Set
	// isComplete means that the object has no further labels in the cluster.
	isComplete bool
}

// labelsOf returns the labels of a submitted object, including the name label that the API server gives a Namespace.
func labelsOf(object *unstructured.Unstructured) knownLabels {
	set := object.GetLabels()
	if object.GetAPIVersion() == "v1" && object.GetKind() == "Namespace" {
		set = labels.Merge(set, labels.Set{corev1.LabelMetadataName: object.GetName()})
	}
	return knownLabels{set: set, isComplete: true}
}

// selectorCache parses each label selector once. A nil cache parses the selector on every call.
type selectorCache struct {
	parsed memo.Results[*metav1.LabelSelector, labels.Selector]
}

func (c *selectorCache) parse(selector *metav1.LabelSelector) (labels.Selector, error) {
	parse := func() (labels.Selector, error) { return metav1.LabelSelectorAsSelector(selector) }
	if c == nil {
		return parse()
	}
	return c.parsed.Get(selector, parse)
}
