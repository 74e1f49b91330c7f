package health

import (
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/kube/readiness"
)

// FailsWithOldSecret reports whether a restart may fix a workload: its program fails in a pod that was created before
// a Secret changed. Restart is the condition RestartRequired, and may be nil.
func (r Row) FailsWithOldSecret(restart *metav1.Condition, now time.Time) bool {
	if restart == nil || restart.Reason != v2alpha1.ReasonSecretChanged {
		return false
	}
	if !r.IsWorkload() || r.State != InProgress {
		return false
	}

	diagnosis := readiness.PodFacts{Pods: r.Pods, Now: now}.DiagnosePods()
	programFails := diagnosis.Container != "" && !diagnosis.OutOfMemory
	restarted := slices.ContainsFunc(r.Pods, func(pod corev1.Pod) bool {
		return pod.Name == diagnosis.Pod && pod.CreationTimestamp.After(restart.LastTransitionTime.Time)
	})
	return programFails && !restarted
}
