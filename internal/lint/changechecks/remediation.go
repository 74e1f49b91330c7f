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

// remediations returns the data that Flux deletes when it uninstalls a release after a failed
// upgrade. A render that fails leaves no failed release behind, so Flux remediates only what the
// API server refuses.
func remediations(ctx context.Context, c *compare.Comparison) []Finding {
	predicted := sync.OnceValue(func() []Finding {
		return slices.Concat(upgradeFaults(ctx, c), updates(ctx, c), forcedUpgrades(ctx, c))
	})
	var out []Finding
	for _, r := range c.Head.Releases {
		if !uninstallsAfterFailure(r) {
			continue
		}
		failure, fails := upgradeFailure(r, c.NewFindings(r.Entry), predicted())
		if !fails {
			continue
		}
		unless := ""
		if failure.Severity != finding.Error || dependsOnInstallMethod(r, failure) {
			unless = "the upgrade succeeds"
		}
		out = append(out, uninstall(c, r, compare.EditAt(failure.Position, false), unless)...)
	}

	return out
}

func uninstallsAfterFailure(r *compare.ReleaseNode) bool {
	return r.Upgrade != nil && r.Upgrade.Err == nil && r.Resource.HelmRelease().UninstallsAfterFailure()
}

// upgradeFailure returns the most certain finding that fails an upgrade while it is applied.
func upgradeFailure(r *compare.ReleaseNode, all []lint.Finding, predicted []Finding) (lint.Finding, bool) {
	for _, f := range predicted {
		if f.Entry != r.Entry || f.At == nil {
			continue
		}
		if f.Subject != nil {
			f.Object.Kind, f.Object.Name = f.Subject.GetKind(), f.Subject.GetName()
		}
		all = append(all, lint.Finding{Position: f.At.Position, Fault: f.Fault})
	}

	all = slices.DeleteFunc(all, func(f lint.Finding) bool { return !failsUpgrade(r, f) })
	if len(all) == 0 {
		return lint.Finding{}, false
	}

	all = compare.FilterOrAll(all, func(f lint.Finding) bool { return !dependsOnInstallMethod(r, f) })
	return slices.MinFunc(all, func(a, b lint.Finding) int { return cmp.Compare(a.Severity, b.Severity) }), true
}

// failsUpgrade is false for the crds folder, which is applied before the upgrade starts.
func failsUpgrade(r *compare.ReleaseNode, f lint.Finding) bool {
	invalid := f.Code == finding.ObjectInvalid && (f.Severity == finding.Error || dependsOnInstallMethod(r, f)) &&
		!onlyAtInstall(r, f)
	refused := invalid || f.Code == finding.UpdateRefused
	return refused && !slices.ContainsFunc(r.Objects, func(n *compare.Node) bool {
		return n.Role == deploy.CRDFolder && isSubjectOf(n, f)
	})
}

// curedByReinstall reports whether Flux gets around a refused update.
func curedByReinstall(r *compare.ReleaseNode, f lint.Finding) bool {
	return f.Code == finding.UpdateRefused && uninstallsAfterFailure(r) && failsUpgrade(r, f) &&
		r.Resource.HelmRelease().ReinstallsAfterFailure()
}

// uninstall goes by the annotations of the new revision, because Helm uninstalls the manifest of the failed release.
func uninstall(c *compare.Comparison, r *compare.ReleaseNode, at compare.Edit, unless string) []Finding {
	var out []Finding
	for _, n := range r.Objects {
		if n.InOtherRevision == nil || !n.DeleteRule().Prunes {
			continue
		}
		for _, victim := range dataDeletedWith(n.InOtherRevision) {
			f := dataLossFault(victim, "the upgrade fails, and spec.upgrade.remediation then uninstalls the release").
				Advise("correct the upgrade").
				Advise("set spec.upgrade.remediation.strategy: rollback").
				WithFix(fixWithSteps("", keepStep("add", n.KeepSetting())))
			out = append(out, objectFinding(victim, at, f, compare.CertainUnless(unless, dataRetainedCondition(victim), unknownInputCondition(c, n, nil))).covering(n))
		}
	}

	return out
}
