package flux

import (
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/deploy/helm"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/values"
)

const keyPrune = GroupKustomize + "/prune"

// HasPruneDisabled reports whether an object asks a Kustomization not to delete it.
func HasPruneDisabled(obj *unstructured.Unstructured) bool {
	return HasLabelOrAnnotation(obj, keyPrune, "disabled")
}

// Delete returns when a Kustomization deletes an object. spec.prune decides about a removed manifest, and
// spec.deletionPolicy about the deletion of the Kustomization itself.
//
// spec.commonMetadata does not count: it protects only the objects that were applied with it, and those carry it.
func (k Kustomization) Delete(obj deploy.Object, _ deploy.OwnerState) deploy.Delete {
	deletion := deploy.Delete{KeepAnnotation: keyPrune + ": disabled"}
	if isExcluded(obj.Unstructured) || HasPruneDisabled(obj.Unstructured) {
		return deletion
	}

	deletion.Prunes = k.spec("prune") == true
	if IsSuspended(k.Resource) {
		return deletion // A Kustomization that is deleted while it is suspended leaves its objects.
	}

	switch k.spec("deletionPolicy") {
	case "Delete", "WaitForTermination":
		deletion.Cascades = true
	case "Orphan":
		deletion.Cascades = false
	default: // MirrorPrune
		deletion.Cascades = deletion.Prunes
	}
	return deletion
}

// Delete returns when a ResourceSet deletes an object: always, unless the object disables pruning.
func (ResourceSet) Delete(obj deploy.Object, _ deploy.OwnerState) deploy.Delete {
	const key = GroupOperator + "/prune"
	deleted := !HasLabelOrAnnotation(obj.Unstructured, key, "disabled")
	return deploy.Delete{Prunes: deleted, Cascades: deleted, KeepAnnotation: key + ": disabled"}
}

// Delete returns when a HelmRelease deletes an object. These are Helm's rules, with one addition of Flux.
func (r HelmRelease) Delete(obj deploy.Object, state deploy.OwnerState) deploy.Delete {
	deletion := helm.Release{}.Delete(obj, state)
	if IsSuspended(r.Resource) {
		deletion.Cascades = false // Flux does not uninstall a suspended HelmRelease.
	}
	return deletion
}

// Installation is a HelmRelease together with the Helm release that it installs.
type Installation struct {
	Resource *unstructured.Unstructured
	// Key holds the name and the target namespace of the release.
	Key object.ReleaseKey
	// Chart is the name in Chart.yaml.
	Chart string
}

func (i Installation) storageNamespace() string {
	return HelmRelease{Resource: i.Resource}.Storage(i.Key.Name).Namespace
}

func (i Installation) specString(path ...string) string {
	return values.StringAt(i.Resource.Object["spec"], path...)
}

// ReinstallField returns the field whose change makes Flux uninstall a release and install it again.
// It returns "" if Flux upgrades the release in place.
func ReinstallField(before, after Installation) string {
	// The default name of a release includes the target namespace, so a new name can have either cause.
	releaseNameEdited := before.specString("releaseName") != after.specString("releaseName")
	allowsOtherChart := after.specString("upgrade", "chartNameChangeStrategy") == "InPlaceUpdate"

	switch {
	case before.Key.Name != after.Key.Name && releaseNameEdited:
		return "spec.releaseName"
	case before.Key != after.Key:
		return "spec.targetNamespace"
	case before.storageNamespace() != after.storageNamespace():
		return "spec.storageNamespace"
	case before.Chart == after.Chart || allowsOtherChart:
		return ""
	case after.specString("chartRef", "name") != "":
		return "spec.chartRef.name"
	default:
		return "spec.chart.spec.chart"
	}
}
