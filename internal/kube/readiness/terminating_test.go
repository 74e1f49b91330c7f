package readiness_test

import (
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/kube/readiness"
)

// A StatefulSet cannot replace a pod until it is gone, whereas a Deployment starts another beside it.
func TestStuckTerminatingReportsAnOverduePodOfAStatefulSet(t *testing.T) {
	due := metav1.Unix(1000, 0)
	pods := []corev1.Pod{
		{
			Name: "gitaly-0", DeletionTimestamp: &due,
			Spec: corev1.PodSpec{NodeName: "node-1"},
		},
	}

	tests := []struct {
		name      string
		kind      string
		overdue   time.Duration
		wantStuck bool
	}{
		{
			name:      "reports a pod that is a minute overdue",
			kind:      "StatefulSet",
			overdue:   time.Minute,
			wantStuck: true,
		},
		{
			name:    "waits for a pod that is a second overdue",
			kind:    "StatefulSet",
			overdue: time.Second,
		},
		{
			name:    "ignores the pod of a Deployment",
			kind:    "Deployment",
			overdue: time.Minute,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			owner := &unstructured.Unstructured{}
			owner.SetKind(tt.kind)

			cause := readiness.StuckTerminating(owner, pods, due.Add(tt.overdue))

			stuck := strings.HasPrefix(cause, "pod gitaly-0 hangs in Terminating on node node-1")
			if stuck != tt.wantStuck {
				t.Errorf("stuck = %t, want %t; cause: %q", stuck, tt.wantStuck, cause)
			}
		})
	}
}
