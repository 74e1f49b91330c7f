package floors

import (
	"fmt"
	"maps"
	"slices"
	"strings"
)

// folderOf returns the folder directly below internal/ that has a package, and "" for a package elsewhere.
func folderOf(path string) string {
	below, inside := strings.CutPrefix(path, "internal/")
	if !inside {
		return ""
	}

	folder, _, _ := strings.Cut(below, "/")
	return folder
}

// circles reports the imports by which the folders below internal/ lead back to themselves. Go forbids that only for
// packages.
func circles(packages []source) []string {
	const message = "internal/%s imports internal/%s, which leads back to it; " +
		"move the shared package to a folder of its own"
	imported := importsByFolder(packages)

	var found []string
	for _, from := range slices.Sorted(maps.Keys(imported)) {
		for _, to := range slices.Sorted(maps.Keys(imported[from])) {
			if leadsTo(imported, to, from, map[string]bool{}) {
				found = append(found, fmt.Sprintf(message, from, to))
			}
		}
	}
	return found
}

// importsByFolder returns, for each folder below internal/, the set of other such folders that it imports.
func importsByFolder(packages []source) map[string]map[string]bool {
	imported := map[string]map[string]bool{}
	for _, importer := range packages {
		for _, name := range importer.inside {
			from, to := folderOf(importer.path), folderOf(name)
			if from == "" || to == "" || from == to {
				continue
			}
			if imported[from] == nil {
				imported[from] = map[string]bool{}
			}
			imported[from][to] = true
		}
	}
	return imported
}

// leadsTo reports whether one folder imports another, directly or through folders that are not yet seen.
func leadsTo(imported map[string]map[string]bool, from, goal string, seen map[string]bool) bool {
	seen[from] = true
	for next := range imported[from] {
		if next == goal || !seen[next] && leadsTo(imported, next, goal, seen) {
			return true
		}
	}
	return false
}
