package gitops

import (
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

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
