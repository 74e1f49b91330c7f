package flux

import (
	"maps"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/deploy/helm"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// The minor versions of Flux 2 that changed a default of helm-controller.
const (
	serverSideApplySince = 8
	postRenderHooksSince = 9
)

// HelmRelease predicts how helm-controller installs and upgrades one HelmRelease. It implements deploy.Tool.
type HelmRelease struct {
	Resource *unstructured.Unstructured
	// Version is the cluster's version of Flux, which decides several defaults.
	Version Version
}

func (r HelmRelease) spec(path ...string) any { return values.At(r.Resource.Object["spec"], path...) }

// Role tells templates, hooks and the crds folder apart, as Helm does.
func (HelmRelease) Role(obj deploy.Object) deploy.Role { return helm.Release{}.Role(obj) }

// Destination returns the release's cluster, together with the Namespace that spec.install.createNamespace creates.
func (r HelmRelease) Destination() deploy.Destination {
	destination := deploy.Destination{APIServer: apiServerOf(r.Resource)}

	namespace, _ := r.spec("targetNamespace").(string)
	if namespace != "" && r.spec("install", "createNamespace") == true {
		labels := map[string]any{"name": namespace} // Helm adds this label.
		destination.Created = deploy.NewNamespace(map[string]any{"name": namespace, "labels": labels})
	}
	return destination
}

// Marks returns Helm's labels and annotations, and the labels that name the HelmRelease. Flux adds its labels with a
// post-renderer, so a hook gets them only if hooks are post-rendered.
func (r HelmRelease) Marks(obj deploy.Object) deploy.Marks {
	marks := helm.Release{}.Marks(obj)
	if r.Role(obj) == deploy.Hook && r.PostRendersHooks() == No {
		return marks
	}
	labels := ownerLabels(GroupHelm, r.Resource)
	maps.Copy(labels, marks.Labels)
	return deploy.Marks{Labels: labels, Annotations: marks.Annotations}
}

// Stages returns the order of a Helm installation with the options in spec.install.
func (r HelmRelease) Stages(objects []deploy.Object) deploy.Order {
	return helm.Release{
		NoHooks:       r.spec("install", "disableHooks") == true,
		NoWait:        r.spec("install", "disableWait") == true,
		NoWaitForJobs: r.spec("install", "disableWaitForJobs") == true,
	}.Stages(objects)
}

// PostRendersHooks returns whether the post-renderers also process the hooks of the release.
func (r HelmRelease) PostRendersHooks() Answer {
	switch r.spec("postRenderStrategy") {
	case nil, "":
		return r.Version.helm4Default(postRenderHooksSince)
	case "nohooks":
		return No
	}
	return Yes
}

// InstallsServerSide returns whether Flux installs the release with server-side apply.
func (r HelmRelease) InstallsServerSide() Answer {
	switch r.spec("install", "serverSideApply") {
	case true:
		return Yes
	case false:
		return No
	}
	return r.Version.helm4Default(serverSideApplySince)
}

// UpgradesServerSide returns whether Flux upgrades the release with server-side apply. By default an upgrade keeps
// the method of the installation, which is assumed to have run with the same version of Flux.
func (r HelmRelease) UpgradesServerSide() Answer {
	switch r.spec("upgrade", "serverSideApply") {
	case "enabled":
		return Yes
	case "disabled":
		return No
	}
	return r.InstallsServerSide()
}
