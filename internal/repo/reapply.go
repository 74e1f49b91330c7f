package repo

import (
	"context"
	"fmt"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/repo/build"
)

// Reapply returns a snapshot of one resource and all that it applies, built from the files of this
// snapshot. The resource may be that of another revision. It refers to the held documents first,
// and then to those of this snapshot. Calls must not overlap.
func (r *Snapshot) Reapply(ctx context.Context, resource build.Resource, held []*Document) (*Snapshot, error) {
	return r.reapply(ctx, resource, held, nil)
}

// HasReapplied reports whether the resource given to Reapply is among the objects that it applies.
func (r *Snapshot) HasReapplied() bool { return r.built.HasReapplied }

func (r *Snapshot) reapply(
	ctx context.Context,
	resource build.Resource,
	held []*Document,
	rendered []build.Rendered,
) (*Snapshot, error) {
	objects := make([]map[string]any, len(held))
	for i, d := range held {
		objects[i] = d.Object
	}

	built, err := r.built.Reapply(ctx, resource, objects, rendered)
	if err != nil {
		return nil, fmt.Errorf("build a resource from another revision: %w", err)
	}

	out := &Snapshot{
		Location:    r.Location,
		Files:       r.Files,
		secrets:     r.secrets,
		options:     r.options,
		consumed:    built.Consumed,
		sources:     r.sources,
		appliers:    r.appliers,
		built:       built,
		helms:       r.helms,
		controller:  r.controller,
		terraformed: r.terraformed,
	}
	out.reload = func(ctx context.Context, next Options) (*Snapshot, error) {
		return r.reapply(ctx, resource, held, next.rendered)
	}
	out.Documents = out.builtDocuments(built)
	out.addRefused(built)
	out.skipLocked()
	out.indexApplications()
	out.index()
	out.generators = r.generators
	heldByName := store{}
	for _, d := range held {
		heldByName.add(d)
	}

	for name, c := range out.clusters {
		around := r.Cluster(name)
		c.shared = slices.Concat([]store{heldByName}, c.shared, []store{around.own}, around.shared)
	}

	return out, nil
}
