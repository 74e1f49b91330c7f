package argocd

import (
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// HasPruneDisabled reports whether an object asks an Application not to prune it.
func HasPruneDisabled(obj *unstructured.Unstructured) bool {
	return ObjectOptions(obj).Has("Prune=false")
}

// Delete returns when Argo CD deletes an object of the Application. It never deletes a CRD.
func (a Application) Delete(obj deploy.Object, state deploy.OwnerState) deploy.Delete {
	deletion := deploy.Delete{KeepAnnotation: AnnotationSyncOptions + ": Prune=false,Delete=false"}
	if deploy.KindOf(obj.Unstructured) == deploy.KindCRD {
		return deletion
	}

	// The object's own options come first, so they win.
	options := slices.Concat(ObjectOptions(obj.Unstructured), SyncOptions(a.Resource))
	pruneOption := optionValue(options, "Prune")
	deleteOption := optionValue(options, "Delete")

	// Helm's "resource-policy: keep" means Delete=false to Argo CD, but not Prune=false.
	outlivesApplication := deleteOption == "false" || deleteOption == "confirm" || object.Kept(obj)
	deletion.Cascades = a.hasFinalizer(state.Parent) && !outlivesApplication
	deletion.Prunes = pruneOption != "false"
	deletion.Orphans = SyncOptions(a.Resource).Has("PrunePropagationPolicy=orphan")

	switch {
	case pruneOption == "confirm" || !a.prunesAutomatically():
		deletion.Manual = true
		deletion.PruneUnless = "it is left out of every manual prune"
	case state.Empty && !a.hasAutomatedOption("allowEmpty"):
		deletion.Manual = true
		deletion.PruneUnless = "its Application stays empty and is never pruned by hand " +
			"(automated sync needs allowEmpty to remove the last object)"
	}
	return deletion
}

func (a Application) prunesAutomatically() bool {
	return SyncsAutomatically(a.Resource) && a.hasAutomatedOption("prune")
}

func (a Application) hasAutomatedOption(name string) bool {
	return values.At(a.Resource.Object, "spec", "syncPolicy", "automated", name) == true
}

// hasFinalizer reports whether deleting the Application also deletes its objects. A parent ApplicationSet adds that
// finalizer by default.
func (a Application) hasFinalizer(parent *unstructured.Unstructured) bool {
	finalizers := a.Resource.GetFinalizers()
	if len(finalizers) == 0 && deploy.KindOf(parent) == KindApplicationSet {
		return values.At(parent.Object, "spec", "syncPolicy", "preserveResourcesOnDeletion") != true
	}
	return slices.ContainsFunc(finalizers, func(name string) bool {
		return strings.HasPrefix(name, "resources-finalizer.argocd."+Group)
	})
}

// optionValue returns the value of the first option with the given name, such as "false" for Prune=false.
func optionValue(options deploy.List, name string) string {
	for _, option := range options {
		if value, found := strings.CutPrefix(option, name+"="); found {
			return value
		}
	}
	return ""
}

// Delete returns when an ApplicationSet deletes an Application. If the ApplicationSet itself is deleted, the garbage
// collector of Kubernetes deletes its Applications, and races with a policy that keeps them.
func (s ApplicationSet) Delete(deploy.Object, deploy.OwnerState) deploy.Delete {
	policy := s.applicationsSync()
	keepsApplications := policy == "create-only" || policy == "create-update"
	return deploy.Delete{Prunes: !keepsApplications, Cascades: true, CascadeRaces: keepsApplications}
}

// PrunesLast reports whether an Application prunes an object only after all others are synced.
// Otherwise each wave prunes first.
func PrunesLast(application, obj *unstructured.Unstructured) bool {
	return slices.Concat(SyncOptions(application), ObjectOptions(obj)).Has("PruneLast=true")
}
