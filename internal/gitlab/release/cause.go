package release

import (
	"cmp"
	"context"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/internal/gitlab/health"
	"github.com/portcullis-operator/portcullis/internal/kube/readiness"
)

// maxEvents is how many events of one workload are read. Controllers join similar ones, but anybody may write events.
const maxEvents = 50

// Cause asks the cluster what holds up a Deployment, StatefulSet, Job or Pod. It only adds to a message, so what cannot be read
// is left out. Logs are never read, since they may hold secrets.
func Cause(ctx context.Context, c client.Reader, live *unstructured.Unstructured) string {
	pods, known := podsOf(ctx, c, live)
	return causeOf(ctx, c, health.Object{Live: live, Pods: pods, PodsKnown: known}, time.Time{})
}

// causeOf also names a pod that should have been gone by a time.
func causeOf(ctx context.Context, c client.Reader, o health.Object, now time.Time) string {
	live := o.Live
	pods := o.Pods
	if why := readiness.Refused(live); why != "" {
		return why
	}
	if why := cmp.Or(readiness.StuckTerminating(live, pods, now), readiness.Cause(pods)); why != "" || !o.PodsKnown {
		return why
	}
	if why := setUpFailure(ctx, c, pods); why != "" || !readiness.TooFewPods(live, len(readiness.Current(pods))) {
		return why
	}
	var events corev1.EventList
	about := fields.Set{"involvedObject.uid": string(live.GetUID()), "reason": "FailedCreate", "type": corev1.EventTypeWarning}
	if err := c.List(ctx, &events, client.InNamespace(live.GetNamespace()), client.MatchingFields(about), client.Limit(maxEvents)); err != nil {
		return ""
	}
	return readiness.RefusedPods(events.Items)
}

// podsOf returns the pods that a workload selects; a Pod is its own. Known is false where they cannot be read.
func podsOf(ctx context.Context, c client.Reader, live *unstructured.Unstructured) (pods []corev1.Pod, known bool) {
	if live.GetKind() == "Pod" {
		var pod corev1.Pod
		err := runtime.DefaultUnstructuredConverter.FromUnstructured(live.Object, &pod)
		return []corev1.Pod{pod}, err == nil
	}
	raw, found, err := unstructured.NestedMap(live.Object, "spec", "selector")
	if err != nil || !found {
		return nil, false
	}
	var written metav1.LabelSelector
	if err := runtime.DefaultUnstructuredConverter.FromUnstructured(raw, &written); err != nil {
		return nil, false
	}
	selector, err := metav1.LabelSelectorAsSelector(&written)
	if err != nil {
		return nil, false
	}
	var list corev1.PodList
	if err := c.List(ctx, &list, client.InNamespace(live.GetNamespace()), client.MatchingLabelsSelector{Selector: selector}); err != nil {
		return nil, false
	}
	return list.Items, true
}
