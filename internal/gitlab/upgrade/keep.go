package upgrade

import (
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/gitlabchart/layout"
	"github.com/portcullis-operator/portcullis/internal/kube/readiness"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// annotationReplaces is set on the copy of the chart's migrations Job that an upgrade runs. It names the original.
const annotationReplaces = "operator.gitlab.com/replaces"

// These are the exit codes of a container that was ended by a signal.
const (
	exitSIGKILL int64 = 137
	exitSIGTERM int64 = 143
)

// KeepMigrationsPods changes the chart's rendered migrations Job so that users can read the log of a failed migration.
// The argument live is the existing Job of the same name, or nil. Other Jobs are left unchanged.
func KeepMigrationsPods(job, live *unstructured.Unstructured) {
	if job.GetLabels()[labelComponent] != layout.Migrations || !restartsOnFailure(job) {
		return
	}
	if live == nil {
		keepFailedPods(job)
		return
	}

	// The pod template of an existing Job is immutable, so the restart policy and the deadline must match the live Job.
	if restartsOnFailure(live) {
		return
	}

	keepFailedPods(job)
	if deadline := podSpecField(live, "activeDeadlineSeconds"); deadline != nil {
		setPodSpecField(job, "activeDeadlineSeconds", deadline)
	}
}

// keepFailedPods changes a Job so that its failed pods and their logs stay. When a Job reaches its backoff limit or its
// deadline, Kubernetes deletes the active pod. With restartPolicy OnFailure, that is the Job's only pod.
func keepFailedPods(job *unstructured.Unstructured) {
	setPodSpecField(job, "restartPolicy", "Never")

	deadline, _, _ := unstructured.NestedFieldNoCopy(job.Object, "spec", "activeDeadlineSeconds")
	if deadline == nil {
		return
	}

	// The deadline moves to the pod, because the kubelet kills an overdue pod without deleting it.
	unstructured.RemoveNestedField(job.Object, "spec", "activeDeadlineSeconds")
	setPodSpecField(job, "activeDeadlineSeconds", deadline)

	// A killed pod has to fail the Job, as the Job's own deadline did. An evicted pod is still replaced.
	ignoreEviction := map[string]any{
		"action":          "Ignore",
		"onPodConditions": []any{map[string]any{"type": "DisruptionTarget", "status": "True"}},
	}
	failWhenKilled := map[string]any{
		"action":      "FailJob",
		"onExitCodes": map[string]any{"operator": "In", "values": []any{exitSIGKILL, exitSIGTERM}},
	}
	rules := []any{ignoreEviction, failWhenKilled}
	_ = unstructured.SetNestedSlice(job.Object, rules, "spec", "podFailurePolicy", "rules") // See setPodSpecField.
}

// Replaces reports whether a live upgrade Job has done the work of the chart's migrations Job,
// so that the chart's Job need not be created.
func Replaces(live, migrations *unstructured.Unstructured) bool {
	state, _ := readiness.CheckJob(live)
	if state != readiness.Complete || live.GetDeletionTimestamp() != nil {
		return false
	}
	return ReplacedJobName(live) == migrations.GetName()
}

// ReplacedJobName returns the name of the chart's Job that an upgrade Job replaces. It returns "" for any other Job.
func ReplacedJobName(live *unstructured.Unstructured) string {
	return live.GetAnnotations()[annotationReplaces]
}

func restartsOnFailure(job *unstructured.Unstructured) bool {
	return podSpecField(job, "restartPolicy") == "OnFailure"
}

func podSpecField(job *unstructured.Unstructured, field string) any {
	return values.At(job.Object, "spec", "template", "spec", field)
}

// setPodSpecField sets a field of a Job's pod spec.
// Setting a field fails only if one of its parents is not a map. Such a Job is left for the API server to validate.
func setPodSpecField(job *unstructured.Unstructured, field string, value any) {
	_ = unstructured.SetNestedField(job.Object, value, "spec", "template", "spec", field)
}
