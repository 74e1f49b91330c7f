package gitops

import (
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/deploy/helm"
	"github.com/portcullis-operator/portcullis/internal/kube/objectcheck"
)

// TargetOf says how the controller of a resource applies objects. The resource may be nil.
func TargetOf(u *unstructured.Unstructured) objectcheck.Target { return targetUnder(flux.Version{}, u) }

// targetUnder is TargetOf in a cluster whose Flux may be known.
func targetUnder(version flux.Version, u *unstructured.Unstructured) objectcheck.Target {
	switch deploy.KindOf(u) { //nolint:exhaustive // any kind may occur
	case argocd.KindApplication:
		return objectcheck.Target{Method: argocd.DefaultMethod}.WithSyncOptions(argocd.SyncOptions(u))
	case flux.KindHelmRelease:
		target := helmTarget(version, u)
		target.NoPlugins = true
		return target
	case helm.KindRelease:
		return commandTarget(helm.CommandOf(u))
	case flux.KindKustomization, flux.KindResourceSet:
		return objectcheck.Target{Method: deploy.MethodServerSide, Normalizes: true, NoPlugins: true}
	default:
		return objectcheck.Target{Method: deploy.MethodUndetermined}
	}
}

// helmTarget is certain only where the spec asks for server-side apply: by default Flux upgrades a
// release the way it was installed, perhaps by Helm 3.
func helmTarget(version flux.Version, u *unstructured.Unstructured) objectcheck.Target {
	written := flux.HelmRelease{Resource: u}
	if written.InstallsServerSide() == flux.Yes || written.UpgradesServerSide() == flux.Yes {
		return objectcheck.Target{Method: deploy.MethodServerSide}
	}
	switch (flux.HelmRelease{Resource: u, Version: version}).InstallsServerSide() {
	case flux.Yes:
		return objectcheck.Target{Method: deploy.MethodServerSide, AtInstall: true}
	case flux.No:
		return objectcheck.Target{Method: deploy.MethodDirect}
	case flux.Unknown:
	}
	return objectcheck.Target{Method: deploy.MethodUndetermined}
}
