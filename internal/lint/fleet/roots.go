package fleet

import (
	"bytes"
	"cmp"
	"io/fs"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitops"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/repo"
	"github.com/portcullis-operator/portcullis/internal/repo/convention"
)

// A root chart is a chart that is installed from outside the repository, so that no manifest names its values files.
// The user can declare it in .portcullis.yaml. Otherwise its values files are reported as not checked.

// environmentFilePattern matches the values file of an environment, relative to its chart.
// Each alternative captures the name of the environment.
var environmentFilePattern = regexp.MustCompile(`^(?:` +
	`values[-._]([^/]+)` + // values-prod.yaml
	`|([^/]+)[-._]values` + // prod-values.yaml
	`|(?:values|envs?|environments)/(?:values[-._])?([^/]+)(?:/values)?` + // envs/prod.yaml, envs/prod/values.yaml
	`)\.ya?ml$`)

// rootChartDocument returns a synthetic resource that installs a declared root chart.
// It returns nil if the chart does not exist in this revision.
func (f *Fleet) rootChartDocument(root lint.RootChart) *repo.Document {
	file := path.Join(root.Folder, "Chart.yaml")
	if _, err := fs.Stat(f.snapshot.Files, file); err != nil {
		return nil
	}

	doc := chartAsResource(&repo.Document{
		Object:      map[string]any{},
		File:        f.snapshot.DisplayPath(file),
		ChartFolder: root.Folder,
		Cluster:     root.Cluster,
	})
	root.Declare(&doc.Unstructured)
	return doc
}

// reportUnreadValuesFiles records the environment files of a chart that are not among readFiles, and adds
// a warning for each to the chart's entry. It returns true if it has added warnings.
func (f *Fleet) reportUnreadValuesFiles(entry *lint.Entry, readFiles map[string]bool) bool {
	chartFolder := entry.Document.ChartFolder
	unreadFiles := findEnvironmentFiles(f.snapshot.Files, chartFolder)
	maps.DeleteFunc(unreadFiles, func(_, file string) bool { return readFiles[file] })
	if len(unreadFiles) == 0 {
		return false
	}

	unread := lint.UnreadValues{
		Folder:    chartFolder,
		Files:     unreadFiles,
		AppOfApps: gitops.DeclaresReleases(f.snapshot.Files, chartFolder),
	}
	f.unreadValues = append(f.unreadValues, unread)
	if f.isDisabledByRootCharts(unread) {
		return false
	}

	for _, file := range slices.Sorted(maps.Values(unreadFiles)) {
		fault := finding.Fault{
			Severity: finding.Warning,
			Code:     finding.ValuesFileUnused,
			Message:  path.Base(file) + " is not checked: no known release installs the chart with it",
		}
		entry.AddAt(repo.Located{
			Position: repo.Position{File: f.snapshot.DisplayPath(file), Line: 1, Column: 1},
			Fault:    f.asRootChartGap(fault, chartFolder),
		})
	}

	return true
}

// isDisabledByRootCharts reports whether an uninstalled chart is probably turned off on purpose: root charts are
// declared, and none of them installs it. An app of apps may be another root that is not declared yet.
func (f *Fleet) isDisabledByRootCharts(unread lint.UnreadValues) bool {
	return len(f.options.Roots) > 0 && !unread.AppOfApps
}

// findEnvironmentFiles returns the values files in a chart's folder by environment, such as "prod" for
// values-prod.yaml. It leaves out samples such as values-ci.yaml, and files that the chart's templates read.
func findEnvironmentFiles(files fs.FS, chartFolder string) map[string]string {
	prefix := chartFolder + "/"
	byEnvironment := map[string]string{}

	// The walk skips unreadable folders, so it returns no error.
	_ = fs.WalkDir(files, chartFolder, func(file string, _ fs.DirEntry, _ error) error {
		match := environmentFilePattern.FindStringSubmatch(strings.TrimPrefix(file, prefix))
		if match == nil {
			return nil
		}

		environment := cmp.Or(match[1:]...) // Only one of the groups has matched.
		if !convention.SampleValues.Is(environment) {
			byEnvironment[environment] = file
		}
		return nil
	})
	if len(byEnvironment) == 0 {
		return byEnvironment
	}

	templates := gitops.TemplatesReadingFiles(files, chartFolder)
	maps.DeleteFunc(byEnvironment, func(_, file string) bool {
		return mayReadFile(templates, strings.TrimPrefix(file, prefix))
	})
	return byEnvironment
}

// mayReadFile reports whether templates quote a file of their chart or its top folder, as in .Files.Glob "envs/*".
func mayReadFile(templates []byte, file string) bool {
	quoted := `"` + file
	if folder, _, isNested := strings.Cut(file, "/"); isNested {
		quoted = `"` + folder + "/"
	}

	return bytes.Contains(templates, []byte(quoted))
}

func hasEnvironmentFiles(files fs.FS, chartFolder string) bool {
	return len(findEnvironmentFiles(files, chartFolder)) > 0
}

func isEnvironmentFile(files fs.FS, chartFolder, name string) bool {
	for _, file := range findEnvironmentFiles(files, chartFolder) {
		if file == name {
			return true
		}
	}

	return false
}
