package compare

import (
	"context"
	"reflect"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/deploy/helm"
	"github.com/portcullis-operator/portcullis/internal/kube/diff"
)

// findRandom renders a changed release as it would be at a later time, to learn what differs without any change.
func (r *ReleaseNode) findRandom(ctx context.Context) {
	if r.HasSameInputs || r.Rendered == nil {
		return
	}
	if !r.Rendered.Volatile && r.Check.Moment.Revision == 0 {
		return
	}

	later := *r.Release
	later.Check.Moment = r.Check.Moment.Next()
	rendered, err := later.Rerender(ctx, r.Chart, r.Effective)
	if err != nil {
		return // Everything then counts as a real change.
	}

	r.matchRender(r.nodesOf(rendered), func(n, second *Node) {
		if n.ID != second.ID {
			n.ID.Name = randomName(n.ID.Name, second.ID.Name)
			n.Role = deploy.Hook // It is never updated, only replaced.
		}
		if !reflect.DeepEqual(n.Object, second.Object) {
			n.SecondRender = second.Object
		}
	}, func(*Node) bool { return true })
}

// matchRender links the objects of the release with those of another render. Those that may have a
// random name match by its stem, or else in their order.
func (r *ReleaseNode) matchRender(others []*Node, link func(own, other *Node), mayBeRandom func(own *Node) bool) {
	kind := func(n *Node) string {
		return string(n.Kind) + "/" + deploy.Annotation(n.Unstructured, helm.AnnotationHook)
	}
	exact := func(n *Node) string { return string(n.Kind) + "/" + n.ID.String() }
	ifRandom := func(key func(*Node) string) func(*Node) string {
		return func(n *Node) string {
			if slices.Contains(r.Objects, n) && !mayBeRandom(n) {
				return ""
			}
			return key(n)
		}
	}
	match(r.Objects, others, link, func(n *Node) string { return kind(n) + exact(n) }, exact,
		ifRandom(func(n *Node) string { return kind(n) + "/" + stem(n.GetName()) }), ifRandom(kind))
}

// HasVolatileName reports whether the name of an object holds randomness, the time or the revision of its release.
func (n *Node) HasVolatileName() bool { return n.GetName() != "" && n.ID.Name != n.GetName() }

// randomName returns what two names of one object have in common.
func randomName(first, second string) string {
	parts := strings.Split(first, "-")
	others := strings.Split(second, "-")
	sameStem := len(parts) > 1 && stem(first) == stem(second)
	if sameStem || len(parts) != len(others) {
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

// withoutRandomOutput returns the object with a placeholder for its random output.
func (n *Node) withoutRandomOutput() map[string]any {
	if n.SecondRender == nil {
		return n.Object
	}
	return diff.MaskRandomValues(n.Object, n.SecondRender)
}

// ChangeOf compares an object of the new revision with its counterpart.
func ChangeOf(n *Node) *Change {
	ch := &Change{Before: n.InOtherRevision, After: n}
	if n.InOtherRevision == nil {
		return ch
	}

	ch.Fields = diff.Fields(n.InOtherRevision.Object, n.Object)
	if n.SecondRender == nil && n.InOtherRevision.SecondRender == nil {
		return ch
	}

	all := len(ch.Fields)
	ch.Fields = diff.Fields(n.InOtherRevision.withoutRandomOutput(), n.withoutRandomOutput())
	// A timestamp can be the same in two renders, so a real change must show between any render of each side.
	for _, before := range []map[string]any{n.InOtherRevision.Object, n.InOtherRevision.SecondRender} {
		for _, after := range []map[string]any{n.Object, n.SecondRender} {
			if before != nil && after != nil {
				seen := diff.Fields(before, after)
				ch.Fields = slices.DeleteFunc(ch.Fields, func(f diff.Field) bool { return !diff.Touches(seen, f.Name) })
			}
		}
	}

	ch.Random = max(0, all-len(ch.Fields))
	return ch
}
