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
func HasPruneDisabled(u *unstructured.Unstructured) bool { return ObjectOptions(u).Has("Prune=false") }

// Delete never deletes a CRD. Helm's keep annotation means Delete=false, but not Prune=false.
func (a Application) Delete(o deploy.Object, state deploy.OwnerState) deploy.Delete {
	d := deploy.Delete{KeepAnnotation: AnnotationSyncOptions + ": Prune=false,Delete=false"}
	if deploy.KindOf(o.Unstructured) == deploy.KindCRD {
		return d
	}

	options := slices.Concat(ObjectOptions(o.Unstructured), SyncOptions(a.Resource))
	prune := optionValue(options, "Prune")
	deletion := optionValue(options, "Delete")
	kept := deletion == "false" || deletion == "confirm" || object.Kept(o)
	d.Prunes = prune != "false"
	d.Cascades = a.hasFinalizer(state.Parent) && !kept
	d.Orphans = SyncOptions(a.Resource).Has("PrunePropagationPolicy=orphan")

	automated := values.At(a.Resource.Object, "spec", "syncPolicy", "automated")
	switch {
	case prune == "confirm" || !SyncsAutomatically(a.Resource) || values.At(automated, "prune") != true:
		d.Manual = true
		d.PruneUnless = "it is left out of every manual prune"
	case state.Empty && values.At(automated, "allowEmpty") != true:
		d.Manual = true
		d.PruneUnless = "its Application stays empty and is never pruned by hand (automated sync needs allowEmpty to remove the last object)"
	}

	return d
}

// hasFinalizer reports whether the Application deletes its objects when it goes. An ApplicationSet
// adds the finalizer by default.
func (a Application) hasFinalizer(parent *unstructured.Unstructured) bool {
	finalizers := a.Resource.GetFinalizers()
	if len(finalizers) == 0 && deploy.KindOf(parent) == KindApplicationSet {
		return values.At(parent.Object, "spec", "syncPolicy", "preserveResourcesOnDeletion") != true
	}
	return slices.ContainsFunc(finalizers, func(name string) bool {
		return strings.HasPrefix(name, "resources-finalizer.argocd."+Group)
	})
}

// optionValue returns the value of the first option with a name.
func optionValue(options deploy.List, name string) string {
	for _, option := range options {
		if value, found := strings.CutPrefix(option, name+"="); found {
			return value
		}
	}
	return ""
}

// Delete leaves the Applications of a deleted set to the garbage collector of Kubernetes, which
// races with a policy that keeps them.
func (s ApplicationSet) Delete(deploy.Object, deploy.OwnerState) deploy.Delete {
	keeps := s.policy() == "create-only" || s.policy() == "create-update"
	return deploy.Delete{Prunes: !keeps, Cascades: true, CascadeRaces: keeps}
}

// PrunesLast reports whether an Application prunes an object only after all others are synced.
// Otherwise each wave prunes first.
func PrunesLast(application, u *unstructured.Unstructured) bool {
	return slices.Concat(SyncOptions(application), ObjectOptions(u)).Has("PruneLast=true")
}
