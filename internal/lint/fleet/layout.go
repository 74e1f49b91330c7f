package fleet

import (
	"maps"
	"path"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/deploy/tools"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/repo"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// detectLayout collects the facts about a whole repository that the checks of a single cluster need,
// mainly to tell deployed files from examples and leftovers.
func detectLayout(snapshot *repo.Snapshot) lint.Layout {
	layout := lint.Layout{
		ReleaseFolders:        map[string]bool{},
		UndefinedDependencies: findUndefinedDependencies(snapshot.Documents),
		OverlaidFiles:         findOverlaidFiles(snapshot.Documents),
		Leftovers:             map[string]bool{},
		RefusedSymlinks:       findLinksRefusedByArgoCD(snapshot),
	}
	addToSet(layout.Leftovers, snapshot.UnappliedBuildNames())

	for _, doc := range snapshot.Documents {
		if applier := doc.AppliedBy(); applier != nil {
			layout.Managed = true
			layout.ByFlux = layout.ByFlux || deploy.KindIn(applier.Object) == flux.KindKustomization
		}

		if doc.ChartFolder != "" || tools.IsGitOpsResource(&doc.Unstructured) {
			layout.ReleaseFolders[path.Dir(doc.File)] = true
			layout.HasNonSampleReleases = layout.HasNonSampleReleases || !lint.IsSample(sourceFile(snapshot, doc))
		}
	}

	if layout.Managed {
		layout.TerraformObjects = snapshot.TerraformObjects()
		layout.UnlistedFiles = findUnlistedFiles(snapshot)
	}

	return layout
}

// layoutForCluster reduces a layout to the facts that concern one cluster, so that a comparison of two revisions
// does not take a change elsewhere for a change of this cluster.
func layoutForCluster(whole lint.Layout, cluster string) lint.Layout {
	layout := whole

	// These facts only concern the files that belong to no cluster.
	if cluster != "" {
		layout.ReleaseFolders = nil
		layout.HasNonSampleReleases = false
		layout.UnlistedFiles = nil
	}

	layout.OverlaidFiles = map[string]map[string]bool{cluster: whole.OverlaidFiles[cluster]}
	layout.Leftovers = map[string]bool{cluster: whole.Leftovers[cluster]}

	layout.UndefinedDependencies = map[lint.DependencyName]bool{}
	for dependency := range whole.UndefinedDependencies {
		if dependency.Cluster == cluster {
			layout.UndefinedDependencies[dependency] = true
		}
	}

	return layout
}

// findLinksRefusedByArgoCD returns the symbolic links that are absolute or lead out of the repository.
// It returns nil if Argo CD does not read the repository, or is configured to accept such links.
func findLinksRefusedByArgoCD(snapshot *repo.Snapshot) []repo.Position {
	isReadByArgoCD := slices.ContainsFunc(snapshot.Documents, func(doc *repo.Document) bool {
		return lint.IsArgoOwner(doc) && snapshot.ReadByArgoCD(doc.Object["spec"])
	})
	if !isReadByArgoCD {
		return nil
	}

	links := snapshot.LinksThatStopArgoCD()
	if len(links) == 0 {
		return nil
	}

	positions := make([]repo.Position, len(links))
	for i, link := range links {
		positions[i] = repo.Position{File: snapshot.DisplayPath(link), Line: 1, Column: 1}
	}

	return positions
}

// findUnlistedFiles returns the unreadable files that are evidently not deployed: the kustomization file in
// their folder is applied, but no build reads them.
func findUnlistedFiles(snapshot *repo.Snapshot) map[string]bool {
	candidates := map[string]bool{}
	for _, doc := range snapshot.Documents {
		isUnreadable := doc.Problem != nil && doc.FailedBuild == ""
		if isUnreadable && doc.Built == nil && doc.AppliedBy() == nil {
			candidates[sourceFile(snapshot, doc)] = true
		}
	}
	if len(candidates) == 0 {
		return nil
	}

	appliedFolders := map[string]bool{}
	var previous *repo.Document
	for _, doc := range snapshot.Documents {
		// The documents of a build share their inputs, which only need to be visited once.
		if doc.Built == nil || isFromSameBuild(previous, doc) {
			continue
		}
		previous = doc

		for _, file := range doc.Built.Inputs {
			delete(candidates, file)
			if doc.AppliedBy() != nil && isKustomizationFile(file) {
				appliedFolders[path.Dir(file)] = true
			}
		}
	}

	maps.DeleteFunc(candidates, func(file string, _ bool) bool { return !appliedFolders[path.Dir(file)] })
	return candidates
}

// isFromSameBuild reports whether two built documents have the same applier and inputs. The first may be nil.
func isFromSameBuild(a, b *repo.Document) bool {
	return a != nil && a.AppliedBy() == b.AppliedBy() && slices.Equal(a.Built.Inputs, b.Built.Inputs)
}

// findUndefinedDependencies returns the dependsOn items of Flux resources that name no resource in any cluster or file.
func findUndefinedDependencies(documents []*repo.Document) map[lint.DependencyName]bool {
	var fluxResources []*repo.Document
	definedAnywhere := map[lint.DependencyName]bool{}
	for _, doc := range documents {
		if kind := deploy.KindOf(&doc.Unstructured); flux.IsOwner(kind) {
			fluxResources = append(fluxResources, doc)
			definedAnywhere[lint.DependencyName{Kind: kind, Name: doc.GetName()}] = true
		}
	}

	undefined := map[lint.DependencyName]bool{}
	for _, doc := range fluxResources {
		kind := deploy.KindOf(&doc.Unstructured)
		for _, item := range values.MapsAt(doc.Object, "spec", "dependsOn") {
			name := values.StringAt(item, "name")
			if !definedAnywhere[lint.DependencyName{Kind: kind, Name: name}] {
				undefined[lint.DependencyName{Cluster: doc.Cluster, Kind: kind, Name: name}] = true
			}
		}
	}

	return undefined
}

// sourceFile returns the file that a document is written in, or that its build starts from.
// It returns "" for a file outside the repository.
func sourceFile(snapshot *repo.Snapshot, doc *repo.Document) string {
	if doc.Built != nil && len(doc.Built.Inputs) > 0 {
		return doc.Built.Inputs[0]
	}
	if file, inRepository := snapshot.Inside(doc.File); inRepository {
		return file
	}

	return ""
}
