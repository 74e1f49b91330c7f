package readiness_test

import (
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/kube/readiness"
)

func TestTheAttemptsOfAJob(t *testing.T) {
	job := func(backoffLimit, failed int64) *unstructured.Unstructured {
		return &unstructured.Unstructured{Object: map[string]any{
			"spec": map[string]any{"backoffLimit": backoffLimit}, "status": map[string]any{"failed": failed},
		}}
	}
	ended := func(code int32, at int) *corev1.ContainerStateTerminated {
		return &corev1.ContainerStateTerminated{ExitCode: code, Reason: "Error", FinishedAt: metav1.NewTime(time.Unix(int64(at), 0))}
	}
	pod := func(name string, s corev1.ContainerStatus) corev1.Pod {
		s.Name = "migrations"
		return corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: "gitlab", Name: name}, Status: corev1.PodStatus{ContainerStatuses: []corev1.ContainerStatus{s}}}
	}
	for name, tc := range map[string]struct {
		job  *unstructured.Unstructured
		pods []corev1.Pod
		want string
	}{
		"nothing while nothing failed": {job: job(6, 0), pods: []corev1.Pod{pod("a", corev1.ContainerStatus{})}},
		"restarts in place": {
			job:  job(6, 0),
			pods: []corev1.Pod{pod("a", corev1.ContainerStatus{RestartCount: 2, LastTerminationState: corev1.ContainerState{Terminated: ended(1, 5)}})},
			want: "2 of 6 container restarts, 4 left; container migrations ended with exit code 1: Error, see: kubectl logs -n gitlab a -c migrations --previous",
		},
		"failed pods, and the last of them": {
			job: job(6, 2),
			pods: []corev1.Pod{
				pod("b", corev1.ContainerStatus{State: corev1.ContainerState{Terminated: ended(137, 9)}}),
				pod("a", corev1.ContainerStatus{State: corev1.ContainerState{Terminated: ended(1, 5)}}),
			},
			want: "2 of 7 failed pods, 5 left; container migrations ended with exit code 137: Error, see: kubectl logs -n gitlab b -c migrations",
		},
		"the count nearer its limit": {
			job:  job(3, 1),
			pods: []corev1.Pod{pod("a", corev1.ContainerStatus{RestartCount: 2})},
			want: "2 of 3 container restarts, 1 left",
		},
		"a Job without a second attempt": {job: job(0, 1), want: "1 of 1 failed pods, 0 left"},
	} {
		t.Run(name, func(t *testing.T) {
			if got := readiness.Attempts(tc.job, tc.pods); got != tc.want {
				t.Errorf("got  %s\nwant %s", got, tc.want)
			}
		})
	}
}
