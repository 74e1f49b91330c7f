package changechecks

import (
	"context"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/hazard"
	"github.com/portcullis-operator/portcullis/internal/lint/compare"
)

// checkRenamedStatefulSets reports a StatefulSet that gets another name or namespace. The names of its claims
// include its own name, so the new StatefulSet does not find the old claims and starts on empty volumes.
func checkRenamedStatefulSets(ctx context.Context, comparison *compare.Comparison) []Finding {
	var findings []Finding
	for _, change := range continuedWorkloads(comparison) {
		workload := change.After
		isNew := workload.InOtherRevision == nil
		message := hazard.DescribeAbandonedVolumes(change.Before.Unstructured, workload.Unstructured)
		if !isNew || message == "" {
			continue
		}

		// The rules for GitLab report these renames themselves.
		if isValidatedByWebhook(comparison, workload) || isRenamedGitaly(comparison, change) {
			continue
		}

		fault := finding.Fault{Code: finding.DataLoss, Message: message, Remedy: adviceKeepName}
		edit := editCausingPaths(ctx, comparison, change)
		certainty := certaintyOfReplacement(change).Merge(certaintyOfInputs(comparison, workload, nil))
		findings = append(findings, objectFinding(workload, edit, fault, certainty))
	}

	return findings
}
