package hazard

import (
	"fmt"
	"regexp"

	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// RequestsMoreStorage reports whether an update asks for more storage for a claim.
func RequestsMoreStorage(before, after *unstructured.Unstructured) bool {
	size := func(u *unstructured.Unstructured) (resource.Quantity, bool) {
		text := fmt.Sprint(values.At(u.Object, "spec", "resources", "requests", "storage"))
		if hugeExponent.MatchString(text) {
			return resource.Quantity{}, false
		}
		quantity, err := resource.ParseQuantity(text)
		return quantity, err == nil
	}
	if !is(after, kindClaim) {
		return false
	}

	from, known := size(before)
	to, alsoKnown := size(after)
	return known && alsoKnown && to.Cmp(from) > 0
}

// Rounding such a quantity takes minutes.
var hugeExponent = regexp.MustCompile(`[eE][+-]?\d{3}`)

// ResizeRefusal returns why admission refuses to enlarge a claim, given the StorageClasses that are
// known. A class that is not among them may allow it.
func ResizeRefusal(before, after *unstructured.Unstructured, classes []*unstructured.Unstructured) (Refusal, bool) {
	const field = "spec.resources.requests.storage"
	r := Refusal{Field: field, Changed: Changed(before, after, field), Forbidden: true}
	name, named := values.At(after.Object, "spec", "storageClassName").(string)
	if named && name == "" {
		r.Detail = "a claim without a StorageClass cannot be resized"
		r.Remedy = "keep the size"
		return r, true
	}

	for _, class := range classes {
		isDefault := values.At(
			class.Object,
			"metadata",
			"annotations",
			"storageclass.kubernetes.io/is-default-class",
		) == "true"
		if (named && class.GetName() != name) || (!named && !isDefault) {
			continue
		}
		if allows := class.Object["allowVolumeExpansion"]; allows != nil && allows != false {
			return Refusal{}, false
		}
		r.Detail = "StorageClass " + class.GetName() + " does not allow volume expansion"
		r.Remedy = "keep the size, or first deploy allowVolumeExpansion: true on StorageClass " + class.GetName() + " if its provisioner supports that"
		if !named {
			r.Unless = "the claim got another class than this default"
		}
	}

	return r, r.Detail != ""
}
