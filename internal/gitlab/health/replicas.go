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

// podStart is how long a pod that an autoscaler has added may take to get a node and start. It is the default progress
// deadline of a Deployment.
const podStart = 10 * time.Minute

// NeedsAutoscalers reports whether a verdict depends on the autoscalers of the namespace.
func (f Facts) NeedsAutoscalers() bool {
	return slices.ContainsFunc(f.Objects, func(o Object) bool { return o.stoppedByOthers() || o.awaitsNewPods(f.Now) })
}

// onlyScales reports whether a workload runs the declared template, and waits for pods that its autoscaler has added.
func (f Facts) onlyScales(o Object) bool {
	wakesUp := f.mayIdle(o) && o.essentialComponent() == ""
	serves := !readiness.Down(o.Live) || wakesUp
	return serves && len(f.autoscalersOf(o)) > 0 && o.awaitsNewPods(f.Now)
}

// awaitsNewPods reports whether the rollout of a workload's template is over, and only pods that
// start as usual are missing.
func (o Object) awaitsNewPods(now time.Time) bool {
	if !o.IsWorkload() || !o.Unfinished() || !o.PodsKnown || readiness.Refused(o.Live) != "" {
		return false
	}
	justScaled := o.WasRolledOut && !readiness.Observed(o.Live)
	if !justScaled && !readiness.TemplateRolledOut(o.Live) {
		return false
	}
	return !slices.ContainsFunc(readiness.Current(o.Pods), func(pod corev1.Pod) bool { return isLate(pod, now) })
}

func isLate(pod corev1.Pod, now time.Time) bool {
	if readiness.PodReady(&pod) || pod.DeletionTimestamp != nil {
		return false
	}

	// A pod without a node may be waiting for the cluster's autoscaler.
	pod.Status.Conditions = slices.DeleteFunc(slices.Clone(pod.Status.Conditions), func(c corev1.PodCondition) bool {
		return c.Type == corev1.PodScheduled
	})
	return readiness.Cause([]corev1.Pod{pod}) != "" || now.Sub(pod.CreationTimestamp.Time) > podStart
}

// stoppedByOthers reports whether a workload of GitLab has zero replicas although its values do not ask for that.
func (o Object) stoppedByOthers() bool {
	return o.belongsTo(v2alpha1.KindGitLabCore) && readiness.ScaledToZeroByOthers(o.Live)
}

func (o Object) belongsTo(kind string) bool {
	return strings.EqualFold(o.label(object.LabelReleaseKind), kind)
}

// essentialComponent names the component of a workload if the release cannot serve without it, whatever the values say.
func (o Object) essentialComponent() string {
	switch {
	case o.belongsTo(v2alpha1.KindSiphon): // Only its producer and its consumer are checked.
		return o.Ref.Name
	case o.App() == "webservice":
		return "webservice"
	case o.label("app.kubernetes.io/component") == "webserver":
		return "webserver"
	}
	return ""
}

// componentStopped reports whether a workload is part of an essential component that has no replica.
func (f Facts) componentStopped(o Object) bool {
	component := o.essentialComponent()
	return component != "" && !slices.ContainsFunc(f.Objects, func(other Object) bool {
		return other.essentialComponent() == component && readiness.Replicas(other.Live) > 0
	})
}

func (f Facts) autoscalersOf(o Object) []*unstructured.Unstructured {
	return slices.DeleteFunc(slices.Clone(f.Autoscalers), func(autoscaler *unstructured.Unstructured) bool {
		target, _ := object.ScaleTarget(autoscaler)
		return !target.Same(object.RefOf(o.Live))
	})
}

func (f Facts) mayIdle(o Object) bool { return slices.ContainsFunc(f.autoscalersOf(o), scalesToZero) }

func scalesToZero(autoscaler *unstructured.Unstructured) bool {
	if autoscaler.GetKind() == "HorizontalPodAutoscaler" {
		minimum, set, _ := unstructured.NestedInt64(autoscaler.Object, "spec", "minReplicas")
		return set && minimum == 0
	}
	if autoscaler.GetAnnotations()["autoscaling.keda.sh/paused-replicas"] == "0" {
		return true
	}
	minimum, _, _ := unstructured.NestedInt64(autoscaler.Object, "spec", "minReplicaCount") // KEDA's default is zero.
	idle, idles, _ := unstructured.NestedInt64(autoscaler.Object, "spec", "idleReplicaCount")
	return minimum == 0 || (idles && idle == 0)
}
