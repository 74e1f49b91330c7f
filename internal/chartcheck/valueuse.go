package chartcheck

import (
	"bytes"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// ValueUse says how a chart uses one value, as far as its text and its defaults show.
type ValueUse struct {
	// Mentioned says that a file of the chart has the top-level key of the value.
	Mentioned bool
	// Inspected says that the content of the value can decide what is rendered: it is a switch or a number, or a
	// template compares, parses or stores it. A value that is only printed, or tested for being set, is not inspected.
	Inspected bool
	// Choices are contents that the chart may tell apart.
	Choices []any
}

var (
	quotedText = regexp.MustCompile(`"([^"\\]*)"`)
	comparison = regexp.MustCompile(`[\s({|](eq|ne|has|contains|hasPrefix|hasSuffix)\s`)
	inspection = regexp.MustCompile(
		`=|[\s({|](len|lt|le|gt|ge|int|int64|atoi|range|index|b64dec|urlParse|kindIs|typeIs|` +
			`(regex|mustRegex|semver|split|from)\w*)\b`)
	switchName = regexp.MustCompile(`(?i)enable|disable|^(create|install|keep)$`)
)

// TemplateActions returns the parts of a template that stand between {{ and }}, with those braces.
func TemplateActions(text string) []string { return templateAction.FindAllString(text, -1) }

// UseOf returns how a chart uses the value at a path.
func UseOf(tools Tools, c *chart.Chart, path values.Path) ValueUse {
	keys := slices.DeleteFunc(slices.Clone(path), isListIndex)
	if c == nil || tools.Schemas == nil || len(keys) == 0 {
		return ValueUse{Mentioned: true, Inspected: true}
	}

	files := c.AllFiles()
	use := ValueUse{Mentioned: slices.ContainsFunc(files, func(file chart.File) bool {
		return bytes.Contains(file.Data, []byte(keys[0]))
	})}

	byDefault, _ := values.Lookup(tools.Schemas.Known(c), path)
	_, isBool := byDefault.(bool)
	_, isText := byDefault.(string)
	namedLikeSwitch := byDefault == nil && switchName.MatchString(keys[len(keys)-1])

	switch {
	case isBool || namedLikeSwitch:
		use.Inspected = true
		use.Choices = []any{true, false}
	case byDefault != nil && byDefault != "":
		use.Inspected = !isText
		use.Choices = []any{byDefault}
	}

	for _, action := range actionsReading(files, keys) {
		use.addAction(action)
	}

	return use
}

func (use *ValueUse) addAction(action string) {
	code := quotedText.ReplaceAllString(action, `""`)
	if !comparison.MatchString(code) {
		use.Inspected = use.Inspected || inspection.MatchString(code)
		return
	}

	use.Inspected = true
	for _, literal := range quotedText.FindAllStringSubmatch(action, -1) {
		if !slices.Contains(use.Choices, any(literal[1])) {
			use.Choices = append(use.Choices, literal[1])
		}
	}
}

// actionsReading returns the actions that name the last key of a value, in the templates that also name its parent.
// The two keys need not stand together, as in {{ with .Values.auth }}{{ .password }}{{ end }}.
func actionsReading(files []chart.File, keys values.Path) []string {
	parent := keys[max(0, len(keys)-2)]
	lastKey := regexp.MustCompile(`[."]` + regexp.QuoteMeta(strings.ToValidUTF8(keys[len(keys)-1], "")) + `\b`)

	var actions []string
	for _, file := range files {
		// A subchart has its name in the path of its templates, and not in their text.
		namesParent := strings.Contains(file.Name, parent+"/") || bytes.Contains(file.Data, []byte(parent))
		if !namesParent || !strings.Contains(file.Name, "templates/") {
			continue
		}

		for _, action := range TemplateActions(string(file.Data)) {
			if lastKey.MatchString(action) {
				actions = append(actions, action)
			}
		}
	}

	return actions
}

func isListIndex(key string) bool {
	_, err := strconv.Atoi(key)

	return err == nil
}
