package readiness

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// AnnotationSucceeded records when the main container of a Job succeeded.
// It is set on a Job that Kubernetes does not consider complete, for example because a sidecar still runs.
const AnnotationSucceeded = "operator.gitlab.com/succeeded-at"

// JobResult is the state of a Job, as JudgeJob derives it from the Job and its pods.
type JobResult struct {
	State State
	// Message explains why the Job is not complete.
	Message string
	// Evicted is true if the newest pod was evicted or preempted.
	// A Job that has failed for this reason can be replaced at once.
	Evicted bool
	// Pod is the pod on which the result is based, or nil.
	Pod *corev1.Pod
	// Exit describes how the main container of that pod ended, or is nil.
	Exit *corev1.ContainerStateTerminated
	// Stop is the StopPatch for a Job that has succeeded although Kubernetes does not say so. Otherwise it is nil.
	Stop []byte
}

// JudgeJob determines the state of a Job from its main container. Kubernetes waits for all containers, so a sidecar
// such as a service mesh proxy could keep the Job running forever, or fail the Job when it exits.
func JudgeJob(job *unstructured.Unstructured, pods []corev1.Pod) JobResult {
	state, message := CheckJob(job)
	result := JobResult{State: state, Message: message}

	// A single pod cannot decide a Job that needs several completions.
	if len(pods) == 0 || number(job, 1, "spec", "completions") > 1 {
		return result
	}

	mainNames := mainContainerNames(job)
	pods = slices.SortedFunc(slices.Values(pods), compareNewestFirst)
	for i := range pods {
		exit := combinedExit(&pods[i], mainNames)
		if exit != nil && exit.ExitCode == 0 {
			return succeededResult(state, &pods[i], exit)
		}
	}

	if state == Complete {
		return result
	}

	newest := &pods[0]
	result.Pod = newest
	result.Exit = combinedExit(newest, mainNames)
	result.Evicted = isDisrupted(newest)

	mainContainerFailed := result.Exit != nil && newest.DeletionTimestamp == nil
	switch {
	case PodEvicted(newest):
		details := reasonAndMessage(nil, oneLine(newest.Status.Message))
		result.Message += fmt.Sprintf("; pod %s was evicted%s", newest.Name, details)
	case state == Running && mainContainerFailed && !mayRetry(job, newest):
		result.State = Failed
		result.Message = fmt.Sprintf("Job %s failed", job.GetName())
	}

	return result
}

// succeededResult returns the result for a Job whose main container has succeeded in a pod.
func succeededResult(jobState State, pod *corev1.Pod, exit *corev1.ContainerStateTerminated) JobResult {
	result := JobResult{State: Complete, Pod: pod, Exit: exit}

	blockedBySidecar := slices.ContainsFunc(pod.Status.ContainerStatuses, func(container corev1.ContainerStatus) bool {
		return container.State.Terminated == nil || container.State.Terminated.ExitCode != 0
	})
	if jobState != Complete && blockedBySidecar {
		result.Stop = StopPatch(exit.FinishedAt.Time, nil)
	}
	return result
}

// StopPatch returns a JSON merge patch that marks a Job as succeeded for CheckJob, and suspends it. Kubernetes then
// deletes a pod that still runs and starts no other. extraAnnotations can preserve information from that pod.
func StopPatch(succeededAt time.Time, extraAnnotations map[string]string) []byte {
	annotations := map[string]string{AnnotationSucceeded: succeededAt.UTC().Format(time.RFC3339)}
	maps.Copy(annotations, extraAnnotations)

	encoded, _ := json.Marshal(annotations) // Encoding a map of strings cannot fail.
	return fmt.Appendf(nil, `{"metadata":{"annotations":%s},"spec":{"suspend":true}}`, encoded)
}

// mainContainerNames returns the containers that do the work of a Job, as opposed to its sidecars.
func mainContainerNames(job *unstructured.Unstructured) []string {
	containers := values.MapsAt(job.Object, "spec", "template", "spec", "containers")
	names := make([]string, len(containers))
	for i, container := range containers {
		names[i] = values.StringAt(container, "name")
	}

	// GitLab's charts add the user's sidecars to a main container with a known name.
	for _, knownName := range []string{"migrations", "toolbox"} {
		if slices.Contains(names, knownName) {
			return []string{knownName}
		}
	}

	// In any other Job, only a container that was injected into the pod is known to be a sidecar.
	return names
}

// combinedExit returns the exit of the first named container that failed, or of the last one if all succeeded.
// It returns nil until all of them have ended.
func combinedExit(pod *corev1.Pod, containerNames []string) *corev1.ContainerStateTerminated {
	statuses := pod.Status.ContainerStatuses

	var exit *corev1.ContainerStateTerminated
	for _, name := range containerNames {
		i := slices.IndexFunc(statuses, func(container corev1.ContainerStatus) bool { return container.Name == name })
		if i < 0 || statuses[i].State.Terminated == nil {
			return nil
		}

		if exit == nil || exit.ExitCode == 0 {
			exit = statuses[i].State.Terminated
		}
	}
	return exit
}

// mayRetry reports whether Kubernetes may run the failed main container of a pod again.
func mayRetry(job *unstructured.Unstructured, pod *corev1.Pod) bool {
	restartPolicy := values.StringAt(job.Object, "spec", "template", "spec", "restartPolicy")
	if restartPolicy != string(corev1.RestartPolicyNever) {
		return true
	}

	// The Job controller replaces a pod only after all of its containers have ended.
	for _, container := range pod.Status.ContainerStatuses {
		if container.State.Terminated == nil {
			return false
		}
	}
	return number(job, defaultBackoffLimit, "spec", "backoffLimit") > 0
}
