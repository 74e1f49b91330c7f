package gitops

import (
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/deploy/helm"
	"github.com/portcullis-operator/portcullis/internal/kube/objectcheck"
)

// TargetOf describes how the controller of a resource, such as a HelmRelease, sends objects to the API server.
// Object checks need this because server-side apply refuses some objects that other methods accept.
// The method is undetermined for a nil resource or an unknown kind.
func TargetOf(resource *unstructured.Unstructured) objectcheck.Target {
	return targetUnder(flux.Version{}, resource)
}

// target describes how the objects of a release are sent to the API server.
func (r Release) target(version flux.Version) objectcheck.Target {
	if r.BuildTarget != nil {
		return *r.BuildTarget
	}

	return targetUnder(version, r.Resource)
}

// targetUnder is like TargetOf, but also uses the defaults of the cluster's Flux version.
// The zero version means that the version is unknown.
func targetUnder(version flux.Version, resource *unstructured.Unstructured) objectcheck.Target {
	switch deploy.KindOf(resource) { //nolint:exhaustive // any kind may occur
	case argocd.KindApplication:
		target := objectcheck.Target{Method: argocd.DefaultMethod}
		return target.WithSyncOptions(argocd.SyncOptions(resource))
	case flux.KindHelmRelease:
		target := helmReleaseTarget(version, resource)
		target.NoPlugins = true
		return target
	case helm.KindRelease:
		return helmCommandTarget(helm.CommandOf(resource))
	case flux.KindKustomization, flux.KindResourceSet:
		return objectcheck.Target{Method: deploy.MethodServerSide, Normalizes: true, NoPlugins: true}
	default:
		return objectcheck.Target{Method: deploy.MethodUndetermined}
	}
}

// helmReleaseTarget describes how helm-controller applies the objects of a HelmRelease.
func helmReleaseTarget(version flux.Version, resource *unstructured.Unstructured) objectcheck.Target {
	// Without a Flux version, the answer is Yes only if the spec itself asks for server-side apply.
	specOnly := flux.HelmRelease{Resource: resource}
	if specOnly.InstallsServerSide() == flux.Yes || specOnly.UpgradesServerSide() == flux.Yes {
		return objectcheck.Target{Method: deploy.MethodServerSide}
	}

	withDefaults := flux.HelmRelease{Resource: resource, Version: version}
	installsServerSide := withDefaults.InstallsServerSide()
	if installsServerSide == flux.Yes {
		// The default is certain only for an install. Flux upgrades a release with the method that installed it,
		// and Helm 3 may have done that.
		return objectcheck.Target{Method: deploy.MethodServerSide, AtInstall: true}
	}
	if installsServerSide == flux.No {
		return objectcheck.Target{Method: deploy.MethodDirect}
	}

	return objectcheck.Target{Method: deploy.MethodUndetermined}
}

// helmCommandTarget describes how "helm upgrade" applies objects.
// The objects are literal, because Helm does not substitute variables such as ${DOMAIN}.
func helmCommandTarget(command helm.Command) objectcheck.Target {
	target := objectcheck.Target{Literal: true, NoPlugins: true}
	switch {
	case command.NeverServerSide:
		target.Method = deploy.MethodDirect
	case command.AlwaysServerSide:
		target.Method = deploy.MethodServerSide
	default:
		target.Method = deploy.MethodUndetermined
	}

	return target
}
