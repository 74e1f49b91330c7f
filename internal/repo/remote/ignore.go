package remote

import (
	"io/fs"
	"path"
	"slices"
	"strings"

	"github.com/fluxcd/pkg/sourceignore"
	"github.com/fluxcd/pkg/sourceignore/gitignore"
)

// Filter holds the settings of a Flux source that leave files out of its artifact.
type Filter struct {
	// Patterns is spec.ignore, in the format of .gitignore.
	Patterns string
	// Sparse has one line for each folder of spec.sparseCheckout. If it is empty, all files are checked out.
	Sparse string
}

// ChecksOut reports whether the sparse checkout includes a file.
// Flux compares plain prefixes, so the folder apps/web also includes apps/webhook/a.yaml.
func (f Filter) ChecksOut(file string) bool {
	return slices.ContainsFunc(f.sparseFolders(), func(folder string) bool {
		return strings.HasPrefix(file, strings.TrimPrefix(folder, "./"))
	})
}

// ChecksOutPartOf reports whether the sparse checkout includes a folder or any folder below it.
func (f Filter) ChecksOutPartOf(dir string) bool {
	if dir == "." || f.ChecksOut(dir+"/") {
		return true
	}

	return slices.ContainsFunc(f.sparseFolders(), func(folder string) bool {
		return strings.HasPrefix(path.Clean(folder), dir+"/")
	})
}

func (f Filter) sparseFolders() []string {
	return strings.Split(f.Sparse, "\n")
}

// Ignore tells which files Flux leaves out of the artifact of a source. Such a file is in Git, but no build in the
// cluster can read it. Ignore is not safe for concurrent use.
type Ignore struct {
	files  fs.FS
	filter Filter
	// specPatterns are parsed from spec.ignore. They take precedence over .sourceignore files.
	specPatterns []gitignore.Pattern
	// defaults matches the files that Flux leaves out if the user sets no pattern.
	defaults gitignore.Matcher
	// patternsByDir caches the results of sourceignorePatterns.
	patternsByDir map[string][]gitignore.Pattern
	// excludedByDefault caches the results of ExcludesByDefault, which every build that uses a file calls again.
	excludedByDefault map[string]bool
}

// NewIgnore combines the .sourceignore files of a repository with the filter of its source.
func NewIgnore(files fs.FS, filter Filter) *Ignore {
	return &Ignore{
		files:             files,
		filter:            filter,
		specPatterns:      sourceignore.ReadPatterns(strings.NewReader(filter.Patterns), nil),
		defaults:          sourceignore.NewDefaultMatcher(nil, nil),
		patternsByDir:     map[string][]gitignore.Pattern{},
		excludedByDefault: map[string]bool{},
	}
}

// Excludes reports whether spec.sparseCheckout, spec.ignore or a .sourceignore file leaves a file out.
func (i *Ignore) Excludes(file string) bool {
	patterns := slices.Concat(i.sourceignorePatterns(path.Dir(file)), i.specPatterns)

	return !i.filter.ChecksOut(file) || matchesFile(sourceignore.NewMatcher(patterns), file)
}

// ExcludesByDefault reports whether a file is among the CI files, tool files, images and archives that Flux leaves
// out by default. UsesDefaults tells whether those defaults apply.
func (i *Ignore) ExcludesByDefault(file string) bool {
	excluded, cached := i.excludedByDefault[file]
	if !cached {
		excluded = matchesFile(i.defaults, file)
		i.excludedByDefault[file] = excluded
	}

	return excluded
}

// UsesDefaults reports whether Flux's default exclusions apply.
// A single pattern in spec.ignore or in any .sourceignore file replaces all of them.
func (i *Ignore) UsesDefaults() bool {
	mayHavePatterns := len(i.specPatterns) > 0

	// The walk cannot fail: a folder that cannot be read counts as one that may have patterns.
	_ = fs.WalkDir(i.files, ".", func(name string, entry fs.DirEntry, err error) error {
		if mayHavePatterns || err != nil {
			mayHavePatterns = true
			return fs.SkipAll
		}
		if entry.Name() == sourceignore.IgnoreFile && len(i.sourceignorePatterns(path.Dir(name))) > 0 {
			mayHavePatterns = true
			return fs.SkipAll
		}

		return nil
	})

	return !mayHavePatterns
}

// sourceignorePatterns returns the patterns of the .sourceignore files in and above a directory, outermost first.
func (i *Ignore) sourceignorePatterns(dir string) []gitignore.Pattern {
	patterns, cached := i.patternsByDir[dir]
	if cached {
		return patterns
	}

	// The domain limits patterns to the directory of their file. It is empty for the root.
	var domain []string
	if parent := path.Dir(dir); parent != dir {
		patterns = i.sourceignorePatterns(parent)
		domain = strings.Split(dir, "/")
	}

	// Flux does not see a .sourceignore file outside the sparse checkout.
	ignoreFile := path.Join(dir, sourceignore.IgnoreFile)
	if i.filter.ChecksOut(ignoreFile) {
		text := readText(i.files, ignoreFile)
		ownPatterns := sourceignore.ReadPatterns(strings.NewReader(text), domain)
		patterns = append(slices.Clip(patterns), ownPatterns...) // Sibling directories share the parent's slice.
	}

	i.patternsByDir[dir] = patterns

	return patterns
}

func matchesFile(matcher gitignore.Matcher, file string) bool {
	const isDir = false

	return matcher.Match(strings.Split(file, "/"), isDir)
}
