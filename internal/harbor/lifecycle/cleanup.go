package lifecycle

import "context"

// Cleaner is an adapter whose deleted objects can leave something behind in Harbor.
type Cleaner[R any] interface {
	// CleanUp finishes the deletion of an object that is already gone. It is not called for Orphan.
	CleanUp(ctx context.Context, want R) error
}

// cleanUp finishes a deletion that was interrupted after the object itself was deleted.
func (r *Reconciler[P, R]) cleanUp(ctx context.Context, p *pass[P, R]) error {
	cleaner, ok := p.adapter.(Cleaner[R])
	if !ok || r.keeps(p) {
		return nil
	}

	return cleaner.CleanUp(ctx, p.want)
}
