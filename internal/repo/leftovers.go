package repo

import (
	"cmp"
	"path"
	"slices"

	"sigs.k8s.io/kustomize/api/konfig"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/repo/build"
	"github.com/portcullis-operator/portcullis/internal/repo/convention"
)

// Repositories often keep overlays and Flux Kustomizations that are no longer deployed. Each of them is still built,
// and checked as a cluster of its own. The functions in this file tell such leftovers from real clusters.

// UnappliedBuildNames returns the sorted names of the clusters that consist only of leftovers.
func (r *Snapshot) UnappliedBuildNames() []string {
	if !r.usesGitOps() {
		return nil
	}

	// The unnamed cluster holds the files that belong to no build.
	realClusters := map[string]bool{"": true}
	for _, declared := range r.options.Clusters {
		realClusters[declared.Name] = true
	}

	clusterByFolder := r.findFoldersBuiltByFlux()
	for _, doc := range r.Documents {
		if !realClusters[doc.Cluster] && !r.isFromUnappliedOverlay(doc) && !r.isSwitchedOff(doc, clusterByFolder) {
			realClusters[doc.Cluster] = true
		}
	}

	var names []string
	for _, doc := range r.Documents {
		if !realClusters[doc.Cluster] {
			names = append(names, doc.Cluster)
		}
	}
	slices.Sort(names)

	return slices.Compact(names)
}

// UnappliedFailures returns the sorted folders of the overlays that fail to build and that nothing applies.
// An overlay at the root is named by its kustomization file, because its folder holds the whole repository.
func (r *Snapshot) UnappliedFailures() []string {
	if !r.usesGitOps() {
		return nil
	}

	bootstrapped := r.findBootstrappedClusters()

	var overlays []string
	for _, problem := range r.built.Problems {
		file := r.findKustomizationFile(problem.Name)
		if file == "" || r.mayApplyFailedOverlay(problem.Name, bootstrapped) {
			continue
		}

		if problem.Name == "." {
			overlays = append(overlays, file)
		} else {
			overlays = append(overlays, problem.Name)
		}
	}
	slices.Sort(overlays)

	return slices.Compact(overlays)
}

// IsOfBareBase reports whether the document comes from a folder such as apps/base that was built on its own because
// nothing else builds it. It is false for a base that the user has declared as a cluster.
func (d *Document) IsOfBareBase() bool {
	isFromUnownedBuild := d.Built != nil && d.snapshot != nil && d.AppliedBy() == nil
	if !isFromUnownedBuild || !convention.Bases.In(d.Built.BuiltBy) {
		return false
	}

	isDeclared := slices.ContainsFunc(d.snapshot.options.Clusters, func(cluster build.Cluster) bool {
		return cluster.Name == d.Cluster
	})

	return !isDeclared
}

// IsOfUnappliedBase is like IsOfBareBase, but is false if an ApplicationSet may apply the folder.
func (d *Document) IsOfUnappliedBase() bool {
	return d.IsOfBareBase() && !d.snapshot.built.MayGenerate(d.Built.BuiltBy)
}

// usesGitOps reports whether Flux or Argo CD applies any document. If not, every overlay may be applied by hand.
func (r *Snapshot) usesGitOps() bool {
	return slices.ContainsFunc(r.Documents, func(doc *Document) bool { return doc.AppliedBy() != nil })
}

// isFromUnappliedOverlay reports whether a document is an ordinary resource of an overlay that nothing may apply.
func (r *Snapshot) isFromUnappliedOverlay(doc *Document) bool {
	if doc.Built == nil || doc.AppliedBy() != nil {
		return false
	}

	return !doc.Built.AppliesOthers() && !r.built.MayGenerate(doc.Built.BuiltBy)
}

// isSwitchedOff reports whether a document comes from a Flux Kustomization that was left out on purpose, as when
// apps/kustomization.yaml no longer lists apps/web/ks.yaml. Without that evidence, the Flux Kustomization may be
// applied from outside the repository.
func (r *Snapshot) isSwitchedOff(doc *Document, clusterByFolder map[string]string) bool {
	// For a settled resource, the repository shows how it reaches the cluster.
	if doc.Built != nil && doc.Built.Settled {
		return false
	}

	// Look at the outermost resource that leads to the document.
	kind := deploy.KindOf(&doc.Unstructured)
	file, _ := r.Inside(doc.File)
	if resource := doc.resourceOrOwner(); resource != nil {
		root := resource.Root()
		kind = deploy.KindIn(root.Object)
		file = cmp.Or(root.Inputs...) // The first input, if there is any.
	}
	if kind == flux.KindInstance || argocd.IsOwner(kind) {
		return false
	}

	// If the nearest kustomization file listed that resource, both would be in the same cluster.
	for folder := path.Dir(file); folder != "." && folder != "/"; folder = path.Dir(folder) {
		if cluster, isBuilt := clusterByFolder[folder]; isBuilt {
			return cluster != doc.Cluster
		}
	}

	return false
}

// findFoldersBuiltByFlux maps each folder whose kustomization file Flux builds to one cluster in which it does so.
func (r *Snapshot) findFoldersBuiltByFlux() map[string]string {
	clusterByFolder := map[string]string{}
	seenOwners := map[*build.Resource]bool{}

	for _, doc := range r.Documents {
		// All documents of one Flux Kustomization have the same inputs.
		owner := doc.AppliedBy()
		if doc.Built == nil || seenOwners[owner] || deploy.KindOf(owner.Unstructured()) != flux.KindKustomization {
			continue
		}
		seenOwners[owner] = true

		for _, file := range doc.Built.Inputs {
			if slices.Contains(konfig.RecognizedKustomizationFileNames(), path.Base(file)) {
				clusterByFolder[path.Dir(file)] = doc.Cluster
			}
		}
	}

	return clusterByFolder
}

// findBootstrappedClusters returns the clusters that use Flux or that the user has declared. Their first overlay is
// applied even if it has no known owner, as happens when the overlay with the root of Flux fails to build.
func (r *Snapshot) findBootstrappedClusters() map[string]bool {
	clusters := map[string]bool{}
	for _, doc := range r.Documents {
		if owner := doc.AppliedBy(); owner != nil && !argocd.IsOwner(deploy.KindIn(owner.Object)) {
			clusters[doc.Cluster] = true
		}
	}
	for _, declared := range r.options.Clusters {
		clusters[declared.Name] = true
	}
	delete(clusters, "")

	return clusters
}

// mayApplyFailedOverlay reports whether any cluster may get an overlay that failed to build.
// The failure leaves a gap in each cluster for which the overlay was built.
func (r *Snapshot) mayApplyFailedOverlay(folder string, bootstrapped map[string]bool) bool {
	return slices.ContainsFunc(r.built.Gaps, func(gap build.Gap) bool {
		if gap.Name != folder {
			return false
		}

		isApplied := gap.Owner != nil || bootstrapped[gap.Cluster]
		mayBeGenerated := r.built.MayGenerate(folder) || r.built.MayGenerate(gap.Cluster)

		return isApplied || mayBeGenerated
	})
}

// findKustomizationFile returns the base name of the kustomization file in a folder, or "" if there is none.
func (r *Snapshot) findKustomizationFile(folder string) string {
	for _, name := range konfig.RecognizedKustomizationFileNames() {
		if r.hasPath(path.Join(folder, name)) {
			return name
		}
	}

	return ""
}
