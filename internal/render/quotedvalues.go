package render

import (
	"cmp"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// escapeQuotedValues keeps each value or key that a chart's error quotes on one line. Otherwise a line of the value
// could pass for another error of the chart, or for a fix. The text must have its credentials masked already.
func escapeQuotedValues(text string, chartValues map[string]any) string {
	if !strings.Contains(text, "\n") {
		return text
	}

	for _, quoted := range multilineTexts(chartValues) {
		quoted = values.WithoutCredentials(quoted)
		text = strings.ReplaceAll(text, quoted, strings.ReplaceAll(quoted, "\n", `\n`))
	}
	return text
}

// multilineTexts returns the keys and strings that have several lines, in the forms that an error gives them.
// The longest come first, because one text may contain another.
func multilineTexts(chartValues map[string]any) []string {
	var texts []string
	for _, text := range values.All[string](chartValues, nil) {
		texts = append(texts, text)
	}
	for _, table := range values.All[map[string]any](chartValues, nil) {
		for key := range table {
			texts = append(texts, key)
		}
	}

	var forms []string
	for _, text := range texts {
		// One line with a final line break is left out, because that line break could be the chart's own.
		if !strings.Contains(strings.TrimRight(text, "\n"), "\n") || strings.TrimSpace(text) == "" {
			continue
		}

		// The lines of an error are trimmed. The outer line breaks of a text remain unless it ends the error.
		withOuterBreaks := trimLines(`"` + text + `"`)
		forms = append(forms, withOuterBreaks[1:len(withOuterBreaks)-1], trimLines(text))
	}

	slices.SortFunc(forms, func(a, b string) int { return cmp.Or(len(b)-len(a), strings.Compare(a, b)) })
	return forms
}
