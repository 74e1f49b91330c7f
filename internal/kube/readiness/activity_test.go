package readiness_test

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/kube/readiness"
)

func TestASidecarIsNoActivity(t *testing.T) {
	job := &unstructured.Unstructured{Object: map[string]any{"spec": map[string]any{"template": map[string]any{"spec": map[string]any{
		"containers": []any{map[string]any{"name": "proxy"}, map[string]any{"name": "migrations"}},
	}}}}}
	runs := corev1.ContainerState{Running: &corev1.ContainerStateRunning{}}
	for name, tc := range map[string]struct {
		main             corev1.ContainerState
		working, started bool
	}{
		"no image": {main: corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: "ImagePullBackOff"}}},
		"running":  {main: runs, working: true, started: true},
		"ended":    {main: corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{}}, started: true},
	} {
		pod := corev1.Pod{Status: corev1.PodStatus{ContainerStatuses: []corev1.ContainerStatus{{Name: "proxy", State: runs}, {Name: "migrations", State: tc.main}}}}
		if working, started := readiness.MainContainerActivity(job, []corev1.Pod{pod}); working != tc.working || started != tc.started {
			t.Errorf("%s: working is %t and started %t", name, working, started)
		}
	}
}
