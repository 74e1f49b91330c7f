package changechecks

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/diff"
	"github.com/portcullis-operator/portcullis/internal/lint/compare"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// reportBrokenReferences returns one finding for a group of references that break when their target is edited or
// removed. It is reported at the edit of the target. It is a warning, unless the target is deleted from the running
// cluster and a referring object certainly fails without it.
func reportBrokenReferences(ctx context.Context, comparison *compare.Comparison, group []brokenReference) Finding {
	first := group[0]
	edit, cause := first.explainCause(ctx, comparison)

	fault := first.describeFault(cause)
	if others := otherReferrerNames(group); len(others) > 0 {
		fault = fault.WithNote("it also breaks " + finding.List(others, maxNamesInShortList))
	}

	unless := ""
	if deletion := first.targetDeletion(); deletion != nil {
		unless = cmp.Or(deletion.Certainty.Unless, unknownInputCondition(comparison, deletion.Trigger, nil))
		if slices.ContainsFunc(group, func(r brokenReference) bool { return r.isFatal }) {
			fault.Severity = finding.Error
			unless = cmp.Or(unless, unknownAdditionCondition(comparison, first.referrer))
		}
	}

	target := cmp.Or(first.cause.After, first.cause.Before)
	result := objectFinding(target, comparison.MoveToReplacementLine(edit), fault, compare.CertainUnless(unless))
	for _, reference := range group {
		result.Covers = append(result.Covers, objectField{node: reference.referrer, path: reference.Path})
	}

	return result
}

// targetDeletion returns how the target is deleted, or nil if it is only edited or stays in the running cluster.
func (r brokenReference) targetDeletion() *compare.Deletion {
	if r.cause.After != nil {
		return nil
	}

	return r.cause.Before.Deletion()
}

// explainCause returns the edit that breaks the reference, and the words with which the message names that edit.
func (r brokenReference) explainCause(ctx context.Context, comparison *compare.Comparison) (compare.Edit, string) {
	target := r.cause.Before
	if r.cause.After != nil {
		edit := comparison.CausingEdits(ctx, r.cause, r.likelyCausingField())[0]
		return edit, "this change of " + target.String()
	}

	if deletion := target.Deletion(); deletion != nil {
		edit, _ := explainDeletion(ctx, comparison, target, deletion)
		return edit, "the deletion of " + target.String()
	}

	// The target is not pruned, so the running cluster only breaks if the reference gets another name.
	edit := removalEdit(ctx, comparison, target)
	if r.isRenamed {
		return edit, "the removal of " + target.String()
	}

	return edit, "on a new cluster, the removal of " + target.String()
}

// describeFault returns the warning for the reference, with its advice. The cause comes from explainCause.
func (r brokenReference) describeFault(cause string) finding.Fault {
	fault := finding.Fault{
		Severity: finding.Warning,
		Code:     r.Code,
		Object:   finding.Object{Field: r.Subject},
		Message:  fmt.Sprintf("%s breaks %s, whose %s %s", cause, r.describeReferrer(), r.Path, r.Rule),
		Remedy:   r.Remedy,
	}
	fault = fault.WithFix(r.Fixes...)

	// The common case, in which the deleted object is the very object that is missing, gets a plainer message.
	target := r.cause.Before
	isTargetMissing := r.Missing.Kind == target.ID.Kind && r.Missing.Name == target.ID.Name
	if isTargetMissing && r.Effect != "" && r.targetDeletion() != nil {
		const format = "this change deletes %s, but %s still uses it, so %s"
		fault.Message = fmt.Sprintf(format, target, r.describeReferrer(), r.Effect)
		if fault.RemedyText() == "" {
			fault = fault.Advise("keep it").Advise(fmt.Sprintf("also change %s of the %s", r.Path, r.referrer.ID.Kind))
		}
	}

	if fault.RemedyText() == "" {
		return fault.Advise("keep it").Advise("also change the reference to it")
	}
	if r.Suggestion != "" {
		fault.Remedy = "change the reference too: " + fault.Remedy
	}

	return fault
}

// otherReferrerNames describes each referring object after the first. The references of one object are adjacent.
func otherReferrerNames(group []brokenReference) []string {
	var names []string
	for i := 1; i < len(group); i++ {
		if group[i].referrer != group[i-1].referrer {
			names = append(names, group[i].describeReferrer())
		}
	}

	return names
}

// describeReferrer names the referring object with its release, or with the file and line of the reference.
func (r brokenReference) describeReferrer() string {
	if r.referrer.Release != nil {
		return fmt.Sprintf("%s (of %s)", r.referrer, r.referrer.Owner)
	}

	position := r.referrer.Entry.Document.PositionAt(r.Path)
	return fmt.Sprintf("%s (%s:%d)", r.referrer, position.File, position.Line)
}

// likelyCausingField guesses which changed field of the target breaks the reference.
// For a reference to a port, for example, that is the field whose old value was that port.
func (r brokenReference) likelyCausingField() *diff.Field {
	var referenced []string
	for _, value := range values.All[any](r.referrer.ValueAt(r.Path...), nil) {
		if values.IsScalar(value) {
			referenced = append(referenced, fmt.Sprint(value))
		}
	}

	existedBefore := func(f diff.Field) bool { return f.Before != nil }
	isLabel := func(f diff.Field) bool { return strings.Contains(f.Name, "metadata.labels") }
	isInTemplate := func(f diff.Field) bool { return strings.Contains(f.Name, "template") }
	matchesExactly := func(f diff.Field) bool {
		return slices.Contains(referenced, f.Key()) || slices.Contains(referenced, fmt.Sprint(f.Before))
	}
	matchesPartly := func(f diff.Field) bool {
		oldValue := fmt.Sprint(f.Before)
		isInOldValue := func(text string) bool { return strings.Contains(oldValue, text) }
		return matchesExactly(f) || slices.ContainsFunc(referenced, isInOldValue)
	}

	// Each filter narrows the candidates, unless it would leave none.
	fields := compare.FilterOrAll(r.cause.Fields, mayBreakReference)
	fields = compare.FilterOrAll(fields, existedBefore)
	if r.Code == finding.SelectorUnmatched {
		fields = compare.FilterOrAll(fields, isLabel)
		fields = compare.FilterOrAll(fields, isInTemplate)
	}
	fields = compare.FilterOrAll(fields, matchesPartly)
	fields = compare.FilterOrAll(fields, matchesExactly)

	return &fields[0]
}
