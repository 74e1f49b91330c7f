package checks

import (
	"context"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/kube/references"
	"github.com/portcullis-operator/portcullis/internal/lint"
)

// checkApplyOrder reports the objects that need another object which can only be applied later, such as a custom
// resource in an earlier sync wave than its CRD. It simulates the startup of a new cluster and looks for deadlocks.
// The findings are warnings, because a running cluster may already have the needed object.
func checkApplyOrder(ctx context.Context, cluster *lint.Cluster) error {
	if len(cluster.Owners.All) == 0 {
		return nil
	}

	simulation := newStartup(cluster)
	addRequirements(cluster, simulation)
	reached := simulation.reachableSteps()

	// A Kustomization, HelmRelease or Application gets one finding for each needed object.
	type findingKey struct {
		owner  *lint.Owner
		needed string
	}
	reported := map[findingKey]bool{}

	for _, req := range simulation.findDeadlocks(reached) {
		key := findingKey{owner: req.blockedStep.owner, needed: req.description}
		if reported[key] || req.mayBeMetByUnknownCluster() || mayBeInstalledByArgoCD(cluster, req.neededBy.Entry) {
			continue
		}
		if gap := simulation.findEarlierGap(req, reached); gap != nil {
			cluster.RecordGapAssumption(gap, req.description)
			continue
		}

		reported[key] = true
		reportDeadlock(ctx, req, simulation.explainDeadlock(req))
	}

	return nil
}

// mayBeInstalledByArgoCD reports whether an entry is a chart without a known release, in a cluster that uses Argo CD.
// The simulation assumes Helm's order for such a chart, but Argo CD would use another.
func mayBeInstalledByArgoCD(cluster *lint.Cluster, entry *lint.Entry) bool {
	if !entry.UsesGuessedValues() || entry.Parent != nil {
		return false
	}
	return slices.ContainsFunc(cluster.Owners.All, func(owner *lint.Owner) bool { return argocd.IsOwner(owner.Kind) })
}

// isForCRDOrNamespace reports whether the needed object is of a kind that any part of a cluster may also provide.
func (r *requirement) isForCRDOrNamespace() bool {
	kind := deploy.Kind(r.neededID.GroupKind.String())
	return kind == deploy.KindCRD || kind == deploy.KindNamespace
}

// mayBeMetByUnknownCluster reports whether a CRD or a Namespace is needed below a Flux resource that no known
// cluster applies, such as the Kustomization of a disabled application.
func (r *requirement) mayBeMetByUnknownCluster() bool {
	if !r.isForCRDOrNamespace() || !flux.IsOwner(r.blockedStep.owner.Kind) {
		return false
	}

	built := r.neededBy.Entry.Document.Built
	return built == nil || !built.Settled
}

// findEarlierGap returns a gap that may meet a requirement in time, or nil.
// A gap is a part of the cluster whose objects are unknown, such as a chart that was not rendered.
func (s *startup) findEarlierGap(req *requirement, reached map[*step]bool) *references.Gap {
	if req.index == nil {
		return nil
	}

	provider := req.providers[0].owner
	return req.index.Gaps.First(func(gap *references.Gap) bool {
		gapOwner := req.index.OwnerOf(gap)
		if gapOwner == nil && gap.IsRelease() && installsReleaseNamed(provider, gap.Names) {
			return true // Another tool installs the same release first, to bootstrap the cluster.
		}

		startsInTime := gapOwner == nil || reached[s.stepsByOwner[gapOwner].start]
		if !startsInTime || gapOwner == provider {
			return false
		}
		return req.isForCRDOrNamespace() && gap.MayProvide(req.neededID)
	})
}

// installsReleaseNamed reports whether an owner installs a release, and either of them has one of the names.
func installsReleaseNamed(owner *lint.Owner, names []string) bool {
	return slices.ContainsFunc(owner.Releases, func(entry *lint.Entry) bool {
		return slices.Contains(names, entry.Release.Key.Name) || slices.Contains(names, owner.Name)
	})
}
