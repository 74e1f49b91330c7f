package plan

import (
	"context"
	"errors"
	"fmt"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
)

// The plan of a resource can depend on the resources before it, for example if two name the same object. So the
// resources are planned in order. To wait less for Harbor, the reconcilers of a batch first run concurrently. Those
// results are discarded, but Harbor's answers stay in the client's cache.

// maxBatchSize is large enough to keep Harbor busy, and small enough for the answers to fit into the cache.
const maxBatchSize = 200

// errUnavailable stops a prefetch, so that a failing Harbor does not get each request twice.
var errUnavailable = errors.New("harbor is unavailable")

// splitIntoBatches divides the sorted keys. A batch has a single rank, because the requests of a resource contain
// the IDs of the resources that it refers to.
func (p *planner) splitIntoBatches(keys []resourceKey) [][]resourceKey {
	var batches [][]resourceKey
	start := 0
	for end := 1; end <= len(keys); end++ {
		isLastOfRank := end == len(keys) || p.reconcileRank(keys[end]) != p.reconcileRank(keys[start])
		if isLastOfRank || end-start == maxBatchSize {
			batches = append(batches, keys[start:end])
			start = end
		}
	}
	return batches
}

// planBatch fills in the entries of a batch. It fails if Harbor has stopped answering.
func (p *planner) planBatch(ctx context.Context, batch []resourceKey) error {
	if len(batch) > 1 {
		p.Harbor.Prefetch(ctx, len(batch), func(ctx context.Context, i int) error { return p.prefetch(ctx, batch[i]) })
	}

	for _, key := range batch {
		entry := p.entries[key]
		if err := errors.Join(p.reconcile(ctx, key, entry), ctx.Err()); err != nil {
			return fmt.Errorf("plan %s: %w", entry.title(), err)
		}
		if err := p.Harbor.Err(); err != nil {
			return fmt.Errorf("%s is unavailable, so there is no plan: %w", p.URL, err)
		}

		if p.Progress != nil {
			p.Progress(len(p.entries))
		}
	}

	return nil
}

// prefetch makes the requests that the reconcile of a resource will probably make.
func (p *planner) prefetch(ctx context.Context, key resourceKey) error {
	if !p.needsReconcile(key) {
		return nil
	}
	if _, isForeign := p.findOtherHarbor(p.cluster.objects[key]); isForeign {
		return nil
	}

	planned := p.runReconciler(ctx, key)
	if wait, _ := planned.Outcome.(outcome.Wait); wait.Reason == v1alpha1.ReasonHarborUnavailable {
		return errUnavailable
	}
	return nil
}
