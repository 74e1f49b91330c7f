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

// annotationSpec has the SpecDigest that the Job of a step was created for.
const annotationSpec = "operator.gitlab.com/upgrade-spec"

// SpecDigest changes with every edit of the spec but suspending and resuming, which do not ask for another try.
func SpecDigest(spec v2alpha1.GitLabCoreSpec) string {
	spec.Suspend = false
	text, _ := json.Marshal(spec) // It was decoded from JSON.
	sum := sha256.Sum256(text)
	return hex.EncodeToString(sum[:8])
}

// MarkSpec notes on the Job of a step which spec it is created for.
func MarkSpec(job *unstructured.Unstructured, spec v2alpha1.GitLabCoreSpec) {
	_ = unstructured.SetNestedField(job.Object, SpecDigest(spec), "metadata", "annotations", annotationSpec)
}

// VersionOf is the chart version that a Job of an upgrade was created for, empty for any other Job.
func VersionOf(job *unstructured.Unstructured) string { return job.GetAnnotations()[annotationVersion] }

// SameSpec reports whether the Job of a step was created for the current spec. An earlier operator
// noted only the generation, which suspending raises too: such a Job is current in that generation
// and in the reconcile that resumes, and gets a merge patch that marks it.
func SameSpec(job *unstructured.Unstructured, core *v2alpha1.GitLabCore, resuming bool) (same bool, patch []byte) {
	annotations := job.GetAnnotations()
	digest := SpecDigest(core.Spec)
	if marked, ok := annotations[annotationSpec]; ok {
		return marked == digest, nil
	}
	if !resuming && annotations[annotationGeneration] != strconv.FormatInt(core.Generation, 10) {
		return false, nil
	}
	return true, fmt.Appendf(nil, `{"metadata":{"annotations":{%q:%q}}}`, annotationSpec, digest)
}
