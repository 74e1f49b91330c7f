package changechecks

import (
	"context"
	"fmt"
	"path"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/lint/compare"
	"github.com/portcullis-operator/portcullis/internal/values"
)

const adviceRaiseVersion = "raise the version in Chart.yaml"

// checkUndeployedCharts warns of a chart in Git that is edited without a new version.
// By default, Flux only packages a chart again when its version changes, so the edit does not reach the cluster.
func checkUndeployedCharts(ctx context.Context, comparison *compare.Comparison) []Finding {
	const format = "the changes to chart %s are not deployed: Flux packages it again only when its version changes"

	var findings []Finding
	for _, release := range comparison.Undeployed() {
		if !release.Differs(ctx) {
			continue
		}

		folder := release.Written.GitOps.Chart.Path
		versionField := values.Source{Name: path.Join(folder, "Chart.yaml"), Path: "version"}
		position := release.Written.Entry.Locate(finding.Fault{Source: versionField})

		fault := finding.Fault{
			Severity: finding.Warning,
			Code:     finding.ChartNotDeployed,
			Message:  fmt.Sprintf(format, folder),
			Remedy:   adviceRaiseVersion,
			Fixes:    []finding.Fix{{Do: "set reconcileStrategy: Revision"}},
		}
		findings = append(findings, findingAtEdit(release.Deployed.Entry, editInHead(position), fault))
	}

	return findings
}

// addPendingFindings adds the findings that the edited charts will cause once they are deployed. They must be
// reported now, because the commit that raises the version already has the edits in its base.
func addPendingFindings(comparison *compare.Comparison) {
	for _, release := range comparison.Undeployed() {
		adviseRaisingVersion(release)

		for _, pending := range release.Entries {
			copyPendingFindings(release.Deployed.Entry, pending)
		}
	}
}

// adviseRaisingVersion replaces the advice for the values that only the deployed chart refuses or does not read.
// They are written for the edited chart, so removing them would undo the change.
func adviseRaisingVersion(release compare.Undeployed) {
	if release.Written.Rendered == nil {
		return // The edited chart has not shown that it accepts the values.
	}

	valueCodes := []finding.Code{
		finding.UnknownValue,
		finding.SchemaViolation,
		finding.ValuesTypeMismatch,
		finding.RenderFailed,
	}
	note := "the edited chart " + release.Written.GitOps.Chart.Path + " accepts this, but is not deployed"

	findings := release.Deployed.Entry.Findings
	for i, found := range findings {
		if slices.Contains(valueCodes, found.Code) && !containsSameProblem(release.Written.Entry.Findings, found) {
			findings[i].Fault = found.WithoutFixes().WithNote(note).Advise(adviceRaiseVersion)
		}
	}
}

// copyPendingFindings adds the findings for the edited chart that the entry of the deployed chart does not have yet.
func copyPendingFindings(deployed, pending *lint.Entry) {
	known := deployed.Findings
	for _, found := range pending.Findings {
		if containsSameProblem(known, found) {
			continue
		}

		// This commit does not start the update, so a hazard is only a warning. But no later commit reports a loss.
		if found.Transition || found.IsLoss() {
			postponed := finding.Because("once the chart is deployed")
			found.Message = postponed.Reason + ", " + found.Message
			found.Fault = found.LowerUnlessLoss(postponed)
		}

		deployed.Findings = append(deployed.Findings, found)
		deployed.State = lint.Checked
	}
}

// containsSameProblem reports whether a finding has the fingerprint of the wanted finding, or its code and object.
func containsSameProblem(findings []lint.Finding, wanted lint.Finding) bool {
	return slices.ContainsFunc(findings, func(other lint.Finding) bool {
		sameCodeAndObject := other.Code == wanted.Code && other.Object == wanted.Object && wanted.Object.Name != ""
		return sameCodeAndObject || other.Fingerprint == wanted.Fingerprint
	})
}

// addPackagedLosses reports data that is only protected in Git. For example, an earlier commit added a keep
// annotation to a chart without raising its version, so Flux still runs a package without that annotation.
// Only losses are taken from that package, because Flux packages the chart again whenever it loses its artifacts.
func addPackagedLosses(ctx context.Context, comparison *compare.Comparison, history compare.ChartHistory) error {
	packaged, err := comparison.WithPackagedCharts(ctx, history)
	if err != nil {
		return err
	}
	if packaged.Comparison == nil {
		return nil
	}

	for _, loss := range checkDeletions(ctx, packaged.Comparison) {
		if loss.Code == finding.DataLoss && loss.Subject != nil && loss.Subject.Deletion() != nil {
			addPackagedLoss(comparison, packaged, loss)
		}
	}

	return nil
}

// addPackagedLoss moves a loss from the comparison with the older package to the result.
// It does nothing if the object is also deleted with the chart of the base, which is reported already.
func addPackagedLoss(comparison *compare.Comparison, packaged *compare.Packaged, loss Finding) {
	release, commit := packaged.CommitOf(loss.Subject.Deletion().Trigger)
	if release == nil {
		release, commit = packaged.CommitOf(loss.Subject)
	}

	candidates := comparison.Base.NodesByID[loss.Subject.ID]
	i := slices.IndexFunc(candidates, loss.Subject.SharesAPIServer)
	if release == nil || i < 0 || candidates[i].Deletion() != nil {
		return
	}

	subject := candidates[i]
	subject.KeptOnlyInGit = true
	loss.Subject = subject
	loss.Entry = entryFor(subject)

	const note = "the cluster has chart %s as of commit %s, because the later edits kept its version"
	folder, _ := release.ChartFolder()
	raiseVersion := finding.Fix{When: purposeKeep, Do: "first raise the version in Chart.yaml in a commit of its own"}
	loss.Fault = loss.WithNote(fmt.Sprintf(note, folder, commit))
	loss.Fault = loss.WithoutFixes().WithFix(raiseVersion, acceptLossFix(loss.Code, subject, *loss.Edit))

	hideReplacedFindings(loss.covering(subject))
	addFinding(comparison, loss)
}
