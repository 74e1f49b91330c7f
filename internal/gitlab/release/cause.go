package release

import (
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

// Cause asks the cluster what holds up a Deployment, StatefulSet, Job or Pod. It only adds to a message, so what cannot be read
// is left out. Logs are never read, since they may hold secrets.
func Cause(ctx context.Context, c client.Reader, live *unstructured.Unstructured) string {
	pods, known := podsOf(ctx, c, live)
	return causeOf(ctx, c, health.Object{Live: live, Pods: pods, PodsKnown: known}, time.Time{})
}

// causeOf also names a pod that should have been ready or gone by now.
func causeOf(ctx context.Context, c client.Reader, o health.Object, now time.Time) string {
	facts := readiness.PodFacts{Pods: o.Pods, Now: now}
	if o.PodsKnown {
		facts.Events = eventLister(ctx, c, o.Live.GetNamespace())
	}
	return facts.Diagnose(o.Live).Cause
}

func eventLister(ctx context.Context, c client.Reader, namespace string) readiness.ListEvents {
	return func(selector fields.Set) []corev1.Event {
		var events corev1.EventList
		limit := client.Limit(readiness.MaxEvents)
		if err := c.List(ctx, &events, client.InNamespace(namespace), client.MatchingFields(selector), limit); err != nil {
			return nil // The message then goes without the cause.
		}
		return events.Items
	}
}

// podsOf returns the pods of a workload or Job; a Pod is its own. Known is false where they cannot be read.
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
	return readiness.OwnPods(live, list.Items), true
}
