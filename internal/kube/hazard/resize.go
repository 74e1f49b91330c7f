package hazard

import (
	"fmt"
	"regexp"
	"strings"

	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/kube/diff"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// hugeExponentPattern matches quantities such as "1e-999999999", which can take minutes to parse.
var hugeExponentPattern = regexp.MustCompile(`[eE][+-]?\d{3}`)

// volumeSizePattern matches the fields with the size of a volume. Any other "size" can be a number of pods.
var volumeSizePattern = regexp.MustCompile(`(?i)(storage|volume)\.size$|\.requests\.storage$`)

// RequestsMoreStorage reports whether an update enlarges a PersistentVolumeClaim.
func RequestsMoreStorage(before, after *unstructured.Unstructured) bool {
	if !isKind(after, kindClaim) {
		return false
	}

	oldSize, oldValid := requestedSize(before)
	newSize, newValid := requestedSize(after)
	return oldValid && newValid && newSize.Cmp(oldSize) > 0
}

// ShrinksDatabaseVolume reports whether a changed field of a database operator's resource asks for a smaller volume,
// such as spec.walStorage.size of CloudNativePG. No operator can carry that out.
func ShrinksDatabaseVolume(database *unstructured.Unstructured, field diff.Field) bool {
	_, isDatabase := databaseVolumeLoss(database)
	if !isDatabase || !volumeSizePattern.MatchString(field.Shape) || strings.Contains(field.Shape, "ephemeral") {
		return false
	}

	oldSize, oldValid := parseSize(field.Before)
	newSize, newValid := parseSize(field.After)
	return oldValid && newValid && newSize.Cmp(oldSize) < 0
}

// ResizeRefusal reports whether admission refuses to enlarge a PersistentVolumeClaim, and why. A claim can grow only
// if its StorageClass allows volume expansion. A class that is not among the given classes is assumed to allow it.
func ResizeRefusal(before, after *unstructured.Unstructured, classes []*unstructured.Unstructured) (Refusal, bool) {
	const sizeField = "spec.resources.requests.storage"
	refusal := Refusal{Field: sizeField, Changed: ChangesAfterDefaulting(before, after, sizeField), Forbidden: true}

	// An empty name means no class at all, while an absent name means the default class.
	className, hasClassName := values.At(after.Object, "spec", "storageClassName").(string)
	if hasClassName && className == "" {
		refusal.Detail = "a claim without a StorageClass cannot be resized"
		refusal.Remedy = "keep the size"
		return refusal, true
	}

	// Several classes can match, for example two defaults. The resize may succeed if any of them allows it.
	var refusingClass *unstructured.Unstructured
	for _, class := range classes {
		if !matchesClassName(class, className) {
			continue
		}
		if mayAllowExpansion(class) {
			return Refusal{}, false
		}
		refusingClass = class
	}
	if refusingClass == nil {
		return refusal, false
	}

	refusal.Detail = "StorageClass " + refusingClass.GetName() + " does not allow volume expansion"
	refusal.Remedy = "keep the size, or first deploy allowVolumeExpansion: true on StorageClass " +
		refusingClass.GetName() + " if its provisioner supports that"
	if !hasClassName {
		refusal.Unless = "the claim got another class than this default"
	}
	return refusal, true
}

// requestedSize returns the storage request of a claim, or false if the request is missing or invalid.
func requestedSize(claim *unstructured.Unstructured) (resource.Quantity, bool) {
	return parseSize(values.At(claim.Object, "spec", "resources", "requests", "storage"))
}

// parseSize parses a value as a quantity, such as "10Gi". It returns false if the value is not a valid quantity.
func parseSize(value any) (resource.Quantity, bool) {
	text := fmt.Sprint(value)
	if hugeExponentPattern.MatchString(text) {
		return resource.Quantity{}, false
	}

	size, err := resource.ParseQuantity(text)
	return size, err == nil
}

// matchesClassName reports whether a StorageClass has the given name. Without a name, a default class matches.
func matchesClassName(class *unstructured.Unstructured, name string) bool {
	if name == "" {
		return isDefaultClass(class)
	}
	return class.GetName() == name
}

// mayAllowExpansion accepts every value other than false, because an unresolved variable may turn out to be true.
func mayAllowExpansion(class *unstructured.Unstructured) bool {
	setting := class.Object["allowVolumeExpansion"]
	return setting != nil && setting != false
}
