package status

import (
	"context"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/portcullis-operator/portcullis/internal/gitlab/health"
	"github.com/portcullis-operator/portcullis/internal/gitlab/inventory"
	"github.com/portcullis-operator/portcullis/internal/kube/readiness"
	"github.com/portcullis-operator/portcullis/internal/object"
)

const kindJob = "Job"

// The values of Component.State.
const (
	componentReady        = "Ready"
	componentRunning      = string(Running)
	componentRollingOut   = "RollingOut"
	componentScaledToZero = "ScaledToZero"
	componentStuck        = "Stuck"
	componentMissing      = "Missing"
	componentPaused       = "Paused"
	componentFailed       = "Failed"
	componentUnavailable  = "Unavailable"
)

// checkHealth returns the health of the workloads and Jobs of a GitLabCore or an add-on.
// It uses the same rules as the operator, so that the output agrees with the resource's conditions.
func (r *reader) checkHealth(ctx context.Context, kind string, owner releaseOwner) health.Report {
	facts := health.Facts{Now: r.query.Now}
	for _, live := range objectsOfRelease(r.workloads, kind, owner) {
		facts.Objects = append(facts.Objects, r.observeWorkload(ctx, live))
	}

	// Add the workloads that should exist and do not.
	for _, ref := range r.readInventory(ctx, kind, owner) {
		expected := health.Object{Ref: ref}
		exists := slices.ContainsFunc(facts.Objects, func(obj health.Object) bool { return obj.Ref == ref })
		if expected.IsWorkload() && !exists {
			facts.Objects = append(facts.Objects, expected)
		}
	}

	if facts.NeedsAutoscalers() {
		facts.Autoscalers = r.listAutoscalers(ctx, owner.GetNamespace())
	}

	return health.Judge(facts)
}

// observeWorkload collects the facts about a workload or Job. If the object is unfinished, observeWorkload reads
// its pods and saves their diagnosis, which later selects the command to suggest.
func (r *reader) observeWorkload(ctx context.Context, live *unstructured.Unstructured) health.Object {
	workload := health.Object{Ref: object.RefOf(live), Live: live}
	if !workload.Unfinished() {
		return workload
	}

	workload.Pods = readiness.OwnPods(live, r.listPods(ctx, live))
	workload.PodsKnown = len(workload.Pods) > 0

	diagnosis := r.diagnose(ctx, workload)
	r.diagnoses[workload.Ref] = diagnosis
	workload.Cause = diagnosis.Cause
	return workload
}

// listPods returns the pods that a workload or Job selects. It returns none if the selector is invalid or empty.
func (r *reader) listPods(ctx context.Context, workload *unstructured.Unstructured) []corev1.Pod {
	rawSelector, _, _ := unstructured.NestedMap(workload.Object, "spec", "selector")
	var labelSelector metav1.LabelSelector
	if err := runtime.DefaultUnstructuredConverter.FromUnstructured(rawSelector, &labelSelector); err != nil {
		return nil
	}

	selector, err := metav1.LabelSelectorAsSelector(&labelSelector)
	if err != nil || selector.Empty() {
		return nil
	}

	options := metav1.ListOptions{LabelSelector: selector.String()}
	pods := r.list(ctx, corev1.SchemeGroupVersion.WithResource("pods"), workload.GetNamespace(), options)
	return decodeItems[corev1.Pod](r, pods)
}

// diagnose finds out why a workload or Job is stuck. It lists events only if the pods do not show the cause.
func (r *reader) diagnose(ctx context.Context, workload health.Object) readiness.Diagnosis {
	listEvents := func(selector fields.Set) []corev1.Event {
		options := metav1.ListOptions{FieldSelector: selector.String(), Limit: readiness.MaxEvents}
		events := r.list(ctx, corev1.SchemeGroupVersion.WithResource("events"), workload.Ref.Namespace, options)
		return decodeItems[corev1.Event](r, events)
	}

	facts := readiness.PodFacts{Pods: workload.Pods, Now: r.query.Now, Events: listEvents}
	return facts.Diagnose(workload.Live)
}

// readInventory returns the objects that the operator has recorded for a release in its inventory ConfigMap.
// The inventory serves to find deleted workloads.
func (r *reader) readInventory(ctx context.Context, kind string, owner releaseOwner) []object.Ref {
	status := owner.GetReleaseStatus()
	if !r.allWorkloadsListed {
		return nil
	}

	// During an install or an upgrade, the inventory also lists objects that are not created yet or already pruned.
	if status.Version == "" || status.RanVersion() != status.Version {
		return nil
	}

	name := inventory.Name(object.ReleaseKey{Name: owner.GetName(), Kind: strings.ToLower(kind)})
	options := metav1.ListOptions{FieldSelector: fields.OneTermEqualSelector("metadata.name", name).String()}
	configMaps := r.list(ctx, corev1.SchemeGroupVersion.WithResource("configmaps"), owner.GetNamespace(), options)
	for _, configMap := range decodeItems[corev1.ConfigMap](r, configMaps) {
		if configMap.Name == name {
			return inventory.Parse(&configMap)
		}
	}

	return nil
}

// listAutoscalers returns the HorizontalPodAutoscalers and KEDA ScaledObjects of a namespace.
func (r *reader) listAutoscalers(ctx context.Context, namespace string) []*unstructured.Unstructured {
	var autoscalers []*unstructured.Unstructured
	for _, gvk := range object.AutoscalerKinds() {
		resource, _ := apimeta.UnsafeGuessKindToResource(gvk)
		for _, autoscaler := range r.list(ctx, resource, namespace, metav1.ListOptions{}) {
			autoscalers = append(autoscalers, &autoscaler)
		}
	}
	return autoscalers
}

// describeComponents returns the rows of the "Components" table. It leaves out the completed Jobs.
func describeComponents(report health.Report) []Component {
	var components []Component
	for _, row := range report {
		if row.IsJob() && row.State == health.Healthy {
			continue
		}

		component := Component{Kind: row.Ref.GVK.Kind, Name: row.Ref.Name, State: componentState(row)}
		if row.IsWorkload() && row.Live != nil {
			// Kubernetes omits these counts from the status when they are zero.
			component.Available, _, _ = unstructured.NestedInt64(row.Live.Object, "status", "availableReplicas")
			component.Updated, _, _ = unstructured.NestedInt64(row.Live.Object, "status", "updatedReplicas")
			component.Desired = readiness.Replicas(row.Live)
		}
		components = append(components, component)
	}
	return components
}

// componentState sums up the health of a workload or an unfinished Job in one word.
func componentState(row health.Row) string {
	switch {
	case row.State == health.Missing:
		return componentMissing
	case row.State == health.Failed:
		return componentFailed
	case row.State == health.InProgress && row.Stuck:
		return componentStuck
	case row.IsJob():
		return componentRunning
	case row.State != health.Healthy && readiness.Down(row.Live):
		return componentUnavailable
	case readiness.Paused(row.Live):
		return componentPaused
	case row.State == health.InProgress:
		return componentRollingOut
	case readiness.Replicas(row.Live) == 0:
		return componentScaledToZero
	default:
		return componentReady
	}
}
