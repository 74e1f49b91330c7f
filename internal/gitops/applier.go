package gitops

import (
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/gitops/fluxversion"
	"github.com/portcullis-operator/portcullis/internal/kube/objectcheck"
)

// TargetOf says how the controller of a resource applies objects. The resource may be nil.
func TargetOf(u *unstructured.Unstructured) objectcheck.Target {
	if u == nil {
		return objectcheck.Target{Method: objectcheck.Undetermined}
	}
	spec := fields(u.Object).sub("spec")
	switch u.GroupVersionKind().GroupKind().String() {
	case "Application.argoproj.io":
		return objectcheck.Target{Method: objectcheck.ClientSide}.WithSyncOptions(spec.sub("syncPolicy").texts("syncOptions"))
	case "HelmRelease.helm.toolkit.fluxcd.io":
		return objectcheck.Target{Method: helmMethod(spec)}
	case "Kustomization.kustomize.toolkit.fluxcd.io", "ResourceSet.fluxcd.controlplane.io":
		return objectcheck.Target{Method: objectcheck.ServerSide, Normalizes: true}
	}
	return objectcheck.Target{Method: objectcheck.Undetermined}
}

// targetUnder is TargetOf in a cluster whose Flux may be known.
func targetUnder(flux fluxversion.Version, u *unstructured.Unstructured) objectcheck.Target {
	t := TargetOf(u)
	if u == nil || u.GetKind() != kindHelmRelease || t.Method != objectcheck.Undetermined {
		return t
	}
	switch flux.InstallsServerSide() {
	case fluxversion.Yes:
		t.Method, t.AtInstall = objectcheck.ServerSide, true
	case fluxversion.No:
		t.Method = objectcheck.Direct
	case fluxversion.Unknown:
	}
	return t
}

// UpgradesServerSide answers whether Flux upgrades the release of a HelmRelease with server-side apply, if this Flux installed it.
func UpgradesServerSide(flux fluxversion.Version, u *unstructured.Unstructured) fluxversion.Answer {
	spec := fields(u.Object).sub("spec")
	install, set := spec.sub("install")["serverSideApply"].(bool)
	switch upgrade := spec.sub("upgrade").text("serverSideApply"); {
	case upgrade == "disabled":
		return fluxversion.No
	case upgrade == "enabled", install:
		return fluxversion.Yes
	case set:
		return fluxversion.No
	}
	return flux.InstallsServerSide()
}

// helmMethod is undetermined by default: helm-controller installs with server-side apply unless a feature gate says otherwise,
// but upgrades a release the way it was installed, perhaps by Helm 3.
func helmMethod(spec fields) objectcheck.Method {
	install, set := spec.sub("install")["serverSideApply"].(bool)
	switch {
	case install, spec.sub("upgrade").text("serverSideApply") == "enabled":
		return objectcheck.ServerSide
	case set:
		return objectcheck.Direct
	}
	return objectcheck.Undetermined
}
