package readiness_test

import (
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/portcullis-operator/portcullis/internal/kube/readiness"
)

func TestCauseDoesNotBlameAnEvictedPodThatHasASuccessor(t *testing.T) {
	evicted := sidekiqPod("m", corev1.PodFailed, corev1.ContainerState{
		Terminated: &corev1.ContainerStateTerminated{ExitCode: 137, Reason: "ContainerStatusUnknown"},
	})
	evictedJobPod := evicted
	evictedJobPod.Spec.RestartPolicy = corev1.RestartPolicyNever

	tests := []struct {
		name string
		pods []corev1.Pod
		want string
	}{
		{
			name: "blames a failing successor whose name sorts first",
			pods: []corev1.Pod{evicted, pendingPod("a", "ImagePullBackOff")},
			want: "ImagePullBackOff: container sidekiq of pod a",
		},
		{
			name: "blames a failing successor whose name sorts last",
			pods: []corev1.Pod{evicted, pendingPod("z", "ImagePullBackOff")},
			want: "ImagePullBackOff: container sidekiq of pod z",
		},
		{
			name: "blames nothing while the successor starts",
			pods: []corev1.Pod{evicted, pendingPod("z", "ContainerCreating")},
		},
		{
			name: "blames the failing successor of a Job's pod",
			pods: []corev1.Pod{evictedJobPod, pendingPod("z", "ImagePullBackOff")},
			want: "ImagePullBackOff: container sidekiq of pod z",
		},
		{
			name: "blames the evicted pod of a Job without a successor",
			pods: []corev1.Pod{evictedJobPod},
			want: "ContainerStatusUnknown: container sidekiq of pod m ended with exit code 137",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			if got := readiness.Cause(tt.pods); got != tt.want {
				t.Errorf("Cause() = %q, want %q", got, tt.want)
			}
		})
	}
}

// pendingPod returns a pod whose container waits for the given reason.
func pendingPod(name, reason string) corev1.Pod {
	state := corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: reason}}

	return sidekiqPod(name, corev1.PodPending, state)
}

// sidekiqPod returns a pod of a Deployment with the one container "sidekiq".
func sidekiqPod(name string, phase corev1.PodPhase, state corev1.ContainerState) corev1.Pod {
	return corev1.Pod{
		Name: name,
		Spec: corev1.PodSpec{RestartPolicy: corev1.RestartPolicyAlways},
		Status: corev1.PodStatus{
			Phase:             phase,
			ContainerStatuses: []corev1.ContainerStatus{{Name: "sidekiq", State: state}},
		},
	}
}
