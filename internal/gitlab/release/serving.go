package release

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/kube/readiness"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/runtime/apply"
	"github.com/portcullis-operator/portcullis/internal/runtime/condition"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
	"github.com/portcullis-operator/portcullis/internal/runtime/reconciler"
)

// count adds the replicas of a workload to its component, if the release cannot serve without that.
func (r Rollout) count(live *unstructured.Unstructured) {
	replicas, set, _ := unstructured.NestedInt64(live.Object, "spec", "replicas")
	if !set {
		replicas = 1
	}
	switch labels := live.GetLabels(); {
	case labels[object.LabelReleaseKind] == plan.ReleaseKindSiphon: // Only its producer and its consumer are checked.
		r.replicas[live.GetName()] += replicas
	case labels["app"] == "webservice":
		r.replicas["webservice"] += replicas
	case labels["app.kubernetes.io/component"] == "webserver":
		r.replicas["webserver"] += replicas
	}
}

// serving marks a release as down where such a component has no replicas: it is rolled out, but nothing answers. Any other stopped
// workload leaves the release available, so that its add-ons go on.
func (r Rollout) serving() Rollout {
	down := slices.ContainsFunc(r.stopped, func(f readiness.Finding) bool { return f.Down })
	message := r.describeStopped()
	for _, component := range slices.Sorted(maps.Keys(r.replicas)) {
		if r.replicas[component] == 0 {
			down = true
			message = cmp.Or(message, component+" is scaled to zero replicas; where an autoscaler manages it, start it again with kubectl scale")
		}
	}
	r.Down = r.Down || down
	if down && !r.Available.Stops() {
		r.Available = outcome.Wait{Reason: v2alpha1.ReasonScaledToZero, After: reconciler.Interval, Message: message}
	}
	return r
}

func (r Rollout) describeStopped() string { return condition.Join(readiness.Findings(r.stopped)) }

// Stopped describes a workload of GitLab that has zero replicas, unless the values or its autoscaler ask for that.
func (r Reader) Stopped(ctx context.Context, live *unstructured.Unstructured) (readiness.Finding, bool) {
	labels := live.GetLabels()
	if labels[object.LabelReleaseKind] != plan.ReleaseKindGitLabCore || !readiness.ScaledToZeroByOthers(live) {
		return readiness.Finding{}, false
	}
	name := live.GetKind() + " " + live.GetName()
	autoscalers, err := apply.Autoscalers(ctx, r.Live, live.GetNamespace())
	for _, autoscaler := range autoscalers {
		if target, _ := object.ScaleTarget(autoscaler); target.Same(object.RefOf(live)) && scalesToZero(autoscaler) {
			return readiness.Finding{}, false
		}
	}
	if err != nil {
		return readiness.Finding{Name: name, Message: fmt.Sprintf("%s has zero replicas, and its autoscaler cannot be read: %v", name, err)}, true
	}
	return readiness.Finding{
		Name: name, Stuck: true, Down: slices.Contains([]string{"gitaly", "praefect", "sidekiq"}, labels["app"]),
		Message: fmt.Sprintf("%s is scaled to zero replicas; to start it, run: kubectl scale -n %s %s/%s --replicas=1",
			name, live.GetNamespace(), strings.ToLower(live.GetKind()), live.GetName()),
	}, true
}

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
	return minimum == 0 || idles && idle == 0
}
