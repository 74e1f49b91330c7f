package release

import (
	"context"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
)

// CheckWorkloads says whether workloads are rolled out. Those that were and have not changed since are not read again: their
// versions come from the metadata cache, so a resource at rest costs the API server nothing.
func (e *Engine) CheckWorkloads(ctx context.Context, owner types.UID, workloads []object.Ref) Rollout {
	seen := versions(ctx, e.Metadata, workloads)
	if seen != nil && e.Memory.rests(owner, seen) {
		return Rollout{Available: outcome.Continue{}, Jobs: outcome.Continue{}}
	}
	rollout := e.Readiness(ctx, workloads).serving()
	if seen != nil && rollout.done() {
		// The versions were taken before the workloads were read: one that moved in between is read again.
		e.Memory.rest(owner, seen)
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

// rests reports whether the workloads are as they were when they were last seen rolled out.
func (m *Memory) rests(owner types.UID, seen map[object.Ref]string) bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	known := m.owners[owner]
	if known == nil || known.ready == nil || len(known.ready) != len(seen) {
		return false
	}
	for ref, version := range seen {
		if known.ready[ref] != version {
			return false
		}
	}
	return true
}

// rest records the workloads as rolled out.
func (m *Memory) rest(owner types.UID, seen map[object.Ref]string) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if known := m.owners[owner]; known != nil {
		known.ready = seen
	}
}
