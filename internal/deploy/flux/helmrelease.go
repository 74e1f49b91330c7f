package flux

import (
	"maps"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/deploy/helm"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// HelmRelease is the deploy.Tool of a HelmRelease, in a cluster with some version of Flux.
type HelmRelease struct {
	Resource *unstructured.Unstructured
	Version  Version
}

func (r HelmRelease) spec(path ...string) any { return values.At(r.Resource.Object["spec"], path...) }

// Role is Helm's.
func (HelmRelease) Role(o deploy.Object) deploy.Role { return helm.Release{}.Role(o) }

// Destination has the Namespace that spec.install.createNamespace asks for.
func (r HelmRelease) Destination() deploy.Destination {
	d := deploy.Destination{APIServer: apiServerOf(r.Resource)}
	if name, _ := r.spec("targetNamespace").(string); name != "" && r.spec("install", "createNamespace") == true {
		d.Created = deploy.NewNamespace(map[string]any{"name": name, "labels": map[string]any{"name": name}})
	}
	return d
}

// Marks returns Helm's, and the labels that name the HelmRelease. A post-renderer sets those, so a
// hook may not get them.
func (r HelmRelease) Marks(o deploy.Object) deploy.Marks {
	marks := helm.Release{}.Marks(o)
	if r.Role(o) == deploy.Hook && r.PostRendersHooks() == No {
		return marks
	}
	labels := ownerLabels(GroupHelm, r.Resource)
	maps.Copy(labels, marks.Labels)
	return deploy.Marks{Labels: labels, Annotations: marks.Annotations}
}

// Stages returns Helm's install with the options of spec.install.
func (r HelmRelease) Stages(objects []deploy.Object) deploy.Order {
	return helm.Release{
		NoHooks:       r.spec("install", "disableHooks") == true,
		NoWait:        r.spec("install", "disableWait") == true,
		NoWaitForJobs: r.spec("install", "disableWaitForJobs") == true,
	}.Stages(objects)
}

// PostRendersHooks answers whether post-renderers get the hooks of the release.
func (r HelmRelease) PostRendersHooks() Answer {
	switch r.spec("postRenderStrategy") {
	case nil, "":
		return r.Version.helm4Default(9)
	case "nohooks":
		return No
	}
	return Yes
}

// InstallsServerSide answers whether Flux installs the release with server-side apply.
func (r HelmRelease) InstallsServerSide() Answer {
	switch r.spec("install", "serverSideApply") {
	case true:
		return Yes
	case false:
		return No
	}
	return r.Version.helm4Default(8)
}

// UpgradesServerSide answers whether Flux upgrades the release with server-side apply, if this version installed it.
func (r HelmRelease) UpgradesServerSide() Answer {
	switch r.spec("upgrade", "serverSideApply") {
	case "enabled":
		return Yes
	case "disabled":
		return No
	}
	return r.InstallsServerSide()
}
