package changechecks

import (
	"context"
	"maps"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/lint/admissionpolicy"
	"github.com/portcullis-operator/portcullis/internal/lint/compare"
)

// reviewAsUpdates evaluates admission policies again, with the objects of the base as the old ones. The check of a single revision
// takes every object for a new one. This repeats that check for both revisions, before their findings are compared.
func reviewAsUpdates(ctx context.Context, c *compare.Comparison) {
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
		if checker.CheckOver(ctx, head, base) != nil {
			return // Run reports the interruption.
		}
		// The findings of the base are never printed. They only tell which of the new revision are old.
		if hadDenials := dropDenials(base); hadDenials || slices.ContainsFunc(head.Entries, hasDenial) {
			if checker.CheckOver(ctx, base, base) != nil {
				return
			}
		}
		for _, note := range head.AdmissionNotes {
			if !slices.Contains(c.Result.Notes, note) {
				c.Result.Notes = append(c.Result.Notes, note)
			}
		}
	}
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
