package fleet

import (
	"maps"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitops"
	"github.com/portcullis-operator/portcullis/internal/lint"
)

// UnknownEnvironments returns the apps of apps that render, but are probably also installed with other values.
// That only matters to a change of a chart that no rendered release installs. Each has the warning for such a change.
func (f *Fleet) UnknownEnvironments() map[*lint.Entry]finding.Fault {
	entries := f.allEntries()
	readFiles := valuesFilesOf(entries)
	seenFolders := map[string]bool{}

	warnings := map[*lint.Entry]finding.Fault{}
	for _, entry := range entries {
		release := entry.Release
		if release == nil || release.Rendered == nil || release.GitOps == nil ||
			!isInCheckedRepository(release.GitOps.Chart) {
			continue
		}

		folder := release.GitOps.Chart.Path
		if seenFolders[folder] {
			continue
		}
		seenFolders[folder] = true

		if !gitops.DeclaresReleases(f.snapshot.Files, folder) {
			continue
		}

		unread := slices.DeleteFunc(f.possibleValuesFiles(entry), func(file string) bool {
			return readFiles[file] || f.snapshot.IsExcluded(file)
		})
		rendersReleases := slices.ContainsFunc(entries, func(other *lint.Entry) bool { return other.Parent == entry })
		if len(unread) > 0 || entry.UsesGuessedValues() && !rendersReleases {
			warnings[entry] = f.unknownEnvironmentWarning(folder, unread)
		}
	}

	return warnings
}

// possibleValuesFiles returns the sorted files with which the chart of an entry may be installed.
func (f *Fleet) possibleValuesFiles(entry *lint.Entry) []string {
	folder := entry.Release.GitOps.Chart.Path

	files := findEnvironmentFiles(f.snapshot.Files, folder)
	if len(files) == 0 && entry.UsesGuessedValues() {
		files = findValuesByKeys(f.snapshot.Files, folder)
	}

	return slices.Sorted(maps.Values(files))
}

func (f *Fleet) unknownEnvironmentWarning(folder string, unreadFiles []string) finding.Fault {
	fault := finding.Fault{
		Severity: finding.Warning,
		Code:     finding.NotCompared,
		Message:  "the change is not compared, because this app of apps may install it with other values",
	}
	if len(unreadFiles) == 0 {
		return asRootChartGap(fault, f.snapshot.Files, folder)
	}

	fault = fault.WithNote("no known release reads " + finding.List(unreadFiles, maxListedNames))

	return fault.AsGap(lint.RootValuesUnknown, "list those values files under clusters[].rootCharts or exclude").
		WithFix(declareRootFix(f.snapshot.Files, folder))
}
