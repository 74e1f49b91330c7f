package health

import (
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/kube/readiness"
	"github.com/portcullis-operator/portcullis/internal/object"
)

// podStartTimeout is how long a pod that an autoscaler has added may take to be scheduled and become ready.
// It equals the default progress deadline of a Deployment.
const podStartTimeout = 10 * time.Minute

// NeedsAutoscalers reports whether the caller has to list the autoscalers before it calls Judge.
// A workload with zero replicas or with starting pods can be healthy if an autoscaler has caused that state.
func (f Facts) NeedsAutoscalers() bool {
	return slices.ContainsFunc(f.Objects, func(obj Object) bool {
		return obj.isStoppedExternally() || obj.isWaitingForAddedPods(f.Now)
	})
}

// isOnlyAutoscaling reports whether a workload only waits for pods that its autoscaler has added.
// For example, Sidekiq stays healthy while a HorizontalPodAutoscaler takes it from two replicas to three.
func (f Facts) isOnlyAutoscaling(workload Object) bool {
	// Having no available pod is normal only for a nonessential workload that scales up from zero.
	mayHaveNoPods := f.canScaleToZero(workload) && workload.essentialComponent() == ""
	if readiness.Down(workload.Live) && !mayHaveNoPods {
		return false
	}

	return len(f.autoscalersOf(workload)) > 0 && workload.isWaitingForAddedPods(f.Now)
}

// isWaitingForAddedPods reports whether a workload has rolled out its pod template, and its remaining pods are
// starting normally.
func (o Object) isWaitingForAddedPods(now time.Time) bool {
	if !o.IsWorkload() || !o.Unfinished() || !o.PodsKnown {
		return false
	}
	if refusal := readiness.Refused(o.Live); refusal.Cause != "" {
		return false // The pods cannot be created, for example because of a quota.
	}

	// Right after scaling, the workload's status still describes the previous generation.
	justScaled := o.WasRolledOut && !readiness.Observed(o.Live)
	if !justScaled && !readiness.TemplateRolledOut(o.Live) {
		return false
	}

	for _, pod := range readiness.WithoutEndedPods(o.Pods) {
		if isFailingToStart(pod, now) {
			return false
		}
	}
	return true
}

// isFailingToStart reports whether an unready pod shows a failure, such as CrashLoopBackOff, or takes too long.
func isFailingToStart(pod corev1.Pod, now time.Time) bool {
	if readiness.PodReady(&pod) || pod.DeletionTimestamp != nil {
		return false
	}

	// Ignore scheduling failures, because the cluster autoscaler may still add a node.
	conditions := slices.Clone(pod.Status.Conditions)
	pod.Status.Conditions = slices.DeleteFunc(conditions, func(condition corev1.PodCondition) bool {
		return condition.Type == corev1.PodScheduled
	})

	hasFailure := readiness.Cause([]corev1.Pod{pod}) != ""
	age := now.Sub(pod.CreationTimestamp.Time)
	return hasFailure || age > podStartTimeout
}

// isStoppedExternally reports whether a workload of GitLab has zero replicas although its values do not ask for that.
func (o Object) isStoppedExternally() bool {
	return o.hasReleaseKind(v2alpha1.KindGitLabCore) && readiness.ScaledToZeroByOthers(o.Live)
}

// hasReleaseKind reports whether the object is a workload that a custom resource of the given kind has installed.
func (o Object) hasReleaseKind(kind string) bool {
	return strings.EqualFold(o.workloadLabel(object.LabelReleaseKind), kind)
}

// essentialComponent returns the name of a workload's component if the release cannot serve without that component,
// even when the values ask for zero replicas. It returns "" for any other workload.
func (o Object) essentialComponent() string {
	switch {
	case o.hasReleaseKind(v2alpha1.KindSiphon):
		// Only Siphon's producer and consumer are checked, and both are essential.
		return o.Ref.Name
	case o.App() == "webservice":
		return "webservice"
	case o.workloadLabel("app.kubernetes.io/component") == "webserver":
		return "webserver"
	default:
		return ""
	}
}

// isEssentialComponentStopped reports whether a workload belongs to an essential component that has no replicas.
// A component such as webservice can have several Deployments, and one of them with replicas is enough.
func (f Facts) isEssentialComponentStopped(workload Object) bool {
	component := workload.essentialComponent()
	if component == "" {
		return false
	}

	for _, obj := range f.Objects {
		if obj.essentialComponent() == component && readiness.Replicas(obj.Live) > 0 {
			return false
		}
	}
	return true
}

// canScaleToZero reports whether a workload has an autoscaler that may remove all of its pods.
func (f Facts) canScaleToZero(workload Object) bool {
	return slices.ContainsFunc(f.autoscalersOf(workload), allowsZeroReplicas)
}

// autoscalersOf returns the autoscalers that target a workload.
func (f Facts) autoscalersOf(workload Object) []*unstructured.Unstructured {
	var matching []*unstructured.Unstructured
	for _, autoscaler := range f.Autoscalers {
		target, _ := object.ScaleTarget(autoscaler)
		if target.Same(object.RefOf(workload.Live)) {
			matching = append(matching, autoscaler)
		}
	}
	return matching
}

// allowsZeroReplicas reports whether a HorizontalPodAutoscaler or a KEDA ScaledObject may scale its target to zero.
func allowsZeroReplicas(autoscaler *unstructured.Unstructured) bool {
	if autoscaler.GetKind() == "HorizontalPodAutoscaler" {
		minReplicas, found, _ := unstructured.NestedInt64(autoscaler.Object, "spec", "minReplicas")
		return found && minReplicas == 0
	}

	if autoscaler.GetAnnotations()["autoscaling.keda.sh/paused-replicas"] == "0" {
		return true
	}

	// Unlike a HorizontalPodAutoscaler, a ScaledObject has a minimum of zero by default.
	minReplicas, _, _ := unstructured.NestedInt64(autoscaler.Object, "spec", "minReplicaCount")
	if minReplicas == 0 {
		return true
	}

	idleReplicas, found, _ := unstructured.NestedInt64(autoscaler.Object, "spec", "idleReplicaCount")
	return found && idleReplicas == 0
}
