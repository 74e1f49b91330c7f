package changechecks

import (
	"cmp"
	"context"
	"maps"
	"reflect"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/crosscheck"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/lint/admissionpolicy"
	"github.com/portcullis-operator/portcullis/internal/lint/compare"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// reviewAsUpdates evaluates admission policies again, with the objects of the base as the old ones.
// The check of a single revision takes every object for a new one. This repeats that check for both
// revisions, before their findings are compared. It returns the parameters that the change takes
// from the bindings.
func reviewAsUpdates(ctx context.Context, c *compare.Comparison) (lost []admissionpolicy.LostParameter) {
	bound := map[string]bool{}
	for _, n := range c.Head.Nodes {
		if admissionpolicy.IsBinding(n.Unstructured) {
			bound[n.Entry.Cluster] = true
		}
	}

	checker := admissionpolicy.NewChecker()
	for _, name := range slices.Sorted(maps.Keys(bound)) {
		base, head := c.Clusters(name)
		if head == nil || base == nil {
			continue
		}

		dropDenials(head)
		found, err := checker.CheckOver(ctx, head, base)
		if err != nil {
			return nil // Run reports the interruption.
		}

		lost = append(lost, found...)
		// The findings of the base are never printed. They only tell which of the new revision are old.
		if hadDenials := dropDenials(base); hadDenials || slices.ContainsFunc(head.Entries, hasDenial) {
			if _, err := checker.CheckOver(ctx, base, base); err != nil {
				return nil
			}
		}

		for _, note := range head.AdmissionNotes {
			if !slices.Contains(c.Result.Notes, note) {
				c.Result.Notes = append(c.Result.Notes, note)
			}
		}
	}

	return lost
}

// lostParameters reports each parameter at the edit that removes it, or that points its binding elsewhere.
func lostParameters(ctx context.Context, c *compare.Comparison, all []admissionpolicy.LostParameter) []Finding {
	var out []Finding
	for _, lost := range all {
		binding := nodeOf(c.Head, lost.Binding)
		parameter := nodeOf(c.Base, lost.Parameter)
		if binding == nil || parameter == nil || !parameter.IsKnownInBothRevisions() {
			continue
		}

		b := breakage{
			user:   binding,
			cause:  &compare.Change{Before: parameter},
			blocks: lost.Denies && lost.Covered != "",
		}
		if parameter.InOtherRevision != nil {
			b.cause = compare.ChangeOf(parameter.InOtherRevision)
		}
		if binding.InOtherRevision != nil &&
			!reflect.DeepEqual(binding.ValueAt("spec", "paramRef"), binding.InOtherRevision.ValueAt("spec", "paramRef")) {
			b.cause = compare.ChangeOf(binding)
		}
		if b.cause.After != nil && len(b.cause.Fields) == 0 { // The policy asks for another kind.
			continue
		}

		effect := "the policy checks nothing"
		if lost.Denies {
			effect = "the API server denies every request that the binding covers"
		}
		if b.blocks {
			effect += ", such as those for " + lost.Covered
		}

		b.Problem = crosscheck.Problem{
			Code:    finding.ReferenceMissing,
			Path:    values.Path{"spec", "paramRef"},
			Subject: parameter.String() + " " + binding.ID.Name,
			Rule:    "then finds no " + parameter.ID.Kind + ", so " + effect,
			Remedy:  "keep the parameter",
			Fixes:   []finding.Fix{{Do: "also change or remove the binding"}},
		}
		if !b.keptOnPurpose() {
			out = append(out, breakages(ctx, c, []breakage{b}))
		}
	}

	return out
}

// nodeOf returns the node of a written or rendered object, or nil.
func nodeOf(s *compare.Side, o lint.Object) *compare.Node {
	for _, n := range s.Nodes {
		sameName := n.ID.Name == o.GetName() && n.ID.Kind == o.GetKind()
		if n.Entry == o.Entry && sameName &&
			cmp.Or(o.GetNamespace(), n.ID.Namespace) == cmp.Or(n.ID.Namespace, o.GetNamespace()) {
			return n
		}
	}
	return nil
}

func isDenial(f lint.Finding) bool { return f.Code == finding.AdmissionDenied }

func hasDenial(e *lint.Entry) bool { return slices.ContainsFunc(e.Findings, isDenial) }

// dropDenials removes what the check of a single revision has found, and reports whether there was anything.
func dropDenials(cluster *lint.Cluster) bool {
	dropped := 0
	for _, e := range cluster.Entries {
		dropped += e.Hide(lint.Replaced, func(_ int, f lint.Finding) bool { return isDenial(f) })
	}
	return dropped > 0
}
