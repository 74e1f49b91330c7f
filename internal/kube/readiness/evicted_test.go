package readiness_test

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/portcullis-operator/portcullis/internal/kube/readiness"
)

func TestAnEvictedPodIsNotBlamedForItsSuccessor(t *testing.T) {
	pod := func(name string, phase corev1.PodPhase, state corev1.ContainerState) corev1.Pod {
		return corev1.Pod{
			ObjectMeta: metav1.ObjectMeta{Name: name}, Spec: corev1.PodSpec{RestartPolicy: corev1.RestartPolicyAlways},
			Status: corev1.PodStatus{Phase: phase, ContainerStatuses: []corev1.ContainerStatus{{Name: "sidekiq", State: state}}},
		}
	}
	evicted := pod("m", corev1.PodFailed, corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{ExitCode: 137, Reason: "ContainerStatusUnknown"}})
	waiting := func(name, reason string) corev1.Pod {
		return pod(name, corev1.PodPending, corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: reason}})
	}
	ofJob := evicted
	ofJob.Spec.RestartPolicy = corev1.RestartPolicyNever
	for _, c := range []struct {
		pods []corev1.Pod
		want string
	}{
		{[]corev1.Pod{evicted, waiting("a", "ImagePullBackOff")}, "ImagePullBackOff: container sidekiq of pod a"},
		{[]corev1.Pod{evicted, waiting("z", "ImagePullBackOff")}, "ImagePullBackOff: container sidekiq of pod z"},
		{[]corev1.Pod{evicted, waiting("z", "ContainerCreating")}, ""},
		{[]corev1.Pod{ofJob, waiting("z", "ImagePullBackOff")}, "ImagePullBackOff: container sidekiq of pod z"},
		{[]corev1.Pod{ofJob}, "ContainerStatusUnknown: container sidekiq of pod m ended with exit code 137"},
	} {
		if got := readiness.Cause(c.pods); got != c.want {
			t.Errorf("got %q, want %q", got, c.want)
		}
	}
}
