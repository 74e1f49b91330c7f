package changechecks

import (
	"cmp"
	"context"
	"slices"
	"sync"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/lint/compare"
)

// checkRemediations reports the data that Flux deletes when spec.upgrade.remediation uninstalls a release after a
// failed upgrade. Only objects that the API server refuses count as such a failure. A render that fails leaves no
// failed release behind, so Flux has nothing to remediate.
func checkRemediations(ctx context.Context, comparison *compare.Comparison) []Finding {
	// Few releases have this strategy, so the checks that predict a failure are only repeated on demand.
	predictFailures := sync.OnceValue(func() []Finding {
		return slices.Concat(
			checkHelmUpgrades(ctx, comparison),
			checkUpdates(ctx, comparison),
			checkForcedUpgrades(ctx, comparison),
		)
	})

	var findings []Finding
	for _, release := range comparison.Head.Releases {
		if !uninstallsAfterFailure(release) {
			continue
		}

		candidates := comparison.NewFindings(release.Entry)
		candidates = append(candidates, findingsOfEntry(release.Entry, predictFailures())...)
		if failure, fails := mostCertainFailure(release, candidates); fails {
			findings = append(findings, reportUninstall(comparison, release, failure)...)
		}
	}

	return findings
}

// uninstallsAfterFailure reports whether the change starts an upgrade after whose failure Flux uninstalls the release.
func uninstallsAfterFailure(release *compare.ReleaseNode) bool {
	upgradeRenders := release.Upgrade != nil && release.Upgrade.Err == nil
	return upgradeRenders && release.Resource.HelmRelease().UninstallsAfterFailure()
}

// findingsOfEntry selects the findings that are reported at an edit of an entry, and converts them to lint findings.
func findingsOfEntry(entry *lint.Entry, findings []Finding) []lint.Finding {
	var selected []lint.Finding
	for _, found := range findings {
		if found.Entry != entry || found.Edit == nil {
			continue
		}

		fault := found.Fault
		if found.Subject != nil {
			fault.Object.Kind = found.Subject.GetKind()
			fault.Object.Name = found.Subject.GetName()
		}
		selected = append(selected, lint.Finding{Position: found.Edit.Position, Fault: fault})
	}

	return selected
}

// mostCertainFailure returns the finding that most certainly makes the upgrade of a release fail, if there is one.
func mostCertainFailure(release *compare.ReleaseNode, candidates []lint.Finding) (lint.Finding, bool) {
	var failures []lint.Finding
	for _, candidate := range candidates {
		if failsUpgrade(release, candidate) {
			failures = append(failures, candidate)
		}
	}
	if len(failures) == 0 {
		return lint.Finding{}, false
	}

	failsWithAnyMethod := func(f lint.Finding) bool { return !dependsOnInstallMethod(release, f) }
	failures = compare.FilterOrAll(failures, failsWithAnyMethod)

	errorsFirst := func(a, b lint.Finding) int { return cmp.Compare(a.Severity, b.Severity) }
	return slices.MinFunc(failures, errorsFirst), true
}

// failsUpgrade reports whether a finding is about an object that the API server may refuse during the upgrade.
func failsUpgrade(release *compare.ReleaseNode, found lint.Finding) bool {
	mayBeError := found.Severity == finding.Error || dependsOnInstallMethod(release, found)
	isInvalid := found.Code == finding.ObjectInvalid && mayBeError && !affectsOnlyInstall(release, found)
	if !isInvalid && found.Code != finding.UpdateRefused {
		return false
	}

	// The crds folder is applied before the upgrade starts.
	isInCRDFolder := slices.ContainsFunc(release.Objects, func(node *compare.Node) bool {
		return node.Role == deploy.CRDFolder && isSubjectOf(node, found)
	})
	return !isInCRDFolder
}

// isResolvedByReinstall reports whether Flux gets past a refused update by uninstalling and installing the release.
func isResolvedByReinstall(release *compare.ReleaseNode, found lint.Finding) bool {
	if found.Code != finding.UpdateRefused || !uninstallsAfterFailure(release) {
		return false
	}

	return failsUpgrade(release, found) && release.Resource.HelmRelease().ReinstallsAfterFailure()
}

// reportUninstall returns a finding, at the position of the failure, for each object whose data the uninstall deletes.
func reportUninstall(comparison *compare.Comparison, release *compare.ReleaseNode, failure lint.Finding) []Finding {
	edit := editInHead(failure.Position)
	unless := ""
	if failure.Severity != finding.Error || dependsOnInstallMethod(release, failure) {
		unless = "the upgrade succeeds"
	}

	var findings []Finding
	for _, node := range release.Objects {
		// The keep annotations of the new revision count, because Helm uninstalls the manifest of the failed upgrade.
		if node.InOtherRevision == nil || !node.DeleteRule().Prunes {
			continue
		}

		for _, lost := range dataDeletedWith(node.InOtherRevision) {
			fault := dataLossFault(lost, "the upgrade fails, and spec.upgrade.remediation then uninstalls the release").
				Advise("correct the upgrade").
				Advise("set spec.upgrade.remediation.strategy: rollback").
				WithFix(fixWithSteps("", keepSettingStep("add", node.KeepSetting())))
			certainty := compare.CertainUnless(unless).Merge(certaintyOfLoss(comparison, lost, node))
			findings = append(findings, objectFinding(lost, edit, fault, certainty).covering(node))
		}
	}

	return findings
}
