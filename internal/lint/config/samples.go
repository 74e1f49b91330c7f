package config

import (
	"maps"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/repo"
	"github.com/portcullis-operator/portcullis/internal/repo/convention"
)

// sampleFolders returns the top-level folders that hold fixtures or scaffolds by their name, and
// that nothing outside them applies. A repository whose releases all lie in such folders has none.
func sampleFolders(snapshot *repo.Snapshot, result *lint.Result) []string {
	found := map[string]bool{}
	applied := map[string]bool{}
	releases := false
	for _, e := range result.Entries {
		name, _ := snapshot.Inside(e.Document.File)
		if built := e.Document.Built; built != nil && len(built.Inputs) > 0 {
			name = built.Inputs[0]
		}
		top, _, _ := strings.Cut(name, "/")
		if !convention.Samples.Is(top) {
			releases = releases || e.Release != nil || e.Document.AppliedBy() != nil
			continue
		}
		by := e.Document.AppliedBy()
		found[top], applied[top] = true, applied[top] ||
			(by != nil && (len(by.Inputs) == 0 || !lint.IsAtOrBelow(by.Inputs[0], top)))
	}

	return slices.DeleteFunc(slices.Sorted(maps.Keys(found)), func(folder string) bool {
		return applied[folder] || !releases
	})
}
