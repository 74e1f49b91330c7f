package changechecks

import (
	"context"
	"fmt"
	"reflect"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/crosscheck"
	"github.com/portcullis-operator/portcullis/internal/kube/diff"
	"github.com/portcullis-operator/portcullis/internal/kube/references"
	"github.com/portcullis-operator/portcullis/internal/lint/compare"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// writtenReference is a change that makes an object need others which it did not need before.
type writtenReference struct {
	*compare.Change
	needs []object.ID
}

func newNeeds(table *references.Table, ch *compare.Change) []object.ID {
	if ch.After == nil || !ch.After.MayBeApplied() {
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

// writtenReferences reports the references that the change writes to a missing object: in place of
// one that resolved, or beside an unused object with a similar name. For an old reference such a
// name says nothing: the cluster has been running with it.
func (p *placeChange) writtenReferences(ctx context.Context, c *compare.Comparison) []Finding {
	var out []Finding
	for _, written := range p.written {
		n := written.After
		for _, problem := range p.after.Check(n.Unstructured) {
			id := problem.Missing
			if !problem.Unproven || !slices.Contains(written.needs, id) {
				continue
			}

			former, retargeted := p.retargeted(n, p.needs, id)
			if cause, _ := p.changeRemovingTarget(n, p.needs, id); cause != nil || (!retargeted && problem.Other == nil) {
				continue
			}
			if p.releaseNeeded(n.Release, id) || isPrepared(n.Release, id) {
				continue
			}
			if problem.RemedyText() == "" {
				problem.Remedy = retargetRemedy(former)
			}

			out = append(out, p.unlessInGap(ctx, c, written.Change, problem)...)
		}
	}

	return out
}

// releaseNeeded reports whether a release referred to an object before, as a Job does whose name
// has a hash of the values.
func (p *placeChange) releaseNeeded(r *compare.ReleaseNode, id object.ID) bool {
	return r != nil && r.InOtherRevision != nil && slices.ContainsFunc(r.InOtherRevision.Objects, func(old *compare.Node) bool {
		return old.MayBeApplied() &&
			slices.ContainsFunc(p.table.Needs(old.Unstructured, old.ID.Namespace), func(need references.Need) bool {
				return need.ID == id
			})
	})
}

// isPrepared reports whether the operator's own default names an object, which an administrator
// creates as the manual says.
func isPrepared(r *compare.ReleaseNode, id object.ID) bool {
	return r != nil && slices.ContainsFunc(r.Effective.Leaves(), func(leaf values.Leaf) bool {
		return leaf.Origin.Source == values.SourceOperatorDefault && leaf.Value == any(id.Name)
	})
}

// retargetedPorts reports the Services that the change adds with, or points at, a port which their
// pods do not declare, where only the change is evidence.
func (p *placeChange) retargetedPorts(ctx context.Context, c *compare.Comparison) []Finding {
	var out []Finding
	for _, ch := range p.addedServices {
		for _, problem := range p.after.Check(ch.After.Unstructured) {
			if problem.Unproven && problem.Missing.Name == "" && ch.After.Release == nil {
				out = append(out, writtenProblem(ctx, c, ch, problem, ch.After.ValueAt(problem.Path...)))
			}
		}
	}

	for _, ch := range p.left {
		n := ch.After
		if n == nil || n.Kind != "Service" {
			continue
		}

		old := p.before.Check(ch.Before.Unstructured)
		problems := p.after.Check(n.Unstructured)
		// Pods that go on taking traffic on one undeclared port do not declare what they listen on.
		declaresLittle := slices.ContainsFunc(old, func(o crosscheck.Problem) bool {
			return o.Unproven && hasSubject(problems, o.Subject)
		})
		for _, problem := range problems {
			isOld := hasSubject(old, problem.Subject) || (declaresLittle && problem.Unproven && !problem.IsUnusedSidePort)
			target := n.ValueAt(problem.Path...)
			causedByPods := p.changes[problem.Other] != nil &&
				reflect.DeepEqual(target, ch.Before.ValueAt(problem.Path...))
			weak := problem.Unproven || (problem.IsUnusedSidePort && n.Release != nil)
			if weak && problem.Missing.Name == "" && !isOld && !causedByPods {
				out = append(out, writtenProblem(ctx, c, ch, problem, target))
			}
		}
	}

	return out
}

func hasSubject(problems []crosscheck.Problem, subject string) bool {
	return slices.ContainsFunc(problems, func(problem crosscheck.Problem) bool { return problem.Subject == subject })
}

// writtenProblem returns the finding of a problem that a change writes into an object as a value.
func writtenProblem(
	ctx context.Context,
	c *compare.Comparison,
	ch *compare.Change,
	problem crosscheck.Problem,
	value any,
) Finding {
	n := ch.After
	f := objectFinding(n, editOf(ctx, c, ch, diff.Field{Path: problem.Path, After: value}), finding.Fault{
		Severity: finding.Warning,
		Code:     problem.Code,
		Object:   finding.Object{Field: problem.Subject},
		Remedy:   problem.Remedy,
		Fixes:    problem.Fixes,
		Message:  fmt.Sprintf("%s of %s %s", problem.Path, n, problem.Rule),
	}, compare.Certainty{})
	f.Covers = []field{{n, problem.Path}}
	return f
}

// editOf returns where the new value of a field is written.
func editOf(ctx context.Context, c *compare.Comparison, ch *compare.Change, edit diff.Field) compare.Edit {
	if ch.After.Release == nil {
		return compare.EditAt(ch.After.Entry.Document.PositionAt(edit.Path), false)
	}
	i := slices.IndexFunc(ch.Fields, func(f diff.Field) bool { return reflect.DeepEqual(f.After, edit.After) })
	if i >= 0 {
		edit = ch.Fields[i]
	}
	return c.CausingEdits(ctx, ch, &edit)[0]
}
