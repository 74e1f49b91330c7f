package lint

import (
	"k8s.io/apimachinery/pkg/types"

	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/deploy/tools"
)

// Tools returns what the cluster shows of Flux and Argo CD. The settings on its own API server come first.
func (c *Cluster) Tools() tools.Installed {
	for o := range c.Objects() {
		if settings, found := argocd.ReadSettings(o.Unstructured); found {
			return tools.Installed{Flux: c.Flux, ArgoCD: settings}
		}
	}
	return tools.Installed{Flux: c.Flux}
}

// DeployObject returns the object as a deploy.Tool takes it.
func (o Object) DeployObject() deploy.Object {
	out := deploy.Object{Unstructured: o.Unstructured}
	if r := o.Entry.Release; o.Rendered {
		out.Release = types.NamespacedName{Namespace: r.Key.Namespace, Name: r.Key.Name}
		out.InCRDFolder = o.inCRDFolder
	}
	return out
}

// Role says how the tool of the object's owner applies it.
func (o Object) Role() deploy.Role {
	if o.Rendered && o.Entry.Release.Applier == chartcheck.Kustomize { // Flux does not build such a chart.
		return argocd.RoleOf(o.Unstructured)
	}
	return tools.ForOwner(o.Owner).Role(o.DeployObject())
}
