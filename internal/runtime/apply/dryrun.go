package apply

import (
	"context"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/structured-merge-diff/v6/fieldpath"

	"github.com/portcullis-operator/portcullis/internal/object"
)

// DryRun asks the API server whether it would accept an Apply of the objects. It changes nothing in the cluster.
func (e *Engine) DryRun(
	ctx context.Context,
	owner Owner,
	objects []*unstructured.Unstructured,
	opts Options,
) ChangeSet {
	return e.dryRunEngine().Apply(ctx, owner, objects, opts)
}

// DryPrune returns the result that a Prune would have if every deletion succeeded. It only reads from the cluster.
func (e *Engine) DryPrune(ctx context.Context, owner Owner, keep []object.Ref, kinds []string) PruneResult {
	return e.dryRunEngine().Prune(ctx, owner, keep, kinds)
}

// dryRunEngine returns an Engine whose writes the API server validates but does not store.
//
// A real apply can take two writes: the first takes over fields from other field managers, and the second removes
// those fields. A dry run loses the first write, so the functions below keep it from reporting a false refusal.
func (e *Engine) dryRunEngine() *Engine {
	return &Engine{Client: client.NewDryRunClient(e.Client), Manager: e.Manager, dryRun: true}
}

// withLiveStrategy keeps the RollingUpdate strategy in the dry run of a workload that changes to Recreate or OnDelete.
// The API server would refuse the new type next to the live rollingUpdate settings, which a real apply removes.
func withLiveStrategy(desired, live *unstructured.Unstructured) {
	if !hasStaleRollingUpdate(desired, live) {
		return
	}

	// This cannot fail, because hasStaleRollingUpdate has just read the same field.
	_ = unstructured.SetNestedField(desired.Object, "RollingUpdate", "spec", strategyField(desired), "type")
}

// passesAfterTakeover reports whether a real apply would succeed although its dry run was refused. That is the case
// if the object only conflicts with fields of other managers that the real apply takes over and removes.
func (e *Engine) passesAfterTakeover(
	ctx context.Context,
	desired, live *unstructured.Unstructured,
	refusal error,
) bool {
	if live == nil || classify(refusal) != Refused || len(conflictingFields(refusal)) == 0 {
		return false
	}

	// A real apply takes over the manual edits that conflict with the chart.
	if e.takeOverConflicts(ctx, desired, live, refusal) {
		return true
	}

	// It also inherits the fields of Helm or a restore tool. An encoding error is left for the real apply to report.
	newManagedFields, _ := transferManagedFields(live, desired, e.Manager, fieldpath.NewSet())
	inheritsFields := newManagedFields != nil || len(live.GetManagedFields()) == 0
	return inheritsFields && e.validAlone(ctx, desired)
}
