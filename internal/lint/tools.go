package lint

import (
	"k8s.io/apimachinery/pkg/types"

	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/deploy/tools"
)

// Tools returns the version of Flux and the settings of Argo CD in the cluster, which affect how objects are applied.
// If several objects hold settings of Argo CD, the first wins. The cluster's own API server is searched first.
func (c *Cluster) Tools() tools.Installed {
	for obj := range c.Objects() {
		if settings, found := argocd.ReadSettings(obj.Unstructured); found {
			return tools.Installed{Flux: c.Flux, ArgoCD: settings}
		}
	}

	return tools.Installed{Flux: c.Flux}
}

// DeployObject converts the object for package deploy, which models how Flux, Argo CD and Helm treat objects.
func (o Object) DeployObject() deploy.Object {
	if !o.Rendered {
		return deploy.Object{Unstructured: o.Unstructured}
	}

	releaseKey := o.Entry.Release.Key
	return deploy.Object{
		Unstructured: o.Unstructured,
		Release:      types.NamespacedName{Namespace: releaseKey.Namespace, Name: releaseKey.Name},
		InCRDFolder:  o.inCRDFolder,
	}
}

// Role says whether the object is applied as a regular object, as a hook, as part of a crds folder, or not at all.
func (o Object) Role() deploy.Role {
	// Flux does not build the helmCharts of a kustomization file, so the rules of Argo CD apply to them.
	if o.isRenderedBy(chartcheck.Kustomize) {
		return argocd.RoleOf(o.Unstructured)
	}

	return tools.ForOwner(o.Owner).Role(o.DeployObject())
}
