package upgrade

import (
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/gitlabchart/layout"
	"github.com/portcullis-operator/portcullis/internal/kube/readiness"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// annotationReplaces has the name of the chart's Job that the Job of the step Migrations is a copy of.
const annotationReplaces = "operator.gitlab.com/replaces"

// Replaces reports whether a live Job has done the work of the chart's migrations Job, so that this
// one need not be created.
func Replaces(live, migrations *unstructured.Unstructured) bool {
	state, _ := readiness.CheckJob(live)
	return state == readiness.Complete && live.GetDeletionTimestamp() == nil && ReplacedBy(live) == migrations.GetName()
}

// ReplacedBy names the chart's Job that a Job of an upgrade stands for. It is empty for any other Job.
func ReplacedBy(live *unstructured.Unstructured) string {
	return live.GetAnnotations()[annotationReplaces]
}

// KeepMigrationsPods lets the chart's own migrations Job keep its failed pods, as the Jobs of an
// upgrade do. Live is the existing Job of that name, or nil.
func KeepMigrationsPods(job, live *unstructured.Unstructured) {
	if job.GetLabels()[labelComponent] != layout.Migrations || !restartsInPlace(job) {
		return
	}
	if live == nil {
		keepFailedPods(job)
		return
	}

	// The pod template of an existing Job is immutable, so the Job keeps its restart policy and its pods' deadline.
	if restartsInPlace(live) {
		return
	}

	keepFailedPods(job)
	if deadline := values.At(live.Object, "spec", "template", "spec", "activeDeadlineSeconds"); deadline != nil {
		_ = unstructured.SetNestedField(job.Object, deadline, "spec", "template", "spec", "activeDeadlineSeconds")
	}
}

func restartsInPlace(job *unstructured.Unstructured) bool {
	return values.At(job.Object, "spec", "template", "spec", "restartPolicy") == "OnFailure"
}

// keepFailedPods changes a Job so that its failed pods and their logs stay. Kubernetes deletes the
// active pod of a Job that reaches its backoff limit or its deadline, and with restartPolicy
// OnFailure that is the only one.
func keepFailedPods(job *unstructured.Unstructured) {
	_ = unstructured.SetNestedField(job.Object, "Never", "spec", "template", "spec", "restartPolicy")
	deadline, _, _ := unstructured.NestedFieldNoCopy(job.Object, "spec", "activeDeadlineSeconds")
	if deadline == nil {
		return
	}

	// The kubelet kills a pod at its own deadline and leaves it. A killed pod ends the Job, as the deadline of the Job did.
	unstructured.RemoveNestedField(job.Object, "spec", "activeDeadlineSeconds")
	_ = unstructured.SetNestedField(job.Object, deadline, "spec", "template", "spec", "activeDeadlineSeconds")
	const sigkill, sigterm = int64(137), int64(143)
	_ = unstructured.SetNestedSlice(job.Object, []any{
		map[string]any{
			"action":          "Ignore",
			"onPodConditions": []any{map[string]any{"type": "DisruptionTarget", "status": "True"}},
		},
		map[string]any{
			"action":      "FailJob",
			"onExitCodes": map[string]any{"operator": "In", "values": []any{sigkill, sigterm}},
		},
	}, "spec", "podFailurePolicy", "rules")
}
