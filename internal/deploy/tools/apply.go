package tools

import (
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/deploy/helm"
	"github.com/portcullis-operator/portcullis/internal/object"
)

// ReconcilesAutomatically reports whether an owner applies a new commit without a manual step.
func ReconcilesAutomatically(owner *unstructured.Unstructured) bool {
	if deploy.KindOf(owner) == argocd.KindApplication {
		return argocd.SyncsAutomatically(owner)
	}
	return !flux.IsSuspended(owner)
}

// Operator predicts how the Portcullis operator applies the chart of a resource such as a GitLabCore.
// It implements deploy.Tool.
type Operator struct{ helm.Release }

// Apply returns how the operator updates an object. It uses server-side apply, and leaves CRDs and RBAC objects to the
// administrator.
func (Operator) Apply(obj deploy.Object, _ *unstructured.Unstructured) deploy.Apply {
	_, skipped := object.NeverApplied(obj)
	return deploy.Apply{CreateOnly: skipped, ServerSide: true, RemovesDefaults: true}
}

// Apply honours the force option of both Flux and Argo CD.
func (unknownTool) Apply(obj deploy.Object, _ *unstructured.Unstructured) deploy.Apply {
	force := flux.HasForceEnabled(obj.Unstructured) || argocd.ObjectOptions(obj.Unstructured).Has("Force=true")
	return deploy.Apply{Force: force, RecreatesRefused: force}
}
