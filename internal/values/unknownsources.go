package values

import "slices"

// UnknownSource is a source of chart values that cannot be read, such as a Secret that exists only in the cluster.
// Checks use it to find out whether a value might be different once the release is deployed.
type UnknownSource struct {
	// Name describes the source in messages, such as "Secret site".
	Name string
	// Path is the only value that the source sets. It is nil for a whole values file, which can set any key.
	Path Path
	// Overrides are the known layers that take precedence over the source, from lowest to highest.
	Overrides []Layer `json:"-"`
}

// IsFile reports whether the source is a whole values file rather than a single value.
func (s UnknownSource) IsFile() bool { return s.Path == nil }

// CanSet reports whether the source can change the value at a path, or a value below it.
// The key "*" in path matches any key. For example, a source for db.port can set db and *.port, but not db.host.
func (s UnknownSource) CanSet(path Path) bool {
	return s.overlaps(path) && !s.isOverriddenAt(path)
}

// overlaps reports whether one of path and s.Path is a prefix of the other.
func (s UnknownSource) overlaps(path Path) bool {
	for i := range min(len(path), len(s.Path)) {
		if path[i] != "*" && path[i] != s.Path[i] {
			return false
		}
	}
	return true
}

// isOverriddenAt reports whether a known layer replaces the value at path or one of its parents.
// Helm merges maps, so only a scalar, a list or a null replaces the source's value.
func (s UnknownSource) isOverriddenAt(path Path) bool {
	for _, layer := range s.Overrides {
		if layer.root == nil {
			continue
		}

		nearest, _ := layer.root.find(path)
		isMap := nearest.table != nil
		if !isMap {
			return true
		}
	}
	return false
}

// UnknownSources are all unknown sources of a release.
type UnknownSources []UnknownSource

// FirstThatCanSet returns the first source that can set any of the paths.
func (sources UnknownSources) FirstThatCanSet(paths ...Path) (UnknownSource, bool) {
	for _, source := range sources {
		if slices.ContainsFunc(paths, source.CanSet) {
			return source, true
		}
	}
	return UnknownSource{}, false
}

// CanSet reports whether any source can set any of the paths.
func (sources UnknownSources) CanSet(paths ...Path) bool {
	_, found := sources.FirstThatCanSet(paths...)
	return found
}
