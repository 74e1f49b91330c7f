package fleet

import (
	"context"
	"maps"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitops"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/parallel"
	"github.com/portcullis-operator/portcullis/internal/repo"
)

// checkChartFolders checks the charts of the repository that no release installs, using their default values.
// It must run after all other documents, because their releases show which charts are installed.
// The documents of the charts start at index firstChart.
func (f *Fleet) checkChartFolders(ctx context.Context, firstChart int) error {
	charts := f.documents[firstChart:]
	chartEntries := f.entries[firstChart:]
	manifestEntries := slices.Concat(f.entries[:firstChart]...)

	// Discard the results of an earlier call by Survey.
	clear(chartEntries)
	f.unreadValues = nil

	installed := installedCharts{}
	installed.addReleases(manifestEntries)

	err := parallel.Each(ctx, len(charts), func(ctx context.Context, i int) (err error) {
		if !installed[charts[i].ChartFolder] {
			chartEntries[i], err = f.checkChartFolder(ctx, charts[i])
		}
		return err
	})
	if err != nil {
		return err
	}

	// A chart that was just rendered may be an app of apps that installs other charts of the list.
	for i, doc := range charts {
		if !installed[doc.ChartFolder] {
			installed.addReleases(chartEntries[i])
		}
	}

	readByAnyRelease := valuesFilesOf(f.allEntries())
	readByManifests := valuesFilesOf(manifestEntries)
	for i, doc := range charts {
		if entries := chartEntries[i]; entries != nil {
			hideKeysOfOtherCharts(entries, readByManifests)

			// A chart that turned out to be installed is reported with that release, unless it has unread files.
			hasUnreadFiles := f.reportUnreadValuesFiles(entries[0], readByAnyRelease)
			if installed[doc.ChartFolder] && !hasUnreadFiles {
				chartEntries[i] = nil
			}
		}

		if err := f.finishDocument(ctx, firstChart+i); err != nil {
			return err
		}
	}

	return nil
}

// hideKeysOfOtherCharts hides the findings about unknown keys in values files that a release passes to another chart.
func hideKeysOfOtherCharts(entries []*lint.Entry, sharedFiles map[string]bool) {
	for _, entry := range entries {
		entry.Hide(lint.UsedElsewhere, func(_ int, found lint.Finding) bool {
			return found.Code == finding.UnknownValue && sharedFiles[found.OriginalFault().Source.Name]
		})
	}
}

// installedCharts is the set of chart folders that some release installs.
type installedCharts map[string]bool

func (c installedCharts) addReleases(entries []*lint.Entry) {
	for _, entry := range entries {
		if entry.Release == nil || entry.Release.GitOps == nil {
			continue
		}

		// Rendering a chart by itself does not count as installing it, even if the chart's own Application does so.
		source := entry.Release.GitOps.Chart
		isStandaloneCheck := entry.Cluster == "" && source.Path == entry.Document.ChartFolder
		if isInCheckedRepository(source) && !isStandaloneCheck {
			c[source.Path] = true
		}
	}
}

// isInCheckedRepository reports whether a chart comes from the files that are being checked.
// A chart from a Helm repository has no Files, and a chart from another Git repository has a Label.
func isInCheckedRepository(source gitops.Source) bool {
	return source.Files != nil && source.Label == nil
}

// isChartCheckedSeparately reports whether a release below an uninstalled app of apps needs no render, because
// the run checks its chart anyway: with the same default values, or as a root chart with its real values.
func (f *Fleet) isChartCheckedSeparately(entry *lint.Entry) bool {
	if entry.Parent == nil || !entry.UsesGuessedValues() || entry.Release == nil {
		return false
	}

	folder := entry.Release.GitOps.Chart.Path
	usesOnlyDefaults := entry.Release.GitOps.AsItIs
	if usesOnlyDefaults && f.chartFolders[folder] {
		return true
	}

	return slices.ContainsFunc(f.options.Roots, func(root lint.RootChart) bool { return root.Folder == folder })
}

// chartAsResource gives a copy of a Chart.yaml a kind and a name, so that a Checker can treat it like a resource.
func chartAsResource(chartFile *repo.Document) *repo.Document {
	doc := *chartFile
	doc.Object = maps.Clone(doc.Object)
	doc.Object["metadata"] = map[string]any{"name": doc.ChartFolder}
	doc.SetGroupVersionKind(gitops.ChartKind())
	return &doc
}

// valuesFilesOf returns the set of values files that the releases of the entries read.
func valuesFilesOf(entries []*lint.Entry) map[string]bool {
	files := map[string]bool{}
	for _, entry := range entries {
		if entry.Release != nil {
			addToSet(files, entry.Release.Effective.Files())
		}
	}

	return files
}
