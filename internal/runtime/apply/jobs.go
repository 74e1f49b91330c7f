package apply

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/internal/object"
)

// AnnotationJobDigest has the JobDigest that a Job was created with. Its live spec cannot tell,
// because admission may have changed it.
const AnnotationJobDigest = "operator.gitlab.com/job-digest"

// IsJob reports whether a reference is to a Job.
func IsJob(ref object.Ref) bool { return ref.GVK.Group == "batch" && ref.GVK.Kind == "Job" }

// JobDigest identifies the spec of a rendered Job. It is too short to confirm a guess of a secret value.
func JobDigest(job *unstructured.Unstructured) string {
	text, _ := json.Marshal(job.Object["spec"]) // It was decoded from JSON.
	sum := sha256.Sum256(text)
	return hex.EncodeToString(sum[:3])
}

// isSameJob reports whether a live Job was created from the desired one. Helm and earlier operators
// left no digest, so the name decides.
func isSameJob(desired, live *unstructured.Unstructured) bool {
	if live == nil || !IsJob(object.RefOf(live)) {
		return false
	}
	digest := live.GetAnnotations()[AnnotationJobDigest]
	return digest == "" || digest == desired.GetAnnotations()[AnnotationJobDigest]
}

// adoptJob gives an existing Job the release's labels, its owner and the digest, and never sends its spec.
func (e *Engine) adoptJob(
	ctx context.Context,
	owner Owner,
	desired, live *unstructured.Unstructured,
) (*unstructured.Unstructured, error) {
	adopted := live.DeepCopy()
	object.StampRelease(adopted, owner.Release)
	if controller := metav1.GetControllerOf(desired); controller != nil && metav1.GetControllerOf(live) == nil {
		adopted.SetOwnerReferences(append(live.GetOwnerReferences(), *controller))
	}

	setJobDigest(adopted, desired.GetAnnotations()[AnnotationJobDigest])
	if equalTrees(live.Object, adopted.Object) {
		return live, nil
	}

	err := e.Client.Patch(
		ctx,
		adopted,
		client.MergeFromWithOptions(live, client.MergeFromWithOptimisticLock{}),
		client.FieldOwner(e.Manager),
	)
	switch {
	case err == nil:
		return adopted, nil
	case classify(err) == Immutable || classify(err) == Refused:
		return live, nil // A policy that rewrites pods lets no update of an older Job pass. The Job does its work all the same.
	}

	return nil, fmt.Errorf("adopt it: %w", err)
}

func setJobDigest(job *unstructured.Unstructured, digest string) {
	// The API server reports annotations that are no map.
	_ = unstructured.SetNestedField(job.Object, digest, "metadata", "annotations", AnnotationJobDigest)
}
