package upgrade

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"maps"
	"strings"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
)

// LabelPreparation marks the Jobs that run before a hop with their step. They have no LabelStep,
// since they migrate nothing.
const LabelPreparation = "operator.gitlab.com/upgrade-preparation"

const (
	annotationInputs  = "operator.gitlab.com/upgrade-inputs"
	annotationCreated = "operator.gitlab.com/created-at"
)

// Preparation identifies a Job that runs before a hop.
type Preparation struct {
	// Release is the name of the instance, and Version the chart of the hop.
	Release, Version string
	// Inputs changes when a person may have removed the cause of a failure.
	Inputs string
	// Now is the time of its creation.
	Now time.Time
}

// job wraps a pod in a Job that tries once, evictions aside, and leaves the pod for its log. It has
// the labels of the workload that the pod is from, which policies may ask for.
func (p Preparation) job(
	step v2alpha1.UpgradeStep,
	from *unstructured.Unstructured,
	pod *corev1.PodTemplateSpec,
) *batchv1.Job {
	name := strings.ToLower(string(step))
	sum := sha256.Sum256(fmt.Appendf(nil, "%s/%s/%s", p.Release, p.Version, p.Inputs))
	suffix := "-" + name + "-" + hex.EncodeToString(sum[:4])
	labels := map[string]string{}
	maps.Copy(labels, from.GetLabels())
	delete(labels, "gitlab.com/target-version") // It names the Job that has migrated to a version.
	labels[labelComponent], labels[LabelPreparation] = name, string(step)
	pod.Spec.RestartPolicy = corev1.RestartPolicyNever
	return &batchv1.Job{
		TypeMeta: metav1.TypeMeta{APIVersion: "batch/v1", Kind: "Job"},
		ObjectMeta: metav1.ObjectMeta{
			Name:      strings.TrimRight(p.Release[:min(len(p.Release), maxName-len(suffix))], "-") + suffix,
			Namespace: from.GetNamespace(),
			Labels:    labels,
			Annotations: map[string]string{
				annotationVersion: p.Version,
				annotationInputs:  p.Inputs,
				annotationCreated: p.Now.UTC().Format(time.RFC3339),
			},
		},
		Spec: batchv1.JobSpec{
			BackoffLimit: new(int32(0)),
			Template:     *pod,
			PodFailurePolicy: &batchv1.PodFailurePolicy{Rules: []batchv1.PodFailurePolicyRule{{
				Action: batchv1.PodFailurePolicyActionIgnore,
				OnPodConditions: []batchv1.PodFailurePolicyOnPodConditionsPattern{{
					Type:   corev1.DisruptionTarget,
					Status: corev1.ConditionTrue,
				}},
			}}},
		},
	}
}

// ForHop reports whether a live Job was created for the same chart version.
func (p Preparation) ForHop(job *unstructured.Unstructured) bool {
	return job.GetAnnotations()[annotationVersion] == p.Version
}

// SameInputs reports whether a live Job was created from the same inputs.
func (p Preparation) SameInputs(job *unstructured.Unstructured) bool {
	return job.GetAnnotations()[annotationInputs] == p.Inputs
}
