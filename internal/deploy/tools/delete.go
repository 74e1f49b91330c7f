package tools

import (
	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/object"
)

// Delete returns when the operator deletes an object. It follows Helm, but keeps the objects that hold data, and the
// objects that it never applies.
func (o Operator) Delete(obj deploy.Object, state deploy.OwnerState) deploy.Delete {
	deletion := o.Release.Delete(obj, state)

	_, neverApplied := object.NeverApplied(obj)
	_, neverPruned := object.NeverPruned(obj)
	if neverApplied || neverPruned {
		return deploy.Delete{KeepAnnotation: deletion.KeepAnnotation}
	}
	return deletion
}

// Delete assumes that the object may be deleted, unless it has the keep annotation of any tool.
func (unknownTool) Delete(obj deploy.Object, _ deploy.OwnerState) deploy.Delete {
	kept := object.Kept(obj) || flux.HasPruneDisabled(obj.Unstructured) || argocd.HasPruneDisabled(obj.Unstructured)
	return deploy.Delete{Prunes: !kept, PruneUnless: "the tool that applies it does not prune", Cascades: !kept}
}
