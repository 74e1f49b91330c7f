package compare

import (
	"cmp"
	"context"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitops"
	"github.com/portcullis-operator/portcullis/internal/kube/hazard"
	"github.com/portcullis-operator/portcullis/internal/lint"
)

// reportRemediations reports the data that Flux deletes when it uninstalls a release after a failed upgrade. A render that fails
// leaves no failed release behind, so Flux remediates only what the API server refuses.
func (c *Comparison) reportRemediations(context.Context) {
	for _, r := range c.head.releases {
		u := c.upgrades[r]
		if u == nil || r.upgrade == nil || r.upgrade.err != nil || !gitops.UninstallsAfterFailure(r.resource.Unstructured) {
			continue
		}
		failure, fails := r.failure()
		if !fails {
			continue
		}
		unless := ""
		if failure.Severity != finding.Error {
			unless = "the upgrade succeeds"
		}
		for i, f := range r.entry.Findings {
			if f.Code == finding.UpdateRefused && f.Severity == finding.Error && gitops.ReinstallsAfterFailure(r.resource.Unstructured) {
				r.entry.Findings[i].Severity = finding.Warning
				r.entry.Findings[i].Message += "; Flux then uninstalls the release and installs it again"
			}
		}
		c.reportUninstall(r, editAt(failure.Position, false), unless)
	}
}

// failure returns the most certain finding that fails an upgrade while it is applied. The crds folder is applied before that.
func (r *release) failure() (lint.Finding, bool) {
	failures := slices.DeleteFunc(slices.Clone(r.entry.Findings), func(f lint.Finding) bool {
		refused := f.Code == finding.UpdateRefused || f.Code == finding.ObjectInvalid && f.Severity == finding.Error
		return !refused || slices.ContainsFunc(r.objects, func(n *node) bool { return n.role == crdsFolder && n.isSubjectOf(f) })
	})
	if len(failures) == 0 {
		return lint.Finding{}, false
	}
	return slices.MinFunc(failures, func(a, b lint.Finding) int { return cmp.Compare(a.Severity, b.Severity) }), true
}

// reportUninstall goes by the annotations of the new revision, because Helm uninstalls the manifest of the failed release.
func (c *Comparison) reportUninstall(r *release, at edit, unless string) {
	for _, n := range r.objects {
		t := treat(n.owner, n)
		if n.role != regular || n.twin == nil || !t.prunes {
			continue
		}
		for _, victim := range lostWith(n.twin) {
			dropWarning(n, finding.DataLoss)
			c.reportHazard(victim, at, finding.Fault{
				Code: finding.DataLoss, Remedy: "correct the upgrade, or set spec.upgrade.remediation.strategy: rollback, or add " + t.keep,
				Message: victim.String() + " is deleted with " + hazard.Data(victim.Unstructured) +
					": the upgrade fails, and spec.upgrade.remediation then uninstalls the release",
			}, cmp.Or(unless, retained(victim), c.doubt(n, nil)))
		}
	}
}
