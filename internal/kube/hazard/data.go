package hazard

import (
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/kube/diff"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// Kinds in the form "Kind.group", as isKind compares them.
const (
	kindClaim       = "PersistentVolumeClaim"
	kindStatefulSet = "StatefulSet.apps"
	kindCRD         = "CustomResourceDefinition.apiextensions.k8s.io"
)

// DescribeData names the data that is lost when an object is deleted, as a phrase for a message.
// It returns "" for an object that can simply be created again.
func DescribeData(obj *unstructured.Unstructured) string {
	switch {
	case isKind(obj, kindClaim):
		return "the data on its volume"
	case isKind(obj, "Namespace"):
		return "everything in it"
	case isKind(obj, kindCRD):
		return "every resource of its kind"
	case flux.UninstallsFlux(obj):
		return "Flux itself and all its resources"
	case deletesClaims(obj, "whenDeleted"):
		return "its volumes (whenDeleted: Delete)"
	default:
		return customResourceLoss(obj).description
	}
}

// ScaleDownDeletingClaims checks whether an update removes pods from a StatefulSet with "whenScaled: Delete", which
// deletes their claims. It returns the path of the responsible field, or nil.
func ScaleDownDeletingClaims(before, after *unstructured.Unstructured) values.Path {
	if !deletesClaims(after, "whenScaled") {
		return nil
	}

	oldStart, oldReplicas, oldKnown := podOrdinals(before)
	newStart, newReplicas, newKnown := podOrdinals(after)
	if !oldKnown || !newKnown || oldReplicas == 0 {
		return nil
	}

	keepsAllPods := newStart <= oldStart && newStart+newReplicas >= oldStart+oldReplicas
	switch {
	case keepsAllPods:
		return nil
	case newStart != oldStart:
		return values.Path{"spec", "ordinals"}
	default:
		return values.Path{"spec", "replicas"}
	}
}

// podOrdinals returns the ordinal of a StatefulSet's first pod and the number of its pods.
// They are not known if a field holds something other than an integer, such as an unresolved variable.
func podOrdinals(statefulSet *unstructured.Unstructured) (start, replicas int64, known bool) {
	start, startKnown := integerOrDefault(values.At(statefulSet.Object, "spec", "ordinals", "start"), 0)
	replicas, replicasKnown := integerOrDefault(values.At(statefulSet.Object, "spec", "replicas"), 1)
	return start, replicas, startKnown && replicasKnown
}

func integerOrDefault(value any, defaultValue int64) (int64, bool) {
	if value == nil {
		return defaultValue, true
	}
	number, ok := value.(int64)
	return number, ok
}

// DescribeAbandonedVolumes returns the message for a StatefulSet that is renamed or moved to another namespace, and
// therefore gets new, empty claims. It returns "" if the claims keep their names, or if either StatefulSet has no
// claims.
func DescribeAbandonedVolumes(removed, added *unstructured.Unstructured) string {
	oldTemplates := claimTemplateNames(removed)
	newTemplates := claimTemplateNames(added)
	if len(oldTemplates) == 0 || len(newTemplates) == 0 {
		return ""
	}

	oldClaims := namespacedClaimPattern(removed, oldTemplates[0])
	newClaims := namespacedClaimPattern(added, newTemplates[0])
	if oldClaims == newClaims {
		return ""
	}

	return fmt.Sprintf(
		"StatefulSet %s replaces %s and starts on empty volumes: it uses the claims %s, and the data is in %s",
		added.GetName(), removed.GetName(), newClaims, oldClaims,
	)
}

// claimPattern names all claims of a volume claim template, such as "data-db-*" for the StatefulSet "db".
func claimPattern(statefulSet *unstructured.Unstructured, template string) string {
	return template + "-" + statefulSet.GetName() + "-*"
}

// namespacedClaimPattern puts the StatefulSet's namespace, if it has one, before the claimPattern.
func namespacedClaimPattern(statefulSet *unstructured.Unstructured, template string) string {
	pattern := statefulSet.GetNamespace() + "/" + claimPattern(statefulSet, template)
	return strings.TrimPrefix(pattern, "/")
}

// SameApplication guesses whether two workloads run the same application, by the image or the name of their first
// containers. Other containers are ignored, because unrelated workloads share sidecars.
func SameApplication(a, b *unstructured.Unstructured) bool {
	nameA := firstContainerName(a)
	nameB := firstContainerName(b)
	imageA := imageBaseName(diff.Images(a)[nameA])
	imageB := imageBaseName(diff.Images(b)[nameB])
	if imageA == imageB {
		return true
	}

	isGenericName := nameA == "app" || nameA == "main"
	return nameA == nameB && !isGenericName
}

func firstContainerName(workload *unstructured.Unstructured) string {
	containers := values.MapsAt(workload.Object, podSpecPath("containers")...)
	if len(containers) == 0 {
		return ""
	}
	return values.StringAt(containers[0], "name")
}

// imageBaseName strips the registry, path, tag and digest: "docker.io/library/postgres:16" becomes "postgres".
func imageBaseName(image string) string {
	repository, _, _ := object.SplitImage(image)
	return repository[strings.LastIndex(repository, "/")+1:]
}

// HasClaimTemplates reports whether an object is a StatefulSet with volume claim templates.
func HasClaimTemplates(obj *unstructured.Unstructured) bool {
	return len(claimTemplateNames(obj)) > 0
}

// FirstPodMountsClaim reports whether a claim has the name under which pod 0 of a StatefulSet mounts it, such as
// "data-db-0".
func FirstPodMountsClaim(statefulSet, claim *unstructured.Unstructured) bool {
	template, hasPodSuffix := strings.CutSuffix(claim.GetName(), "-"+statefulSet.GetName()+"-0")
	return hasPodSuffix && isKind(claim, kindClaim) && slices.Contains(claimTemplateNames(statefulSet), template)
}

// deletesClaims reports whether a StatefulSet deletes its claims on an event, which is "whenDeleted" or "whenScaled".
func deletesClaims(obj *unstructured.Unstructured, event string) bool {
	return HasClaimTemplates(obj) &&
		values.At(obj.Object, "spec", "persistentVolumeClaimRetentionPolicy", event) == "Delete"
}

// claimTemplateNames returns the names of a StatefulSet's volume claim templates, or nil for other kinds.
func claimTemplateNames(obj *unstructured.Unstructured) []string {
	if !isKind(obj, kindStatefulSet) {
		return nil
	}

	templates := values.MapsAt(obj.Object, "spec", "volumeClaimTemplates")
	names := make([]string, len(templates))
	for i, template := range templates {
		names[i] = values.StringAt(template, "metadata", "name")
	}
	return names
}
