package changechecks

import (
	"context"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/diff"
	"github.com/portcullis-operator/portcullis/internal/kube/hazard"
	"github.com/portcullis-operator/portcullis/internal/lint/compare"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// volumeUse finds the workloads that keep their claims and can no longer use the data on them.
func volumeUse(ctx context.Context, c *compare.Comparison) []Finding {
	var out []Finding
	for _, ch := range c.Changes {
		if len(ch.Fields) == 0 || ch.After.Role != deploy.Regular {
			continue
		}
		n := ch.After
		for _, h := range hazard.Hidden(ch.Before.Unstructured, n.Unstructured) {
			if losesClaim(c, ch, h.Claim) {
				continue // That has a finding of its own.
			}
			out = append(out, harm(n, c.Causes(ctx, ch, fieldAt(ch, h.Paths...))[0], finding.Fault{
				Code: finding.DataLoss, Message: n.String() + " " + h.Message, Remedy: h.Remedy, Object: finding.Object{Field: h.Paths[0].String()},
			}, "the data has been moved or is not needed"))
		}
		for _, u := range hazard.Unreadable(ch.Before.Unstructured, n.Unstructured) {
			out = append(out, harm(n, c.Causes(ctx, ch, fieldAt(ch, u.Path))[0], finding.Fault{
				Code: finding.DataFormatChanged, Message: n.String() + " " + u.Message, Remedy: u.Remedy, Object: finding.Object{Field: u.Path.String()},
			}, "the files are converted first"))
		}
	}
	return out
}

// losesClaim reports whether the change deletes a claim of a workload, or edits its claim templates, which the API server refuses.
func losesClaim(c *compare.Comparison, ch *compare.Change, name string) bool {
	deleted := slices.ContainsFunc(c.Base.Find("PersistentVolumeClaim", ch.Before.ID.Namespace, name), func(claim *compare.Node) bool {
		return claim.Cluster() == ch.Before.Cluster() && claim.Deletion() != nil
	})
	return deleted || diff.Touches(ch.Fields, "spec.volumeClaimTemplates")
}

// fieldAt returns the difference at the first of some paths of the new state that has one, or else the first difference.
func fieldAt(ch *compare.Change, paths ...values.Path) *diff.Field {
	for _, path := range paths {
		for i, f := range ch.Fields {
			if overlap := f.Path.Within(path) || path.Within(f.Path); overlap && len(path) > 0 {
				return &ch.Fields[i]
			}
		}
	}
	return &ch.Fields[0]
}
