package compare

import (
	"context"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/diff"
	"github.com/portcullis-operator/portcullis/internal/kube/hazard"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// reportVolumeUse finds the workloads that keep their claims and can no longer use the data on them.
func (c *Comparison) reportVolumeUse(ctx context.Context) {
	for _, ch := range c.changes {
		if len(ch.fields) == 0 || ch.after.role != regular {
			continue
		}
		n := ch.after
		for _, h := range hazard.Hidden(ch.before.Unstructured, n.Unstructured) {
			if c.losesClaim(ch, h.Claim) {
				continue // That has a finding of its own.
			}
			c.reportHazard(n, c.causes(ctx, ch, ch.fieldAt(h.Paths...))[0], finding.Fault{
				Code: finding.DataLoss, Message: n.String() + " " + h.Message, Remedy: h.Remedy, Object: finding.Object{Field: h.Paths[0].String()},
			}, "the data has been moved or is not needed")
		}
		for _, u := range hazard.Unreadable(ch.before.Unstructured, n.Unstructured) {
			c.reportHazard(n, c.causes(ctx, ch, ch.fieldAt(u.Path))[0], finding.Fault{
				Code: finding.DataFormatChanged, Message: n.String() + " " + u.Message, Remedy: u.Remedy, Object: finding.Object{Field: u.Path.String()},
			}, "the files are converted first")
		}
	}
}

// losesClaim reports whether the change deletes a claim of a workload, or edits its claim templates, which the API server refuses.
func (c *Comparison) losesClaim(ch *change, name string) bool {
	deleted := slices.ContainsFunc(c.base.named[identity{"PersistentVolumeClaim", ch.before.id.namespace, name}], func(claim *node) bool {
		return claim.cluster() == ch.before.cluster() && deletionOf(claim) != nil
	})
	return deleted || diff.Touches(ch.fields, "spec.volumeClaimTemplates")
}

// fieldAt returns the difference at the first of some paths of the new state that has one, or else the first difference.
func (ch *change) fieldAt(paths ...values.Path) *diff.Field {
	for _, path := range paths {
		for i, f := range ch.fields {
			if len(path) > 0 && (f.Path.Within(path) || path.Within(f.Path)) {
				return &ch.fields[i]
			}
		}
	}
	return &ch.fields[0]
}
