package argosource

import (
	"io/fs"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/repo/applicationset"
	"github.com/portcullis-operator/portcullis/internal/repo/remote"
)

// IsVague reports whether a path is all placeholders, and so says nothing about a folder.
func IsVague(text string) bool { return strings.Trim(applicationset.Pattern(text), "*/") == "" }

// matches returns the paths of a tree that a text with placeholders matches if none of them stands
// for a slash. For a path that Argo CD does not need, the other revision of a comparison counts
// too: its Application exists with and without the path.
func matches(tree remote.Tree, text string, optional bool) []string {
	pattern := applicationset.Pattern(text)
	names, _ := fs.Glob(tree.Files, pattern) // A malformed pattern matches nothing.
	if optional {
		names = append(names, tree.Change.Glob(pattern)...)
	}
	return sortedSet(names)
}

// MatchingValueFiles returns the files of a tree that the path of a value file with placeholders may stand for.
func MatchingValueFiles(tree remote.Tree, text string, optional bool) []string {
	names := slices.DeleteFunc(matches(tree, text, optional), func(name string) bool {
		info, err := fs.Stat(tree.Files, name)
		return (err == nil && info.IsDir()) || !mayHoldValues(name)
	})
	if !applicationset.NewWildcard(text).SpansFolders() {
		return names
	}
	edited := slices.DeleteFunc(EditedValueFiles(tree.Change, text), func(name string) bool {
		return !optional && !exists(tree.Files, name)
	})
	return sortedSet(append(names, edited...))
}

var kindLine = regexp.MustCompile(`(?m)^kind:`)

// EditedValueFiles returns the edited files, at any depth, that the path of a value file with
// placeholders may stand for.
func EditedValueFiles(change *remote.Change, text string) []string {
	wildcard := applicationset.NewWildcard(text)
	edited := change.Edited(wildcard.Folder(), func(name string) bool {
		if !wildcard.Matches(name) || strings.Contains("/"+name, "/templates/") {
			return false
		}
		return mayHoldValues(name) && slices.Contains([]string{".yaml", ".yml", path.Ext(text)}, path.Ext(name))
	})
	return slices.DeleteFunc(edited, func(name string) bool {
		content, err := fs.ReadFile(change.Head, name)
		if err != nil {
			content, _ = fs.ReadFile(change.Base, name) // The change deletes it.
		}
		return kindLine.Match(content) && strings.Contains(string(content), "apiVersion:")
	})
}

func mayHoldValues(name string) bool {
	base := path.Base(name)
	return base != "Chart.yaml" && base != "kustomization.yaml" && path.Ext(base) != ".md" &&
		!strings.HasPrefix(base, ".")
}

// EditedCharts returns the chart folders, at any depth, that a path with placeholders may stand for
// and that have an edited file.
func EditedCharts(change *remote.Change, text string) []string {
	wildcard := applicationset.NewWildcard(text)
	chartOf := map[string]string{}
	var find func(dir string) string
	find = func(dir string) string {
		chart, known := chartOf[dir]
		if known || dir == "." {
			return chart
		}
		file := path.Join(dir, "Chart.yaml")
		chart = find(path.Dir(dir))
		if chart == "" && wildcard.Matches(dir) && (exists(change.Head, file) || exists(change.Base, file)) {
			chart = dir
		}
		chartOf[dir] = chart
		return chart
	}
	edited := change.Edited(wildcard.Folder(), func(name string) bool {
		return path.Ext(name) != ".md" && find(path.Dir(name)) != ""
	})
	for i, name := range edited {
		edited[i] = find(path.Dir(name))
	}

	return sortedSet(edited)
}

// EditedOverrides returns the edited override files in the folders that a path with placeholders may stand for.
func EditedOverrides(change *remote.Change, text string) []string {
	wildcard := applicationset.NewWildcard(text)
	return change.Edited(wildcard.Folder(), func(name string) bool {
		base := path.Base(name)
		return (base == ".argocd-source.yaml" || strings.HasPrefix(base, overridePrefix)) &&
			wildcard.Matches(path.Dir(name))
	})
}

func exists(files fs.FS, name string) bool {
	_, err := fs.Stat(files, name)
	return err == nil
}

func sortedSet(names []string) []string { return slices.Compact(slices.Sorted(slices.Values(names))) }
