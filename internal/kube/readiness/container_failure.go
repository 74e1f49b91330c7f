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
	// reasonAfterReboot is the runtime's reason for a container whose end it did not see.
	reasonAfterReboot = "Unknown"

	// startupGracePeriod is how long a new container may run before it has to be ready.
	startupGracePeriod = 5 * time.Minute
	// maxStatusDelay is how long a kubelet may take to mark a pod unready after a container has ended.
	maxStatusDelay = 30 * time.Second
)

// The exit code of a process that a signal has ended is 128 plus the number of the signal.
const (
	exitCodeSIGKILL = 137
	exitCodeSIGTERM = 143
)

// diagnoseContainers reports the first container of a pod that cannot start or has crashed.
// Init containers are checked first, since the other containers wait for them.
func (f PodFacts) diagnoseContainers(pod *corev1.Pod) Diagnosis {
	for _, container := range containerStatuses(pod) {
		if cannotStart(container) {
			waiting := container.State.Waiting
			cause := formatCause(waiting.Reason, shortenPullError(waiting.Message), describeContainer(pod, container))
			return Diagnosis{Cause: cause, Pod: pod.Name}
		}
		if exit := unresolvedExit(pod, container); exit != nil {
			return f.diagnoseExit(pod, container, exit)
		}
		if isInCrashLoop(container) {
			cause := formatCause(reasonCrashLoop, "", describeContainer(pod, container))
			return Diagnosis{Cause: cause, Pod: pod.Name, Container: container.Name, PreviousLog: true}
		}
	}

	return Diagnosis{}
}

// cannotStart reports whether a container is waiting because of an error such as ImagePullBackOff.
// A container in a crash loop does start, so it does not count.
func cannotStart(container corev1.ContainerStatus) bool {
	if container.State.Waiting == nil {
		return false
	}

	switch container.State.Waiting.Reason {
	case "", "ContainerCreating", "PodInitializing", reasonCrashLoop:
		return false
	}
	return true
}

func isInCrashLoop(container corev1.ContainerStatus) bool {
	return container.State.Waiting != nil && container.State.Waiting.Reason == reasonCrashLoop
}

// pullErrorPattern captures the image and the cause in the message of a failed image pull.
var pullErrorPattern = regexp.MustCompile(
	`^.*failed to (?:pull and unpack image|resolve reference) ("[^"]*"): (?:failed to do request: \w+ "[^"]*": )?(.*)$`)

// shortenPullError moves the cause of a failed pull to the front, and names the image once instead of up to three
// times. Other messages stay unchanged.
//
//	before: failed to pull and unpack image "a:1": failed to resolve reference "a:1": pull access denied
//	after:  pull access denied, for image "a:1"
func shortenPullError(text string) string {
	return pullErrorPattern.ReplaceAllString(text, "$2, for image $1")
}

// unresolvedExit returns the exit that a container has not recovered from, or nil.
// It also looks at the previous run, because a crashing container is running, terminated and waiting in turn.
func unresolvedExit(pod *corev1.Pod, container corev1.ContainerStatus) *corev1.ContainerStateTerminated {
	if exit := container.State.Terminated; exit != nil {
		mayComplete := runsToCompletion(pod) || isInitContainer(pod, container)
		if exit.ExitCode == 0 && mayComplete {
			return nil
		}
		return exit
	}

	exit := container.LastTerminationState.Terminated
	if exit == nil || isInCrashLoop(container) {
		return exit
	}

	nodeRebooted := exit.Reason == reasonAfterReboot
	initCompleted := exit.ExitCode == 0 && isInitContainer(pod, container)
	if nodeRebooted || initCompleted || hasRecovered(pod, container, exit) {
		return nil
	}

	return exit
}

// hasRecovered reports whether a container has been ready at some time after an exit.
func hasRecovered(pod *corev1.Pod, container corev1.ContainerStatus, exit *corev1.ContainerStateTerminated) bool {
	if container.Ready || hasLostReadiness(pod, container) {
		return true
	}

	// If the pod became unready long after the exit, it was ready in between.
	unreadySince := podCondition(pod, corev1.PodReady).LastTransitionTime
	return unreadySince.Sub(exit.FinishedAt.Time) > maxStatusDelay
}

// diagnoseExit explains why a container ended, and says which log can tell more.
func (f PodFacts) diagnoseExit(
	pod *corev1.Pod, container corev1.ContainerStatus, exit *corev1.ContainerStateTerminated,
) Diagnosis {
	diagnosis := Diagnosis{Pod: pod.Name, OutOfMemory: exit.Reason == reasonOOMKilled}
	if hasLog(pod, exit) {
		diagnosis.Container = container.Name
		diagnosis.PreviousLog = container.State.Terminated == nil
	}

	subject := describeContainer(pod, container)
	if probe := f.findKillingProbe(pod, container, exit); probe != "" {
		diagnosis.Cause = fmt.Sprintf("Unhealthy: %s fails its %s probe, restart count %d",
			subject, probe, container.RestartCount)
		return diagnosis
	}

	reason := cmp.Or(exit.Reason, "Error")
	onlyRepeatsExitCode := reason == "Error" || reason == "Completed"
	if onlyRepeatsExitCode && isInCrashLoop(container) {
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

// findKillingProbe returns "liveness" or "startup" if the kubelet stopped a container because that probe failed,
// and "" otherwise. Only the events of the pod have this information.
func (f PodFacts) findKillingProbe(
	pod *corev1.Pod, container corev1.ContainerStatus, exit *corev1.ContainerStateTerminated,
) string {
	// Listing events costs an API call, so first rule out the exits that have another explanation.
	mayBeStopped := exit.ExitCode == 0 || exit.ExitCode == exitCodeSIGKILL || exit.ExitCode == exitCodeSIGTERM
	if !mayBeStopped || exit.Reason == reasonOOMKilled || runsToCompletion(pod) {
		return ""
	}

	events := f.eventsOf(pod)
	for _, probe := range []string{"liveness", "startup"} {
		killMessage := fmt.Sprintf("Container %s failed %s probe, will be restarted", container.Name, probe)
		if slices.ContainsFunc(events, func(event corev1.Event) bool { return event.Message == killMessage }) {
			return probe
		}
	}

	return ""
}

// diagnoseReadiness reports a running container that is no longer ready, or that takes too long to become ready.
func (f PodFacts) diagnoseReadiness(pod *corev1.Pod) Diagnosis {
	if runsToCompletion(pod) || PodReady(pod) {
		return Diagnosis{}
	}

	for _, container := range containerStatuses(pod) {
		running := container.State.Running
		if running == nil || running.StartedAt.IsZero() || container.Ready {
			continue
		}

		since := running.StartedAt.Time
		if hasLostReadiness(pod, container) {
			since = podCondition(pod, corev1.PodReady).LastTransitionTime.Time
		} else if f.Now.Sub(since) < startupGracePeriod {
			continue
		}

		cause := describeUnready(pod, container) + " since " + since.UTC().Format(time.RFC3339)
		return Diagnosis{Cause: cause, Pod: pod.Name, Container: container.Name}
	}

	return Diagnosis{}
}

func describeUnready(pod *corev1.Pod, container corev1.ContainerStatus) string {
	subject := describeContainer(pod, container)
	switch {
	case isInitContainer(pod, container):
		return "PodInitializing: " + subject + " has been running"
	case container.Started != nil && !*container.Started:
		return "Unhealthy: " + subject + " fails its startup probe"
	}
	return "Unhealthy: " + subject + " fails its readiness probe"
}

// hasLostReadiness reports whether a pod became unready while this container was running.
// It is false for a pod that was never ready, whose Ready condition is older than its containers.
func hasLostReadiness(pod *corev1.Pod, container corev1.ContainerStatus) bool {
	running := container.State.Running
	if running == nil {
		return false
	}

	ready := podCondition(pod, corev1.PodReady)
	return ready.Status == corev1.ConditionFalse && ready.LastTransitionTime.After(running.StartedAt.Time)
}

// wasReady reports whether an unready pod was ready earlier in the current run of one of its containers.
func wasReady(pod *corev1.Pod) bool {
	return slices.ContainsFunc(pod.Status.ContainerStatuses, func(container corev1.ContainerStatus) bool {
		return hasLostReadiness(pod, container)
	})
}

func isInitContainer(pod *corev1.Pod, container corev1.ContainerStatus) bool {
	return slices.ContainsFunc(pod.Status.InitContainerStatuses, func(other corev1.ContainerStatus) bool {
		return other.Name == container.Name
	})
}

func describeContainer(pod *corev1.Pod, container corev1.ContainerStatus) string {
	return "container " + container.Name + " of pod " + pod.Name
}
