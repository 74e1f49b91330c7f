package values

import "slices"

// UnknownSource is a source of values that cannot be read here, such as a Secret that only the cluster has.
type UnknownSource struct {
	// Name is for messages, such as "Secret site".
	Name string
	// Path is the only value that the source sets. It is nil for a file, which can have any key.
	Path Path
	// Overrides are the known layers that win over the source, the lowest first.
	Overrides []Layer `json:"-"`
}

// IsFile reports whether the source can have any key.
func (s UnknownSource) IsFile() bool { return s.Path == nil }

// CanSet reports whether the source can change the value at a path, or a value below it. The key "*" matches any key.
func (s UnknownSource) CanSet(path Path) bool {
	for i := range min(len(path), len(s.Path)) {
		if path[i] != "*" && path[i] != s.Path[i] {
			return false
		}
	}

	// Maps are merged, so only another kind of value replaces that of the source.
	return !slices.ContainsFunc(s.Overrides, func(layer Layer) bool {
		if layer.root == nil {
			return false
		}

		found, _ := layer.root.find(path)

		return found.table == nil
	})
}

// UnknownSources are all unknown sources of a release.
type UnknownSources []UnknownSource

// Setting returns the first source that can set any of the paths.
func (sources UnknownSources) Setting(paths ...Path) (UnknownSource, bool) {
	for _, source := range sources {
		if slices.ContainsFunc(paths, source.CanSet) {
			return source, true
		}
	}

	return UnknownSource{}, false
}

// CanSet reports whether any source can set any of the paths.
func (sources UnknownSources) CanSet(paths ...Path) bool {
	_, found := sources.Setting(paths...)

	return found
}
