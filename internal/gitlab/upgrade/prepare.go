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
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
)

// LabelPreparation marks a preflight or backup Job with its step.
// These Jobs do not have LabelStep, which marks the Jobs that migrate the database.
const LabelPreparation = "operator.gitlab.com/upgrade-preparation"

const (
	// annotationInputs holds Preparation.Inputs.
	annotationInputs = "operator.gitlab.com/upgrade-inputs"
	// annotationCreated holds the creation time of a Job by the operator's clock.
	annotationCreated = "operator.gitlab.com/created-at"
	// labelTargetVersion is the chart's label for the Job that migrates the database to a version.
	labelTargetVersion = "gitlab.com/target-version"
)

// reportPath is the file to which the script of a Job writes its report. Kubernetes copies it into the pod's status.
const reportPath = corev1.TerminationMessagePathDefault

// jobNameHashBytes is the number of bytes of the hash at the end of a Job's name.
const jobNameHashBytes = 4

// Preparation identifies a Job that runs before the upgrade to a chart version: the preflight or the backup.
// The identity is stored on the Job, so that a later reconcile can tell whether the Job's result still applies.
type Preparation struct {
	// Release is the name of the GitLab instance.
	Release string
	// Version is the chart version that the instance is about to be upgraded to.
	Version string
	// Inputs is a digest of the user's configuration. If it changes, the cause of a failure may have been fixed.
	Inputs string
	// Now is the creation time of the Job.
	Now time.Time
}

// SameInputs reports whether a live Job was created from the same inputs.
func (p Preparation) SameInputs(job *unstructured.Unstructured) bool {
	return job.GetAnnotations()[annotationInputs] == p.Inputs
}

// newJob wraps a pod that was copied from the source workload in a Job.
// The Job retries only after an eviction, and keeps a failed pod for its log.
func (p Preparation) newJob(
	step v2alpha1.UpgradeStep,
	source *unstructured.Unstructured,
	pod *corev1.PodTemplateSpec,
) *batchv1.Job {
	component := strings.ToLower(string(step))

	// The Job inherits the labels of the source, because the cluster's policies may require them.
	labels := map[string]string{}
	maps.Copy(labels, source.GetLabels())
	delete(labels, labelTargetVersion)
	labels[labelComponent] = component
	labels[LabelPreparation] = string(step)

	pod.Spec.RestartPolicy = corev1.RestartPolicyNever
	ignoreEviction := batchv1.PodFailurePolicyRule{
		Action: batchv1.PodFailurePolicyActionIgnore,
		OnPodConditions: []batchv1.PodFailurePolicyOnPodConditionsPattern{
			{Type: corev1.DisruptionTarget, Status: corev1.ConditionTrue},
		},
	}

	return &batchv1.Job{
		APIVersion: "batch/v1", Kind: "Job",
		Name:      p.jobName(component),
		Namespace: source.GetNamespace(),
		Labels:    labels,
		Annotations: map[string]string{
			annotationVersion: p.Version,
			annotationInputs:  p.Inputs,
			annotationCreated: p.Now.UTC().Format(time.RFC3339),
		},
		Spec: batchv1.JobSpec{
			BackoffLimit:     new(int32(0)),
			Template:         *pod,
			PodFailurePolicy: &batchv1.PodFailurePolicy{Rules: []batchv1.PodFailurePolicyRule{ignoreEviction}},
		},
	}
}

// jobName returns a name of the form RELEASE-COMPONENT-HASH. It shortens the release if the name would be too long.
func (p Preparation) jobName(component string) string {
	sum := sha256.Sum256(fmt.Appendf(nil, "%s/%s/%s", p.Release, p.Version, p.Inputs))
	suffix := "-" + component + "-" + hex.EncodeToString(sum[:jobNameHashBytes])

	prefixLength := min(len(p.Release), maxName-len(suffix))
	return strings.TrimRight(p.Release[:prefixLength], "-") + suffix
}

// setReportingContainer publishes a container's report as its termination message,
// and makes "kubectl logs" show that container by default.
func setReportingContainer(pod *corev1.PodTemplateSpec, container *corev1.Container) {
	container.TerminationMessagePath = reportPath
	container.TerminationMessagePolicy = corev1.TerminationMessageReadFile
	metav1.SetMetaDataAnnotation(&pod.ObjectMeta, "kubectl.kubernetes.io/default-container", container.Name)
}

// encodeJob converts a Job into an unstructured object without a status, ready to be created.
func encodeJob(job *batchv1.Job) (*unstructured.Unstructured, error) {
	content, err := runtime.DefaultUnstructuredConverter.ToUnstructured(job)
	if err != nil {
		return nil, fmt.Errorf("encode Job %s: %w", job.Name, err)
	}

	delete(content, "status")
	return &unstructured.Unstructured{Object: content}, nil
}
