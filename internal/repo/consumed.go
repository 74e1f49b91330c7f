package repo

import (
	"path"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/repo/build"
)

// The methods in this file tell how a file of the repository was used. Callers need that to find changed files that
// no check has covered. Paths are relative to the root of the repository unless a method says otherwise.

// IsConsumedByBuild reports whether a file went into a successful build. The file is named as in the output.
func (r *Snapshot) IsConsumedByBuild(displayPath string) bool {
	name, _ := r.Inside(displayPath)

	return r.isBuildInput(name)
}

// ReadByBuild reports whether a successful build or the Git generator of an ApplicationSet has read a file.
func (r *Snapshot) ReadByBuild(name string) bool {
	return r.isBuildInput(name) || slices.Contains(r.built.GeneratorFiles, name)
}

// FilesOfOverlays returns the set of files that the overlays at or below a path read, including their bases.
func (r *Snapshot) FilesOfOverlays(name string) map[string]bool {
	return r.built.FilesOfOverlays(name)
}

// OpaqueFiles returns the inputs of builds whose objects are unknown because SOPS has encrypted them.
func (r *Snapshot) OpaqueFiles() []string {
	return r.built.Opaque
}

// DisputedSources returns the sources of a Flux Kustomization's variables for which the build had to choose a file.
func (r *Snapshot) DisputedSources(kustomization *build.Resource) []build.VariableSource {
	return r.built.DisputedSources(kustomization)
}

// IsExcluded reports whether a path or any of its parent folders is excluded.
// An excluded file is only checked if a build or a resource uses it.
func (r *Snapshot) IsExcluded(name string) bool {
	for current := name; current != "."; current = path.Dir(current) {
		if r.excludes(current) {
			return true
		}
	}

	return false
}

// IgnoredByGit returns the files and folders of the work tree that Git ignores.
func (r *Snapshot) IgnoredByGit() []string {
	return r.options.Ignored
}

// isBuildInput reports whether a successful build has read a file. The consumed set alone is not enough, because it
// also has the files that .sourceignore or spec.ignore hides from Flux.
func (r *Snapshot) isBuildInput(name string) bool {
	return r.consumed[name] && !r.built.Ignored[name]
}
