package release

import (
	"context"
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/gitlab/health"
	"github.com/portcullis-operator/portcullis/internal/gitlab/inventory"
	"github.com/portcullis-operator/portcullis/internal/object"
)

// servedComponentsAfter returns the components that count as having served once the rendered objects are applied.
//
// A component that the apply adds is left out, until recordServedComponents has seen it with an available pod.
// In doubt, every component counts: if the inventory has no list yet, and if a workload may replace a removed one.
func servedComponentsAfter(live *corev1.ConfigMap, rendered []*unstructured.Unstructured) []string {
	renderedRefs := RefsOf(rendered)
	removesWorkload := slices.ContainsFunc(inventory.Parse(live), func(ref object.Ref) bool {
		return health.Object{Ref: ref}.IsWorkload() && !containsKindAndName(renderedRefs, ref)
	})

	served := inventory.ServedComponents(live)
	if len(served) > 0 && !removesWorkload {
		return served
	}

	for _, obj := range rendered {
		served = append(served, health.Object{Ref: object.RefOf(obj), Live: obj}.App())
	}
	return served
}

// markNeverServed marks the workloads whose component has never been seen with an available pod.
// It reads the inventory only if a workload has no such pod now.
func (r Reader) markNeverServed(ctx context.Context, inst Instance, objects []health.Object) {
	mayBeNew := func(obj health.Object) bool { return obj.App() != "" && !obj.HasAvailablePod() }
	if !slices.ContainsFunc(objects, mayBeNew) {
		return
	}

	live, err := r.readInventory(ctx, inst.Owner.Release)
	if err != nil || isForeign(live, inst.Owner.Release) {
		return // In doubt, every component has served, so that no outage goes unreported.
	}

	served := inventory.ServedComponents(live)
	if len(served) == 0 {
		return
	}

	for i, obj := range objects {
		objects[i].NeverServed = mayBeNew(obj) && !slices.Contains(served, obj.App())
	}
}

// recordServedComponents adds the components that have an available pod to the list in the inventory.
// It never starts that list, which would then lack the components that have served and are down now.
func (e *Engine) recordServedComponents(ctx context.Context, inst Instance, report health.Report) error {
	var available []string
	for _, row := range report {
		if row.App() != "" && row.HasAvailablePod() {
			available = append(available, row.App())
		}
	}
	if len(available) == 0 {
		return nil
	}

	live, err := e.Reader().readInventory(ctx, inst.Owner.Release)
	if err != nil {
		return err
	}
	if isForeign(live, inst.Owner.Release) || len(inventory.ServedComponents(live)) == 0 {
		return nil
	}

	desired := live.DeepCopy()
	inventory.AddServedComponents(desired.Data, available)
	if maps.Equal(live.Data, desired.Data) {
		return nil
	}

	return e.WriteRecord(ctx, inst.Owner.Release, live, desired)
}
