package changechecks

import (
	"context"
	"fmt"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/crosscheck"
	"github.com/portcullis-operator/portcullis/internal/kube/diff"
	"github.com/portcullis-operator/portcullis/internal/kube/object"
	"github.com/portcullis-operator/portcullis/internal/kube/references"
	"github.com/portcullis-operator/portcullis/internal/lint/compare"
	"github.com/portcullis-operator/portcullis/internal/repo/build"
)

// writtenReference is a change that makes an object need others which it did not need before.
type writtenReference struct {
	*compare.Change
	needs []object.ID
}

func newNeeds(table *references.Table, ch *compare.Change) []object.ID {
	if ch.After == nil || !isApplied(ch.After) {
		return nil
	}
	var old []references.Need
	if ch.Before != nil {
		old = table.Needs(ch.Before.Unstructured, ch.Before.ID.Namespace)
	}
	var out []object.ID
	for _, need := range table.Needs(ch.After.Unstructured, ch.After.ID.Namespace) {
		if !slices.ContainsFunc(old, func(other references.Need) bool { return other.ID == need.ID }) {
			out = append(out, need.ID)
		}
	}
	return out
}

// similarNames reports the references that the change writes to a missing object, beside an unused one with a similar name. For an
// old reference that says nothing: the cluster has been running with it.
func (p *placeChange) similarNames(ctx context.Context, c *compare.Comparison) []Finding {
	var out []Finding
	for _, written := range p.written {
		n := written.After
		for _, problem := range p.after.Check(n.Unstructured) {
			similar := problem.Unproven && problem.Other != nil
			if !similar || !slices.Contains(written.needs, problem.Missing) || p.loser(problem.Missing) != nil || p.mayBeInGap(c, n, problem.Missing) {
				continue
			}
			f := harm(n, written.editOf(ctx, c, problem), finding.Fault{
				Severity: finding.Warning, Code: problem.Code, Object: finding.Object{Field: problem.Subject}, Remedy: problem.Remedy,
				Message: fmt.Sprintf("%s of %s %s", problem.Path, n, problem.Rule),
			}, "")
			f.Covers = []field{{n, problem.Path}}
			out = append(out, f)
		}
	}
	return out
}

// editOf returns where the name of a missing object is written.
func (w writtenReference) editOf(ctx context.Context, c *compare.Comparison, problem crosscheck.Problem) compare.Edit {
	if w.After.Release == nil {
		return compare.EditAt(w.After.Entry.Document.At(problem.Path), false)
	}
	edit := diff.Field{Path: problem.Path, After: problem.Missing.Name}
	if i := slices.IndexFunc(w.Fields, func(f diff.Field) bool { return f.After == edit.After }); i >= 0 {
		edit = w.Fields[i]
	}
	return c.Causes(ctx, w.Change, &edit)[0]
}

// mayBeInGap reports whether a part of an object's cluster that is not known, and that the change leaves alone, could provide another.
func (p *placeChange) mayBeInGap(c *compare.Comparison, n *compare.Node, id object.ID) bool {
	unbuilt := slices.ContainsFunc(c.Head.Snapshot.Gaps(), func(g build.Gap) bool { return g.Cluster == n.Entry.Cluster })
	return unbuilt || p.unchangedGaps.Hiding(id, references.Similar) != nil
}
