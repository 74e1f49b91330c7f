package fleet

import (
	"io/fs"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitops"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/repo/convention"
)

// UnknownEnvironments returns the apps of apps that render, but are probably also installed with other values.
// That only matters to a change of a chart that no rendered release installs. Each has the warning for such a change.
func (f *Fleet) UnknownEnvironments() map[*lint.Entry]finding.Fault {
	entries := f.allEntries()
	readFiles := valuesFilesOf(entries)
	isAccountedFor := func(file string) bool { return readFiles[file] || f.snapshot.IsExcluded(file) }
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

		environments := findEnvironmentFiles(f.snapshot.Files, folder)
		unread := slices.DeleteFunc(slices.Sorted(maps.Values(environments)), isAccountedFor)

		isUnknown := len(unread) > 0
		if !isUnknown && entry.UsesGuessedValues() {
			isChild := func(other *lint.Entry) bool { return other.Parent == entry }
			rendersReleases := slices.ContainsFunc(entries, isChild)
			isUnknown = !rendersReleases || len(environments) == 0 && f.mayHaveValuesElsewhere(folder, isAccountedFor)
		}
		if isUnknown {
			warnings[entry] = f.unknownEnvironmentWarning(folder, unread)
		}
	}

	return warnings
}

// mayHaveValuesElsewhere reports whether any file that is not accounted for has keys that a chart reads.
// That is a reason to doubt the chart's defaults, but too weak to name the file: it may belong to another chart.
func (f *Fleet) mayHaveValuesElsewhere(chartFolder string, isAccountedFor func(file string) bool) bool {
	files := f.snapshot.Files
	keys := gitops.ReadTopLevelKeys(files, chartFolder)
	defaults := path.Join(chartFolder, "values.yaml")

	// The walk skips unreadable folders, so it returns no error.
	found := false
	_ = fs.WalkDir(files, ".", func(name string, entry fs.DirEntry, _ error) error {
		isOtherFolder := name != "." && name != chartFolder && entry.IsDir()
		if isOtherFolder && !mayHoldRootValues(files, name) {
			return fs.SkipDir
		}

		if name != defaults && !isAccountedFor(name) && keys.MatchFile(files, name) {
			found = true
			return fs.SkipAll
		}
		return nil
	})

	return found
}

// mayHoldRootValues is false for hidden folders, samples and other charts.
func mayHoldRootValues(files fs.FS, folder string) bool {
	_, err := fs.Stat(files, path.Join(folder, "Chart.yaml"))
	isChart := err == nil

	return !isChart && !strings.HasPrefix(path.Base(folder), ".") && !convention.Samples.In(folder)
}

func (f *Fleet) unknownEnvironmentWarning(folder string, unreadFiles []string) finding.Fault {
	fault := finding.Fault{
		Severity: finding.Warning,
		Code:     finding.NotCompared,
		Message:  "the change is not compared, because this app of apps may install it with other values",
	}
	if len(unreadFiles) == 0 {
		return f.asRootChartGap(fault, folder)
	}

	fault = fault.WithNote("no known release reads " + finding.List(unreadFiles, maxListedNames))

	return fault.AsGap(lint.RootValuesUnknown, "list those values files under clusters[].rootCharts or exclude").
		WithFix(f.declareRootFix(folder))
}
