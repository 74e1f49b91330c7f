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

// AnnotationJobDigest holds the JobDigest of the rendered spec that a Job was created from. It shows whether a live
// Job is still the desired one. The live spec cannot show that, because an admission webhook may have changed it.
const AnnotationJobDigest = "operator.gitlab.com/job-digest"

// jobDigestBytes is the length of a digest. It is kept too short to confirm a guess of a secret value in the spec.
const jobDigestBytes = 3

// IsJob reports whether a reference points to a Job.
func IsJob(ref object.Ref) bool {
	return ref.GVK.Group == "batch" && ref.GVK.Kind == "Job"
}

// JobDigest returns a short hash of a rendered Job's spec.
func JobDigest(job *unstructured.Unstructured) string {
	spec, _ := json.Marshal(job.Object["spec"]) // The spec was decoded from JSON, so encoding it cannot fail.
	sum := sha256.Sum256(spec)
	return hex.EncodeToString(sum[:jobDigestBytes])
}

// isSameJob reports whether a live object is a Job that was created from the desired spec.
func isSameJob(desired, live *unstructured.Unstructured) bool {
	if live == nil || !IsJob(object.RefOf(live)) {
		return false
	}

	// Helm and earlier versions of the operator set no digest, so their Jobs match by name alone.
	liveDigest := live.GetAnnotations()[AnnotationJobDigest]
	if liveDigest == "" {
		return true
	}
	return liveDigest == desired.GetAnnotations()[AnnotationJobDigest]
}

// adoptJob gives an existing Job the release's labels, a controller reference and the digest.
// It patches only the metadata, because the pod template of a Job is immutable.
func (e *Engine) adoptJob(
	ctx context.Context,
	owner Owner,
	desired, live *unstructured.Unstructured,
) (*unstructured.Unstructured, error) {
	adopted := live.DeepCopy()
	object.StampRelease(adopted, owner.Release)
	setJobDigest(adopted, desired.GetAnnotations()[AnnotationJobDigest])

	controller := metav1.GetControllerOf(desired)
	if controller != nil && metav1.GetControllerOf(live) == nil {
		adopted.SetOwnerReferences(append(live.GetOwnerReferences(), *controller))
	}

	if equalTrees(live.Object, adopted.Object) {
		return live, nil
	}

	patch := client.MergeFromWithOptions(live, client.MergeFromWithOptimisticLock{})
	if err := e.Client.Patch(ctx, adopted, patch, client.FieldOwner(e.Manager)); err != nil {
		// A policy that rewrites pod templates makes every update of an older Job fail.
		// The Job does its work without the new metadata, so the refusal is ignored.
		if class := classify(err); class == Immutable || class == Refused {
			return live, nil
		}
		return nil, fmt.Errorf("adopt it: %w", err)
	}

	return adopted, nil
}

func setJobDigest(job *unstructured.Unstructured, digest string) {
	// This fails only if the annotations are not a map, which the API server reports when the Job is applied.
	_ = unstructured.SetNestedField(job.Object, digest, "metadata", "annotations", AnnotationJobDigest)
}
