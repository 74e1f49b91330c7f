package tools

import (
	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/object"
)

// Delete is Helm's, but keeps what holds data and what the operator never applied.
func (p Operator) Delete(o deploy.Object, state deploy.OwnerState) deploy.Delete {
	d := p.Release.Delete(o, state)
	_, skipped := object.NeverApplied(o)
	if _, kept := object.NeverPruned(o); kept || skipped {
		return deploy.Delete{KeepAnnotation: d.KeepAnnotation}
	}
	return d
}

func (unknown) Delete(o deploy.Object, _ deploy.OwnerState) deploy.Delete {
	kept := object.Kept(o) || flux.HasPruneDisabled(o.Unstructured) || argocd.HasPruneDisabled(o.Unstructured)
	return deploy.Delete{Prunes: !kept, PruneUnless: "the tool that applies it does not prune", Cascades: !kept}
}
