package readiness

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
)

const (
	reasonCrashLoop = "CrashLoopBackOff"
	reasonOOMKilled = "OOMKilled"

	// containerStart is how long a new container may run before it has to be ready.
	containerStart = 5 * time.Minute
	// statusDelay is how long a kubelet may take to mark a pod unready after a container has ended.
	statusDelay = 30 * time.Second
)

// failingContainer names the first container that cannot start or keeps ending, init containers first.
func (f PodFacts) failingContainer(pod *corev1.Pod) Diagnosis {
	for _, container := range containerStatuses(pod) {
		if cannotStart(container) {
			waiting := container.State.Waiting
			cause := quote(waiting.Reason, shortenPullError(waiting.Message), containerOf(pod, container))
			return Diagnosis{Cause: cause, Pod: pod.Name}
		}
		if exit := unresolvedExit(pod, container); exit != nil {
			return f.describeExit(pod, container, exit)
		}
		if backsOff(container) {
			cause := quote(reasonCrashLoop, "", containerOf(pod, container))
			return Diagnosis{Cause: cause, Pod: pod.Name, Container: container.Name, PreviousLog: true}
		}
	}

	return Diagnosis{}
}

func cannotStart(container corev1.ContainerStatus) bool {
	waiting := container.State.Waiting
	otherReasons := []string{"", "ContainerCreating", "PodInitializing", reasonCrashLoop}
	return waiting != nil && !slices.Contains(otherReasons, waiting.Reason)
}

func backsOff(container corev1.ContainerStatus) bool {
	return container.State.Waiting != nil && container.State.Waiting.Reason == reasonCrashLoop
}

// pullPreamble matches the words before the cause of a failed pull, which repeat the image up to three times.
var pullPreamble = regexp.MustCompile(
	`^.*failed to (?:pull and unpack image|resolve reference) ("[^"]*"): (?:failed to do request: \w+ "[^"]*": )?(.*)$`)

func shortenPullError(text string) string {
	return pullPreamble.ReplaceAllString(text, "$2, for image $1")
}

// unresolvedExit returns the exit that a container has not recovered from, or nil. In a crash loop, the container is
// running, terminated and waiting in turn.
func unresolvedExit(pod *corev1.Pod, container corev1.ContainerStatus) *corev1.ContainerStateTerminated {
	if exit := container.State.Terminated; exit != nil {
		mayComplete := runsToCompletion(pod) || isInitContainer(pod, container)
		if exit.ExitCode == 0 && mayComplete {
			return nil
		}
		return exit
	}

	exit := container.LastTerminationState.Terminated
	if exit == nil || backsOff(container) {
		return exit
	}

	unreadySince := podCondition(pod, corev1.PodReady).LastTransitionTime
	recovered := container.Ready || lostReadiness(pod, container) ||
		unreadySince.Sub(exit.FinishedAt.Time) > statusDelay
	nodeRebooted := exit.Reason == "Unknown"
	completed := exit.ExitCode == 0 && isInitContainer(pod, container)
	if recovered || nodeRebooted || completed {
		return nil
	}

	return exit
}

func (f PodFacts) describeExit(
	pod *corev1.Pod, container corev1.ContainerStatus, exit *corev1.ContainerStateTerminated,
) Diagnosis {
	diagnosis := Diagnosis{Pod: pod.Name, OutOfMemory: exit.Reason == reasonOOMKilled}
	if hasLog(pod, exit) {
		diagnosis.Container = container.Name
		diagnosis.PreviousLog = container.State.Terminated == nil
	}

	subject := containerOf(pod, container)
	if probe := f.killingProbe(pod, container, exit); probe != "" {
		diagnosis.Cause = fmt.Sprintf("Unhealthy: %s fails its %s probe, restart count %d",
			subject, probe, container.RestartCount)
		return diagnosis
	}

	reason := cmp.Or(exit.Reason, "Error")
	onlyRepeatsExitCode := reason == "Error" || reason == "Completed"
	if onlyRepeatsExitCode && backsOff(container) {
		reason = reasonCrashLoop
	}

	diagnosis.Cause = fmt.Sprintf("%s: %s ended with exit code %d", reason, subject, exit.ExitCode)
	return diagnosis
}

// hasLog reports whether kubectl logs can show the run of a container that has ended.
func hasLog(pod *corev1.Pod, exit *corev1.ContainerStateTerminated) bool {
	neverRan := exit.Reason == "StartError" || exit.Reason == "ContainerCannotRun"
	removed := exit.Reason == "ContainerStatusUnknown" || PodEvicted(pod) || pod.DeletionTimestamp != nil
	return !neverRan && !removed
}

// killingProbe returns "liveness" or "startup" if the kubelet has stopped a container for that probe. Only an event
// says so.
func (f PodFacts) killingProbe(
	pod *corev1.Pod, container corev1.ContainerStatus, exit *corev1.ContainerStateTerminated,
) string {
	const cleanStop, sigkill, sigterm = 0, 137, 143
	mayBeStopped := slices.Contains([]int32{cleanStop, sigkill, sigterm}, exit.ExitCode)
	if !mayBeStopped || exit.Reason == reasonOOMKilled || runsToCompletion(pod) {
		return ""
	}

	events := f.eventsOf(pod)
	for _, probe := range []string{"liveness", "startup"} {
		killed := fmt.Sprintf("Container %s failed %s probe, will be restarted", container.Name, probe)
		if slices.ContainsFunc(events, func(event corev1.Event) bool { return event.Message == killed }) {
			return probe
		}
	}

	return ""
}

// unreadyContainer names a running container that is no longer ready, or that takes too long to become ready.
func (f PodFacts) unreadyContainer(pod *corev1.Pod) Diagnosis {
	if runsToCompletion(pod) || PodReady(pod) {
		return Diagnosis{}
	}

	for _, container := range containerStatuses(pod) {
		running := container.State.Running
		if running == nil || running.StartedAt.IsZero() || container.Ready {
			continue
		}

		since := running.StartedAt.Time
		if lostReadiness(pod, container) {
			since = podCondition(pod, corev1.PodReady).LastTransitionTime.Time
		} else if f.Now.Sub(since) < containerStart {
			continue
		}

		cause := describeUnready(pod, container) + " since " + since.UTC().Format(time.RFC3339)
		return Diagnosis{Cause: cause, Pod: pod.Name, Container: container.Name}
	}

	return Diagnosis{}
}

func describeUnready(pod *corev1.Pod, container corev1.ContainerStatus) string {
	subject := containerOf(pod, container)
	switch {
	case isInitContainer(pod, container):
		return "PodInitializing: " + subject + " has been running"
	case container.Started != nil && !*container.Started:
		return "Unhealthy: " + subject + " fails its startup probe"
	}
	return "Unhealthy: " + subject + " fails its readiness probe"
}

// lostReadiness reports whether a pod became unready while this container was running. A pod that was never ready has
// been unready since before its containers started.
func lostReadiness(pod *corev1.Pod, container corev1.ContainerStatus) bool {
	running := container.State.Running
	ready := podCondition(pod, corev1.PodReady)
	return running != nil && ready.Status == corev1.ConditionFalse &&
		ready.LastTransitionTime.After(running.StartedAt.Time)
}

func wasReady(pod *corev1.Pod) bool {
	return slices.ContainsFunc(pod.Status.ContainerStatuses, func(container corev1.ContainerStatus) bool {
		return lostReadiness(pod, container)
	})
}

func isInitContainer(pod *corev1.Pod, container corev1.ContainerStatus) bool {
	return slices.ContainsFunc(pod.Status.InitContainerStatuses, func(other corev1.ContainerStatus) bool {
		return other.Name == container.Name
	})
}

func containerOf(pod *corev1.Pod, container corev1.ContainerStatus) string {
	return "container " + container.Name + " of pod " + pod.Name
}
