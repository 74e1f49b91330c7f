package readiness

import (
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

// defaultBackoffLimit is that of a Job that names none.
const defaultBackoffLimit = 6

// Attempts says how often a Job that is still running failed, how often it may, how the last attempt ended and where its log is. It is
// empty while nothing failed. A Job counts restarts of containers and failed pods apart: the one nearer its limit is told.
func Attempts(job *unstructured.Unstructured, pods []corev1.Pod) string {
	limit := number(job, defaultBackoffLimit, "spec", "backoffLimit")
	failed, restarts := number(job, 0, "status", "failed"), int64(0)
	for i := range pods {
		for _, list := range [][]corev1.ContainerStatus{pods[i].Status.InitContainerStatuses, pods[i].Status.ContainerStatuses} {
			for _, s := range list {
				restarts += int64(s.RestartCount)
			}
		}
	}
	if failed+restarts == 0 {
		return ""
	}
	what, count, of := "container restarts", restarts, limit
	if failed*limit > restarts*(limit+1) || restarts == 0 {
		what, count, of = "failed pods", failed, limit+1
	}
	return fmt.Sprintf("%d of %d %s, %d left%s", count, of, what, max(of-count, 0), LastFailure(pods))
}

// LastFailure continues a sentence with the exit code of the container that failed last and the command that prints its log. It is
// empty where no failed container has a log.
func LastFailure(pods []corev1.Pod) string {
	last := lastFailure{}
	for i := range pods {
		for _, s := range slices.Concat(pods[i].Status.InitContainerStatuses, pods[i].Status.ContainerStatuses) {
			last.consider(&pods[i], s)
		}
	}
	return last.String()
}

// lastFailure is the newest end of a container with an error.
type lastFailure struct {
	pod    *corev1.Pod
	name   string
	ended  corev1.ContainerStateTerminated
	former bool
}

func (f *lastFailure) consider(pod *corev1.Pod, s corev1.ContainerStatus) {
	for _, t := range []*corev1.ContainerStateTerminated{s.LastTerminationState.Terminated, s.State.Terminated} {
		if t == nil || t.ExitCode == 0 || !hasLog(pod, t) {
			continue
		}
		if f.pod == nil || f.ended.FinishedAt.Before(&t.FinishedAt) {
			*f = lastFailure{pod: pod, name: s.Name, ended: *t, former: t == s.LastTerminationState.Terminated}
		}
	}
}

// String says how it ended and the command that prints its log, which is never quoted here: it may hold secrets.
func (f lastFailure) String() string {
	if f.pod == nil {
		return ""
	}
	flag := ""
	if f.former {
		flag = " --previous"
	}
	return fmt.Sprintf("; container %s ended with exit code %d%s, see: kubectl logs -n %s %s -c %s%s",
		f.name, f.ended.ExitCode, reasonAndMessage(f.ended.Reason, nil), f.pod.Namespace, f.pod.Name, f.name, flag)
}
