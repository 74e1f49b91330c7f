package readiness

import (
	"cmp"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

// OwnPods leaves out the pods of Jobs that a Deployment or a StatefulSet happens to select. The pod of a backup, for
// example, has the labels of the toolbox.
func OwnPods(workload *unstructured.Unstructured, selected []corev1.Pod) []corev1.Pod {
	if workload.GroupVersionKind().Group != "apps" {
		return selected
	}
	return slices.DeleteFunc(slices.Clone(selected), func(pod corev1.Pod) bool { return runsToCompletion(&pod) })
}

// Current leaves out the ended pods of a Deployment or a StatefulSet. An evicted pod remains long after its successor
// has started. The failed pod of a Job stays, since it tells why the Job is tried again.
func Current(pods []corev1.Pod) []corev1.Pod {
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
	slices.SortFunc(active, func(a, b corev1.Pod) int {
		return cmp.Or(b.CreationTimestamp.Compare(a.CreationTimestamp.Time), cmp.Compare(a.Name, b.Name))
	})
	return active
}

// lastEnded returns the pod that ended last, or nil.
func lastEnded(pods []corev1.Pod) *corev1.Pod {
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

// endTime is the last change of a pod's conditions. The containers of an evicted pod may have no time of their end.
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

// runsToCompletion is true for the pod of a Job. Deployments and StatefulSets allow only the restart policy Always.
func runsToCompletion(pod *corev1.Pod) bool {
	policy := pod.Spec.RestartPolicy
	return policy == corev1.RestartPolicyNever || policy == corev1.RestartPolicyOnFailure
}

// podCondition returns the zero value for a condition that the pod does not have.
func podCondition(pod *corev1.Pod, conditionType corev1.PodConditionType) corev1.PodCondition {
	for _, condition := range pod.Status.Conditions {
		if condition.Type == conditionType {
			return condition
		}
	}
	return corev1.PodCondition{}
}

func containerStatuses(pod *corev1.Pod) []corev1.ContainerStatus {
	return slices.Concat(pod.Status.InitContainerStatuses, pod.Status.ContainerStatuses)
}
