package compare

import (
	"context"
	"reflect"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/kube/diff"
)

// findRandom renders a changed release a second time, to learn what differs without any change.
func (r *release) findRandom(ctx context.Context) {
	if r.same || r.Rendered == nil {
		return
	}
	rendered, err := r.Rerender(ctx, r.Chart, r.Effective)
	if err != nil {
		return // Everything then counts as a real change.
	}
	r.matchRender(r.nodesOf(rendered), func(n, second *node) {
		if n.id != second.id {
			n.id.name, n.role = stem(n.id.name)+diff.Random, hook // It is never updated, only replaced.
		}
		if !reflect.DeepEqual(n.Object, second.Object) {
			n.again = second.Object
		}
	}, func(*node) bool { return true })
}

// matchRender links the objects of the release with those of another render. Those that may have a random name match by its stem.
func (r *release) matchRender(others []*node, link func(own, other *node), randomName func(own *node) bool) {
	exact := func(n *node) string { return n.id.kind + "/" + n.id.namespace + "/" + n.id.name }
	match(r.objects, others, link, exact, func(n *node) string {
		if slices.Contains(r.objects, n) && !randomName(n) {
			return ""
		}
		return n.id.kind + "/" + stem(n.GetName())
	})
}

// stem returns a name without its last part and without a trailing timestamp.
func stem(name string) string {
	return strings.TrimRight(name[:strings.LastIndex(name, "-")+1], "-0123456789") + "-"
}

// stable returns the object with a placeholder for its random output.
func (n *node) stable() map[string]any {
	if n.again == nil {
		return n.Object
	}
	return diff.Stable(n.Object, n.again)
}

// changeOf compares an object of the new revision with its twin.
func changeOf(n *node) *change {
	ch := &change{before: n.twin, after: n}
	if n.twin == nil {
		return ch
	}
	ch.fields = diff.Fields(n.twin.Object, n.Object)
	if n.again == nil && n.twin.again == nil {
		return ch
	}
	all := len(ch.fields)
	ch.fields = diff.Fields(n.twin.stable(), n.stable())
	// A timestamp can be the same in two renders, so a real change must show between any render of each side.
	for _, before := range []map[string]any{n.twin.Object, n.twin.again} {
		for _, after := range []map[string]any{n.Object, n.again} {
			if before != nil && after != nil {
				seen := diff.Fields(before, after)
				ch.fields = slices.DeleteFunc(ch.fields, func(f diff.Field) bool { return !diff.Touches(seen, f.Name) })
			}
		}
	}
	ch.random = max(0, all-len(ch.fields))
	return ch
}
