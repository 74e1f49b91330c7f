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
func HasPruneDisabled(u *unstructured.Unstructured) bool {
	return HasLabelOrAnnotation(u, keyPrune, "disabled")
}

// Delete follows spec.prune, and spec.deletionPolicy when the Kustomization itself goes.
func (k Kustomization) Delete(o deploy.Object, _ deploy.OwnerState) deploy.Delete {
	d := deploy.Delete{KeepAnnotation: keyPrune + ": disabled"}
	if k.leavesAlone(o) || k.marked(o, keyPrune, "disabled") {
		return d
	}
	d.Prunes = k.spec("prune") == true
	switch k.spec("deletionPolicy") {
	case "Delete", "WaitForTermination":
		d.Cascades = !IsSuspended(k.Resource)
	case "Orphan":
	default:
		d.Cascades = d.Prunes && !IsSuspended(k.Resource)
	}
	return d
}

// Delete deletes every object that is not marked to be kept.
func (ResourceSet) Delete(o deploy.Object, _ deploy.OwnerState) deploy.Delete {
	const key = GroupOperator + "/prune"
	deleted := !HasLabelOrAnnotation(o.Unstructured, key, "disabled")
	return deploy.Delete{Prunes: deleted, Cascades: deleted, KeepAnnotation: key + ": disabled"}
}

// Delete is Helm's. A HelmRelease that is deleted while it is suspended leaves its release.
func (r HelmRelease) Delete(o deploy.Object, state deploy.OwnerState) deploy.Delete {
	d := helm.Release{}.Delete(o, state)
	if r.spec("commonMetadata", "annotations", object.AnnotationResourcePolicy) == "keep" {
		return deploy.Delete{KeepAnnotation: d.KeepAnnotation}
	}
	d.Cascades = d.Cascades && !IsSuspended(r.Resource)
	return d
}

// Installation is a HelmRelease with the release that it stands for.
type Installation struct {
	Resource *unstructured.Unstructured
	Key      object.ReleaseKey
	// Chart is the name in Chart.yaml.
	Chart string
}

func (i Installation) text(path ...string) string {
	return values.StringAt(i.Resource.Object["spec"], path...)
}

// ReinstallField returns the field whose change makes Flux uninstall a release before it installs it again, if any.
func ReinstallField(before, after Installation) string {
	storage := func(i Installation) Storage { return HelmRelease{Resource: i.Resource}.Storage(i.Key.Name) }
	switch {
	case before.Key.Name != after.Key.Name && before.text("releaseName") != after.text("releaseName"):
		return "spec.releaseName"
	case before.Key != after.Key:
		return "spec.targetNamespace"
	case storage(before).Namespace != storage(after).Namespace:
		return "spec.storageNamespace"
	case before.Chart == after.Chart || after.text("upgrade", "chartNameChangeStrategy") == "InPlaceUpdate":
		return ""
	case after.text("chartRef", "name") != "":
		return "spec.chartRef.name"
	}

	return "spec.chart.spec.chart"
}
