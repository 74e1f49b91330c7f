package lifecycle

import "context"

// Cleaner is an Adapter whose deleted objects can leave data behind in Harbor. For example, Harbor before 2.14
// leaves the id of a deleted retention policy in the project's metadata.
type Cleaner[R any] interface {
	// CleanUp removes the leftovers of an object that no longer exists.
	// It is not called if the deletion policy is Orphan.
	CleanUp(ctx context.Context, want R) error
}

// cleanUp finishes a deletion that was interrupted after the object itself was deleted.
// It does nothing if the object was meant to stay in Harbor.
func (r *Reconciler[P, R]) cleanUp(ctx context.Context, p *pass[P, R]) error {
	cleaner, ok := p.adapter.(Cleaner[R])
	if !ok || r.keeps(p) {
		return nil
	}

	return cleaner.CleanUp(ctx, p.want)
}
