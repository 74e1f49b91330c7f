package flux

import (
	"cmp"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/values"
)

const (
	keyForce             = GroupKustomize + "/force"
	keyReconcile         = GroupKustomize + "/reconcile"
	keyOperatorReconcile = GroupOperator + "/reconcile"
)

// IsSuspended reports whether a resource applies and deletes nothing for now.
func IsSuspended(resource *unstructured.Unstructured) bool {
	return values.At(resource.Object, "spec", "suspend") == true
}

// HasForceEnabled reports whether an object asks a Kustomization to delete it if its update is refused.
func HasForceEnabled(u *unstructured.Unstructured) bool {
	return HasLabelOrAnnotation(u, keyForce, "enabled")
}

func (k Kustomization) spec(path ...string) any { return values.At(k.Resource.Object["spec"], path...) }

// marked is Marked for the object with the Kustomization's commonMetadata.
func (k Kustomization) marked(o deploy.Object, key, value string) bool {
	common := k.spec("commonMetadata")
	shared := cmp.Or(values.StringAt(common, "annotations", key), values.StringAt(common, "labels", key))
	return HasLabelOrAnnotation(o.Unstructured, key, value) || strings.EqualFold(shared, value)
}

func (k Kustomization) leavesAlone(o deploy.Object) bool {
	return k.marked(o, keyReconcile, "disabled") || k.marked(o, KeySSA, "ignore")
}

// Apply is server-side, and forced by spec.force or by a mark of the object.
func (k Kustomization) Apply(o deploy.Object, _ *unstructured.Unstructured) deploy.Apply {
	force := k.spec("force") == true || k.marked(o, keyForce, "enabled")
	return deploy.Apply{
		CreateOnly:       k.leavesAlone(o) || k.marked(o, KeySSA, "IfNotPresent"),
		ServerSide:       true,
		OnlyServerSide:   true,
		Force:            force,
		RecreatesRefused: force,
		ForceAnnotation:  keyForce + ": enabled",
	}
}

// Apply is server-side, and forced by a mark of the object.
func (ResourceSet) Apply(o deploy.Object, _ *unstructured.Unstructured) deploy.Apply {
	force := HasLabelOrAnnotation(o.Unstructured, GroupOperator+"/force", "enabled")
	return deploy.Apply{ServerSide: true, OnlyServerSide: true, Force: force, RecreatesRefused: force}
}

// Apply never deletes an object: spec.upgrade.force only asks for a PUT, and server-side apply ignores it.
func (r HelmRelease) Apply(o deploy.Object, _ *unstructured.Unstructured) deploy.Apply {
	serverSide := r.UpgradesServerSide()
	return deploy.Apply{
		CreateOnly:     o.InCRDFolder && r.UpgradesCRDs() == No,
		ServerSide:     serverSide != No,
		OnlyServerSide: serverSide == Yes && r.spec("install", "serverSideApply") == true,
		Replace:        serverSide != Yes && r.spec("upgrade", "force") == true,
	}
}

// UpgradesCRDs answers whether an upgrade updates the crds folder. The default, Create, does so
// only with server-side apply.
func (r HelmRelease) UpgradesCRDs() Answer {
	switch r.spec("upgrade", "crds") {
	case "CreateReplace":
		return Yes
	case "Skip":
		return No
	}
	return r.UpgradesServerSide()
}
