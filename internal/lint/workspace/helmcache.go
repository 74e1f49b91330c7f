package workspace

import "slices"

// savePassedChecks spares the next run the checks of unchanged objects against CRDs and admission policies.
// The cache keeps a digest of each such object, against which a value could be guessed. A secret that the user keeps
// off the disk must leave no such trace.
func (r *HelmRun) savePassedChecks() {
	if r.allValuesAreOnDisk() {
		r.workspace.cache.Save()
	}
}

// allValuesAreOnDisk reports whether no value came from a flag, a pipe, a URL or a plugin.
func (r *HelmRun) allValuesAreOnDisk() bool {
	valuesInFlags := slices.Concat(r.Set.Plain, r.Set.String, r.Set.JSON, r.Set.Literal)
	if len(valuesInFlags) > 0 {
		return false
	}

	for argument := range r.fileContents {
		if !r.isRegularFile(argument) {
			return false
		}
	}
	return true
}

func (r *HelmRun) isRegularFile(argument string) bool {
	info, err := r.stat(argument)
	return err == nil && info.Mode().IsRegular()
}
