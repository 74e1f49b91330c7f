package changechecks

import (
	"context"
	"fmt"

	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/lint/compare"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// checkDefaultProject warns when a list such as spec.destinations is removed from Argo CD's default AppProject.
// Argo CD creates that project with wildcards, and a single revision looks as if they still applied.
// But removing a list from the manifest deletes it from the live project, so that it permits nothing.
func checkDefaultProject(ctx context.Context, comparison *compare.Comparison) []Finding {
	var findings []Finding

	// The loop cannot use comparison.Changes, which treats an empty list and a missing list as equal.
	for _, before := range comparison.Base.Nodes {
		after := before.InOtherRevision
		if before.Kind != argocd.KindAppProject || after == nil {
			continue
		}

		// A replaced project keeps no wildcards, so the check of a single revision already takes it as written.
		apply := after.ApplyRule()
		if apply.CreateOnly || apply.Replace {
			continue
		}

		change := compare.ChangeOf(after)
		for _, list := range argocd.DroppedLists(before.Unstructured, after.Unstructured, apply.OnlyServerSide) {
			findings = append(findings, reportDroppedList(ctx, comparison, change, list))
		}
	}

	return findings
}

// reportDroppedList returns the warning at the edit that removes a list from the spec of the project.
func reportDroppedList(
	ctx context.Context,
	comparison *compare.Comparison,
	change *compare.Change,
	list string,
) Finding {
	const format = "%s loses %s, and Argo CD does not restore its wildcard, so that list permits nothing"

	path := values.Path{"spec", list}
	fault := finding.Fault{
		Severity: finding.Warning,
		Code:     finding.ProjectViolated,
		Object:   finding.Object{Field: path.String()},
		Message:  fmt.Sprintf(format, change.After, list),
		Remedy:   "keep the list, with the entries that the project should permit",
		Fixes:    []finding.Fix{{When: "to deny everything", Do: "set it to []"}},
	}
	edit := editCausingPaths(ctx, comparison, change, path)
	return objectFinding(change.After, edit, fault, compare.Certainty{})
}
