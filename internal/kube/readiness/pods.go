package readiness

import (
	"cmp"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

// OwnPods filters the pods that match the selector of a workload. For a Deployment or a StatefulSet, it removes the
// pods of Jobs. For example, the pod of a GitLab backup has the same labels as the toolbox Deployment.
func OwnPods(workload *unstructured.Unstructured, selected []corev1.Pod) []corev1.Pod {
	if workload.GroupVersionKind().Group != "apps" {
		return selected
	}
	return slices.DeleteFunc(slices.Clone(selected), func(pod corev1.Pod) bool { return runsToCompletion(&pod) })
}

// WithoutEndedPods removes the ended pods of a Deployment or a StatefulSet, since an evicted pod remains long after
// it has been replaced. It keeps the ended pods of a Job, which show why the Job is being retried.
func WithoutEndedPods(pods []corev1.Pod) []corev1.Pod {
	return slices.DeleteFunc(slices.Clone(pods), func(pod corev1.Pod) bool {
		return hasEnded(&pod) && !runsToCompletion(&pod)
	})
}

// PodReady reports whether the condition Ready of a pod is True.
func PodReady(pod *corev1.Pod) bool {
	return podCondition(pod, corev1.PodReady).Status == corev1.ConditionTrue
}

// activePods returns the pods that have not ended and are not being deleted, the newest first. During a rollout, the
// newest pod shows whether the last edit works.
func activePods(pods []corev1.Pod) []corev1.Pod {
	active := slices.DeleteFunc(slices.Clone(pods), func(pod corev1.Pod) bool {
		return hasEnded(&pod) || pod.DeletionTimestamp != nil
	})
	slices.SortFunc(active, compareNewestFirst)
	return active
}

// compareNewestFirst orders pods by descending creation time, and pods of the same age by name.
func compareNewestFirst(a, b corev1.Pod) int {
	if order := b.CreationTimestamp.Compare(a.CreationTimestamp.Time); order != 0 {
		return order
	}
	return cmp.Compare(a.Name, b.Name)
}

// lastEndedPod returns the pod that ended most recently, or nil. It ignores pods that are being deleted.
func lastEndedPod(pods []corev1.Pod) *corev1.Pod {
	var last *corev1.Pod
	for i := range pods {
		pod := &pods[i]
		if !hasEnded(pod) || pod.DeletionTimestamp != nil {
			continue
		}
		if last == nil || endTime(pod).After(endTime(last)) {
			last = pod
		}
	}
	return last
}

// endTime estimates when a pod ended from the last change of its conditions.
// The container statuses are not used, because an evicted pod may have no finish times there.
func endTime(pod *corev1.Pod) time.Time {
	latest := pod.CreationTimestamp.Time
	for _, condition := range pod.Status.Conditions {
		if condition.LastTransitionTime.After(latest) {
			latest = condition.LastTransitionTime.Time
		}
	}
	return latest
}

func hasEnded(pod *corev1.Pod) bool {
	return pod.Status.Phase == corev1.PodSucceeded || pod.Status.Phase == corev1.PodFailed
}

// runsToCompletion reports whether a pod is meant to end, like the pod of a Job.
// Deployments and StatefulSets allow only the restart policy Always.
func runsToCompletion(pod *corev1.Pod) bool {
	policy := pod.Spec.RestartPolicy
	return policy == corev1.RestartPolicyNever || policy == corev1.RestartPolicyOnFailure
}

// podCondition returns a condition of a pod, or the zero value if the pod does not have it.
func podCondition(pod *corev1.Pod, conditionType corev1.PodConditionType) corev1.PodCondition {
	for _, condition := range pod.Status.Conditions {
		if condition.Type == conditionType {
			return condition
		}
	}
	return corev1.PodCondition{}
}

// containerStatuses returns the statuses of all containers, starting with the init containers.
func containerStatuses(pod *corev1.Pod) []corev1.ContainerStatus {
	return slices.Concat(pod.Status.InitContainerStatuses, pod.Status.ContainerStatuses)
}
