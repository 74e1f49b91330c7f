package remote

import (
	"io/fs"
	"path"
	"slices"
	"strings"

	"github.com/bmatcuk/doublestar/v4"
)

// Ignore tells which files Flux leaves out of a source. It is not safe for concurrent use.
type Ignore struct {
	files fs.FS
	spec  []pattern
	// inDir are the patterns of the .sourceignore files in and above a directory.
	inDir map[string][]pattern
}

// NewIgnore combines the .sourceignore files of a repository with spec.ignore of its source.
func NewIgnore(files fs.FS, spec string) *Ignore {
	return &Ignore{files: files, spec: parsePatterns(".", spec), inDir: map[string][]pattern{}}
}

// Excludes reports whether a pattern of the user leaves a file out. The last one that matches decides and, unlike in Git, can include a
// file of an excluded directory again.
func (i *Ignore) Excludes(file string) bool {
	return excludes(slices.Concat(i.patterns(path.Dir(file)), i.spec), file)
}

// ExcludedByDefault reports whether a file is one of the CI files, tool files, images and archives that Flux leaves out by default.
func ExcludedByDefault(file string) bool {
	for name := range strings.SplitSeq(file, "/") {
		switch name {
		case ".github", ".circleci", ".travis.yml", ".gitlab-ci.yml", "appveyor.yml", ".drone.yml", "cloudbuild.yaml",
			"codeship-services.yml", "codeship-steps.yml", ".goreleaser.yml", ".sops.yaml", ".flux.yaml":
			return true
		}
		if slices.Contains([]string{".jpg", ".jpeg", ".gif", ".png", ".wmv", ".flv", ".zip"}, path.Ext(name)) || strings.HasSuffix(name, ".tar.gz") {
			return true
		}
	}
	return false
}

// UsesDefaults reports whether the source has no pattern at all. A single one, in any directory, replaces Flux's defaults.
func (i *Ignore) UsesDefaults() bool {
	found := len(i.spec) > 0
	_ = fs.WalkDir(i.files, ".", func(name string, entry fs.DirEntry, err error) error {
		if found = found || err != nil || entry.Name() == ".sourceignore" && len(i.patterns(path.Dir(name))) > 0; found {
			return fs.SkipAll
		}
		return nil
	})
	return !found
}

func excludes(patterns []pattern, file string) bool {
	for _, p := range slices.Backward(patterns) {
		if p.matches(file) {
			return !p.includes
		}
	}
	return false
}

func (i *Ignore) patterns(dir string) []pattern {
	found, known := i.inDir[dir]
	if known {
		return found
	}
	if dir != path.Dir(dir) {
		found = i.patterns(path.Dir(dir))
	}
	i.inDir[dir] = append(slices.Clip(found), parsePatterns(dir, readText(i.files, path.Join(dir, ".sourceignore")))...)
	return i.inDir[dir]
}

type pattern struct {
	dir, glob          string
	includes, onlyDirs bool
}

func parsePatterns(dir, text string) []pattern {
	var out []pattern
	for line := range strings.Lines(text) {
		if line = strings.TrimRight(line, " \r\n"); line == "" || line[0] == '#' {
			continue
		}
		p := pattern{dir: dir}
		line, p.includes = strings.CutPrefix(line, "!")
		line, p.onlyDirs = strings.CutSuffix(line, "/")
		if !strings.Contains(line, "/") {
			line = "**/" + line
		}
		p.glob = strings.ReplaceAll(strings.ReplaceAll(strings.TrimPrefix(line, "/"), "{", `\{`), "}", `\}`)
		out = append(out, p)
	}
	return out
}

// matches reports whether the pattern names a file or a directory above it.
func (p pattern) matches(file string) bool {
	name := strings.TrimPrefix(file, p.dir+"/")
	if p.onlyDirs {
		name = path.Dir(name)
	}
	for ; name != path.Dir(name); name = path.Dir(name) {
		if doublestar.MatchUnvalidated(p.glob, name) {
			return true
		}
	}
	return false
}
