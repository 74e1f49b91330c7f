package upgrade

import (
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"strconv"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
)

// annotationSpec holds the digest of the spec that an upgrade Job was created for.
// Users retry a failed Job by editing the spec, and the operator detects the edit by comparing digests.
const annotationSpec = "operator.gitlab.com/upgrade-spec"

// specDigestBytes is the number of bytes of the SHA-256 sum that a digest keeps.
const specDigestBytes = 8

// SpecDigest returns a short digest of a spec.
// It ignores spec.suspend, because suspending or resuming the resource is not a request for a retry.
func SpecDigest(spec v2alpha1.GitLabCoreSpec) string {
	spec.Suspend = false

	encoded, _ := json.Marshal(spec) // The spec was decoded from JSON, so it always encodes.
	sum := sha256.Sum256(encoded)
	return hex.EncodeToString(sum[:specDigestBytes])
}

// MarkSpec annotates a new upgrade Job with the digest of the spec.
func MarkSpec(job *unstructured.Unstructured, spec v2alpha1.GitLabCoreSpec) {
	// This fails only if the annotations are not a map, and Parts.Job always makes them one.
	_ = unstructured.SetNestedField(job.Object, SpecDigest(spec), "metadata", "annotations", annotationSpec)
}

// SameSpec reports whether an upgrade Job was created for the current spec.
// For a matching Job of an older operator, it also returns a JSON merge patch that adds the missing digest.
// The argument resuming is true in the first reconcile after a suspension.
func SameSpec(job *unstructured.Unstructured, core *v2alpha1.GitLabCore, resuming bool) (same bool, patch []byte) {
	annotations := job.GetAnnotations()
	currentDigest := SpecDigest(core.Spec)
	if jobDigest, found := annotations[annotationSpec]; found {
		return jobDigest == currentDigest, nil
	}

	// Older operators recorded only the generation. Suspending raises the generation too, so a difference is no proof
	// of an edit when the resource resumes.
	sameGeneration := annotations[annotationGeneration] == strconv.FormatInt(core.Generation, 10)
	if !sameGeneration && !resuming {
		return false, nil
	}

	return true, fmt.Appendf(nil, `{"metadata":{"annotations":{%q:%q}}}`, annotationSpec, currentDigest)
}

// VersionOf returns the chart version that an upgrade Job was created for. It returns "" for any other Job.
func VersionOf(job *unstructured.Unstructured) string { return job.GetAnnotations()[annotationVersion] }
