package policy

import (
	"fmt"

	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/portcullis-operator/portcullis/api/policy/v1alpha1"
)

// Resources are those that a wildcard selects.
func Resources() []schema.GroupVersionResource {
	version := schema.GroupVersion{Group: "apps.gitlab.com", Version: "v2alpha1"}
	return []schema.GroupVersionResource{version.WithResource("gitlabcores"), version.WithResource("siphons"), version.WithResource("orbits")}
}

// constraints are match constraints whose selectors are read. A selector that is nil matches everything.
type constraints struct {
	v1alpha1.MatchConstraints
	namespaces, objects labels.Selector
}

// constraints reads the selectors, and refuses rules that match nothing: a policy with a wrong name in it would look as if it held.
func (c *compilation) constraints(from v1alpha1.MatchConstraints) constraints {
	const field = "spec.matchConstraints"
	out := constraints{MatchConstraints: from}
	out.namespaces = c.selector(field+".namespaceSelector", from.NamespaceSelector)
	out.objects = c.selector(field+".objectSelector", from.ObjectSelector)
	for i, r := range from.ResourceRules {
		c.checkResourceRule(fmt.Sprintf("%s.resourceRules[%d]", field, i), r)
	}
	for i, r := range from.ExcludeResourceRules {
		if writeOperations(r) == 1 {
			c.warn(fmt.Sprintf("%s.excludeResourceRules[%d].operations", field, i), "excludes nothing unless it lists both CREATE and UPDATE")
		}
	}
	return out
}

func (c *compilation) selector(field string, from *metav1.LabelSelector) labels.Selector {
	if from == nil {
		return nil
	}
	selector, err := metav1.LabelSelectorAsSelector(from)
	if err != nil {
		c.fault(field, from.String(), err.Error())
		return labels.Nothing()
	}
	return selector
}

// Target is a resource as policies select it.
type Target struct {
	// Resource is its group, version and plural.
	Resource schema.GroupVersionResource
	// Name and Labels are its own.
	Name   string
	Labels map[string]string
}

// TargetOf returns a resource as policies select it.
func TargetOf(o *unstructured.Unstructured) Target {
	resource, _ := apimeta.UnsafeGuessKindToResource(o.GroupVersionKind())
	return Target{Resource: resource, Name: o.GetName(), Labels: o.GetLabels()}
}

// about reports whether the constraints match a resource, and sure whether the labels of its namespace are known, where it depends on
// them.
func (c constraints) about(o Target, namespace map[string]any) (match, sure bool) {
	if !c.selects(o) {
		return false, true
	}
	if c.objects != nil && !c.objects.Matches(labels.Set(o.Labels)) {
		return false, true
	}
	if c.namespaces == nil {
		return true, true
	}
	if namespace == nil {
		return true, false
	}
	n := unstructured.Unstructured{Object: namespace}
	return c.namespaces.Matches(labels.Set(n.GetLabels())), true
}
