package lint

import (
	"cmp"
	"context"
	"io/fs"
	"regexp"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/repo"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// Written is the Step that looks at values as they stand in their files. It warns of numbers that lose digits, and drops the warning about
// an unused key that is there for its YAML anchors or for another chart.
func Written(_ context.Context, cluster *Cluster) error {
	w := written{files: map[string][]string{}, unused: map[*Entry]map[string]values.Path{}, needed: map[writtenKey]bool{}}
	for _, e := range cluster.Entries {
		if e.Release != nil {
			w.releases, w.unused[e] = append(w.releases, e), unusedPaths(e)
		}
	}
	for _, e := range w.releases {
		kept := e.Findings[:0:0]
		for _, f := range e.Findings {
			if path := w.unused[e][reportedField(f)]; path != nil && f.Code == finding.UnknownValue {
				if w.isNeeded(e, f.Position, path) {
					continue
				}
				f.Topic = path.String() // The message names the chart, and the key is one finding for all of them.
			}
			kept = append(kept, f)
		}
		e.Findings = kept
		w.numbers(e)
	}
	return nil
}

type written struct {
	releases []*Entry
	// files has the lines of those that were read.
	files map[string][]string
	// unused has the paths that each release does not use, by the field that its finding names.
	unused map[*Entry]map[string]values.Path
	needed map[writtenKey]bool
}

// writtenKey is one key of one file.
type writtenKey struct {
	repo.Position
	path string
}

// reportedField returns the field of a finding before it was traced through parent releases.
func reportedField(f Finding) string {
	field, _, _ := strings.Cut(f.Topic, "\x00")
	return field
}

func unusedPaths(e *Entry) map[string]values.Path {
	paths := map[string]values.Path{}
	for _, f := range e.Findings {
		if f.Code == finding.UnknownValue {
			paths[reportedField(f)] = nil
		}
	}
	if len(paths) == 0 {
		return nil
	}
	for _, leaf := range e.Release.Effective.Leaves() {
		for i := range leaf.Path {
			origin := e.Release.Effective.Origin(leaf.Path[:i+1])
			if _, reported := paths[cmp.Or(origin.In.Path, origin.Field)]; reported {
				paths[cmp.Or(origin.In.Path, origin.Field)] = leaf.Path[:i+1]
			}
		}
	}
	return paths
}

// isNeeded reports whether removing a key that one release does not use could break something else.
func (w written) isNeeded(e *Entry, at repo.Position, path values.Path) bool {
	key := writtenKey{at, path.String()}
	needed, known := w.needed[key]
	if !known {
		needed = holdsAnchor(w.linesFrom(e, at), at.Column) || slices.ContainsFunc(w.releases, func(other *Entry) bool {
			return !sameChart(e, other) && w.mayUse(other, path) && other.Locate(finding.Fault{}.At(other.Release.Effective.Origin(path))) == at
		})
		w.needed[key] = needed
	}
	return needed
}

func sameChart(a, b *Entry) bool {
	x, y := a.Release.GitOps, b.Release.GitOps
	return x == nil || y == nil || x.Chart.Name == y.Chart.Name && x.Chart.Path == y.Chart.Path
}

// mayUse reports whether a release gets a value and has no finding that it, or a map around it, is unused.
func (w written) mayUse(e *Entry, path values.Path) bool {
	for _, unused := range w.unused[e] {
		if len(unused) > 0 && len(unused) <= len(path) && slices.Equal(unused, path[:len(unused)]) {
			return false
		}
	}
	return e.Release.Effective.SetAnywhere(path)
}

// linesFrom returns the lines of a file from a position on, or none if the file is not in the repository.
func (w written) linesFrom(e *Entry, at repo.Position) []string {
	lines, known := w.files[at.File]
	if name, inside := e.snapshot.Inside(at.File); !known && inside {
		text, _ := fs.ReadFile(e.snapshot.Files, name)
		lines = strings.Split(string(text), "\n")
		w.files[at.File] = lines
	}
	return lines[min(max(at.Line-1, 0), len(lines)):]
}

// holdsAnchor reports whether the key in a column of the first line has an anchor in its block that the lines after the block use.
func holdsAnchor(lines []string, column int) bool {
	end := min(1, len(lines))
	for ; end < len(lines); end++ {
		text := strings.TrimLeft(lines[end], " \r")
		indent := len(lines[end]) - len(text)
		if text != "" && text[0] != '#' && indent < column && (indent < column-1 || !strings.HasPrefix(text, "- ")) {
			break
		}
	}
	for _, anchor := range regexp.MustCompile(`[\s\[,]&([\w.-]+)`).FindAllStringSubmatch(strings.Join(lines[:end], "\n"), -1) {
		if slices.ContainsFunc(lines[end:], func(line string) bool { return strings.Contains(line, "*"+anchor[1]) }) {
			return true
		}
	}
	return false
}
