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

// circles reports the imports by which the folders below internal/ lead back to themselves. Go forbids that only for packages.
func circles(packages []source) []string {
	imported := map[string]map[string]bool{}
	for _, p := range packages {
		for _, name := range p.inside {
			from, to := folderOf(p.path), folderOf(name)
			if from == "" || to == "" || from == to {
				continue
			}
			if imported[from] == nil {
				imported[from] = map[string]bool{}
			}
			imported[from][to] = true
		}
	}
	var found []string
	for _, from := range slices.Sorted(maps.Keys(imported)) {
		for _, to := range slices.Sorted(maps.Keys(imported[from])) {
			if leadsTo(imported, to, from, map[string]bool{}) {
				found = append(found, fmt.Sprintf("internal/%s imports internal/%s, which leads back to it; move the shared package to a folder of its own", from, to))
			}
		}
	}
	return found
}

func leadsTo(imported map[string]map[string]bool, from, goal string, seen map[string]bool) bool {
	seen[from] = true
	for next := range imported[from] {
		if next == goal || !seen[next] && leadsTo(imported, next, goal, seen) {
			return true
		}
	}
	return false
}
