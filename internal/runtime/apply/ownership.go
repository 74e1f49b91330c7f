package apply

import (
	"fmt"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/deploy/helm"
	"github.com/portcullis-operator/portcullis/internal/object"
)

// What a person can do about an object that the release did not create.
const (
	hintForeign        = "Rename one of the two, or turn the object off in the chart's values."
	hintForeignEarlier = "The garbage collector removes it, then it is created."
	hintTakeOver       = hintForeign + " To have the release take it over, set the release labels on it (docs/gitlab/from-helm.md)."
)

// foreign decides whether a live object belongs to somebody else, after these rules, first match first:
//
//  1. its controller reference names another UID: foreign, whatever its labels say;
//  2. a controller reference to this owner: ours;
//  3. its release labels name another release, in any of the three that are there: foreign;
//  4. its release labels name this release (the third may be absent, from before it existed): ours. To set them is how a
//     person who may write the object has it taken over;
//  5. our field manager applied it: ours, and its labels were removed;
//  6. it is of the Helm release that the owner adopts: ours;
//  7. everything else: foreign, whatever created it.
func foreign(owner Owner, manager string, ref object.Ref, live metav1.Object) *ForeignError {
	other, hint := otherOwner(owner, manager, live)
	if other == "" {
		return nil
	}
	return &ForeignError{Ref: ref, Owner: owner.String(), Other: other, Hint: hint}
}

// otherOwner returns who else owns the object, and how to part the two; empty when nobody does.
func otherOwner(owner Owner, manager string, live metav1.Object) (other, hint string) {
	if controller := metav1.GetControllerOf(live); controller != nil {
		switch {
		case controller.UID == owner.Object.GetUID():
			return "", ""
		case earlier(owner, *controller):
			return fmt.Sprintf("an earlier %s (UID %s)", owner, controller.UID), hintForeignEarlier
		}
		return fmt.Sprintf("its controller %s %s (UID %s)", controller.Kind, controller.Name, controller.UID), hintForeign
	}
	if labelled, found := releaseLabels(live); found {
		if labelled != owner.Release && (labelled.Name != owner.Release.Name ||
			labelled.Namespace != owner.Release.Namespace || labelled.Kind != "") {
			return "the release of " + labelled.String(), hintForeign
		}
		return "", ""
	}
	if appliedBy(live, manager) || owner.Adopts(live) {
		return "", ""
	}
	return maker(live), hintTakeOver
}

// appliedBy reports whether the field manager brought the object to the cluster by a server-side apply.
func appliedBy(live metav1.Object, manager string) bool {
	return slices.ContainsFunc(live.GetManagedFields(), func(entry metav1.ManagedFieldsEntry) bool {
		return entry.Manager == manager && entry.Operation == metav1.ManagedFieldsOperationApply && entry.Subresource == ""
	})
}

// earlier reports whether a controller reference names a resource of the same kind and name that is gone by now.
func earlier(owner Owner, controller metav1.OwnerReference) bool {
	return controller.Kind == owner.GVK.Kind && controller.Name == owner.Object.GetName() &&
		groupOf(controller.APIVersion) == owner.GVK.Group
}

// releaseLabels returns the release an object is labelled with; found is false when it carries none of the labels.
func releaseLabels(live metav1.Object) (r object.ReleaseKey, found bool) {
	labels := live.GetLabels()
	r = object.ReleaseKey{
		Name:      labels[object.LabelReleaseName],
		Namespace: labels[object.LabelReleaseNamespace],
		Kind:      labels[object.LabelReleaseKind],
	}
	return r, r != object.ReleaseKey{}
}

// claimingTool names the deployment tool whose labels or annotations say that it owns an object, or returns "".
func claimingTool(live metav1.Object) string {
	labels, annotations := live.GetLabels(), live.GetAnnotations()
	switch {
	case annotations[helm.AnnotationReleaseName] != "":
		return fmt.Sprintf("the Helm release %s/%s", annotations[helm.AnnotationReleaseNamespace], annotations[helm.AnnotationReleaseName])
	case labels[flux.LabelKustomizationName] != "":
		return fmt.Sprintf("the Flux Kustomization %s/%s", labels[flux.LabelKustomizationNamespace], labels[flux.LabelKustomizationName])
	case labels[flux.LabelHelmReleaseName] != "":
		return fmt.Sprintf("the Flux HelmRelease %s/%s", labels[flux.LabelHelmReleaseNamespace], labels[flux.LabelHelmReleaseName])
	case annotations[argocd.AnnotationTrackingID] != "":
		return "the Argo CD application of " + annotations[argocd.AnnotationTrackingID]
	}
	return ""
}

// maker names who made an object without a controller: the tool that says it owns it, else those who wrote its fields.
func maker(live metav1.Object) string {
	if tool := claimingTool(live); tool != "" {
		return tool
	}
	var writers []string
	for _, entry := range live.GetManagedFields() {
		if entry.Subresource == "" && !slices.Contains(writers, entry.Manager) {
			writers = append(writers, entry.Manager)
		}
	}
	if len(writers) == 0 {
		return "no release"
	}
	return "no release (written by " + strings.Join(writers, ", ") + ")"
}

// HelmOwns reports whether an object of the release's namespace belongs to the Helm release of the same name, and to no
// release of the operator yet.
func HelmOwns(release object.ReleaseKey, live metav1.Object) bool {
	_, labelled := releaseLabels(live)
	annotations := live.GetAnnotations()
	return !labelled && live.GetNamespace() == release.Namespace &&
		annotations[helm.AnnotationReleaseName] == release.Name && annotations[helm.AnnotationReleaseNamespace] == release.Namespace
}

// Adopts reports whether the owner takes an object over from Helm.
func (o Owner) Adopts(live metav1.Object) bool {
	return o.AdoptHelm && HelmOwns(o.Release, live) && (o.AdoptChart == "" || strings.HasPrefix(live.GetLabels()["helm.sh/chart"], o.AdoptChart+"-"))
}
