package reads

import (
	"bytes"
	"slices"
	"strings"
	"text/template/parse"

	helmchart "helm.sh/helm/v3/pkg/chart"
)

// This file follows templates that are not part of a chart: the texts in a user's values, which tpl may evaluate.

const (
	// maxTextSteps is the budget for all texts of one release. It is small, because the webhook follows them.
	maxTextSteps = 100_000
	// maxTextSize is the length of the longest text that is followed.
	maxTextSize = 64 << 10
)

// Helpers holds the named templates of a chart and its subcharts. It is immutable.
type Helpers map[string][]*parse.Tree

// HelpersOf parses the named templates of a loaded chart.
func HelpersOf(c *helmchart.Chart) Helpers {
	r := &reader{templates: Helpers{}, files: map[string]parsed{}}
	r.parseHelpers(c)
	return r.templates
}

func (r *reader) parseHelpers(c *helmchart.Chart) {
	for _, file := range c.Templates {
		if bytes.Contains(file.Data, []byte("define")) || bytes.Contains(file.Data, []byte("block ")) {
			r.parse(file.Name, string(file.Data))
		}
	}
	for _, sub := range c.Dependencies() {
		r.parseHelpers(sub)
	}
}

// Text describes which values a text reads if tpl evaluates it.
type Text struct {
	// Values holds the paths that the text reads below .Values.
	Values *Tree
	// Complete is true if the text reads no other values. It is false for a text that names values but does not
	// parse, that expects another dot than a chart's, or that computes the name of a helper.
	Complete bool
}

// OfTexts follows some texts and the helpers that they include, and returns one result for each text.
// It asks for the helpers only if a text may include one.
func OfTexts(texts []string, helpers func() Helpers) []Text {
	results := make([]Text, len(texts))
	steps := maxSteps - maxTextSteps
	for i, text := range texts {
		r := &reader{makers: map[maker]*place{}, running: topChart, steps: steps}
		if strings.Contains(text, "include") || strings.Contains(text, "template") {
			r.templates = helpers()
		}

		results[i] = r.followText(text)
		steps = r.steps
	}

	return results
}

func (r *reader) followText(text string) Text {
	unknown := Text{Values: &Tree{root: &read{}}}
	if len(text) > maxTextSize || r.steps > maxSteps {
		return unknown
	}

	file, err := parseFile("value", text)
	if err != nil && !strings.Contains(text, "Values") {
		// The braces are for another program, as in {{ $labels.image }}. They would make tpl fail.
		return Text{Values: unknown.Values, Complete: true}
	}

	definesHelpers := len(file.defines) > 1 // The text itself is one of them.
	if err != nil || definesHelpers {
		return unknown
	}

	// The dot records its keys like a map of values. It lies one level above them.
	dot := r.place(-1)
	values := r.child(dot, "Values")
	r.scopes = []scope{{dot: value{places: []*place{dot}}, bit: topChart, texts: []*parse.Tree{file.tree}}}
	r.followScopes()

	isFollowed := !r.mayMissReads && r.steps <= maxSteps
	return Text{Values: &Tree{root: summary{}.of(values)}, Complete: isFollowed && isUsedAsChartContext(dot)}
}

// isUsedAsChartContext reports whether a text asks its dot only for Helm's built-in objects, as {{ .Labels.job }} does
// not. Subcharts does not count as one, because it leads to further values.
func isUsedAsChartContext(dot *place) bool {
	builtIn := []string{"Values", "Release", "Chart", "Capabilities", "Template", "Files"}
	for key := range dot.keys {
		if !slices.Contains(builtIn, key) {
			return false
		}
	}

	return dot.each == nil && dot.wholeBy == 0
}

// MayDependOn reports whether a text reads the value at a path, or takes a map around it without naming any of its
// keys, as {{ len .Values.hosts }} does.
func (t Text) MayDependOn(path []string) bool {
	isEnd := func(node *read) bool { return len(node.keys) == 0 && node.each == nil }
	for i := range path {
		if slices.ContainsFunc(t.Values.named(path[:i+1]), isEnd) {
			return true
		}
	}

	return t.Values.Of(path) != Never
}
