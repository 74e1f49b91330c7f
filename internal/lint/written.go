package lint

import (
	"context"
	"io/fs"
	"maps"
	"regexp"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/chart/schema"
	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/repo"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// Written is the Step that looks at values as they stand in their files. It warns of numbers that lose digits, and drops the warning about
// an unused key that has another purpose: it holds YAML anchors, or an app of apps passes it on by convention.
func Written(_ context.Context, cluster *Cluster) error {
	w := written{files: map[string][]string{}, unused: map[*Entry][]values.Path{}, children: map[*Entry][]*Entry{}}
	releases := slices.DeleteFunc(slices.Clone(cluster.Entries), func(e *Entry) bool { return e.Release == nil })
	for _, e := range releases {
		w.unused[e], w.children[e.Parent] = e.unknownKeys(), append(w.children[e.Parent], e)
	}
	for _, e := range releases {
		var kept []Finding
		for i, f := range e.Findings {
			path := w.unused[e][i]
			if path != nil {
				f.Topic = path.String() // The message names the chart, and the key is one finding for all of them.
			}
			if f.Code != finding.UnknownValue || !w.hasPurpose(e, f, path) {
				kept = append(kept, f)
			}
		}
		e.Findings = kept
		w.numbers(e)
	}
	return nil
}

type written struct {
	// files has the lines of those that were read.
	files map[string][]string
	// unused has, for each finding of a release, the key that it calls unused, or nil.
	unused   map[*Entry][]values.Path
	children map[*Entry][]*Entry
}

func (w written) hasPurpose(e *Entry, f Finding, path values.Path) bool {
	lines := w.linesFrom(e, f.Position)
	if holdsAnchor(lines, f.Column) {
		return true
	}
	if len(path) == 1 && e.Parent == nil && len(w.children[e]) > 0 && e.Release.Applier == chartcheck.Helm {
		// The values of a root app of apps describe the environment, also to the tool that installs it. Only a near miss is a mistake.
		return schema.Nearest(path[0], e.Release.topKeys()) == ""
	}
	if path == nil || e.Parent == nil || f.reported.Source.Name != "" {
		return false
	}
	inherited, parentReads := e.Parent.Release.hasKey(path)
	// A key written for this release alone stands at the line of its finding.
	spelled := len(lines) > 0 && strings.Contains(lines[0], path[len(path)-1]+":")
	return inherited && parentReads || (inherited || !spelled) && slices.ContainsFunc(w.children[e.Parent], func(sibling *Entry) bool {
		return sibling.Release.GitOps.Chart.Name != e.Release.GitOps.Chart.Name && w.mayUse(sibling, path)
	})
}

// topKeys returns the top-level keys of the chart's defaults.
func (r *Release) topKeys() []string {
	if r.Chart == nil || r.Tools.Schemas == nil {
		return nil
	}
	return slices.Sorted(maps.Keys(r.Tools.Schemas.Known(r.Chart)))
}

// hasKey reports whether a release has a value or a default at a path, and whether its templates ask for it by name.
func (r *Release) hasKey(path values.Path) (has, reads bool) {
	if r.Chart != nil && r.Tools.Schemas != nil {
		_, has, _ = unstructured.NestedFieldNoCopy(r.Tools.Schemas.Known(r.Chart), path...)
		reads = r.Tools.Schemas.Reads(r.Chart, path)
	}
	return has || r.Effective.SetAnywhere(path), reads
}

// mayUse reports whether a release gets a value and has no finding that it, or a map around it, is unused.
func (w written) mayUse(e *Entry, path values.Path) bool {
	return e.Release.Effective.SetAnywhere(path) && !slices.ContainsFunc(w.unused[e], func(unused values.Path) bool {
		return unused != nil && len(unused) <= len(path) && slices.Equal(unused, path[:len(unused)])
	})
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
	block := strings.Join(lines[:end], "\n")
	if !strings.Contains(block, "&") {
		return false
	}
	for _, anchor := range regexp.MustCompile(`[\s\[,]&([\w.-]+)`).FindAllStringSubmatch(block, -1) {
		if slices.ContainsFunc(lines[end:], func(line string) bool { return strings.Contains(line, "*"+anchor[1]) }) {
			return true
		}
	}
	return false
}
