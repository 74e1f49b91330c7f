package schema

import (
	"cmp"
	"slices"
	"strings"

	"helm.sh/helm/v3/pkg/chartutil"

	"github.com/portcullis-operator/portcullis/internal/chart/schema/reads"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// This file keeps a key from being reported if a template in the user's own values reads it.

// userTemplate is a string of the user that a chart may evaluate with tpl, such as "{{ .Values.mine }}".
type userTemplate struct {
	reads.Text
	source string
	// chartPath leads to the innermost chart whose values hold the string.
	chartPath values.Path
}

// findUserTemplates follows the templates in the user's values.
func (p *plan) findUserTemplates(written map[string]any) []userTemplate {
	var templates []userTemplate
	for path, text := range values.All[string](written, nil) {
		if strings.Contains(text, "{{") {
			templates = append(templates, userTemplate{source: text, chartPath: p.innermostChart(path)})
		}
	}

	// The templates share a budget, so their order must not depend on that of a map.
	slices.SortFunc(templates, func(a, b userTemplate) int {
		return cmp.Or(strings.Compare(a.source, b.source), slices.Compare(a.chartPath, b.chartPath))
	})

	sources := make([]string, len(templates))
	for i, template := range templates {
		sources[i] = template.source
	}
	for i, text := range reads.OfTexts(sources, p.helpers) {
		templates[i].Text = text
	}
	return templates
}

// innermostChart returns the longest start of a path that leads to a subchart. It is empty for the top chart.
func (p *plan) innermostChart(path values.Path) values.Path {
	for depth := range path {
		if _, isSubchart := p.find(path[:depth+1]); !isSubchart {
			return slices.Clone(path[:depth])
		}
	}
	return slices.Clone(path)
}

// isInUserTemplate reports whether a template that the user wrote as a value may read a path.
//
// Only the chart knows which dot it gives to tpl. So a read in another scope counts too, as does any template that
// cannot be followed, but only if one of the telling keys occurs in the user's text.
func (s *unknownFinder) isInUserTemplate(path values.Path, tellingKeys ...string) bool {
	isMentioned := s.isMentioned(tellingKeys...)
	for _, template := range s.userTemplates() {
		switch {
		case !template.Complete && template.mentionsInActions(tellingKeys):
			return true
		case isMentioned && template.readsInAnyScope(path):
			return true
		case template.readsInOwnChart(path) && s.plan.reads().Of(path) == reads.Never:
			// In a map that the chart copies too, a misspelled or lost key remains a mistake.
			return true
		}
	}
	return false
}

// isMentioned reports whether one of the keys occurs in the text of a template that the user wrote as a value.
func (s *unknownFinder) isMentioned(keys ...string) bool {
	return slices.ContainsFunc(s.userTemplates(), func(template userTemplate) bool { return template.mentions(keys) })
}

func (t userTemplate) mentions(keys []string) bool {
	return slices.ContainsFunc(keys, func(key string) bool { return strings.Contains(t.source, key) })
}

// mentionsInActions is mentions without the text around the braces, which reads nothing.
// An action ends at the last "}}" before the next action, because its strings can hold braces too.
func (t userTemplate) mentionsInActions(keys []string) bool {
	_, fromFirstAction, _ := strings.Cut(t.source, "{{")
	for piece := range strings.SplitSeq(fromFirstAction, "{{") {
		action, _, _ := strings.CutLast(piece, "}}")
		if slices.ContainsFunc(keys, func(key string) bool { return strings.Contains(action, key) }) {
			return true
		}
	}
	return false
}

// readsInOwnChart reports whether a template reads a path if the chart that holds the template evaluates it.
func (t userTemplate) readsInOwnChart(path values.Path) bool {
	if path[0] == chartutil.GlobalKey {
		return t.Values.Of(path) != reads.Never
	}

	isInChart := len(path) > len(t.chartPath) && path.Within(t.chartPath)
	return isInChart && t.Values.Of(path[len(t.chartPath):]) != reads.Never
}

// readsInAnyScope reports whether a template may read a path if any map around it serves as .Values.
// In the subchart "worker", {{ .Values.cache.host }} reads worker.cache.host.
func (t userTemplate) readsInAnyScope(path values.Path) bool {
	for depth := range path {
		if t.MayDependOn(path[depth:]) {
			return true
		}
	}
	return false
}
