package changechecks

import (
	"cmp"
	"context"
	"reflect"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/kube/hazard"
	"github.com/portcullis-operator/portcullis/internal/lint/compare"
)

// commitsInVersions finds the releases whose chart version includes the commit, and reaches a name or an immutable field.
// Any commit upgrades them, also one that does not touch them. A cluster without a change may not be rendered, and is left out.
func commitsInVersions(ctx context.Context, c *compare.Comparison) []Finding {
	var out []Finding
	changed := map[string]bool{}
	for _, ch := range c.Changes {
		changed[cmp.Or(ch.After, ch.Before).Cluster()] = true
	}
	for _, r := range c.Head.Releases {
		upgraded := r.Applier == chartcheck.Flux && r.Rendered != nil && r.Resource.Reconciles() && upgradedByEveryCommit(r)
		if !upgraded || !changed[r.Resource.Cluster()] {
			continue
		}
		next := r.WithCommitInVersion(ctx)
		for _, n := range r.Objects {
			if next != nil && n.Role == deploy.Regular && n.Again == nil {
				out = append(out, changedByCommit(ctx, c, n, next)...)
			}
		}
	}
	return out
}

func changedByCommit(ctx context.Context, c *compare.Comparison, n *compare.Node, next []*compare.Node) []Finding {
	const why = "with reconcileStrategy Revision every commit changes .Chart.Version"
	at, unless := n.Release.FieldEdit("spec.chart.spec.reconcileStrategy"), doubt(c, n, nil)
	if n.Counterpart == nil {
		unless = "no commit follows this one"
	}
	i := slices.IndexFunc(next, func(other *compare.Node) bool { return other.ID == n.ID })
	if i < 0 {
		if !n.HoldsData() || !n.Delete().Prunes {
			return nil
		}
		return []Finding{harm(n, at, loss(n, why+", which is a part of its name", "keep the version out of its name"), cmp.Or(unless, retained(n)))}
	}
	if reflect.DeepEqual(n.Object, next[i].Object) {
		return nil
	}
	refusals := hazard.Refusals(ctx, n.Unstructured, next[i].Unstructured, false)
	if len(refusals) == 0 {
		return nil
	}
	f := refusal(n, refusals[0])
	f.Message += "; " + why
	f.Remedy = "keep the version out of that field: write the value that the running object has into the template"
	return []Finding{harm(n, at, f, cmp.Or(unless, refusals[0].Unless)).covering(n)}
}
