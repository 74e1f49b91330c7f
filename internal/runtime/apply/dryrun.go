package apply

import (
	"context"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/structured-merge-diff/v6/fieldpath"

	"github.com/portcullis-operator/portcullis/internal/object"
)

// DryRun asks the API server whether it would accept an Apply of the objects, and changes nothing.
func (e *Engine) DryRun(
	ctx context.Context,
	owner Owner,
	objects []*unstructured.Unstructured,
	opts Options,
) ChangeSet {
	return e.dry().Apply(ctx, owner, objects, opts)
}

// DryPrune returns the result that a Prune would have if every deletion succeeded. It only reads.
func (e *Engine) DryPrune(ctx context.Context, owner Owner, keep []object.Ref, kinds []string) PruneResult {
	return e.dry().Prune(ctx, owner, keep, kinds)
}

func (e *Engine) dry() *Engine {
	return &Engine{Client: client.NewDryRunClient(e.Client), Manager: e.Manager, dryRun: true}
}

// withLiveStrategy is for a dry run, which cannot take over the defaulted settings of a strategy first.
func withLiveStrategy(sent, live *unstructured.Unstructured) {
	if field, stale := staleStrategy(sent, live); stale {
		_ = unstructured.SetNestedField(
			sent.Object,
			"RollingUpdate",
			"spec",
			field,
			"type",
		) // staleStrategy has read that field.
	}
}

// passesAfterTakeover reports whether a dry run was refused only for fields of other writers, which
// a real apply takes over and removes.
func (e *Engine) passesAfterTakeover(
	ctx context.Context,
	desired, live *unstructured.Unstructured,
	refusal error,
) bool {
	if live == nil || classify(refusal) != Refused || len(conflictingFields(refusal)) == 0 {
		return false
	}
	if e.takeOverConflicts(ctx, desired, live, refusal) {
		return true
	}
	entries, _ := inherited(live, desired, e.Manager, fieldpath.NewSet())
	inherits := entries != nil || len(live.GetManagedFields()) == 0
	return inherits && e.validAlone(ctx, desired)
}
