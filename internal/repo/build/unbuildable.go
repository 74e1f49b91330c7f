package build

import (
	"fmt"
	"io/fs"
	"path"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/repo/remote"
)

// A stray file is a YAML file that is not a manifest, in a folder from which Flux applies every YAML file.
const (
	causeStrayFile = "other YAML in a Flux folder"
	remedyIgnore   = "exclude it from the source with a .sourceignore file"
)

// checkFluxRestrictions reports the inputs on which kustomize-controller fails, although the build succeeded here.
// Flux runs neither Helm nor plugins, and only sees the files that its source contains.
func (r *run) checkFluxRestrictions(build folderBuild, source location, kustomization *fluxKustomization) {
	if kustomization.unpatched {
		return // The parent failed to build, so the real spec may differ.
	}

	r.reportHelmCharts(build, kustomization)
	r.skipKSOPS(build)
	r.skipIncompleteArtifact(build, source, kustomization)

	// The exact content of an OCI artifact or a bucket is not known.
	if kustomization.Spec.SourceRef.Kind != "GitRepository" {
		return
	}

	// A GitRepository that was not found may exclude the stray files with spec.ignore.
	if source.hasGitRepository {
		r.reportStrayFiles(build.folders[0], kustomization)
	}
	r.reportExcludedInput(build, source, kustomization)
}

// reportHelmCharts reports each kustomization file with charts, which Flux never renders.
func (r *run) reportHelmCharts(build folderBuild, kustomization *fluxKustomization) {
	const reasonFormat = "Flux runs Kustomize without --enable-helm, so chart %q in %s fails the build"

	for _, f := range build.folders {
		if len(f.charts) == 0 {
			continue
		}

		field := "helmCharts"
		if len(f.inflators) > 0 {
			field = "generators"
		}

		position := Position{File: f.file, Line: lineOfField(r.repository.known[f.file], field)}
		r.reportObstacle(position, kustomization.name(), obstacle{
			reason:  fmt.Sprintf(reasonFormat, f.charts[0].name, field),
			fix:     "install it with a HelmRelease",
			certain: true,
		})
	}
}

// lineOfField returns the line of a top-level field in the last document that has it, or else 1.
func lineOfField(source *file, field string) int {
	for _, document := range slices.Backward(source.roots()) {
		if key, _, found := child(document, field); found {
			return key.Line
		}
	}
	return 1
}

// reportStrayFiles reports the charts and other stray files of a folder without a kustomization file.
func (r *run) reportStrayFiles(f *folder, kustomization *fluxKustomization) {
	const explanation = "since Flux applies every YAML file of a folder without a kustomization.yaml"

	for _, skipped := range f.skipped {
		if skipped.Cause != causeStrayFile {
			continue
		}
		r.seenSkipped[skipped] = true // The file is an error, so it must not also be listed as skipped.

		position := Position{File: skipped.File, Line: lineOfStrayDocument(r.repository.known[skipped.File])}
		r.reportObstacle(position, kustomization.name(), obstacle{
			reason:  "a document without apiVersion or kind fails the build, " + explanation,
			fix:     "correct the file, or " + remedyIgnore,
			certain: true,
		})
	}

	for _, file := range f.chartFiles {
		r.reportObstacle(Position{File: file, Line: 1}, kustomization.name(), obstacle{
			reason:  "a chart fails the build, " + explanation,
			fix:     "move the chart, or add that file",
			certain: true,
		})
	}
}

// lineOfStrayDocument returns the line of the first document without an apiVersion or a kind, or else 1.
func lineOfStrayDocument(source *file) int {
	for _, document := range source.roots() {
		if text(document, "kind") == "" || text(document, "apiVersion") == "" {
			return document.Line
		}
	}
	return 1
}

// reportExcludedInput reports the first file that a build needs and that its GitRepository leaves out.
func (r *run) reportExcludedInput(build folderBuild, source location, kustomization *fluxKustomization) {
	for _, name := range build.inputsFrom(source) {
		reason, fix := r.explainExclusion(name, source)
		if reason == "" {
			continue
		}
		if !source.hasGitRepository && r.isExcludedTogetherWith(kustomization, name) {
			return
		}

		failure := obstacle{reason: reason, fix: fix, certain: true, inputs: []string{name}}
		r.reportObstacle(kustomization.position("spec", "path"), kustomization.name(), failure)
		return
	}
}

// inputsFrom returns the files that a build needs from its Flux source.
// Remote bases and files do not come from the source, and Flux can generate the top kustomization file.
func (b folderBuild) inputsFrom(source location) []string {
	cloned := b.clonedInputs()

	return slices.DeleteFunc(slices.Clone(b.inputs), func(name string) bool {
		isFromSource := mountOf(name) == mountOf(source.dir) && fs.ValidPath(name) && !cloned[name]
		return !isFromSource || name == b.folders[0].file
	})
}

// clonedInputs returns the files that a build reads only through remote bases, which may name its own repository.
func (b folderBuild) clonedInputs() map[string]bool {
	var remoteBases []string
	for _, f := range b.folders {
		remoteBases = append(remoteBases, f.remoteBases...)
	}
	if len(remoteBases) == 0 {
		return nil
	}

	cloned := b.inputsOfFolders(remoteBases)
	for name := range b.inputsOfFolders([]string{b.folders[0].dir}) {
		delete(cloned, name)
	}
	return cloned
}

// inputsOfFolders returns the files that some folders of a build read, with those of their local bases.
func (b folderBuild) inputsOfFolders(dirs []string) map[string]bool {
	inputs := map[string]bool{}
	for i := 0; i < len(dirs); i++ {
		for _, f := range b.folders {
			if f.dir != dirs[i] {
				continue
			}

			for _, name := range f.reads {
				inputs[name] = true
			}
			for _, base := range f.localBases() {
				if !slices.Contains(dirs, base) {
					dirs = append(dirs, base)
				}
			}
		}
	}
	return inputs
}

// explainExclusion says which rule keeps a file out of a source. The reason is empty if the source has the file.
func (r *run) explainExclusion(name string, source location) (reason, fix string) {
	patterns, pathInSource := r.ignorePatterns(name, source.ignore)

	switch {
	case !source.ignore.ChecksOut(pathInSource):
		reason = fmt.Sprintf("the build needs %q, which sparseCheckout leaves out of the source", name)
	case patterns.Excludes(pathInSource):
		reason = fmt.Sprintf("the build needs %q, which .sourceignore or spec.ignore leaves out of the source", name)
	case source.hasGitRepository && patterns.ExcludesByDefault(pathInSource) && patterns.UsesDefaults():
		reason = fmt.Sprintf("the build needs %q, which Flux leaves out of a source by default", name)
		fix = fmt.Sprintf(`add "!%s" to .sourceignore`, path.Base(name))
	}
	return reason, fix
}

// isExcludedTogetherWith reports whether .sourceignore also drops the Kustomization's own file, in the same
// top-level folder as an excluded input. Any source that delivers that folder must override the patterns,
// as a test does with "flux create source git --ignore-paths".
func (r *run) isExcludedTogetherWith(kustomization *fluxKustomization, input string) bool {
	file := kustomization.position("metadata", "name").File
	sharesTopFolder := commonFolder(file, input) != "."
	return sharesTopFolder && r.repository.isFile(file) && r.isExcludedFromSource(file, remote.Filter{})
}
