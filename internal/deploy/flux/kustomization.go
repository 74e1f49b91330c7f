package flux

import (
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// Kustomization predicts how kustomize-controller applies the objects of one Kustomization. It implements deploy.Tool.
type Kustomization struct{ Resource *unstructured.Unstructured }

// Role returns Ignored for an object with "ssa: ignore", and otherwise Regular. A Kustomization has no hooks.
func (Kustomization) Role(obj deploy.Object) deploy.Role {
	if HasLabelOrAnnotation(obj.Unstructured, KeySSA, "ignore") {
		return deploy.Ignored
	}
	return deploy.Regular
}

// Destination returns the Kustomization's cluster. There is no default namespace, because spec.targetNamespace is
// already applied by the build.
func (k Kustomization) Destination() deploy.Destination {
	return deploy.Destination{APIServer: apiServerOf(k.Resource)}
}

// Marks returns the labels that name the Kustomization.
func (k Kustomization) Marks(deploy.Object) deploy.Marks {
	return deploy.Marks{Labels: ownerLabels(GroupKustomize, k.Resource)}
}

// Stages returns the three stages of kustomize-controller: definitions, classes such as a StorageClass, and the rest.
func (k Kustomization) Stages(objects []deploy.Object) deploy.Order {
	var definitions, classes, others []deploy.Object
	for _, obj := range objects {
		switch {
		case isDefinition(obj.Unstructured):
			definitions = append(definitions, obj)
		case strings.HasSuffix(obj.GetKind(), "Class"):
			classes = append(classes, obj)
		default:
			others = append(others, obj)
		}
	}

	lastStage := atomicStage("with the other objects", others)
	if k.spec("wait") == true {
		// A health expression may accept anything, so only the built-in checks are known to wait.
		lastStage.Awaits = func(obj *unstructured.Unstructured) bool {
			return !HasHealthExpression(k.Resource, obj.GetKind())
		}
	}

	return deploy.Order{
		Stages: []deploy.Stage{
			atomicStage("with the CRDs and Namespaces", definitions),
			atomicStage("with the classes", classes),
			lastStage,
		},
		Remedy: "move the needed object to a Kustomization that comes earlier",
	}
}

func isDefinition(obj *unstructured.Unstructured) bool {
	return deploy.IsNamespaceOrCRD(obj) || deploy.KindOf(obj) == "ClusterRole.rbac.authorization.k8s.io"
}

// atomicStage returns a stage whose objects all pass a dry run before any of them is applied.
func atomicStage(name string, objects []deploy.Object) deploy.Stage {
	return deploy.Stage{Name: name, Objects: objects, Resolved: objects, Atomic: true}
}

// HasHealthExpression reports whether spec.healthCheckExprs of a resource replaces the health check of a kind.
func HasHealthExpression(resource *unstructured.Unstructured, kind string) bool {
	expressions := values.MapsAt(resource.Object, "spec", "healthCheckExprs")
	return slices.ContainsFunc(expressions, func(expression map[string]any) bool { return expression["kind"] == kind })
}

// ResourceSet predicts how Flux Operator applies the objects of one ResourceSet. It implements deploy.Tool.
type ResourceSet struct{ Resource *unstructured.Unstructured }

// Role returns Ignored for an object with "reconcile: disabled", and otherwise Regular.
func (ResourceSet) Role(obj deploy.Object) deploy.Role {
	if deploy.Annotation(obj.Unstructured, keyOperatorReconcile) == "disabled" {
		return deploy.Ignored
	}
	return deploy.Regular
}

// Destination returns the ResourceSet's own cluster.
func (ResourceSet) Destination() deploy.Destination { return deploy.Destination{} }

// Marks returns the labels that name the ResourceSet.
func (s ResourceSet) Marks(deploy.Object) deploy.Marks {
	return deploy.Marks{Labels: ownerLabels("resourceset."+GroupOperator, s.Resource)}
}

// Stages returns the stages of a Kustomization, because Flux Operator applies objects with the same library.
func (s ResourceSet) Stages(objects []deploy.Object) deploy.Order {
	return Kustomization(s).Stages(objects)
}
