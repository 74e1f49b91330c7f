package health

import (
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/kube/readiness"
)

// FailsWithOldSecret reports whether a workload's container fails in a pod that was created before a Secret changed.
// Such a pod may still use an old password, for example, so restarting the workload may fix it.
//
// restartRequired is the RestartRequired condition of the release, or nil if the release has none.
func (r Row) FailsWithOldSecret(restartRequired *metav1.Condition, now time.Time) bool {
	if restartRequired == nil || restartRequired.Reason != v2alpha1.ReasonSecretChanged {
		return false
	}
	if !r.IsWorkload() || r.State != InProgress {
		return false
	}

	// An old Secret can explain only a failure of the program itself, not a lack of memory or a lost node.
	diagnosis := readiness.PodFacts{Pods: r.Pods, Now: now}.DiagnosePods()
	if diagnosis.Container == "" || diagnosis.OutOfMemory {
		return false
	}

	secretChangedAt := restartRequired.LastTransitionTime.Time
	podHasNewSecret := slices.ContainsFunc(r.Pods, func(pod corev1.Pod) bool {
		return pod.Name == diagnosis.Pod && pod.CreationTimestamp.After(secretChangedAt)
	})
	return !podHasNewSecret
}
