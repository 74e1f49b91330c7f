package changechecks

import (
	"context"
	"fmt"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitops"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/lint/compare"
	"github.com/portcullis-operator/portcullis/internal/repo"
	"github.com/portcullis-operator/portcullis/internal/repo/build"
	"github.com/portcullis-operator/portcullis/internal/repo/remote"
)

const (
	adviceReviewByHand    = "review the change by hand and pass --allow-unchecked"
	adviceCompareDeployed = "pass the last revision that was deployed to --base"
)

// The reasons why a part of a change counts as not checked.
const (
	causeBaseNotBuilt    finding.Cause = "base not built"
	causeBaseNotRendered finding.Cause = "base not rendered"
)

// checkUncomparedParts reports each gap that the change may affect. A gap is a build or a release whose objects in
// the base revision are unknown, for example because its chart is not available. Without this finding, a change
// that deletes one of those objects would pass unnoticed.
func checkUncomparedParts(_ context.Context, comparison *compare.Comparison) []Finding {
	var findings []Finding
	for _, gap := range comparison.Gaps() {
		fault := gapFault(comparison.Base, gap)
		switch {
		case gap.Application != nil:
			findings = append(findings, reportUnbuiltSource(gap, fault))
		case gap.Release != nil:
			findings = append(findings, reportUnrenderedRelease(comparison, gap, fault)...)
		default:
			findings = append(findings, reportFailedBuild(gap, fault))
		}
	}

	for _, application := range comparison.BehindPlaceholders {
		findings = append(findings, reportUnknownGenerator(application))
	}

	for entry, fault := range comparison.UnknownEnvironments {
		findings = append(findings, Finding{Fault: fault, Entry: entry})
	}

	return findings
}

// gapFault returns the parts of a warning that all kinds of gaps share: the underlying problem and the advice.
func gapFault(base *compare.Side, gap compare.Gap) finding.Fault {
	problem := gap.Problem
	fault := finding.Fault{Severity: finding.Warning, Code: finding.NotCompared}.WithNote(problem.Statement())

	switch {
	case gap.MayBeWithdrawn() && !gap.PersistsInHead:
		return fault.WithNote("the cluster may still run that version").WithFix(ignoreGapFix(base, gap))
	case problem.Unchecked == repo.CauseGitCrypt:
		// Unlocking the checkout does not help, because the base is read as Git stores it.
		return fault.Advise(adviceUnlockedBase).WithFix(ignoreGapFix(base, gap))
	case build.NeedsEdit(string(problem.Unchecked)):
		// The usual remedy is to edit the files, but the base cannot be edited.
		return fault.Advise(adviceReviewByHand)
	case problem.Unchecked != "" && problem.GapRemedy() != "":
		return fault.Advise(problem.GapRemedy())
	case problem.Unchecked == "" && gap.PersistsInHead:
		return fault.Advise("correct that error first")
	default:
		return fault.Advise(adviceCompareDeployed).Advise(adviceReviewByHand)
	}
}

// ignoreGapFix is the advice for a base that cannot be provided, such as a chart version that is no longer served.
func ignoreGapFix(base *compare.Side, gap compare.Gap) finding.Fix {
	switch {
	case gap.Release != nil:
		return reviewAndIgnoreFix("resource", gap.Release.Resource.String())
	case gap.Application != nil:
		return reviewAndIgnoreFix("resource", gap.Application.String())
	default:
		file, _ := base.Snapshot.Inside(gap.Entry.Document.File)
		return reviewAndIgnoreFix("file", file)
	}
}

// reviewAndIgnoreFix lets one change pass that is not compared. The key and the value select its finding.
// It uses an ignore, because --allow-unchecked in a pipeline would apply to every merge request.
func reviewAndIgnoreFix(key, value string) finding.Fix {
	return finding.Fix{Steps: []finding.Step{
		{Do: "review the change by hand"},
		addIgnoreStep(finding.NotCompared, key, value),
		{Do: "remove the ignore after the merge"},
	}}
}

// reportFailedBuild completes the fault for a build that fails in the base.
func reportFailedBuild(gap compare.Gap, fault finding.Fault) Finding {
	fault.Unchecked = causeBaseNotBuilt
	fault.Message = notComparedMessage(gap, "build")

	isOnlyInBase := !gap.PersistsInHead
	edit := compare.EditAt(gap.Entry.Document.Problem.Position, isOnlyInBase)
	return findingAtEdit(gap.Entry, edit, fault)
}

// reportUnrenderedRelease completes the fault for a release that the base does not render.
func reportUnrenderedRelease(comparison *compare.Comparison, gap compare.Gap, fault finding.Fault) []Finding {
	fault.Unchecked = causeBaseNotRendered

	before := gap.Release
	after := before.InOtherRevision
	if after == nil {
		fault.Message = "cannot tell which objects the removal of this release deletes"
		return []Finding{findingAtEdit(before.Entry, before.Resource.WholeObjectEdit(), fault)}
	}

	if gap.PersistsInHead && slices.ContainsFunc(comparison.NewFindings(after.Entry), compare.StopsRender) {
		return nil // Another finding already says why the release does not render.
	}

	fault.Message = notComparedMessage(gap, "render")
	return []Finding{{Fault: fault, Entry: after.Entry}}
}

// reportUnbuiltSource completes the fault for a source of an Argo CD Application that the base does not build.
func reportUnbuiltSource(gap compare.Gap, fault finding.Fault) Finding {
	fault.Unchecked = causeBaseNotBuilt

	canBeFetched := gap.Problem.Unchecked == remote.Cause
	if !canBeFetched && !gap.MayBeWithdrawn() {
		fault = fault.WithoutFixes().Advise(adviceReviewByHand)
	}

	updated := gap.Application.InOtherRevision
	if updated == nil {
		fault.Message = "cannot tell which objects its removal deletes"
		return findingAtEdit(gap.Entry, gap.Application.WholeObjectEdit(), fault)
	}

	if canBeFetched {
		// Fetching does not always help, because the old source may never have existed.
		fault = fault.Advise(adviceReviewByHand)
	}
	fault.Message = notComparedMessage(gap, "build")
	return Finding{Fault: fault, Entry: updated.OwnEntry()}
}

// notComparedMessage says which revisions fail. The verb is "build" or "render".
func notComparedMessage(gap compare.Gap, verb string) string {
	if gap.PersistsInHead {
		return "the change is not compared, because neither revision " + verb + "s"
	}

	return "the change is not compared, because the base revision does not " + verb
}

// reportUnknownGenerator returns the warning for a generated Application of the base whose new state depends on
// data that only Argo CD has, such as its list of clusters.
func reportUnknownGenerator(application *compare.Node) Finding {
	const prefix = "the change is not compared, because only Argo CD knows how it affects Application "
	fault := finding.Fault{
		Severity:  finding.Warning,
		Code:      finding.NotCompared,
		Unchecked: gitops.CauseGenerator,
		Message:   prefix + application.ID.Name,
		Remedy:    adviceReviewByHand,
	}

	applicationSet := application.Owner.InOtherRevision
	if applicationSet.Expansion().UnknownClusters() > 0 {
		fault.Remedy = gitops.RemedyListClusters
	}

	return Finding{Fault: fault, Entry: applicationSet.OwnEntry()}
}

// addHiddenObjectFindings keeps a change from passing while a part of the new revision that is not built or rendered
// hides whether an object is deleted. It adds one finding for each owner, and none if the change is blocked already.
func addHiddenObjectFindings(comparison *compare.Comparison) {
	const format = "cannot tell whether the change deletes %s, because a part of %s is not built or rendered"

	for _, entry := range comparison.Result.Entries {
		if slices.ContainsFunc(entry.Findings, lint.Finding.IsBlocking) {
			return
		}
	}

	reportedOwners := map[*compare.Node]bool{}
	for _, node := range comparison.NodesHiddenByGaps() {
		if !node.Side.IsBase || node.Owner == nil || reportedOwners[node.Owner] || !node.MayBeApplied() {
			continue
		}
		reportedOwners[node.Owner] = true

		fault := finding.Fault{
			Severity:  finding.Warning,
			Code:      finding.NotCompared,
			Unchecked: finding.PartNotBuilt,
			Message:   fmt.Sprintf(format, node, node.Owner),
			Remedy:    adviceReviewByHand,
		}
		addFinding(comparison, findingAtEdit(node.Entry, node.WholeObjectEdit(), fault))
	}
}
