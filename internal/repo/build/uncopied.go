package build

import (
	"fmt"
	"path"
	"slices"

	"github.com/bmatcuk/doublestar/v4"

	"github.com/portcullis-operator/portcullis/internal/memo"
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
		settings = append(settings, step.written, step.source, step.from)
		if reason := r.explainFailingStep(step, source); reason != "" {
			reasons = append(reasons, reason)
		}
	}
	for _, name := range build.inputsFrom(source) {
		if reason := r.explainUncopied(name, source, source.copiedBy.artifact...); reason != "" {
			reasons = append(reasons, reason)
			inputs = build.inputs
		}
	}
	if len(reasons) == 0 {
		return
	}

	// A reason may be a false alarm, so the digest has to show each change that could make it a real one.
	r.reportObstacle(kustomization.position("spec", "path"), kustomization.name(), obstacle{
		reason: reasons[0],
		cause:  causeFluxSource,
		inputs: inputs,
		digest: memo.Sum(settings, source.ignore.Patterns, source.ignore.Sparse, inputs, len(reasons)),
	})
}

// explainFailingStep says why source-watcher may fail at a step. It returns "" if it knows of no reason.
func (r *run) explainFailingStep(step copyStep, source location) string {
	for _, pattern := range step.excludePatterns() {
		if !doublestar.ValidatePattern(pattern) {
			return fmt.Sprintf("a copy step has the malformed exclude pattern %q", pattern)
		}
	}

	// The build has shown what the step of its own folder copies. The files of another source are not known.
	ofFolder := source.copiedBy.step
	if !source.hasGitRepository || step.alias != ofFolder.alias || step.from == ofFolder.from {
		return ""
	}

	isCopied := func(name string) bool { return r.explainUncopied(name, source, step) == "" }
	if slices.ContainsFunc(r.copiedFiles(step), isCopied) {
		return ""
	}
	return fmt.Sprintf("the copy step from %q finds no file to copy", step.from)
}

// explainUncopied says which rule may keep a needed file out of an artifact. It returns "" if there is none.
func (r *run) explainUncopied(name string, source location, steps ...copyStep) string {
	// source-watcher applies the defaults to every artifact, also if .sourceignore has let the file into the source.
	if r.isExcludedByDefault(name) {
		return fmt.Sprintf("the build needs %q, which Flux leaves out of every generated artifact", name)
	}
	if slices.ContainsFunc(steps, func(step copyStep) bool { return step.isLocal && step.mayExclude(name) }) {
		return fmt.Sprintf("the build needs %q, which a copy step may exclude", name)
	}
	if source.copiedBy.step.source["kind"] != "GitRepository" {
		return ""
	}

	reason, _ := r.explainExclusion(name, source)
	return reason
}

// mayExclude reports whether an exclude pattern of the step may match a file, or a folder above it.
// The folder in which a pattern starts depends on the version of source-watcher, so any folder counts.
func (s copyStep) mayExclude(name string) bool {
	return slices.ContainsFunc(s.excludePatterns(), func(pattern string) bool {
		return doublestar.MatchUnvalidated(path.Join("**", pattern, "**"), name)
	})
}
