package readiness

import (
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/fields"
)

// Diagnosis explains why a workload or a Job is stuck. The zero value means that no failure was found.
type Diagnosis struct {
	// Cause is a message such as "ImagePullBackOff: container sidekiq of pod a".
	// The reason comes first, because the Ready condition shows only the start of a long message.
	// It never quotes the output of a container or a probe, which may hold secrets.
	Cause string
	// Pod is the name of the pod that shows the cause, if there is one.
	Pod string
	// Container is the container whose log can tell more. It is empty if there is no log to read.
	Container string
	// PreviousLog is true if the container has restarted, so that kubectl logs needs --previous.
	PreviousLog bool
	// OutOfMemory is true if the kernel has killed the container.
	OutOfMemory bool
	// LostNode is the name of a node that has stopped reporting.
	LostNode string
	// Remedy is set if the cause is known well enough to say how to fix it.
	Remedy string
	// Resource names the objects of the namespace that show the cause better than a pod does, such as "limitranges".
	Resource string
	// BlockingPods are the ended pods that have to be deleted before a rollout continues.
	BlockingPods []string
}

// MaxEvents limits how many events are read for one object.
// Controllers aggregate similar events, but other clients can write any number of them.
const MaxEvents = 50

// ListEvents returns the events that match a field selector, and none if they cannot be read.
type ListEvents func(selector fields.Set) []corev1.Event

// PodFacts are the observations that a diagnosis is made from.
type PodFacts struct {
	// Pods belong to one workload or Job.
	Pods []corev1.Pod
	// Now is the current time. If it is zero, no pod is reported for taking too long.
	Now time.Time
	// Events is called only if the status of a pod does not show the cause. It may be nil.
	Events ListEvents
}

// Cause describes a failure from the status of the pods alone, without events. It returns "" if there is none.
func Cause(pods []corev1.Pod) string {
	return PodFacts{Pods: pods}.DiagnosePods().Cause
}

// Diagnose finds out why a Deployment, StatefulSet, Job or Pod is stuck.
func (f PodFacts) Diagnose(workload *unstructured.Unstructured) Diagnosis {
	if diagnosis := Refused(workload); diagnosis.Cause != "" {
		return diagnosis
	}
	if cause := StuckTerminating(workload, f.Pods, f.Now); cause != "" {
		return Diagnosis{Cause: cause}
	}
	if diagnosis := diagnoseBlockedRecreate(workload, f.Pods); diagnosis.Cause != "" {
		return diagnosis
	}
	if diagnosis := f.DiagnosePods(); diagnosis.Cause != "" {
		return diagnosis
	}

	if !TooFewPods(workload, len(WithoutEndedPods(f.Pods))) {
		return Diagnosis{}
	}

	// StatefulSets and Jobs report only in events that the API server refuses their pods.
	refusals := f.listEvents(fields.Set{
		"involvedObject.uid": string(workload.GetUID()),
		"reason":             "FailedCreate",
		"type":               corev1.EventTypeWarning,
	})
	return RefusedPods(refusals)
}

// DiagnosePods returns the most likely root cause among the failures of the pods.
func (f PodFacts) DiagnosePods() Diagnosis {
	// Causes come before their symptoms. For example, a lost node also makes its pods unready, and a full disk
	// first evicts a pod and then keeps its replacement from being scheduled.
	checks := []func(active []corev1.Pod) Diagnosis{
		inAnyPod(diagnoseLostNode),
		inAnyPod(f.diagnoseContainers),
		f.diagnoseSetup,
		f.diagnoseEviction,
		f.diagnoseUnboundClaim,
		inAnyPod(diagnoseScheduling),
		inAnyPod(f.diagnoseReadiness),
		f.diagnoseFailedJobPod,
	}

	active := activePods(f.Pods)
	for _, check := range checks {
		if diagnosis := check(active); diagnosis.Cause != "" {
			return diagnosis
		}
	}

	return Diagnosis{}
}

// inAnyPod turns a check of one pod into a check that returns the first failure in a list of pods.
func inAnyPod(check func(*corev1.Pod) Diagnosis) func([]corev1.Pod) Diagnosis {
	return func(pods []corev1.Pod) Diagnosis {
		for i := range pods {
			if diagnosis := check(&pods[i]); diagnosis.Cause != "" {
				return diagnosis
			}
		}
		return Diagnosis{}
	}
}

func (f PodFacts) listEvents(selector fields.Set) []corev1.Event {
	if f.Events == nil {
		return nil
	}
	return f.Events(selector)
}

func (f PodFacts) eventsOf(pod *corev1.Pod) []corev1.Event {
	return f.listEvents(fields.Set{"involvedObject.uid": string(pod.UID)})
}
