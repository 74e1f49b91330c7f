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

// checkClusterSelectors reports an ApplicationSet that may select fewer clusters, for example because a selector is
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

// reportNarrowedSelector returns the finding at the field that narrows the selection of an ApplicationSet.
// Its code is DataLoss if deleting an Application also deletes data. That is an error if all clusters of a generator
// drop out, because it then does not matter which clusters exist.
func reportNarrowedSelector(before, after *compare.Node, field string) Finding {
	entry := after.OwnEntry()
	edit := editInHead(entry.Locate(finding.Fault{Field: field}))
	edit.Origin.Field = field

	fault := finding.Fault{
		Severity: finding.Warning,
		Code:     finding.NotCompared,
		Message: "the set may select fewer clusters, which are not known, " +
			"and Argo CD deletes the Application of each cluster that drops out",
		Remedy: gitops.RemedyListClusters,
	}

	lost := dataDeletedWith(before)
	if len(lost) == 0 {
		return findingAtEdit(entry, edit, fault)
	}

	example := lost[0]
	if applicationset.DropsSelection(before.Object, after.Object) && !certaintyOfDeletedData(example).Unlikely {
		fault.Severity = finding.Error
		fault.Message = "no cluster that a generator has selected so far can meet the new selector, " +
			"and Argo CD deletes the Application of each"
		fault.Remedy = "list the old and the new value under the operator In, until every cluster is relabelled"
		fault = fault.WithFix(acceptLossFix(finding.DataLoss, after, edit))
	}

	fault.Code = finding.DataLoss
	fault.Message += ", with " + example.String() + " and " + hazard.DescribeData(example.Unstructured)
	return findingAtEdit(entry, edit, fault)
}
