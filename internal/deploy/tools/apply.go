package tools

import (
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/deploy/helm"
	"github.com/portcullis-operator/portcullis/internal/object"
)

// ReconcilesAutomatically reports whether an owner applies a commit without being told to.
func ReconcilesAutomatically(owner *unstructured.Unstructured) bool {
	if deploy.KindOf(owner) == argocd.KindApplication {
		return argocd.SyncsAutomatically(owner)
	}
	return !flux.IsSuspended(owner)
}

// Operator is the deploy.Tool of the operator's own kinds, such as GitLabCore.
type Operator struct{ helm.Release }

// Apply is server-side, and leaves CRDs and RBAC to the administrator.
func (Operator) Apply(o deploy.Object, _ *unstructured.Unstructured) deploy.Apply {
	_, skipped := object.NeverApplied(o)
	return deploy.Apply{CreateOnly: skipped, ServerSide: true, RemovesDefaults: true}
}

func (unknown) Apply(o deploy.Object, _ *unstructured.Unstructured) deploy.Apply {
	force := flux.HasForceEnabled(o.Unstructured) || argocd.ObjectOptions(o.Unstructured).Has("Force=true")
	return deploy.Apply{Force: force, RecreatesRefused: force}
}
