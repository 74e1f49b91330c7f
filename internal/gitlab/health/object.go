package health

import (
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/kube/readiness"
	"github.com/portcullis-operator/portcullis/internal/object"
)

// Object is a workload, Job, Secret or ConfigMap that a release should have, together with the observations
// that Judge needs to decide on its health.
type Object struct {
	// Ref identifies the object, whether or not it exists.
	Ref object.Ref
	// Live is the object in the cluster. It is nil if the object does not exist or could not be read.
	Live *unstructured.Unstructured
	// Err is the error from reading the object.
	Err error

	// Pods are the pods of a workload or Job. The caller has to list them only if Unfinished returns true.
	Pods []corev1.Pod
	// PodsKnown is true if the pods could be listed.
	PodsKnown bool
	// Cause explains why an unfinished object is stuck, according to its pods and events. It may be empty.
	Cause string

	// Succeeded is true for a Job whose completion was recorded. Such a Job stays healthy after its deletion.
	Succeeded bool
	// WasRolledOut is true if a workload was healthy before, and only its replica count has changed since.
	WasRolledOut bool
	// NeverCreated is true if the object is new in the release, and the API server has refused it so far.
	NeverCreated bool
	// NeverServed is true if a workload's component was added to the release, and has never had an available pod.
	NeverServed bool
	// Contested is true if another controller keeps changing the object.
	Contested bool
}

// Unfinished reports whether the object is a Job that has not succeeded, or a workload that is not rolled out.
// The health of such an object depends on its pods.
func (o Object) Unfinished() bool {
	if o.Live == nil {
		return false
	}

	if o.IsJob() {
		state, _ := readiness.CheckJob(o.Live)
		return state != readiness.Complete
	}

	rolledOut, _ := readiness.Check(o.Live)
	return !rolledOut
}

// IsJob reports whether the object is a Job.
func (o Object) IsJob() bool {
	return o.Ref.GVK.Group == "batch" && o.Ref.GVK.Kind == "Job"
}

// IsSecret reports whether the object is a Secret.
func (o Object) IsSecret() bool {
	return o.Ref.GVK.Kind == "Secret"
}

// IsMount reports whether the object is a Secret or a ConfigMap, which pods need in order to start.
func (o Object) IsMount() bool {
	return o.IsSecret() || o.Ref.GVK.Kind == "ConfigMap"
}

// IsWorkload reports whether the object is a Deployment or a StatefulSet.
func (o Object) IsWorkload() bool {
	hasReplicas := o.Ref.GVK.Kind == "Deployment" || o.Ref.GVK.Kind == "StatefulSet"
	return o.Ref.GVK.Group == "apps" && hasReplicas
}

// HasAvailablePod reports whether the object is an existing workload with at least one available pod.
func (o Object) HasAvailablePod() bool {
	if o.Live == nil {
		return false
	}

	available, _, _ := unstructured.NestedInt64(o.Live.Object, "status", "availableReplicas")
	return available > 0
}

// App returns the "app" label of an existing workload, such as "gitaly". It returns "" for any other object.
func (o Object) App() string {
	return o.workloadLabel("app")
}

// workloadLabel returns a label of an existing workload. It returns "" for any other object.
func (o Object) workloadLabel(key string) string {
	if o.Live == nil || !o.IsWorkload() {
		return ""
	}
	return o.Live.GetLabels()[key]
}

// displayName names the object in messages, such as "Deployment gitlab-webservice".
func (o Object) displayName() string {
	return o.Ref.GVK.Kind + " " + o.Ref.Name
}

// withCause combines a message about the object's progress with its Cause.
func (o Object) withCause(progress string) string {
	// The Ready condition shows only the start of a message, so the failure of a pod comes first.
	isPodFailure := o.Cause != "" && len(o.Pods) > 0 && readiness.Refused(o.Live).Cause == ""
	if isPodFailure {
		return o.Cause + ". " + progress
	}

	// A refusal to create pods names no pod, so it has to follow the name of the workload.
	return readiness.Explain(progress, o.Cause)
}
