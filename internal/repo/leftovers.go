package repo

import (
	"cmp"
	"maps"
	"path"
	"slices"

	"sigs.k8s.io/kustomize/api/konfig"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/repo/build"
	"github.com/portcullis-operator/portcullis/internal/repo/convention"
)

// UnappliedBuildNames returns the names under which the overlays and Flux Kustomizations are checked that no
// cluster gets. An overlay is left over if anything else has an applier. A Kustomization may be
// applied from outside the repository, so it must be switched off.
func (r *Snapshot) UnappliedBuildNames() []string {
	leftovers := map[string]bool{}
	clusters := map[string]bool{"": true}
	for _, declared := range r.options.Clusters {
		clusters[declared.Name] = true
	}

	managed := false
	listings := r.listingsOfFlux()
	for _, d := range r.Documents {
		leftovers[d.Cluster], managed = true, managed || d.AppliedBy() != nil
		isOverlay := d.Built != nil && d.AppliedBy() == nil && !d.Built.AppliesOthers() &&
			!r.built.MayGenerate(d.Built.BuiltBy)
		if !clusters[d.Cluster] && !isOverlay && !r.isSwitchedOff(d, listings) {
			clusters[d.Cluster] = true
		}
	}

	maps.DeleteFunc(leftovers, func(name string, _ bool) bool { return clusters[name] || !managed })
	return slices.Sorted(maps.Keys(leftovers))
}

// listingsOfFlux returns, by folder, a cluster in which Flux builds the kustomization file of that folder.
func (r *Snapshot) listingsOfFlux() map[string]string {
	listings := map[string]string{}
	seen := map[*build.Resource]bool{}
	for _, d := range r.Documents {
		by := d.AppliedBy()
		if d.Built == nil || seen[by] || deploy.KindOf(by.Unstructured()) != flux.KindKustomization {
			continue
		}
		seen[by] = true
		for _, file := range d.Built.Inputs {
			if slices.Contains(konfig.RecognizedKustomizationFileNames(), path.Base(file)) {
				listings[path.Dir(file)] = d.Cluster
			}
		}
	}

	return listings
}

// isSwitchedOff reports whether a document comes from a root of Flux that a kustomization file
// above it, of another cluster, leaves out.
func (r *Snapshot) isSwitchedOff(d *Document, listings map[string]string) bool {
	if d.Built != nil && d.Built.Settled {
		return false
	}

	kind := deploy.KindOf(&d.Unstructured)
	file, _ := r.Inside(d.File)
	if resource := cmp.Or(d.Built, d.AppliedBy()); resource != nil {
		root := resource.Root()
		kind, file = deploy.KindIn(root.Object), cmp.Or(root.Inputs...)
	}
	if kind == flux.KindInstance || argocd.IsOwner(kind) {
		return false
	}

	for folder := path.Dir(file); folder != "." && folder != "/"; folder = path.Dir(folder) {
		if cluster, listed := listings[folder]; listed {
			return cluster != d.Cluster
		}
	}

	return false
}

// IsOfUnappliedBase is IsOfBareBase without the folders that an ApplicationSet may apply.
func (d *Document) IsOfUnappliedBase() bool {
	return d.IsOfBareBase() && !d.snapshot.built.MayGenerate(d.Built.BuiltBy)
}

// IsOfBareBase reports whether a document was built from a folder that is named like a base, only
// because nothing else builds that folder. A base that the configuration lists as a cluster is
// applied.
func (d *Document) IsOfBareBase() bool {
	if d.Built == nil || d.snapshot == nil || d.AppliedBy() != nil || !convention.Bases.In(d.Built.BuiltBy) {
		return false
	}
	return !slices.ContainsFunc(d.snapshot.options.Clusters, func(c build.Cluster) bool { return c.Name == d.Cluster })
}
