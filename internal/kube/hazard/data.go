package hazard

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/kube/diff"
	"github.com/portcullis-operator/portcullis/internal/values"
)

const (
	kindClaim       = "PersistentVolumeClaim"
	kindStatefulSet = "StatefulSet.apps"
)

// DescribeData says what is lost when an object is deleted. It is empty for an object that can simply be created again.
func DescribeData(u *unstructured.Unstructured) string {
	switch {
	case is(u, kindClaim):
		return "the data on its volume"
	case is(u, "Namespace"):
		return "everything in it"
	case is(u, "CustomResourceDefinition.apiextensions.k8s.io"):
		return "every resource of its kind"
	case flux.UninstallsFlux(u):
		return "Flux itself and all its resources"
	case deletesClaims(u, "whenDeleted"):
		return "its volumes (whenDeleted: Delete)"
	}
	return managedBy(u).what
}

// ScaleDownDeletingClaims returns the field with which a StatefulSet gives up pods and deletes their claims, or nil.
func ScaleDownDeletingClaims(before, after *unstructured.Unstructured) values.Path {
	first, count, known := ordinals(before)
	nextFirst, nextCount, nextKnown := ordinals(after)
	switch {
	case !deletesClaims(after, "whenScaled") || !known || !nextKnown || count == 0:
		return nil
	case nextFirst <= first && nextFirst+nextCount >= first+count:
		return nil
	case nextFirst != first:
		return values.Path{"spec", "ordinals"}
	}
	return values.Path{"spec", "replicas"}
}

// ordinals returns the numbers of the pods of a StatefulSet. They are not known if a variable stands for one.
func ordinals(set *unstructured.Unstructured) (first, count int64, known bool) {
	first, knownFirst := cmp.Or[any](values.At(set.Object, "spec", "ordinals", "start"), int64(0)).(int64)
	count, knownCount := cmp.Or[any](values.At(set.Object, "spec", "replicas"), int64(1)).(int64)
	return first, count, knownFirst && knownCount
}

// EmptyVolumes describes the loss if a StatefulSet that is added continues one that is removed,
// under another name or in another namespace. It is empty if one of them has no volumes.
func EmptyVolumes(removed, added *unstructured.Unstructured) string {
	old := claimTemplates(removed)
	next := claimTemplates(added)
	if len(old) == 0 || len(next) == 0 {
		return ""
	}

	claims := func(u *unstructured.Unstructured, template string) string {
		return strings.TrimPrefix(u.GetNamespace()+"/"+template+"-"+u.GetName()+"-*", "/")
	}
	from := claims(removed, old[0])
	to := claims(added, next[0])
	if from == to {
		return ""
	}

	return fmt.Sprintf(
		"StatefulSet %s replaces %s and starts on empty volumes: it uses the claims %s, and the data is in %s",
		added.GetName(),
		removed.GetName(),
		to,
		from,
	)
}

// SameApplication compares the first containers, since unrelated workloads share sidecars.
func SameApplication(a, b *unstructured.Unstructured) bool {
	first := func(u *unstructured.Unstructured) (name, image string) {
		containers := names(values.At(u.Object, "spec", "template", "spec", "containers"), "name")
		if len(containers) > 0 {
			name = containers[0]
		}
		image = diff.Images(u)[name]
		image, _, _ = strings.Cut(strings.ReplaceAll(image[strings.LastIndex(image, "/")+1:], "@", ":"), ":")
		return name, image
	}
	nameA, imageA := first(a)
	nameB, imageB := first(b)
	return imageA == imageB || (nameA == nameB && !slices.Contains([]string{"app", "main"}, nameA))
}

// HasVolumes reports whether an object is a StatefulSet with volume claim templates.
func HasVolumes(u *unstructured.Unstructured) bool { return len(claimTemplates(u)) > 0 }

// Uses reports whether an object is a claim that the first pod of a StatefulSet mounts.
func Uses(set, claim *unstructured.Unstructured) bool {
	template, ok := strings.CutSuffix(claim.GetName(), "-"+set.GetName()+"-0")
	return ok && is(claim, kindClaim) && slices.Contains(claimTemplates(set), template)
}

func deletesClaims(u *unstructured.Unstructured, when string) bool {
	return HasVolumes(u) && values.At(u.Object, "spec", "persistentVolumeClaimRetentionPolicy", when) == "Delete"
}

func claimTemplates(u *unstructured.Unstructured) []string {
	if !is(u, kindStatefulSet) {
		return nil
	}
	return names(values.At(u.Object, "spec", "volumeClaimTemplates"), "metadata", "name")
}

func names(list any, path ...string) []string {
	items, _ := list.([]any)
	out := make([]string, len(items))
	for i, item := range items {
		content, _ := item.(map[string]any)
		out[i], _, _ = unstructured.NestedString(content, path...)
	}
	return out
}
