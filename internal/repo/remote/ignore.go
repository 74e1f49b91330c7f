package remote

import (
	"io/fs"
	"path"
	"slices"
	"strings"

	"github.com/fluxcd/pkg/sourceignore"
	"github.com/fluxcd/pkg/sourceignore/gitignore"
)

// Filter is what the spec of a Flux source says about the files to leave out.
type Filter struct {
	// Patterns is spec.ignore, and Sparse has one line for each folder of spec.sparseCheckout.
	Patterns, Sparse string
}

// ChecksOut reports whether a file is among those of a sparse checkout. Flux compares plain
// prefixes: apps/web has apps/webhook too.
func (f Filter) ChecksOut(file string) bool {
	return slices.ContainsFunc(strings.Split(f.Sparse, "\n"), func(dir string) bool {
		return strings.HasPrefix(file, strings.TrimPrefix(dir, "./"))
	})
}

// ChecksOutPartOf reports whether a folder exists in a sparse checkout.
func (f Filter) ChecksOutPartOf(dir string) bool {
	holds := func(sparse string) bool { return strings.HasPrefix(path.Clean(sparse), dir+"/") }
	return dir == "." || f.ChecksOut(dir+"/") || slices.ContainsFunc(strings.Split(f.Sparse, "\n"), holds)
}

// Ignore tells which files Flux leaves out of a source. It is not safe for concurrent use.
type Ignore struct {
	files    fs.FS
	filter   Filter
	spec     []gitignore.Pattern
	defaults gitignore.Matcher
	// inDir are the patterns of the .sourceignore files in and above a directory.
	inDir map[string][]gitignore.Pattern
	// byDefault has the answers of ExcludesByDefault: every build that uses a file asks again.
	byDefault map[string]bool
}

// NewIgnore combines the .sourceignore files of a repository with the filter of its source.
func NewIgnore(files fs.FS, filter Filter) *Ignore {
	return &Ignore{
		files:     files,
		filter:    filter,
		spec:      sourceignore.ReadPatterns(strings.NewReader(filter.Patterns), nil),
		defaults:  sourceignore.NewDefaultMatcher(nil, nil),
		inDir:     map[string][]gitignore.Pattern{},
		byDefault: map[string]bool{},
	}
}

// Excludes reports whether a setting of the user leaves a file out.
func (i *Ignore) Excludes(file string) bool {
	matcher := sourceignore.NewMatcher(slices.Concat(i.patterns(path.Dir(file)), i.spec))
	return !i.filter.ChecksOut(file) || matcher.Match(strings.Split(file, "/"), false)
}

// ExcludesByDefault reports whether a file is one of the CI files, tool files, images and archives
// that Flux leaves out by default.
func (i *Ignore) ExcludesByDefault(file string) bool {
	excluded, known := i.byDefault[file]
	if !known {
		excluded = i.defaults.Match(strings.Split(file, "/"), false)
		i.byDefault[file] = excluded
	}
	return excluded
}

// UsesDefaults reports whether the source has no pattern at all. A single one, in any directory,
// replaces Flux's defaults.
func (i *Ignore) UsesDefaults() bool {
	found := len(i.spec) > 0
	_ = fs.WalkDir(i.files, ".", func(name string, entry fs.DirEntry, err error) error {
		found = found || err != nil || (entry.Name() == sourceignore.IgnoreFile && len(i.patterns(path.Dir(name))) > 0)
		if found {
			return fs.SkipAll
		}
		return nil
	})
	return !found
}

func (i *Ignore) patterns(dir string) []gitignore.Pattern {
	found, known := i.inDir[dir]
	if known {
		return found
	}

	var domain []string
	if dir != path.Dir(dir) {
		found, domain = i.patterns(path.Dir(dir)), strings.Split(dir, "/")
	}

	name := path.Join(dir, sourceignore.IgnoreFile)
	if i.filter.ChecksOut(name) {
		found = append(
			slices.Clip(found),
			sourceignore.ReadPatterns(strings.NewReader(readText(i.files, name)), domain)...)
	}

	i.inDir[dir] = found
	return found
}
