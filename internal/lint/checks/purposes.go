package checks

import (
	"context"
	"maps"
	"regexp"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/chart/schema"
	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// keysWithPurpose drops the warning about an unused key that has another purpose: it holds YAML
// anchors, or an app of apps passes it on by convention. A key that holds nothing is dropped too.
func keysWithPurpose(_ context.Context, c *lint.Cluster) error {
	w := purposes{Cluster: c, unused: map[*lint.Entry][]values.Path{}, children: map[*lint.Entry][]*lint.Entry{}}
	releases := c.Releases()
	for _, e := range releases {
		w.unused[e], w.children[e.Parent] = unknownKeys(e), append(w.children[e.Parent], e)
	}

	for _, e := range releases {
		for i, path := range w.unused[e] {
			if path != nil {
				e.Findings[i].Topic = path.String() // The message names the chart, and the key is one finding for all of them.
			}
		}
		e.Hide(lint.UsedElsewhere, func(i int, f lint.Finding) bool {
			return f.Code == finding.UnknownValue && w.hasPurpose(e, f, w.unused[e][i])
		})
	}

	return nil
}

type purposes struct {
	*lint.Cluster
	// unused has, for each finding of a release, the key that it calls unused, or nil.
	unused   map[*lint.Entry][]values.Path
	children map[*lint.Entry][]*lint.Entry
}

func (w purposes) hasPurpose(e *lint.Entry, f lint.Finding, path values.Path) bool {
	lines := w.LinesFrom(f.Position)
	if holdsAnchor(lines, f.Column) {
		return true
	}
	if path != nil && holdsNothing(e.Release, path) {
		return true
	}
	if len(path) == 1 && e.Parent == nil && len(w.children[e]) > 0 && e.Release.Applier == chartcheck.Helm {
		// The values of a root app of apps describe the environment, also to the tool that installs it. Only a near miss is a mistake.
		return schema.Nearest(path[0], topKeys(e.Release)) == ""
	}
	if path == nil || e.Parent == nil || f.OriginalFault().Source.Name != "" {
		return false
	}

	inherited, parentReads := hasKey(e.Parent.Release, path)
	// A key written for this release alone stands at the line of its finding.
	spelled := len(lines) > 0 && strings.Contains(lines[0], path[len(path)-1]+":")
	switch {
	case inherited && parentReads:
		return true
	case spelled && !inherited:
		return false
	}

	// The parent gives the key to several charts, and another one uses it.
	return slices.ContainsFunc(w.children[e.Parent], func(sibling *lint.Entry) bool {
		return sibling.Release.GitOps.Chart.Name != e.Release.GitOps.Chart.Name && w.mayUse(sibling, path)
	})
}

// holdsNothing reports whether a key has an empty list or map, and is no near miss of a key whose
// default it may be meant to clear.
func holdsNothing(r *lint.Release, path values.Path) bool {
	value, _ := r.Effective.Lookup(path)
	list, isList := value.([]any)
	table, isMap := value.(map[string]any)
	if !isList || r.Chart == nil || r.Tools.Schemas == nil {
		return isMap && len(table) == 0
	}
	defaults, _ := values.At(r.Tools.Schemas.Known(r.Chart), path[:len(path)-1]...).(map[string]any)
	meant, _ := defaults[schema.Nearest(path[len(path)-1], slices.Sorted(maps.Keys(defaults)))].([]any)
	return len(list) == 0 && len(meant) == 0
}

// topKeys returns the top-level keys of the chart's defaults.
func topKeys(r *lint.Release) []string {
	if r.Chart == nil || r.Tools.Schemas == nil {
		return nil
	}
	return slices.Sorted(maps.Keys(r.Tools.Schemas.Known(r.Chart)))
}

// hasKey reports whether a release has a value or a default at a path, and whether its templates ask for it by name.
func hasKey(r *lint.Release, path values.Path) (has, reads bool) {
	if r.Chart != nil && r.Tools.Schemas != nil {
		_, has, _ = unstructured.NestedFieldNoCopy(r.Tools.Schemas.Known(r.Chart), path...)
		reads = r.Tools.Schemas.Reads(r.Chart, path)
	}
	return has || r.Effective.SetAnywhere(path), reads
}

// mayUse reports whether a release gets a value and has no finding that it, or a map around it, is unused.
func (w purposes) mayUse(e *lint.Entry, path values.Path) bool {
	return e.Release.Effective.SetAnywhere(path) && !slices.ContainsFunc(w.unused[e], func(unused values.Path) bool {
		return unused != nil && len(unused) <= len(path) && slices.Equal(unused, path[:len(unused)])
	})
}

// holdsAnchor reports whether the key in a column of the first line has an anchor in its block that
// the lines after the block use.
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
