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

// markRandomOutput finds the parts of a changed release that differ in every render, such as generated passwords and
// timestamps, so that they do not count as changes. It renders the release once more, as at a later time, and stores
// each object that differs in Node.SecondRender.
func (r *ReleaseNode) markRandomOutput(ctx context.Context) {
	if r.HasSameInputs || r.Rendered == nil {
		return
	}

	// An install varies only with randomness or the clock. An upgrade can also vary with .Release.Revision.
	if !r.Rendered.Volatile && !r.isRenderedAsUpgrade() {
		return
	}

	later := *r.Release
	later.Check.Moment = r.Check.Moment.Next()
	rendered, err := later.Rerender(ctx, r.Chart, r.Effective)
	if err != nil {
		return // Every difference then counts as a real change.
	}

	anyObject := func(*Node) bool { return true }
	r.matchRender(r.nodesOf(rendered), recordSecondRender, anyObject)
}

// recordSecondRender stores on a node how its second render differs.
func recordSecondRender(n, second *Node) {
	if n.ID != second.ID {
		n.ID.Name = maskRandomName(n.ID.Name, second.ID.Name)
		n.Role = deploy.Hook // Like a hook, the object is never updated, only replaced.
	}

	if !reflect.DeepEqual(n.Object, second.Object) {
		n.SecondRender = second.Object
	}
}

// matchRender calls link for each object of the release and the same object of another render. Objects match by name.
// An object that may have a random name can also match by the stem of its name, or else by its order within its kind.
func (r *ReleaseNode) matchRender(others []*Node, link func(own, other *Node), mayHaveRandomName func(own *Node) bool) {
	byID := func(n *Node) string { return string(n.Kind) + "/" + n.ID.String() }
	byHookAndID := func(n *Node) string { return kindAndHook(n) + byID(n) }

	// The empty key matches no object of the other render.
	hasFixedName := func(n *Node) bool { return slices.Contains(r.Objects, n) && !mayHaveRandomName(n) }
	byStem := func(n *Node) string {
		if hasFixedName(n) {
			return ""
		}
		return kindAndHook(n) + "/" + nameStem(n.GetName())
	}
	byKind := func(n *Node) string {
		if hasFixedName(n) {
			return ""
		}
		return kindAndHook(n)
	}

	matchByKeys(r.Objects, others, link, byHookAndID, byID, byStem, byKind)
}

func kindAndHook(n *Node) string {
	return string(n.Kind) + "/" + deploy.Annotation(n.Unstructured, helm.AnnotationHook)
}

// HasVolatileName reports whether the object's name contains a random part, the time or the revision of its release.
func (n *Node) HasVolatileName() bool { return n.GetName() != "" && n.ID.Name != n.GetName() }

// maskRandomName returns a stable name for an object that has different names in two renders.
// For example, migrate-x7k2p and migrate-b9qfz give "migrate-[random]".
func maskRandomName(first, second string) string {
	firstParts := strings.Split(first, "-")
	secondParts := strings.Split(second, "-")

	hasSameStem := len(firstParts) > 1 && nameStem(first) == nameStem(second)
	if hasSameStem || len(firstParts) != len(secondParts) {
		return nameStem(first) + diff.Random
	}

	for i, part := range firstParts {
		if part != secondParts[i] {
			firstParts[i] = diff.Random
		}
	}

	return strings.Join(firstParts, "-")
}

// nameStem removes the last part of a name and any digits before it. Both migrate-x7k2p and migrate-2026-01-31 have the
// stem "migrate-".
func nameStem(name string) string {
	withoutLastPart := name[:strings.LastIndex(name, "-")+1]

	return strings.TrimRight(withoutLastPart, "-0123456789") + "-"
}

// withoutRandomOutput returns the content of the object, with "[random]" in place of each random value or line.
func (n *Node) withoutRandomOutput() map[string]any {
	if n.SecondRender == nil {
		return n.Object
	}

	return diff.MaskRandomValues(n.Object, n.SecondRender)
}

// ChangeOf compares a head object with the same object in the base, and sets random output apart from real changes.
func ChangeOf(after *Node) *Change {
	before := after.InOtherRevision
	if before == nil {
		return &Change{After: after}
	}

	allFields := diff.Fields(before.Object, after.Object)
	if before.SecondRender == nil && after.SecondRender == nil {
		return &Change{Before: before, After: after, Fields: allFields}
	}

	fields := diff.Fields(before.withoutRandomOutput(), after.withoutRandomOutput())

	// A timestamp can be equal in two renders by chance. So a real change must show between every pair of renders.
	for _, oldRender := range before.renders() {
		for _, newRender := range after.renders() {
			differing := diff.Fields(oldRender, newRender)
			fields = slices.DeleteFunc(fields, func(f diff.Field) bool { return !diff.Touches(differing, f.Name) })
		}
	}

	return &Change{Before: before, After: after, Fields: fields, Random: max(0, len(allFields)-len(fields))}
}

// renders returns the content of the object in each of its distinct renders.
func (n *Node) renders() []map[string]any {
	if n.SecondRender == nil {
		return []map[string]any{n.Object}
	}

	return []map[string]any{n.Object, n.SecondRender}
}
