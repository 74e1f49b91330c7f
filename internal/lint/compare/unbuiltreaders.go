package compare

import (
	"path"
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

// readByUnbuilt returns the changed files that the unbuilt sources of an entry may read.
//
// Portcullis does not run Argo CD plugins or helmfile, and cannot open every repository. It estimates the inputs of
// such a source from its folder and settings, so that an edit of those files is reported as not checked.
func (f *fileChanges) readByUnbuilt(entry *lint.Entry) []string {
	if entry.Document.OtherRelease != nil {
		return f.readByOtherTool(entry.Document)
	}

	causes := unbuiltCauses(entry)
	if entry.Resource == nil || len(causes) == 0 {
		return nil
	}

	var folders, pluginPatterns []string
	readsWholeRepository := false
	for _, resource := range resourceAndGenerated(entry) {
		folders = append(folders, sourceFolders(resource)...)
		for _, source := range declaredSources(resource) {
			readsWholeRepository = readsWholeRepository || f.mayBeRepositoryRoot(source)
			pluginPatterns = append(pluginPatterns, pathsInPluginSettings(source)...)
		}
	}

	// A repository that is not available may be this one under another URL.
	if slices.Contains(causes, remote.Cause) {
		folders = append(folders, entry.UnavailablePaths()...)
		return append(f.changedInLocalSources(entry, folders), f.changedMatching(pluginPatterns)...)
	}

	changed := append(f.changedInSources(folders), f.changedMatching(pluginPatterns)...)
	if readsWholeRepository {
		allChanged := f.changedMatching([]string{"*"})
		changed = append(changed, slices.DeleteFunc(allChanged, f.isExcludedSourceCode)...)
	}

	return changed
}

// affectsUnbuilt reports whether an unbuilt source of an entry may read a changed file.
func (f *fileChanges) affectsUnbuilt(entry *lint.Entry) bool { return len(f.readByUnbuilt(entry)) > 0 }

// unbuiltCauses returns the reasons why sources of an entry are not built. It leaves out OCI artifacts, which read no
// file of the repository.
func unbuiltCauses(entry *lint.Entry) []finding.Cause {
	var causes []finding.Cause
	for _, f := range entry.Findings {
		if f.Code == finding.NotBuilt && f.Unchecked != gitops.CauseOCI {
			causes = append(causes, f.Unchecked)
		}
	}

	return causes
}

// resourceAndGenerated returns the resource of an entry and, for an ApplicationSet, its generated Applications.
func resourceAndGenerated(entry *lint.Entry) []map[string]any {
	resources := []map[string]any{entry.Object.Object}
	if deploy.KindOf(entry.Object) == argocd.KindApplicationSet {
		for _, application := range entry.Applications() {
			resources = append(resources, application.Object)
		}
	}

	return resources
}

// mayBeRepositoryRoot reports whether a source may point at the root of this repository, where a plugin can read every
// file.
func (f *fileChanges) mayBeRepositoryRoot(source argosource.Source) bool {
	folder := values.StringAt(source.Spec, "path")
	isRoot := folder != "" && path.Clean(folder) == "."

	return isRoot && !source.IsOCI() && !f.head.IsOtherRepository(values.StringAt(source.Spec, "repoURL"))
}

// isExcludedSourceCode reports whether a plugin at the root is assumed not to read a file. Any other excluded file may
// be a manifest or values, and the exclude setting never hides those from a resource that applies them.
func (f *fileChanges) isExcludedSourceCode(name string) bool {
	return f.head.IsExcluded(name) && convention.IsSourceCode(name)
}

// pathsInPluginSettings returns glob patterns for the files that the settings of a source's plugin may name, relative
// to the source's folder or to the root.
func pathsInPluginSettings(source argosource.Source) []string {
	folder := values.StringAt(source.Spec, "path")

	var patterns []string
	for _, setting := range values.All[string](source.Spec["plugin"], nil) {
		patterns = append(patterns, guessPathPatterns(setting, folder, ".")...)
	}

	return patterns
}

// readByOtherTool returns the changed files that a helmfile or a fleet.yaml names, and that file itself if it changed.
func (f *fileChanges) readByOtherTool(document *repo.Document) []string {
	toolFile, _ := f.head.Inside(document.File)

	return f.otherToolCache.Get(toolFile, func() []string {
		_, text := f.readBoth(toolFile)
		patterns := guessPathPatterns(string(text), path.Dir(toolFile))

		changed := slices.DeleteFunc(f.changedMatching(patterns), func(file string) bool {
			// A wildcard can match the files of an unrelated Kustomize overlay by chance.
			isInOverlay := f.head.ReadByBuild(file) || f.base.ReadByBuild(file)
			matchesByChance := isInOverlay && !lint.IsAtOrBelow(file, patterns...)

			return matchesByChance || f.differsOnlyInComments(file) || f.head.IsExcluded(file)
		})
		if f.isChanged(toolFile) {
			changed = append(changed, toolFile)
		}

		return changed
	})
}

var (
	// lineComment matches a YAML or shell comment.
	lineComment = regexp.MustCompile(`(?m)(^|\s)#.*`)
	// variableReference matches {{ .Environment.Name }}, ${ENV} and $ENV.
	variableReference = regexp.MustCompile(`\{\{.*?\}\}|\$\{[^}]*\}|\$\w+`)
	// pathLikeWord matches a word with a dot or a slash, such as values.yaml or ../charts/web.
	pathLikeWord = regexp.MustCompile(`[\pL\d_*@+-]*[./][\pL\d_*@+./-]*`)
)

// guessPathPatterns returns a glob pattern for each word of a text that may be a path from one of the folders.
// Variables become wildcards, so "values/${ENV}.yaml" and the folder apps give apps/values/*.yaml.
func guessPathPatterns(text string, folders ...string) []string {
	text = lineComment.ReplaceAllString(text, "")
	text = variableReference.ReplaceAllString(text, "*")
	text = applicationset.Pattern(text)

	var patterns []string
	for _, word := range pathLikeWord.FindAllString(text, -1) {
		if strings.Trim(word, "./*") == "" {
			continue // A word such as "./*" would match everything.
		}

		for _, folder := range folders {
			patterns = append(patterns, path.Join(".", applicationset.Pattern(folder), word))
		}
	}

	return patterns
}

// changedMatching returns the changed files at or below the paths that match a glob pattern. It leaves out harmless
// files, such as documentation.
func (f *fileChanges) changedMatching(patterns []string) []string {
	if len(patterns) == 0 {
		return nil
	}

	var changed []string
	for _, name := range f.changesUnder(".").names {
		matches := slices.ContainsFunc(patterns, func(pattern string) bool {
			return doublestar.MatchUnvalidated(pattern, name) || doublestar.MatchUnvalidated(pattern+"/**", name)
		})
		if matches && !convention.IsHarmless(name) {
			changed = append(changed, name)
		}
	}

	return changed
}

// changedInSources returns the changed files in some folders, and in their Kustomize bases and chart dependencies.
// The root of the repository is skipped, because every change would match it.
func (f *fileChanges) changedInSources(folders []string) []string {
	var changed []string
	for _, folder := range withBases(f.head.Files, folders) {
		if f.hasChangesIn(folder) {
			changed = append(changed, f.changesUnder(path.Join(".", folder)).names...)
		}
	}

	// Only a README is left out. Any other document may be the content of a ConfigMap.
	return slices.DeleteFunc(changed, func(name string) bool { return path.Base(name) == "README.md" })
}

// changedInLocalSources is like changedInSources, but skips the folders that an entry reads from another repository.
func (f *fileChanges) changedInLocalSources(entry *lint.Entry, folders []string) []string {
	var changed []string
	for _, folder := range folders {
		names := f.changedInSources([]string{folder})
		if len(names) > 0 && !entry.IsPathInOtherRepository(folder) {
			changed = append(changed, names...)
		}
	}

	return changed
}
