package changechecks

import (
	"cmp"
	"context"
	"reflect"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/hazard"
	"github.com/portcullis-operator/portcullis/internal/lint/compare"
)

// commitsInVersions finds the releases whose chart version includes the commit, and reaches a name
// or an immutable field, or whose upgrade fails. Any commit upgrades them, also one that does not
// touch them. A cluster without a change may not be rendered, and is left out.
func commitsInVersions(ctx context.Context, c *compare.Comparison) []Finding {
	var out []Finding
	changed := map[string]bool{}
	for _, ch := range c.Changes {
		changed[cmp.Or(ch.After, ch.Before).Cluster()] = true
	}

	for _, r := range c.Head.Releases {
		upgraded := r.Applier == chartcheck.Flux && r.Rendered != nil && r.Resource.ReconcilesAutomatically() &&
			upgradedByEveryCommit(r)
		if !upgraded || !changed[r.Resource.Cluster()] {
			continue
		}
		out = append(out, failedByCommit(ctx, r)...)
		next := r.WithCommitInVersion(ctx)
		for _, n := range r.Objects {
			if next != nil && n.Role == deploy.Regular && n.SecondRender == nil {
				out = append(out, changedByCommit(ctx, c, n, next)...)
			}
		}
	}

	return out
}

// failedByCommit returns why the upgrade that a commit starts does not render. Only the change that
// sets the strategy is to blame for it.
func failedByCommit(ctx context.Context, r *compare.ReleaseNode) []Finding {
	if r.Upgrade != nil { // The change starts an upgrade anyway, which upgradeFaults reports.
		return nil
	}

	err := r.TryUpgrade(ctx)
	if err == nil || needsLookup(err) || ctx.Err() != nil {
		return nil
	}

	old := cmp.Or(r.InOtherRevision, r)
	faults := upgradeFailures(r, r.Check.Failure(r.Tools, err), unansweredLookupCondition(r, old))
	out := make([]Finding, len(faults))
	for i, f := range faults {
		f = f.WithNote("with reconcileStrategy Revision every commit starts an upgrade")
		switch {
		case r.InOtherRevision == nil || old.ReinstallField() != "":
			f = f.Lower(finding.Because("this change installs the release, and the next commit fails"))
		case upgradedByEveryCommit(old):
			f = f.Lower(finding.Because("any other commit fails in the same way"))
		}
		out[i] = findingAtEdit(r.Entry, strategyEdit(r), f)
	}

	return out
}

// strategyEdit returns the field of a HelmRelease that leads to its reconcileStrategy.
func strategyEdit(r *compare.ReleaseNode) compare.Edit {
	if r.Resource.ValueAt("spec", "chartRef") != nil {
		return r.FieldEdit("spec.chartRef")
	}
	return r.FieldEdit("spec.chart.spec.reconcileStrategy")
}

func changedByCommit(ctx context.Context, c *compare.Comparison, n *compare.Node, next []*compare.Node) []Finding {
	const why = "with reconcileStrategy Revision every commit changes .Chart.Version"
	at := strategyEdit(n.Release)
	unless := unknownInputCondition(c, n, nil)
	if n.InOtherRevision == nil {
		unless = "no commit follows this one"
	}

	i := slices.IndexFunc(next, func(other *compare.Node) bool { return other.ID == n.ID })
	if i < 0 {
		if !n.HoldsData() || !n.DeleteRule().Prunes {
			return nil
		}
		f := dataLossFault(n, why+", which is a part of its name").Advise("keep the version out of its name")
		return []Finding{objectFinding(n, at, f, compare.CertainUnless(unless, dataRetainedCondition(n)))}
	}
	if reflect.DeepEqual(n.Object, next[i].Object) {
		return nil
	}

	refusals := hazard.Refusals(ctx, n.Unstructured, next[i].Unstructured, false)
	if len(refusals) == 0 {
		return nil
	}

	f := updateRefusedFault(n, refusals[0]).WithoutFixes().WithNote(why)
	f.Remedy = "keep the version out of that field: write the value that the running object has into the template"
	return []Finding{objectFinding(n, at, f, compare.CertainUnless(unless, refusals[0].Unless)).covering(n)}
}
