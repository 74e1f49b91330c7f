package release

import (
	"context"
	"maps"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
)

// CheckWorkloads says whether workloads are rolled out. Those that were and have not changed since are not read again: their
// versions come from the metadata cache, so a resource at rest costs the API server nothing.
func (r Reader) CheckWorkloads(ctx context.Context, owner types.UID, workloads []object.Ref) Rollout {
	seen := versions(ctx, r.metadata, workloads)
	if ready := r.memory.recall(owner).ready; seen != nil && ready != nil && maps.Equal(ready, seen) {
		return Rollout{Available: outcome.Continue{}, Jobs: outcome.Continue{}}
	}
	rollout := r.Readiness(ctx, workloads).serving()
	if seen != nil && rollout.done() {
		// The versions were taken before the workloads were read: one that moved in between is read again.
		r.memory.update(owner, func(known *remembered) { known.ready = seen })
	}
	return rollout
}

// versions returns the resource version of each workload, or nil when one is not cached.
func versions(ctx context.Context, metadata client.Reader, workloads []object.Ref) map[object.Ref]string {
	if metadata == nil {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, lookTimeout)
	defer cancel()
	out := make(map[object.Ref]string, len(workloads))
	for _, ref := range workloads {
		live := &metav1.PartialObjectMetadata{}
		live.SetGroupVersionKind(ref.GVK)
		if err := metadata.Get(ctx, client.ObjectKey{Namespace: ref.Namespace, Name: ref.Name}, live); err != nil {
			return nil
		}
		out[ref] = live.ResourceVersion
	}
	return out
}

// RememberedWorkloads returns the workloads and Jobs that this process applied last. It reports false if it has applied nothing.
func (r Reader) RememberedWorkloads(inst Instance) ([]object.Ref, bool) {
	known := r.memory.recall(inst.UID())
	return known.workloads, known.digest != ""
}
