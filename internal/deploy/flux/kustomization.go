package flux

import (
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// Kustomization is the deploy.Tool of a Kustomization.
type Kustomization struct{ Resource *unstructured.Unstructured }

// Role is regular unless the object opts out. Flux has no hooks outside a HelmRelease.
func (Kustomization) Role(o deploy.Object) deploy.Role {
	if HasLabelOrAnnotation(o.Unstructured, KeySSA, "ignore") {
		return deploy.Ignored
	}
	return deploy.Regular
}

// Destination has no default namespace: spec.targetNamespace is part of the build.
func (k Kustomization) Destination() deploy.Destination {
	return deploy.Destination{APIServer: apiServerOf(k.Resource)}
}

// Marks returns the labels that name the Kustomization.
func (k Kustomization) Marks(deploy.Object) deploy.Marks {
	return deploy.Marks{Labels: ownerLabels(GroupKustomize, k.Resource)}
}

// Stages returns definitions, classes and the rest. Each stage is tried as a whole before any of it is applied.
func (k Kustomization) Stages(objects []deploy.Object) deploy.Order {
	stages := []deploy.Stage{
		{Name: "with the CRDs and Namespaces"},
		{Name: "with the classes"},
		{Name: "with the other objects"},
	}
	definitions := &stages[0]
	classes := &stages[1]
	rest := &stages[2]
	for _, o := range objects {
		switch {
		case deploy.IsNamespaceOrCRD(o.Unstructured),
			deploy.KindOf(o.Unstructured) == "ClusterRole.rbac.authorization.k8s.io":
			definitions.Objects = append(definitions.Objects, o)
		case strings.HasSuffix(o.GetKind(), "Class"):
			classes.Objects = append(classes.Objects, o)
		default:
			rest.Objects = append(rest.Objects, o)
		}
	}

	for i := range stages {
		stages[i].Atomic, stages[i].Resolved = true, stages[i].Objects
	}

	if values.At(k.Resource.Object, "spec", "wait") == true {
		rest.Awaits = func(u *unstructured.Unstructured) bool { return !HasHealthExpression(k.Resource, u.GetKind()) }
	}

	return deploy.Order{Stages: stages, Remedy: "move the needed object to a Kustomization that comes earlier"}
}

// HasHealthExpression reports whether spec.healthCheckExprs of a resource replaces the health check of a kind.
func HasHealthExpression(resource *unstructured.Unstructured, kind string) bool {
	expressions := values.MapsAt(resource.Object, "spec", "healthCheckExprs")
	return slices.ContainsFunc(expressions, func(expression map[string]any) bool { return expression["kind"] == kind })
}

// ResourceSet is the deploy.Tool of a ResourceSet. The Flux operator applies with the same library as a Kustomization.
type ResourceSet struct{ Resource *unstructured.Unstructured }

// Role is regular unless the object opts out.
func (ResourceSet) Role(o deploy.Object) deploy.Role {
	if deploy.Annotation(o.Unstructured, keyOperatorReconcile) == "disabled" {
		return deploy.Ignored
	}
	return deploy.Regular
}

// Destination is the cluster that has the ResourceSet.
func (ResourceSet) Destination() deploy.Destination { return deploy.Destination{} }

// Marks returns the labels that name the ResourceSet.
func (s ResourceSet) Marks(deploy.Object) deploy.Marks {
	return deploy.Marks{Labels: ownerLabels("resourceset."+GroupOperator, s.Resource)}
}

// Stages returns those of a Kustomization.
func (s ResourceSet) Stages(objects []deploy.Object) deploy.Order {
	return Kustomization(s).Stages(objects)
}
