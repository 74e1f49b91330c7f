package build

import (
	"fmt"
	"io/fs"
	"path"
	"slices"
	"strings"

	"github.com/bmatcuk/doublestar/v4"

	"github.com/portcullis-operator/portcullis/internal/memo"
	"github.com/portcullis-operator/portcullis/internal/repo/remote"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// skipIncompleteArtifact counts a build as not checked if the generated artifact may lack a file that the build needs,
// or if a copy step may fail, so that Flux gets no artifact.
func (r *run) skipIncompleteArtifact(build folderBuild, source location, kustomization *fluxKustomization) {
	if source.copiedBy == nil {
		return
	}

	var settings []any
	var reasons, inputs []string
	for _, step := range source.copiedBy.artifact {
		filter := remote.ReadGitRepository(step.gitRepository).Ignore
		settings = append(settings, step.written, step.source, step.from, filter.Patterns, filter.Sparse)
		if reason := r.explainFailingStep(step, source); reason != "" {
			reasons = append(reasons, reason)
		}
	}
	for _, name := range build.inputsFrom(source) {
		if reason := r.explainUncopied(name, source); reason != "" {
			reasons = append(reasons, reason)
			inputs = build.inputs
		}
	}
	if len(reasons) == 0 {
		return
	}

	// A reason may be a false alarm, which a change of the steps or of their sources can turn into a real one.
	r.reportObstacle(kustomization.position("spec", "path"), kustomization.name(), obstacle{
		reason: reasons[0],
		cause:  causeFluxSource,
		inputs: inputs,
		digest: memo.Sum(settings, inputs, len(reasons)),
	})
}

// explainFailingStep says why source-watcher may fail at a step. It returns "" if it knows of no reason.
func (r *run) explainFailingStep(step copyStep, source location) string {
	if step.source == nil {
		return fmt.Sprintf("a copy step names %q, which is not in spec.sources", step.alias)
	}
	for _, pattern := range step.excludePatterns() {
		if !doublestar.ValidatePattern(pattern) {
			return fmt.Sprintf("a copy step has the malformed exclude pattern %q", pattern)
		}
	}

	if !r.knowsFilesOf(step, source) || r.findsFiles(step, source) {
		return ""
	}
	return fmt.Sprintf("the copy step from %q finds no file to copy", step.from)
}

// knowsFilesOf reports whether a step copies from a known place in the one GitRepository that the build has read.
//
// Otherwise a step passes although it may find no file: if its path has an unknown variable or lies in an empty
// submodule, if the GitRepository has an include, or if the artifact has several sources.
func (r *run) knowsFilesOf(step copyStep, source location) bool {
	if !step.isLocal || !source.hasGitRepository || values.Unknown(step.from) {
		return false
	}

	tree, _ := r.repository.files.split(source.dir)
	hasIncludes := values.At(step.gitRepository, "spec", "include") != nil
	return !hasIncludes && remote.EmptySubmodule(tree.Files, step.from) == ""
}

// findsFiles reports whether source-watcher finds something for a step to copy. It uses fs.Glob, in which "**" means
// "*", and fails if the step excludes all matches of a pattern.
func (r *run) findsFiles(step copyStep, source location) bool {
	isPattern := strings.ContainsAny(step.from, "*?[]")
	if isPattern && !fs.ValidPath(step.from) {
		return false // A pattern is not cleaned, so "./apps/**" matches nothing.
	}

	// A malformed pattern matches nothing.
	matches, _ := fs.Glob(r.repository.files, path.Join(mountOf(source.dir), step.from))
	return slices.ContainsFunc(matches, func(match string) bool {
		isExcluded := isPattern && step.mayExclude(match)
		return !isExcluded && r.hasFileInSource(match, source)
	})
}

// hasFileInSource reports whether a path is a file of the source, or a folder with such a file.
func (r *run) hasFileInSource(root string, source location) bool {
	found := false

	// The walk cannot fail: what cannot be read counts as a file.
	_ = fs.WalkDir(r.repository.files, root, func(name string, entry fs.DirEntry, err error) error {
		if err == nil && entry.IsDir() {
			return nil
		}
		if reason, _ := r.explainExclusion(name, source); reason != "" {
			return nil
		}

		found = true
		return fs.SkipAll
	})
	return found
}

// explainUncopied says why an artifact may lack a file that a build needs. It returns "" if it knows of no reason.
//
// It does not check that a base keeps its relative path in the artifact.
func (r *run) explainUncopied(name string, source location) string {
	// Only one step writes to the folder of the build.
	if strings.HasPrefix(folderPrefix(name), folderPrefix(source.dir)) {
		return r.explainLeftOutBy(source.copiedBy.step, name)
	}

	_, pathInSource := r.repository.files.split(name)
	isSelected := false
	for _, step := range source.copiedBy.artifact {
		if !step.isLocal || !step.maySelect(pathInSource) {
			continue
		}

		isSelected = true
		if reason := r.explainLeftOutBy(step, name); reason != "" {
			return reason
		}
	}

	if isSelected {
		return ""
	}
	return fmt.Sprintf("the build needs %q, which no copy step copies", name)
}

// explainLeftOutBy says which rule may keep a file out when a step copies it. It returns "" if there is none.
func (r *run) explainLeftOutBy(step copyStep, name string) string {
	_, pathInSource := r.repository.files.split(name)
	pathInArtifact := path.Join(".", step.to, strings.TrimPrefix(pathInSource, step.fixedFolder()+"/"))

	// source-watcher applies the defaults to every artifact, also if .sourceignore has let the file into the source.
	if r.isExcludedByDefault(pathInArtifact) {
		return fmt.Sprintf("the build needs %q, which Flux leaves out of every generated artifact", name)
	}
	if step.mayExclude(name) {
		return fmt.Sprintf("the build needs %q, which a copy step may exclude", name)
	}
	if step.source["kind"] != "GitRepository" {
		return ""
	}

	ignore := remote.ReadGitRepository(step.gitRepository).Ignore
	reason, _ := r.explainExclusion(name, location{ignore: ignore, hasGitRepository: step.gitRepository != nil})
	return reason
}

// maySelect reports whether the step's "from" may match a file of this repository, or a folder above it.
func (s copyStep) maySelect(name string) bool {
	// The paths of any other kind of source may start in any folder of this repository.
	if s.source["kind"] != "GitRepository" {
		return true
	}

	from := path.Join(".", s.from)
	if values.Unknown(from) {
		from = s.fixedFolder()
	}
	for ; name != "."; name = path.Dir(name) {
		if matches, _ := path.Match(from, name); matches {
			return true
		}
	}
	return from == "."
}

// fixedFolder returns the innermost folder above the step's "from" that has neither a pattern nor a variable.
func (s copyStep) fixedFolder() string {
	dir := path.Dir(path.Join(".", s.from))
	for values.Unknown(dir) || strings.ContainsAny(dir, "*?[") {
		dir = path.Dir(dir)
	}
	return dir
}

// mayExclude reports whether an exclude pattern of the step may match a file, or a folder above it.
// The folder in which a pattern starts depends on the version of source-watcher, so any folder counts.
func (s copyStep) mayExclude(name string) bool {
	return slices.ContainsFunc(s.excludePatterns(), func(pattern string) bool {
		return doublestar.MatchUnvalidated(path.Join("**", pattern, "**"), name)
	})
}
