package readiness

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

// AnnotationSucceeded has the time at which the main container of a Job succeeded, on a Job that
// Kubernetes does not call complete.
const AnnotationSucceeded = "operator.gitlab.com/succeeded-at"

// JobResult is how far a Job has come.
type JobResult struct {
	State State
	// Message says why it is not complete.
	Message string
	// Evicted says that its last pod was evicted or preempted. A Job that has failed for that
	// reason can be replaced at once.
	Evicted bool
	// Pod is the one that decides, and Exit how its main container ended. Both may be nil.
	Pod  *corev1.Pod
	Exit *corev1.ContainerStateTerminated
	// Stop is a JSON merge patch for a Job that has succeeded although Kubernetes does not say so,
	// nil for any other. See StopPatch.
	Stop []byte
}

// JudgeJob judges a Job by its main container. Kubernetes waits for all containers, so a proxy or a
// mesh would keep the Job running for ever, or fail it on its way out.
func JudgeJob(job *unstructured.Unstructured, pods []corev1.Pod) JobResult {
	state, message := CheckJob(job)
	out := JobResult{State: state, Message: message}
	if len(pods) == 0 || number(job, 1, "spec", "completions") > 1 {
		return out
	}

	main := mainContainers(job)
	pods = slices.SortedFunc(slices.Values(pods), func(a, b corev1.Pod) int {
		return cmp.Or(b.CreationTimestamp.Compare(a.CreationTimestamp.Time), cmp.Compare(a.Name, b.Name))
	})
	for i := range pods {
		if exit := exitOf(&pods[i], main); exit != nil && exit.ExitCode == 0 {
			out = JobResult{State: Complete, Pod: &pods[i], Exit: exit}
			if state != Complete && slices.ContainsFunc(pods[i].Status.ContainerStatuses, notSucceeded) {
				out.Stop = StopPatch(exit.FinishedAt.Time, nil)
			}
			return out
		}
	}

	if state == Complete {
		return out
	}

	last := &pods[0]
	out.Pod, out.Exit, out.Evicted = last, exitOf(last, main), disrupted(last)
	switch {
	case out.Evicted || last.Status.Reason == "Evicted":
		out.Message += fmt.Sprintf(
			"; pod %s was evicted%s",
			last.Name,
			reasonAndMessage(nil, oneLine(last.Status.Message)),
		)
	case state == Running && out.Exit != nil && last.DeletionTimestamp == nil && !triesAgain(job, last):
		out.State, out.Message = Failed, fmt.Sprintf("Job %s failed", job.GetName())
	}

	return out
}

// StopPatch records on a Job that it has succeeded, which CheckJob reads, and suspends it, so that
// Kubernetes deletes a pod that still runs and starts no other. The annotations keep what else is
// needed of that pod.
func StopPatch(at time.Time, annotations map[string]string) []byte {
	all := map[string]string{AnnotationSucceeded: at.UTC().Format(time.RFC3339)}
	maps.Copy(all, annotations)
	encoded, _ := json.Marshal(all) // Strings always encode.
	return fmt.Appendf(nil, `{"metadata":{"annotations":%s},"spec":{"suspend":true}}`, encoded)
}

// mainContainers names the containers that do the work of a Job. GitLab's charts put the user's
// containers beside one of a known name. In any other Job, only a container that was injected into
// the pod is known to be a sidecar.
func mainContainers(job *unstructured.Unstructured) []string {
	written, _, _ := unstructured.NestedFieldNoCopy(job.Object, "spec", "template", "spec", "containers")
	containers, _ := written.([]any)
	names := make([]string, 0, len(containers))
	for _, entry := range containers {
		container, _ := entry.(map[string]any)
		name, _ := container["name"].(string)
		names = append(names, name)
	}

	for _, known := range []string{"migrations", "toolbox"} {
		if slices.Contains(names, known) {
			return []string{known}
		}
	}

	return names
}

// exitOf returns how the named containers ended, a failure first. It is nil until all of them have.
func exitOf(pod *corev1.Pod, names []string) *corev1.ContainerStateTerminated {
	var exit *corev1.ContainerStateTerminated
	for _, name := range names {
		at := slices.IndexFunc(pod.Status.ContainerStatuses, func(s corev1.ContainerStatus) bool {
			return s.Name == name
		})
		if at < 0 || pod.Status.ContainerStatuses[at].State.Terminated == nil {
			return nil
		}
		if exit == nil || exit.ExitCode == 0 {
			exit = pod.Status.ContainerStatuses[at].State.Terminated
		}
	}
	return exit
}

func notSucceeded(s corev1.ContainerStatus) bool {
	return s.State.Terminated == nil || s.State.Terminated.ExitCode != 0
}

func disrupted(pod *corev1.Pod) bool {
	return slices.ContainsFunc(pod.Status.Conditions, func(c corev1.PodCondition) bool {
		return c.Type == corev1.DisruptionTarget && c.Status == corev1.ConditionTrue
	})
}

// triesAgain reports whether Kubernetes may repeat a main container that failed. It replaces a pod
// only once all of it has ended.
func triesAgain(job *unstructured.Unstructured, pod *corev1.Pod) bool {
	policy, _, _ := unstructured.NestedString(job.Object, "spec", "template", "spec", "restartPolicy")
	if policy != string(corev1.RestartPolicyNever) {
		return true
	}
	lingers := slices.ContainsFunc(pod.Status.ContainerStatuses, func(s corev1.ContainerStatus) bool {
		return s.State.Terminated == nil
	})
	return !lingers && number(job, defaultBackoffLimit, "spec", "backoffLimit") > 0
}
