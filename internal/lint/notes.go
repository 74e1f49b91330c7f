package lint

import (
	"fmt"
	"maps"
	"slices"
	"strings"
)

// notes returns those of all clusters, each once.
func (r *run) notes() []string {
	var notes, withoutCRD []string
	for _, c := range r.clusters {
		notes, withoutCRD = append(notes, c.Notes...), append(withoutCRD, c.WithoutCRD...)
	}
	slices.Sort(notes)
	return append(slices.Compact(notes), withoutCRDNote(withoutCRD)...)
}

// withoutCRDNote returns the line about objects whose kinds have no CRD, the most frequent first.
func withoutCRDNote(kinds []string) []string {
	if len(kinds) == 0 {
		return nil
	}
	counts := map[string]int{}
	for _, kind := range kinds {
		counts[kind]++
	}
	names := slices.Sorted(maps.Keys(counts))
	slices.SortStableFunc(names, func(a, b string) int { return counts[b] - counts[a] })
	const listed = 5
	list := strings.Join(names[:min(listed, len(names))], ", ")
	if len(names) > listed {
		list += fmt.Sprintf(" and %d more kinds", len(names)-listed)
	}
	return []string{fmt.Sprintf("custom resources not checked for lack of a CRD: %d (%s); pass the CRDs with --crds", len(kinds), list)}
}
