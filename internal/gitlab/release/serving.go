package release

import (
	"maps"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/object"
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

// serving marks a release as down where such a component has no replicas: it is rolled out, but nothing answers.
func (r Rollout) serving() Rollout {
	for _, component := range slices.Sorted(maps.Keys(r.replicas)) {
		if r.replicas[component] > 0 {
			continue
		}
		if r.Down = true; !r.Available.Stops() {
			r.Available = outcome.Wait{Reason: v2alpha1.ReasonScaledToZero, After: reconciler.Interval, Message: component +
				" is scaled to zero replicas; where an autoscaler manages it, start it again with kubectl scale"}
		}
	}
	return r
}
