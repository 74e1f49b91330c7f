package upgrade

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/kube/readiness"
)

// LabelPreparation marks the Jobs that run before a hop with their step. They have no LabelStep, since they migrate nothing.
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

// job wraps a pod in a Job that tries once and leaves the pod for its log. It has the labels of the workload that the pod is from,
// which policies may ask for.
func (p Preparation) job(step v2alpha1.UpgradeStep, from *unstructured.Unstructured, pod *corev1.PodTemplateSpec) *batchv1.Job {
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
			Name: strings.TrimRight(p.Release[:min(len(p.Release), maxName-len(suffix))], "-") + suffix, Namespace: from.GetNamespace(), Labels: labels,
			Annotations: map[string]string{annotationVersion: p.Version, annotationInputs: p.Inputs, annotationCreated: p.Now.UTC().Format(time.RFC3339)},
		},
		Spec: batchv1.JobSpec{BackoffLimit: new(int32(0)), Template: *pod},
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

// Result is how far a Job that runs before a hop has come.
type Result struct {
	State readiness.State
	// At is when it ended, or else when it was created, by the operator's clock.
	At time.Time
	// Report is the termination message of its container. It must not be quoted.
	Report string
	// NoInterpreter says that the image of a preflight has no Ruby, which counts as complete.
	NoInterpreter bool
}

// ResultOf judges a Job by its main container where that has ended: a sidecar from the values keeps the Job running for ever.
func ResultOf(job *unstructured.Unstructured, pods []corev1.Pod) Result {
	var out Result
	out.State, _ = readiness.CheckJob(job)
	ended := endOf(job)
	if t := mainExit(pods); t != nil {
		out.State, out.Report = readiness.Failed, t.Message
		out.NoInterpreter = t.ExitCode == exitNotFound && job.GetLabels()[LabelPreparation] == string(v2alpha1.UpgradePreflight)
		if t.ExitCode == 0 || out.NoInterpreter {
			out.State = readiness.Complete
		}
		if ended.IsZero() {
			ended = t.FinishedAt.Time
		}
	}
	out.At, _ = time.Parse(time.RFC3339, job.GetAnnotations()[annotationCreated])
	if created := job.GetCreationTimestamp().Time; ended.After(created) {
		out.At = out.At.Add(ended.Sub(created))
	}
	return out
}

func mainExit(pods []corev1.Pod) *corev1.ContainerStateTerminated {
	for _, pod := range pods {
		at := slices.IndexFunc(pod.Status.ContainerStatuses, func(s corev1.ContainerStatus) bool {
			return (s.Name == containerMigrations || s.Name == ComponentToolbox) && s.State.Terminated != nil
		})
		if at >= 0 {
			return pod.Status.ContainerStatuses[at].State.Terminated
		}
	}
	return nil
}

// endOf is when a Job completed or failed, zero before.
func endOf(job *unstructured.Unstructured) time.Time {
	conditions, _, _ := unstructured.NestedSlice(job.Object, "status", "conditions")
	for _, entry := range conditions {
		if c, ok := entry.(map[string]any); ok && c["status"] == "True" && (c["type"] == "Complete" || c["type"] == "Failed") {
			text, _ := c["lastTransitionTime"].(string)
			at, _ := time.Parse(time.RFC3339, text)
			return at
		}
	}
	return time.Time{}
}
