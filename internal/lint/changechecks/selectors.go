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

// checkClusterSelectors warns of an ApplicationSet that may select fewer clusters, for example because a selector is
// added. Argo CD deletes the Application of each cluster that drops out. This check covers the clusters that only
// Argo CD knows. The Applications of known clusters are compared like any other object.
func checkClusterSelectors(_ context.Context, comparison *compare.Comparison) []Finding {
	var findings []Finding
	for _, before := range comparison.Base.Nodes {
		after := before.InOtherRevision
		if before.Kind != argocd.KindApplicationSet || after == nil {
			continue
		}

		narrowedField := applicationset.Narrowed(before.Object, after.Object)
		if narrowedField == "" || before.Expansion().UnknownClusters() == 0 {
			continue
		}

		applications := before.Children()
		keepsApplications := len(applications) > 0 && !applications[0].DeleteRuleOf(after).Prunes
		if !keepsApplications {
			findings = append(findings, reportNarrowedSelector(before, after, narrowedField))
		}
	}

	return findings
}

// reportNarrowedSelector returns the warning at the field that narrows the selection of an ApplicationSet.
// Its code is DataLoss if deleting an Application also deletes data.
func reportNarrowedSelector(before, after *compare.Node, field string) Finding {
	fault := finding.Fault{
		Severity: finding.Warning,
		Code:     finding.NotCompared,
		Message: "the set may select fewer clusters, which are not known, " +
			"and Argo CD deletes the Application of each cluster that drops out",
		Remedy: gitops.RemedyListClusters,
	}

	if lost := dataDeletedWith(before); len(lost) > 0 {
		example := lost[0]
		fault.Code = finding.DataLoss
		fault.Message += ", with " + example.String() + " and " + hazard.DescribeData(example.Unstructured)
	}

	entry := after.OwnEntry()
	edit := editInHead(entry.Locate(finding.Fault{Field: field}))
	edit.Origin.Field = field
	return findingAtEdit(entry, edit, fault)
}
