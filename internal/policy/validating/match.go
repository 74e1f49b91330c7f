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

// Match says whether some rules and selectors cover a request. A combination of them is the least of its parts.
type Match int

const (
	// Never is certain.
	Never Match = iota
	// Possibly needs labels that the files do not show.
	Possibly
	// Converted covers another version of the resource, whose fields may differ.
	Converted
	// Probably holds unless the Namespace has labels that the files do not show.
	Probably
	// Always is certain.
	Always
)

// Match reports whether both the policy and the binding cover a request. It does not need the defaults of the object.
func (b Binding) Match(r Request) Match {
	r.selectors = &b.Policy.selectors
	ofPolicy := r.Match(b.Policy.spec.MatchConstraints)
	if ofPolicy == Never || r.exempt() {
		return Never
	}
	return min(ofPolicy, r.Match(b.MatchResources))
}

// exempt reports whether the request is about admission policies, which no policy may lock.
func (r Request) exempt() bool {
	return r.Resource.Group == admissionregistrationv1.GroupName && slices.Contains([]string{
		"validatingadmissionpolicies",
		"validatingadmissionpolicybindings",
		"mutatingadmissionpolicies",
		"mutatingadmissionpolicybindings",
	}, r.Resource.Resource)
}

// Match reports whether some constraints cover the request. Nil covers all.
func (r Request) Match(m *admissionregistrationv1.MatchResources) Match {
	if m == nil {
		return Always
	}
	equivalent := m.MatchPolicy == nil || *m.MatchPolicy == admissionregistrationv1.Equivalent
	byRules := Always
	if len(m.ResourceRules) > 0 {
		byRules = r.matchRules(m.ResourceRules, equivalent)
	}
	if byRules == Never || r.matchRules(m.ExcludeResourceRules, equivalent) != Never {
		return Never
	}
	return min(byRules, r.matchNamespace(m.NamespaceSelector), r.matchObject(m.ObjectSelector))
}

func (r Request) matchRules(list []admissionregistrationv1.NamedRuleWithOperations, equivalent bool) Match {
	if !slices.ContainsFunc(list, r.mayBeNamedBy) {
		return Never
	}

	covered := func(version string) bool {
		r.Resource.Version = version
		attributes := r.attributes()
		return slices.ContainsFunc(list, func(rule admissionregistrationv1.NamedRuleWithOperations) bool {
			matcher := rules.Matcher{Rule: rule.RuleWithOperations, Attr: attributes}
			return matcher.Matches() &&
				(len(rule.ResourceNames) == 0 || slices.Contains(rule.ResourceNames, attributes.GetName()))
		})
	}
	switch {
	case covered(r.Resource.Version):
		return Always
	case equivalent && slices.ContainsFunc(r.OtherVersions, covered):
		return Converted
	}

	return Never
}

// mayBeNamedBy spares most pairs of a request and a rule the API server's matcher, whose input is costly to make.
func (r Request) mayBeNamedBy(rule admissionregistrationv1.NamedRuleWithOperations) bool {
	ofGroup := slices.Contains(rule.APIGroups, "*") || slices.Contains(rule.APIGroups, r.Resource.Group)
	return ofGroup && slices.ContainsFunc(rule.Resources, func(written string) bool {
		resource, _, _ := strings.Cut(written, "/")
		return resource == "*" || resource == r.Resource.Resource
	})
}

func (r Request) matchNamespace(selector *metav1.LabelSelector) Match {
	switch {
	case r.isNamespace():
		return r.matchLabels(selector, labelsOf(r.subject()), true)
	case r.Namespace == nil:
		return Always
	}
	return r.matchLabels(selector, r.Namespace.Labels, r.NamespaceKnown)
}

// matchObject asks both sides of an update, so that a label cannot be removed to escape a policy.
func (r Request) matchObject(selector *metav1.LabelSelector) Match {
	best := Never
	for _, u := range []*unstructured.Unstructured{r.Object, r.OldObject} {
		if u != nil {
			best = max(best, r.matchLabels(selector, labelsOf(u), true))
		}
	}
	return best
}

// selectors parses each selector once. Nil keeps none.
type selectors struct {
	parsed memo.Results[*metav1.LabelSelector, labels.Selector]
}

func (s *selectors) parse(written *metav1.LabelSelector) (labels.Selector, error) {
	parse := func() (labels.Selector, error) { return metav1.LabelSelectorAsSelector(written) }
	if s == nil {
		return parse()
	}
	return s.parsed.Get(written, parse)
}

// labelsOf includes the label that the API server gives each Namespace.
func labelsOf(u *unstructured.Unstructured) map[string]string {
	if u.GetAPIVersion() == "v1" && u.GetKind() == "Namespace" {
		return labels.Merge(u.GetLabels(), labels.Set{corev1.LabelMetadataName: u.GetName()})
	}
	return u.GetLabels()
}

// matchLabels takes the labels that the files show, and whether those are all.
func (r Request) matchLabels(written *metav1.LabelSelector, set labels.Set, complete bool) Match {
	if written == nil {
		return Always
	}

	selector, err := r.selectors.parse(written)
	if err != nil { // The API server refuses the policy or the binding.
		return Never
	}

	requirements, _ := selector.Requirements()
	out := Always
	for _, requirement := range requirements {
		value, found := set[requirement.Key()]
		switch matches := requirement.Matches(set); {
		case r.Placeholder(value), !found && !complete && !matches:
			out = min(out, Possibly)
		case !matches:
			return Never
		case !found && !complete:
			out = min(out, Probably)
		}
	}

	return out
}
