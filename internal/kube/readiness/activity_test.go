package readiness_test

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/kube/readiness"
)

func TestMainContainerActivityIgnoresARunningSidecar(t *testing.T) {
	podSpec := map[string]any{
		"containers": []any{map[string]any{"name": "proxy"}, map[string]any{"name": "migrations"}},
	}
	job := &unstructured.Unstructured{Object: map[string]any{
		"spec": map[string]any{"template": map[string]any{"spec": podSpec}},
	}}
	running := corev1.ContainerState{Running: &corev1.ContainerStateRunning{}}

	tests := []struct {
		name        string
		mainState   corev1.ContainerState
		wantWorking bool
		wantStarted bool
	}{
		{
			name:      "not started while the main container waits for its image",
			mainState: corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: "ImagePullBackOff"}},
		},
		{
			name:        "working while the main container runs",
			mainState:   running,
			wantWorking: true,
			wantStarted: true,
		},
		{
			name:        "no longer working after the main container ends",
			mainState:   corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{}},
			wantStarted: true,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			pod := corev1.Pod{Status: corev1.PodStatus{ContainerStatuses: []corev1.ContainerStatus{
				{Name: "proxy", State: running},
				{Name: "migrations", State: tt.mainState},
			}}}

			working, started := readiness.MainContainerActivity(job, []corev1.Pod{pod})

			if working != tt.wantWorking {
				t.Errorf("working = %v, want %v", working, tt.wantWorking)
			}
			if started != tt.wantStarted {
				t.Errorf("started = %v, want %v", started, tt.wantStarted)
			}
		})
	}
}
