package config

import (
	"maps"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/repo"
	"github.com/portcullis-operator/portcullis/internal/repo/convention"
)

// sampleFolders returns the top-level folders that a new configuration should exclude. Their names suggest fixtures
// or scaffolds, as "examples" does, and no resource outside them applies their manifests.
//
// If the repository deploys nothing from other folders, the samples are its real content, and none is excluded.
func sampleFolders(snapshot *repo.Snapshot, result *lint.Result) []string {
	candidates := map[string]bool{}
	inUse := map[string]bool{}
	deploysFromOtherFolders := false

	for _, entry := range result.Entries {
		folder := topLevelFolder(snapshot, entry.Document)
		if convention.Samples.Is(folder) {
			candidates[folder] = true
			if isAppliedFromOutside(entry.Document, folder) {
				inUse[folder] = true
			}
		} else if entry.Release != nil || entry.Document.AppliedBy() != nil {
			deploysFromOtherFolders = true
		}
	}

	folders := slices.Sorted(maps.Keys(candidates))
	return slices.DeleteFunc(folders, func(folder string) bool {
		return inUse[folder] || !deploysFromOtherFolders
	})
}

// topLevelFolder returns the first element of a document's path in the repository.
// For the output of a build, it uses the path of the build's first input.
func topLevelFolder(snapshot *repo.Snapshot, document *repo.Document) string {
	file, _ := snapshot.Inside(document.File)
	if built := document.Built; built != nil && len(built.Inputs) > 0 {
		file = built.Inputs[0]
	}

	folder, _, _ := strings.Cut(file, "/")
	return folder
}

// isAppliedFromOutside reports whether a Kustomization or Application outside the folder applies the document.
// A resource without known input files counts as outside.
func isAppliedFromOutside(document *repo.Document, folder string) bool {
	applier := document.AppliedBy()
	if applier == nil {
		return false
	}

	return len(applier.Inputs) == 0 || !lint.IsAtOrBelow(applier.Inputs[0], folder)
}
