package flux

import (
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// The labels or annotations with which an object changes how it is applied.
const (
	keyForce             = GroupKustomize + "/force"
	keyReconcile         = GroupKustomize + "/reconcile"
	keyOperatorReconcile = GroupOperator + "/reconcile"
)

// IsSuspended reports whether a resource has spec.suspend set, and so applies and deletes nothing.
func IsSuspended(resource *unstructured.Unstructured) bool {
	return values.At(resource.Object, "spec", "suspend") == true
}

// HasForceEnabled reports whether an object asks its Kustomization to recreate it when an update is refused.
func HasForceEnabled(obj *unstructured.Unstructured) bool {
	return HasLabelOrAnnotation(obj, keyForce, "enabled")
}

func (k Kustomization) spec(path ...string) any { return values.At(k.Resource.Object["spec"], path...) }

// isExcluded reports whether an object asks its Kustomization neither to update nor to prune it.
func isExcluded(obj *unstructured.Unstructured) bool {
	return HasLabelOrAnnotation(obj, keyReconcile, "disabled") || HasLabelOrAnnotation(obj, KeySSA, "ignore")
}

// Apply returns how a Kustomization updates an object. It always uses server-side apply. With spec.force or the
// object's force annotation, it recreates an object whose update is refused.
func (k Kustomization) Apply(obj deploy.Object, _ *unstructured.Unstructured) deploy.Apply {
	force := k.spec("force") == true || HasForceEnabled(obj.Unstructured)
	return deploy.Apply{
		CreateOnly:       isExcluded(obj.Unstructured) || IsCreateOnly(obj.Unstructured),
		ServerSide:       true,
		OnlyServerSide:   true,
		Force:            force,
		RecreatesRefused: force,
		ForceAnnotation:  keyForce + ": enabled",
	}
}

// Apply returns how a ResourceSet updates an object. It always uses server-side apply, and only the object itself can
// ask to be recreated.
func (ResourceSet) Apply(obj deploy.Object, _ *unstructured.Unstructured) deploy.Apply {
	force := HasLabelOrAnnotation(obj.Unstructured, GroupOperator+"/force", "enabled")
	return deploy.Apply{ServerSide: true, OnlyServerSide: true, Force: force, RecreatesRefused: force}
}

// Apply returns how a HelmRelease updates an object. It never recreates the object: spec.upgrade.force only asks for
// a PUT, and server-side apply ignores that option.
func (r HelmRelease) Apply(obj deploy.Object, _ *unstructured.Unstructured) deploy.Apply {
	serverSide := r.UpgradesServerSide()
	return deploy.Apply{
		CreateOnly:     obj.InCRDFolder && r.UpgradesCRDs() == No,
		ServerSide:     serverSide != No,
		OnlyServerSide: serverSide == Yes && r.spec("install", "serverSideApply") == true,
		Replace:        serverSide != Yes && r.spec("upgrade", "force") == true,
	}
}

// UpgradesCRDs returns whether an upgrade updates the CRDs in the chart's crds folder. The default policy, Create,
// does so only with server-side apply.
func (r HelmRelease) UpgradesCRDs() Answer {
	switch r.spec("upgrade", "crds") {
	case "CreateReplace":
		return Yes
	case "Skip":
		return No
	}
	return r.UpgradesServerSide()
}
