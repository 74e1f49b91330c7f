package cli

import (
	"context"
	"sync"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/config/crd"
	"github.com/portcullis-operator/portcullis/internal/harbor/rules"
	"github.com/portcullis-operator/portcullis/internal/kube/definition"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// harborChecker checks Harbor resources in files. It runs the webhook's checks, and then checks the references between
// the resources of the repository.
type harborChecker struct {
	lint.Checker

	// reviewer loads Harbor's CRDs on first use, so that a repository without Harbor resources does not pay for that.
	reviewer func() (*definition.Reviewer, error)
}

func newHarborChecker() harborChecker {
	reviewer := sync.OnceValues(rules.NewReviewer)
	clusterScopedKind := string(v1alpha1.KindClusterHarborConnection)

	return harborChecker{
		Checker:  lint.NewAdmissionChecker(v1alpha1.Kinds(), reviewer, crd.Harbor, clusterScopedKind),
		reviewer: reviewer,
	}
}

// Check checks one Harbor resource. It returns exactly one outcome.
func (c harborChecker) Check(ctx context.Context, req lint.Request) ([]lint.Outcome, error) {
	outcomes, err := c.Checker.Check(ctx, req)
	if err != nil || req.Resources == nil {
		return outcomes, err
	}

	// A manifest without a namespace may be applied to any, so a shared connection's lists say nothing about it.
	isNamespaceAssumed := req.Entry != nil && req.Entry.Document.GetNamespace() == ""

	findResource := func(kind, namespace, name string) map[string]any {
		if isNamespaceAssumed && kind == string(v1alpha1.KindClusterHarborConnection) {
			return nil
		}
		return req.Resources.Resource(v1alpha1.GroupVersion.Group, kind, namespace, name)
	}
	listNames := func(kind, namespace string) map[string]string {
		return c.namesInHarbor(req, kind, namespace)
	}

	outcome := &outcomes[0]
	outcome.Faults = rules.WithReferences(req.Object, outcome.Faults, findResource)
	outcome.Faults = append(outcome.Faults, rules.MisspelledReferences(req.Object, findResource, listNames)...)
	return outcomes, nil
}

// WithDefaults returns a copy of a Harbor resource with the defaults of its CRD. It returns any other resource as it is.
func (c harborChecker) WithDefaults(resource *unstructured.Unstructured) *unstructured.Unstructured {
	if resource.GroupVersionKind().Group != v1alpha1.GroupName {
		return resource
	}

	reviewer, err := c.reviewer()
	if err != nil {
		return resource // Checking the resource reports this error.
	}

	stored, _ := reviewer.Stored(resource) // A resource that does not fit its CRD comes back unchanged.
	return stored
}

// namesInHarbor maps the metadata.name of each resource of a kind to its spec.name, which is empty if it is not set.
func (c harborChecker) namesInHarbor(req lint.Request, kind, namespace string) map[string]string {
	if !c.Namespaced(kind) {
		namespace = ""
	}

	names := map[string]string{}
	for name, resource := range req.Resources.All(kind, namespace) {
		if resource.GroupVersionKind().Group == v1alpha1.GroupName {
			names[name] = values.StringAt(resource.Object, "spec", "name")
		}
	}
	return names
}
