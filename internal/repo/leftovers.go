package repo

import (
	"maps"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/repo/build"
	"github.com/portcullis-operator/portcullis/internal/repo/convention"
)

// Leftovers returns the names under which the overlays and Flux Kustomizations are checked that no cluster gets. An overlay is left over
// if anything else has an applier, and a Kustomization if the repository shows where Flux starts.
func (r *Snapshot) Leftovers() []string {
	leftovers, clusters, withKustomization := map[string]bool{}, map[string]bool{"": true}, map[string]bool{}
	managed, hasFluxRoot := false, false
	for _, declared := range r.options.Clusters {
		clusters[declared.Name] = true
	}
	for _, d := range r.Documents {
		leftovers[d.Cluster], managed = true, managed || d.AppliedBy() != nil
		underArgoCD := argocd.IsOwner(deploy.KindOf(&d.Unstructured)) || argocd.IsOwner(deploy.KindOf(d.AppliedBy().Unstructured()))
		switch {
		case d.showsFluxRoot():
			clusters[d.Cluster], hasFluxRoot = true, true
		case underArgoCD, d.AppliedBy() != nil && convention.IsCluster(d.Cluster):
			clusters[d.Cluster] = true
		case d.AppliedBy() != nil, d.Built == nil, d.Built.AppliesOthers():
			withKustomization[d.Cluster] = true
		}
	}
	if !managed {
		return nil
	}
	if !hasFluxRoot {
		maps.Copy(clusters, withKustomization)
	}
	maps.DeleteFunc(leftovers, func(name string, _ bool) bool { return clusters[name] })
	return slices.Sorted(maps.Keys(leftovers))
}

// showsFluxRoot reports whether Flux starts in the cluster of a document: at a known root, or at one that applies further Kustomizations.
func (d *Document) showsFluxRoot() bool {
	kind := deploy.KindOf(&d.Unstructured)
	if kind == flux.KindInstance {
		return true
	}
	if d.Built == nil || d.AppliedBy() == nil {
		return false
	}
	return d.Built.Settled || kind == flux.KindKustomization
}

// IsOfUnappliedBase reports whether a document was built from a folder that is named like a base, only because nothing else builds that
// folder. A base that the configuration lists as a cluster is applied.
func (d *Document) IsOfUnappliedBase() bool {
	if d.Built == nil || d.snapshot == nil || d.AppliedBy() != nil || !convention.Bases.In(d.Built.BuiltBy) {
		return false
	}
	return !slices.ContainsFunc(d.snapshot.options.Clusters, func(c build.Cluster) bool { return c.Name == d.Cluster })
}
