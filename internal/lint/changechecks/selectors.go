package changechecks

import (
	"context"

	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitops"
	"github.com/portcullis-operator/portcullis/internal/kube/hazard"
	"github.com/portcullis-operator/portcullis/internal/lint/compare"
	"github.com/portcullis-operator/portcullis/internal/repo/applicationset"
)

// narrowedSelectors warns of an ApplicationSet that may select fewer of the clusters that only Argo CD knows.
func narrowedSelectors(_ context.Context, c *compare.Comparison) []Finding {
	var out []Finding
	for _, set := range c.Base.Nodes {
		if set.Kind != argocd.KindApplicationSet || set.InOtherRevision == nil {
			continue
		}

		narrowed := applicationset.Narrowed(set.Object, set.InOtherRevision.Object)
		if narrowed == "" || set.Expansion().UnknownClusters() == 0 {
			continue
		}
		if applications := set.Children(); len(applications) > 0 && !applications[0].DeleteRuleOf(set.InOtherRevision).Prunes {
			continue
		}

		f := finding.Fault{
			Severity: finding.Warning,
			Code:     finding.NotCompared,
			Message:  "the set may select fewer clusters, which are not known, and Argo CD deletes the Application of each cluster that drops out",
			Remedy:   gitops.RemedyListClusters,
		}
		if lost := dataDeletedWith(set); len(lost) > 0 {
			f.Code, f.Message = finding.DataLoss, f.Message+", with "+lost[0].String()+" and "+hazard.DescribeData(
				lost[0].Unstructured,
			)
		}

		e := set.InOtherRevision.OwnEntry()
		at := compare.EditAt(e.Locate(finding.Fault{Field: narrowed}), false)
		at.Origin.Field = narrowed
		out = append(out, findingAtEdit(e, at, f))
	}

	return out
}
