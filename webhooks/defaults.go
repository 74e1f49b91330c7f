package webhooks

import (
	"encoding/json"
	"fmt"
	"net/http"
	"sort"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/webhook/admission"
)

// DefaultingReviewer is a Reviewer whose objects get defaults when they are created.
type DefaultingReviewer interface {
	// WithDefaults returns a copy of a new object with its defaults. They must not change the verdict on the object.
	WithDefaults(next *unstructured.Unstructured) *unstructured.Unstructured
}

// withDefaults returns the object as it will be stored. Only a new object gets defaults, so an update gets next itself.
func (h *Handler) withDefaults(next, stored *unstructured.Unstructured) *unstructured.Unstructured {
	reviewer, hasDefaults := h.Reviewer.(DefaultingReviewer)
	if !hasDefaults || stored != nil {
		return next
	}
	return reviewer.WithDefaults(next)
}

// withPatch adds the JSON patch from next to defaulted to the mutating entry's response, if that admits the object.
func (h *Handler) withPatch(
	response admission.Response,
	next, defaulted *unstructured.Unstructured,
) admission.Response {
	if !h.Warn || !response.Allowed || defaulted == next {
		return response
	}

	before, err := json.Marshal(next.Object)
	if err != nil {
		return patchFailure(err)
	}
	after, err := json.Marshal(defaulted.Object)
	if err != nil {
		return patchFailure(err)
	}

	patched := admission.PatchResponseFromRaw(before, after)
	if !patched.Allowed {
		return patched
	}

	// The library lists the operations in map order, but the same request must get the same answer.
	patches := patched.Patches
	sort.Slice(patches, func(i, j int) bool { return patches[i].Path < patches[j].Path })
	response.Patches = patches
	return response
}

func patchFailure(err error) admission.Response {
	err = internalError(fmt.Errorf("add the defaults: %w", err))
	return unanswered(http.StatusInternalServerError, metav1.StatusReasonInternalError, err)
}
