package readiness

import (
	"cmp"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/fields"
)

// Diagnosis says why a workload or a Job is stuck. The zero value says that nothing is stuck.
type Diagnosis struct {
	// Cause starts with the kubelet's reason, because the condition Ready shows only the start of a message.
	// It never quotes the output of a container or a probe, which may hold secrets.
	Cause string
	// Pod is the name of the pod that shows the cause, if there is one.
	Pod string
	// Container is the container whose log can tell more. It is empty if there is no log to read.
	Container string
	// PreviousLog says that the container has restarted, so that kubectl logs needs --previous.
	PreviousLog bool
	// OutOfMemory says that the kernel has killed the container.
	OutOfMemory bool
	// LostNode is the name of a node that has stopped reporting.
	LostNode string
}

// MaxEvents is how many events of one object are read. Controllers join similar ones, but anybody may write events.
const MaxEvents = 50

// ListEvents returns the events that match a field selector, and none if they cannot be read.
type ListEvents func(selector fields.Set) []corev1.Event

// PodFacts are the observations that a diagnosis is made from.
type PodFacts struct {
	// Pods belong to one workload or Job.
	Pods []corev1.Pod
	// Now may be zero. No pod is then blamed for taking too long.
	Now time.Time
	// Events is called only if the status of a pod does not show the cause. It may be nil.
	Events ListEvents
}

// Cause names the failure that the status of the pods shows. It is empty when nothing is stuck.
func Cause(pods []corev1.Pod) string {
	return PodFacts{Pods: pods}.DiagnosePods().Cause
}

// Diagnose finds out why a Deployment, StatefulSet, Job or Pod is stuck.
func (f PodFacts) Diagnose(workload *unstructured.Unstructured) Diagnosis {
	if cause := cmp.Or(Refused(workload), StuckTerminating(workload, f.Pods, f.Now)); cause != "" {
		return Diagnosis{Cause: cause}
	}

	diagnosis := f.DiagnosePods()
	if diagnosis.Cause != "" || !TooFewPods(workload, len(Current(f.Pods))) {
		return diagnosis
	}

	refusals := f.listEvents(fields.Set{
		"involvedObject.uid": string(workload.GetUID()),
		"reason":             "FailedCreate",
		"type":               corev1.EventTypeWarning,
	})
	return Diagnosis{Cause: RefusedPods(refusals)}
}

// DiagnosePods returns the failure that explains most. For example, a lost node also makes its pods unready, and a
// full disk evicts one pod and then keeps its successor from being scheduled.
func (f PodFacts) DiagnosePods() Diagnosis {
	active := activePods(f.Pods)
	for _, check := range []func(active []corev1.Pod) Diagnosis{
		inAnyPod(lostNode),
		inAnyPod(f.failingContainer),
		f.setUpFailure,
		f.latestEviction,
		inAnyPod(unscheduled),
		inAnyPod(f.unreadyContainer),
		f.failedAttempt,
	} {
		if diagnosis := check(active); diagnosis.Cause != "" {
			return diagnosis
		}
	}

	return Diagnosis{}
}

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
