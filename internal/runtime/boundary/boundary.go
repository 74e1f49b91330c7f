// Package boundary decides what a release may touch: who may write a GitLabCore, Siphon or Orbit in a namespace gets what
// creating Deployments, Services and Secrets there gives, and nothing else.
//
// The plan calls it to refuse early, and apply and hooks call it again before they write.
// RBAC and definitions are never applied (see object.NeverApplied), so they are no matter of it.
package boundary

import (
	"fmt"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/portcullis-operator/portcullis/internal/object"
)

// Refusal says why a release may not apply an object.
type Refusal struct {
	// Field is what is wrong with the object, such as metadata.namespace.
	Field string
	// Value is the text at Field, empty where no single text is at fault.
	Value string
	// Text says what is wrong, what is expected and what to do. Running instances store a digest of it to
	// remember that they tolerate the refusal, so a new wording needs a field of its own.
	Text string
	// Problem is what a finding says in place of a Text that includes advice. It is empty for any other Text.
	Problem string
	// Remedies are the ways out that a finding offers.
	Remedies []string
}

// isGatewayClass reports whether a kind is the cluster-scoped one that a release may apply.
func isGatewayClass(gk schema.GroupKind) bool {
	return gk == schema.GroupKind{Group: "gateway.networking.k8s.io", Kind: "GatewayClass"}
}

// isOurs reports whether the operator itself acts on a kind, so that a release cannot contain it. GitLabSecrets are what
// charts declare their Secrets with.
func isOurs(gk schema.GroupKind) bool {
	return gk.Group == "harbor.harbor-operator.io" || gk.Group == "apps.gitlab.com" && gk.Kind != "GitLabSecrets"
}

// Check returns the first reason why a release may not apply an object, nil when it may. Namespaced is what the cluster
// says of the kind; a GatewayClass counts as cluster-scoped without it.
func Check(release object.ReleaseKey, o *unstructured.Unstructured, namespaced bool) *Refusal {
	gvk := o.GroupVersionKind()
	if !namespaced || isGatewayClass(gvk.GroupKind()) {
		return checkClusterScoped(release, o)
	}
	if found := o.GetNamespace(); found != "" && found != release.Namespace {
		return &Refusal{
			Field: "metadata.namespace", Value: found,
			Text: fmt.Sprintf(
				"metadata.namespace must be %q: a release applies nothing in other namespaces", release.Namespace),
			Remedies: []string{"remove the object from the values, and have an administrator create it"},
		}
	}
	if isOurs(gvk.GroupKind()) {
		return &Refusal{
			Field: "kind", Value: gvk.Kind,
			Text:     fmt.Sprintf("a release cannot contain a %s: apply it on its own", gvk.Kind),
			Problem:  "a release cannot contain a " + gvk.Kind,
			Remedies: []string{"apply it on its own"},
		}
	}
	return checkFields(release, o)
}

// checkClusterScoped allows the one GatewayClass that belongs to the release.
func checkClusterScoped(release object.ReleaseKey, o *unstructured.Unstructured) *Refusal {
	if !isGatewayClass(o.GroupVersionKind().GroupKind()) {
		return &Refusal{
			Field: "kind", Value: o.GetKind(),
			Text: "a release applies no cluster-scoped objects except its own GatewayClass: " +
				"have an administrator create it, or turn it off in the chart's values",
			Problem:  "a release applies no cluster-scoped objects except its own GatewayClass",
			Remedies: []string{"have an administrator create it", "turn it off in the chart's values"},
		}
	}
	if own := release.ClusterName(); o.GetName() != own {
		return &Refusal{
			Field: "metadata.name", Value: o.GetName(),
			Text: fmt.Sprintf(
				"metadata.name must be %q, the one GatewayClass this release owns; to use an existing one, set spec.networking.gatewayClass", own),
			Problem:  fmt.Sprintf("metadata.name must be %q, the one GatewayClass this release owns", own),
			Remedies: []string{"use that name", "set spec.networking.gatewayClass to use an existing class"},
		}
	}
	namespace, _, _ := unstructured.NestedString(o.Object, "spec", "parametersRef", "namespace")
	if namespace != "" && namespace != release.Namespace {
		return &Refusal{Field: "spec.parametersRef.namespace", Value: namespace, Text: fmt.Sprintf("spec.parametersRef.namespace must be %q", release.Namespace)}
	}
	return nil
}
