package remote

import (
	"cmp"
	"io/fs"
	"maps"
	"path"
	"slices"
	"strings"
)

// Use is a file or folder that a resource reads from a repository.
type Use struct{ URL, Path string }

// FixedPath returns the path up to its first pattern, parameter or variable.
func (u Use) FixedPath() string { return fixedPart(u.Path) }

// evidence is what says that a repository is the checkout.
type evidence struct {
	// found are the paths that the checkout has. Only their number counts: a private twin often
	// repeats the layout, even around a root.
	found map[string]bool
	// whole says that a resource reads the top folder, which every repository has.
	whole bool
}

// guess returns the test for the Key of a repository that a checkout without a remote is taken for.
// Of several repositories that its files use, at most one passes.
func (r *Resolver) guess() func(key string) bool {
	all := r.evidence()
	keys := slices.SortedFunc(maps.Keys(all), func(a, b string) int {
		return cmp.Compare(len(all[b].found), len(all[a].found))
	})
	if len(keys) > 0 && len(all[keys[0]].found) > 0 {
		decided := len(keys) == 1 || len(all[keys[0]].found) > len(all[keys[1]].found)
		return func(key string) bool { return decided && key == keys[0] }
	}
	// Nothing points to one of them, so the checkout may also be a repository that only a chart or a patch names.
	if len(keys) > 1 {
		keys = slices.DeleteFunc(keys, func(key string) bool { return !all[key].whole })
	}

	return func(key string) bool {
		_, used := all[key]
		return !used || slices.Equal(keys, []string{key})
	}
}

// evidence returns it by the Key of each repository that is used and has no checkout of its own.
func (r *Resolver) evidence() map[string]evidence {
	all := map[string]evidence{}
	for _, use := range r.listUses() {
		key := Key(use.URL)
		name := fixedPart(use.Path)
		// A URL without a colon is a placeholder that an overlay replaces.
		if key == "" || !strings.Contains(use.URL, ":") || strings.ContainsAny(use.URL, "{$") ||
			r.other(use.URL) != nil {
			continue
		}

		e, known := all[key]
		if !known {
			e.found = map[string]bool{}
		}
		if name == "." {
			e.whole = true
		} else if _, err := fs.Stat(r.Own.Files, name); err == nil {
			e.found[name] = true
		}

		all[key] = e
	}

	return all
}

// fixedPart returns a path from the top of its repository, up to the first segment with a pattern,
// a parameter or a variable.
func fixedPart(name string) string {
	if i := strings.IndexAny(name, "*?[{$"); i >= 0 {
		name, _ = path.Split(name[:i])
	}
	return path.Join(".", path.Clean("/"+name))
}
