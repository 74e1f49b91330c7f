package changechecks

import (
	"context"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/lint/compare"
)

// UpdateChecker is a lint.Checker whose admission webhook validates an update against the running resource.
type UpdateChecker interface {
	// CheckUpdate returns the faults of a resource whose previous revision is running.
	CheckUpdate(ctx context.Context, before, after lint.Request) ([]finding.Fault, error)
}

// checkWebhookUpdates runs the update validation of an admission webhook on each changed resource, such as a
// GitLabCore. The check of a single revision cannot do that, because it does not have the old resource.
func checkWebhookUpdates(ctx context.Context, comparison *compare.Comparison) []Finding {
	var findings []Finding
	for _, release := range comparison.Head.Releases {
		checker, ok := updateCheckerFor(comparison, release)
		if !ok || release.HasSameInputs || release.InOtherRevision == nil {
			continue
		}

		before := comparison.Base.Request(release.InOtherRevision.Entry)
		after := comparison.Head.Request(release.Entry)
		faults, err := checker.CheckUpdate(ctx, before, after)
		if err != nil {
			findings = append(findings, Finding{Entry: release.Entry, Failure: err})
		}

		findings = append(findings, reportNewFaults(release, faults)...)
	}

	return findings
}

// reportNewFaults returns one finding for each pair of code and field that the release does not report yet, or
// reports with a severity that the change corrects.
func reportNewFaults(release *compare.ReleaseNode, faults []finding.Fault) []Finding {
	reported := slices.Clone(release.Entry.Findings)

	var findings []Finding
	for _, fault := range faults {
		found := Finding{Fault: fault, Entry: release.Entry}
		if slices.ContainsFunc(reported, found.correctsSeverityOf) {
			findings = append(findings, found.covering(release.Resource))
			continue
		}

		isReported := slices.ContainsFunc(reported, func(known lint.Finding) bool {
			return known.Code == fault.Code && known.Field == fault.Field
		})
		if !isReported {
			findings = append(findings, found)
			reported = append(reported, lint.Finding{Fault: fault})
		}
	}

	return findings
}

// isValidatedByWebhook reports whether an object is rendered by a GitLabCore that both revisions have.
// The webhook of the GitLabCore then validates the change of that object.
func isValidatedByWebhook(comparison *compare.Comparison, node *compare.Node) bool {
	release := node.Release
	if release == nil || release.InOtherRevision == nil || release.Entry.Object.GetKind() != "GitLabCore" {
		return false
	}

	_, hasChecker := updateCheckerFor(comparison, release)
	return hasChecker
}

// updateCheckerFor returns the UpdateChecker for the resource that declares a release, if its kind has one.
func updateCheckerFor(comparison *compare.Comparison, release *compare.ReleaseNode) (UpdateChecker, bool) {
	kind := release.Entry.Object.GroupVersionKind()
	checker, ok := comparison.Head.Options.Checkers.For(kind).(UpdateChecker)
	return checker, ok
}
