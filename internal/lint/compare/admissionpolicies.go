package compare

import (
	"context"
	"maps"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/lint/admissionpolicy"
)

// reviewAsUpdates evaluates admission policies again, with the objects of the base as the old ones. The check of a single revision
// takes every object for a new one. It comes before dropExisting, and treats the base alike.
func (c *Comparison) reviewAsUpdates(ctx context.Context) {
	bound := map[string]bool{}
	for _, n := range c.head.nodes {
		if admissionpolicy.IsBinding(n.Unstructured) {
			bound[n.entry.Cluster] = true
		}
	}
	checker := admissionpolicy.NewChecker()
	for _, name := range slices.Sorted(maps.Keys(bound)) {
		head, base := c.head.fleet.Revisit(name), c.base.fleet.Revisit(name)
		for old, renamed := range c.base.renamed {
			if renamed == name {
				base = c.base.fleet.Revisit(old)
			}
		}
		if head == nil || base == nil {
			continue
		}
		for _, cluster := range []*lint.Cluster{head, base} {
			for _, e := range cluster.Entries {
				e.Findings = slices.DeleteFunc(e.Findings, func(f lint.Finding) bool { return f.Code == finding.AdmissionDenied })
			}
			if checker.CheckOver(ctx, cluster, base) != nil {
				return // Run reports the interruption.
			}
		}
		for _, note := range head.Notes {
			if strings.HasPrefix(note, "ValidatingAdmissionPolicy ") && !slices.Contains(c.Result.Notes, note) {
				c.Result.Notes = append(c.Result.Notes, note)
			}
		}
	}
}
