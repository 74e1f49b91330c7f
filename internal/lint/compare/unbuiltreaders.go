package compare

import (
	"path"
	"reflect"
	"regexp"
	"slices"
	"strings"

	"github.com/bmatcuk/doublestar/v4"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitops"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/repo"
	"github.com/portcullis-operator/portcullis/internal/repo/applicationset"
	"github.com/portcullis-operator/portcullis/internal/repo/argosource"
	"github.com/portcullis-operator/portcullis/internal/repo/convention"
	"github.com/portcullis-operator/portcullis/internal/repo/remote"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// reachUnbuilt reports whether an entry has a part that is not built, and that may read a changed file.
func (f *fileChanges) reachUnbuilt(e *lint.Entry) bool { return len(f.readByUnbuilt(e)) > 0 }

// readByUnbuilt returns the changed files that a plugin, another tool or another source of an entry
// that is not built may read.
func (f *fileChanges) readByUnbuilt(e *lint.Entry) []string {
	if e.Document.OtherRelease != nil {
		return f.readByOtherTool(e.Document)
	}

	causes := unbuiltCauses(e)
	if e.Resource == nil || len(causes) == 0 {
		return nil
	}

	var folders, named []string
	readsAll := false
	for _, resource := range withGenerated(e) {
		folders = append(folders, sourceFolders(resource)...)
		for _, source := range sourcesOf(resource) {
			readsAll = readsAll || f.isOwnRoot(source)
			for _, setting := range values.All[string](source.Spec["plugin"], nil) {
				named = append(named, namedPaths(setting, values.StringAt(source.Spec, "path"), ".")...)
			}
		}
	}

	if slices.Contains(causes, remote.Cause) {
		return append(f.changedFor(e, append(folders, e.UnavailablePaths()...)), f.matching(named)...)
	}

	out := append(f.changedBelow(folders), f.matching(named)...)
	if readsAll {
		out = append(out, slices.DeleteFunc(f.matching([]string{"*"}), f.isExcludedSourceCode)...)
	}

	return out
}

// isExcludedSourceCode reports whether a plugin at the root is assumed not to read a file. Any other excluded file
// may be a manifest or values, and exclude never hides those from an owner.
func (f *fileChanges) isExcludedSourceCode(name string) bool {
	return f.head.IsExcluded(name) && convention.IsSourceCode(name)
}

// isOwnRoot reports whether the folder of a source may be the root of this repository, where a
// plugin can read every file.
func (f *fileChanges) isOwnRoot(source argosource.Source) bool {
	folder := values.StringAt(source.Spec, "path")
	return folder != "" && path.Clean(folder) == "." && !source.IsOCI() &&
		!f.head.IsOtherRepository(values.StringAt(source.Spec, "repoURL"))
}

// unbuiltCauses says why sources of an entry are not built. It leaves out OCI artifacts, which read
// no file of the repository.
func unbuiltCauses(e *lint.Entry) []finding.Cause {
	var out []finding.Cause
	for _, f := range e.Findings {
		if f.Code == finding.NotBuilt && f.Unchecked != gitops.CauseOCI {
			out = append(out, f.Unchecked)
		}
	}
	return out
}

// withGenerated returns the resource of an entry and, for an ApplicationSet, its Applications.
func withGenerated(e *lint.Entry) []map[string]any {
	out := []map[string]any{e.Object.Object}
	if deploy.KindOf(e.Object) == argocd.KindApplicationSet {
		for _, application := range e.Applications() {
			out = append(out, application.Object)
		}
	}
	return out
}

// editsOCISources reports whether the change alters which artifacts a resource applies, with which options, or where.
func (n *Node) editsOCISources() bool {
	inputs := func(of *Node) (out []any) {
		for _, resource := range withGenerated(of.OwnEntry()) {
			for _, source := range sourcesOf(resource) {
				if source.IsOCI() {
					out = append(out, lint.Identify(resource), source.Spec, values.At(resource, "spec", "destination"))
				}
			}
		}
		return out
	}
	return n.InOtherRevision == nil || !reflect.DeepEqual(inputs(n), inputs(n.InOtherRevision))
}

// readByOtherTool returns the changed files that a helmfile or a fleet.yaml is or names.
func (f *fileChanges) readByOtherTool(d *repo.Document) []string {
	name, _ := f.head.Inside(d.File)
	return f.ofOtherTools.Get(name, func() []string {
		_, text := f.texts(name)
		patterns := namedPaths(string(text), path.Dir(name))
		out := slices.DeleteFunc(f.matching(patterns), func(file string) bool {
			// A wildcard matches the files of an unrelated overlay by chance.
			isOfOverlay := f.head.ReadByBuild(file) || f.base.ReadByBuild(file)
			matchesByChance := isOfOverlay && !lint.IsAtOrBelow(file, patterns...)
			return matchesByChance || f.differsOnlyInComments(file) || f.head.IsExcluded(file)
		})
		if f.changed(name) {
			out = append(out, name)
		}
		return out
	})
}

var (
	comment    = regexp.MustCompile(`(?m)(^|\s)#.*`)
	expression = regexp.MustCompile(`\{\{.*?\}\}|\$\{[^}]*\}|\$\w+`)
	pathLike   = regexp.MustCompile(`[\pL\d_*@+-]*[./][\pL\d_*@+./-]*`)
)

// namedPaths returns a pattern for each word of a text that may be a path from one of some folders.
// A variable is a wildcard.
func namedPaths(text string, folders ...string) []string {
	text = applicationset.Pattern(expression.ReplaceAllString(comment.ReplaceAllString(text, ""), "*"))
	var out []string
	for _, word := range pathLike.FindAllString(text, -1) {
		if strings.Trim(word, "./*") == "" {
			continue
		}
		for _, folder := range folders {
			out = append(out, path.Join(".", applicationset.Pattern(folder), word))
		}
	}
	return out
}

// matching returns the changed files at or below the paths that some patterns match, unless they are harmless.
func (f *fileChanges) matching(patterns []string) []string {
	if len(patterns) == 0 {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(f.below(".").names), func(name string) bool {
		matches := slices.ContainsFunc(patterns, func(pattern string) bool {
			return doublestar.MatchUnvalidated(pattern, name) || doublestar.MatchUnvalidated(pattern+"/**", name)
		})
		return !matches || convention.IsHarmless(name)
	})
}

// changedFor is changedBelow without the folders that an entry looks for in another repository.
func (f *fileChanges) changedFor(e *lint.Entry, folders []string) []string {
	var out []string
	for _, folder := range folders {
		if names := f.changedBelow([]string{folder}); len(names) > 0 && !e.IsPathInOtherRepository(folder) {
			out = append(out, names...)
		}
	}
	return out
}

// changedBelow returns the changed files of some folders and of what they include, except READMEs. The root has none.
func (f *fileChanges) changedBelow(folders []string) []string {
	var out []string
	for _, folder := range withBases(f.head.Files, folders) {
		if f.changedIn(folder) {
			out = append(out, f.below(path.Join(".", folder)).names...)
		}
	}
	// Any other document may be the content of a ConfigMap.
	return slices.DeleteFunc(out, func(name string) bool { return path.Base(name) == "README.md" })
}
