package argosource

import (
	"io/fs"
	"path"
	"regexp"
	"slices"
	"strings"

	"sigs.k8s.io/kustomize/api/konfig"

	"github.com/portcullis-operator/portcullis/internal/repo/applicationset"
	"github.com/portcullis-operator/portcullis/internal/repo/remote"
)

// The functions in this file match the files of a repository against a pattern: a path with placeholders for the
// unknown parameters of an ApplicationSet, such as "clusters/⟦name⟧/values.yaml".

// The values of the parameter "optional" of globPlaceholders.
const (
	optionalPath = true
	requiredPath = false
)

var topLevelKind = regexp.MustCompile(`(?m)^kind:`)

// IsVague reports whether a pattern has only placeholders, as "⟦path⟧" does, and so matches any folder.
func IsVague(pattern string) bool { return strings.Trim(applicationset.Pattern(pattern), "*/") == "" }

// globPlaceholders returns the paths that match a pattern if no placeholder contains a slash.
//
// An Application exists with and without an optional path, so such a path is looked up in both revisions of a change.
func globPlaceholders(tree remote.Tree, pattern string, optional bool) []string {
	glob := applicationset.Pattern(pattern)
	names, _ := fs.Glob(tree.Files, glob) // A malformed glob matches nothing.
	if optional {
		names = append(names, tree.Change.Glob(glob)...)
	}
	return sortedUnique(names)
}

// MatchingValueFiles returns the files that an entry of helm.valueFiles with placeholders may refer to.
// optional is true if Argo CD ignores a missing file.
func MatchingValueFiles(tree remote.Tree, pattern string, optional bool) []string {
	names := slices.DeleteFunc(globPlaceholders(tree, pattern, optional), func(name string) bool {
		return isDirectory(tree.Files, name) || !mayHoldValues(name)
	})
	if !applicationset.NewWildcard(pattern).SpansFolders() {
		return names
	}

	// A placeholder that may contain slashes matches very many files. Only the edited files are added.
	for _, name := range EditedValueFiles(tree.Change, pattern) {
		if optional || exists(tree.Files, name) {
			names = append(names, name)
		}
	}
	return sortedUnique(names)
}

// EditedValueFiles returns the edited files, at any depth, that match the pattern and look like Helm values.
func EditedValueFiles(change *remote.Change, pattern string) []string {
	wildcard := applicationset.NewWildcard(pattern)
	extensions := []string{".yaml", ".yml", path.Ext(pattern)}

	edited := change.Edited(wildcard.Folder(), func(name string) bool {
		if !wildcard.Matches(name) {
			return false
		}
		isTemplate := strings.Contains("/"+name, "/templates/")
		return !isTemplate && mayHoldValues(name) && slices.Contains(extensions, path.Ext(name))
	})
	return slices.DeleteFunc(edited, func(name string) bool { return isManifest(change, name) })
}

// isManifest reports whether an edited file holds a Kubernetes object.
func isManifest(change *remote.Change, name string) bool {
	content, err := fs.ReadFile(change.Head, name)
	if err != nil {
		// The change deletes the file. If the old version is unreadable too, it does not count as a manifest.
		content, _ = fs.ReadFile(change.Base, name)
	}
	return topLevelKind.Match(content) && strings.Contains(string(content), "apiVersion:")
}

// mayHoldValues rules out the files whose names show another purpose.
func mayHoldValues(name string) bool {
	base := path.Base(name)
	isToolConfig := base == "Chart.yaml" || slices.Contains(konfig.RecognizedKustomizationFileNames(), base)
	isHidden := strings.HasPrefix(base, ".")
	return !isToolConfig && !isHidden && path.Ext(base) != ".md"
}

// EditedCharts returns the chart folders, at any depth, that match the pattern and contain an edited file other than
// Markdown.
func EditedCharts(change *remote.Change, pattern string) []string {
	wildcard := applicationset.NewWildcard(pattern)
	finder := chartFinder{change: change, wildcard: wildcard, chartByDir: map[string]string{}}

	editedFiles := change.Edited(wildcard.Folder(), func(name string) bool {
		return path.Ext(name) != ".md" && finder.enclosingChart(path.Dir(name)) != ""
	})

	charts := make([]string, len(editedFiles))
	for i, name := range editedFiles {
		charts[i] = finder.enclosingChart(path.Dir(name))
	}
	return sortedUnique(charts)
}

// chartFinder finds the charts that match a wildcard, in either revision of a change.
type chartFinder struct {
	change   *remote.Change
	wildcard applicationset.Wildcard
	// chartByDir caches the results of enclosingChart.
	chartByDir map[string]string
}

// enclosingChart returns the outermost matching chart at or above a folder, or "". A subchart belongs to its parent.
func (f chartFinder) enclosingChart(dir string) string {
	if dir == "." {
		return ""
	}
	if chart, cached := f.chartByDir[dir]; cached {
		return chart
	}

	chart := f.enclosingChart(path.Dir(dir))
	if chart == "" && f.wildcard.Matches(dir) && f.isChart(dir) {
		chart = dir
	}

	f.chartByDir[dir] = chart
	return chart
}

func (f chartFinder) isChart(dir string) bool {
	chartFile := path.Join(dir, "Chart.yaml")
	return exists(f.change.Head, chartFile) || exists(f.change.Base, chartFile)
}

// EditedOverrides returns the edited .argocd-source files in the folders that match the pattern.
func EditedOverrides(change *remote.Change, pattern string) []string {
	wildcard := applicationset.NewWildcard(pattern)
	return change.Edited(wildcard.Folder(), func(name string) bool {
		base := path.Base(name)
		isOverride := base == sharedOverrideFile || strings.HasPrefix(base, overridePrefix)
		return isOverride && wildcard.Matches(path.Dir(name))
	})
}

func exists(files fs.FS, name string) bool {
	_, err := fs.Stat(files, name)
	return err == nil
}

func isDirectory(files fs.FS, name string) bool {
	info, err := fs.Stat(files, name)
	return err == nil && info.IsDir()
}

func sortedUnique(names []string) []string {
	return slices.Compact(slices.Sorted(slices.Values(names)))
}
