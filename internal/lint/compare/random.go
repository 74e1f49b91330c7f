package compare

import (
	"context"
	"reflect"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/deploy/helm"
	"github.com/portcullis-operator/portcullis/internal/kube/diff"
)

// findRandom renders a changed release as it would be at a later time, to learn what differs without any change.
func (r *release) findRandom(ctx context.Context) {
	if r.same || r.Rendered == nil || !r.Rendered.Volatile && r.Check.Moment.Revision == 0 {
		return
	}
	later := *r.Release
	later.Check.Moment = r.Check.Moment.Next()
	rendered, err := later.Rerender(ctx, r.Chart, r.Effective)
	if err != nil {
		return // Everything then counts as a real change.
	}
	r.matchRender(r.nodesOf(rendered), func(n, second *node) {
		if n.id != second.id {
			n.id.name, n.role = randomName(n.id.name, second.id.name), hook // It is never updated, only replaced.
		}
		if !reflect.DeepEqual(n.Object, second.Object) {
			n.again = second.Object
		}
	}, func(*node) bool { return true })
}

// matchRender links the objects of the release with those of another render. Those that may have a random name match by its stem,
// or else in their order.
func (r *release) matchRender(others []*node, link func(own, other *node), mayBeRandom func(own *node) bool) {
	kind := func(n *node) string { return n.id.kind + "/" + n.annotation(helm.AnnotationHook) }
	exact := func(n *node) string { return n.id.kind + "/" + n.id.namespace + "/" + n.id.name }
	ifRandom := func(key func(*node) string) func(*node) string {
		return func(n *node) string {
			if slices.Contains(r.objects, n) && !mayBeRandom(n) {
				return ""
			}
			return key(n)
		}
	}
	match(r.objects, others, link, func(n *node) string { return kind(n) + exact(n) }, exact,
		ifRandom(func(n *node) string { return kind(n) + "/" + stem(n.GetName()) }), ifRandom(kind))
}

// namedPerRender reports whether the name of an object holds randomness, the time or the revision of its release.
func (n *node) namedPerRender() bool { return n.GetName() != "" && n.id.name != n.GetName() }

// randomName returns what two names of one object have in common.
func randomName(first, second string) string {
	parts, others := strings.Split(first, "-"), strings.Split(second, "-")
	if len(parts) != len(others) || len(parts) > 1 && stem(first) == stem(second) {
		return stem(first) + diff.Random
	}
	for i, part := range parts {
		if part != others[i] {
			parts[i] = diff.Random
		}
	}
	return strings.Join(parts, "-")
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
