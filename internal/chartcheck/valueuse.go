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

var (
	// templateAction matches an action of a Go template, such as {{ .Values.host }}, even across several lines.
	templateAction = regexp.MustCompile(`(?s)\{\{.*?\}\}`)
	// stringLiteral matches a quoted string without escapes, and captures its content.
	stringLiteral = regexp.MustCompile(`"([^"\\]*)"`)
	// comparisonCall matches a function that compares values, as in {{ if ne .Values.service.type "Internal" }}.
	comparisonCall = regexp.MustCompile(`[\s({|](eq|ne|has|contains|hasPrefix|hasSuffix)\s`)
	// inspectionCall matches an assignment, or a function that parses or measures a value, as in {{ int .replicas }}.
	inspectionCall = regexp.MustCompile(
		`=|[\s({|](len|lt|le|gt|ge|int|int64|atoi|range|index|b64dec|urlParse|kindIs|typeIs|` +
			`(regex|mustRegex|semver|split|from)\w*)\b`)
	// booleanKey matches keys that usually hold a boolean, such as enabled or create.
	booleanKey = regexp.MustCompile(`(?i)enable|disable|^(create|install|keep)$`)
)

// ValueUse describes how a chart uses one value. Callers need it for a value whose content is unknown, such as a value
// from a Secret in the cluster, to decide whether that content could change the result of a check.
type ValueUse struct {
	// Mentioned is true if any file of the chart contains the value's top-level key.
	Mentioned bool
	// Inspected is true if the content can steer the templates: the value is not a string, or a template compares,
	// parses or assigns it. A string that is only printed, or tested for being set, is not inspected.
	Inspected bool
	// Choices are the contents worth trying: true and false or the default, and the strings it is compared with.
	Choices []any
}

// UseOf estimates how a chart uses the value at a path, from the chart's defaults and the source of its templates.
// If it has no chart or no key to go by, it assumes that the value matters.
func UseOf(tools Tools, c *chart.Chart, path values.Path) ValueUse {
	keys := slices.DeleteFunc(slices.Clone(path), isListIndex)
	if c == nil || tools.Schemas == nil || len(keys) == 0 {
		return ValueUse{Mentioned: true, Inspected: true}
	}

	files := c.AllFiles()
	defaultValue := values.At(tools.Schemas.Known(c), path...)

	use := inferUseFromDefault(lastKey(keys), defaultValue)
	use.Mentioned = slices.ContainsFunc(files, func(file chart.File) bool {
		return bytes.Contains(file.Data, []byte(keys[0]))
	})
	for _, action := range findActionsReading(files, keys) {
		use.addAction(action)
	}

	return use
}

// TemplateActions returns the actions of a template, which are the parts from {{ to }}, including the braces.
func TemplateActions(template string) []string {
	return templateAction.FindAllString(template, -1)
}

// inferUseFromDefault derives the use of a value from the type of its default, or from its key if it has no default.
func inferUseFromDefault(key string, defaultValue any) ValueUse {
	_, isBool := defaultValue.(bool)
	isNamedLikeBool := defaultValue == nil && booleanKey.MatchString(key)
	if isBool || isNamedLikeBool {
		return ValueUse{Inspected: true, Choices: []any{true, false}}
	}
	if defaultValue == nil || defaultValue == "" {
		return ValueUse{}
	}

	_, isString := defaultValue.(string)
	return ValueUse{Inspected: !isString, Choices: []any{defaultValue}}
}

// addAction records how one template action uses the value.
func (use *ValueUse) addAction(action string) {
	// A word inside a string must not be taken for a function.
	code := stringLiteral.ReplaceAllString(action, `""`)

	switch {
	case comparisonCall.MatchString(code):
		use.Inspected = true
		for _, match := range stringLiteral.FindAllStringSubmatch(action, -1) {
			if choice := any(match[1]); !slices.Contains(use.Choices, choice) {
				use.Choices = append(use.Choices, choice)
			}
		}
	case !use.Inspected && inspectionCall.MatchString(code):
		use.Inspected = true
	}
}

// findActionsReading returns the actions that name the last key of a value, in templates that also name its parent.
// The two keys need not be in the same action, as in {{ with .Values.auth }}{{ .password }}{{ end }}.
func findActionsReading(files []chart.File, keys values.Path) []string {
	// A top-level key has no parent, and stands in for it.
	parentKey := keys[max(0, len(keys)-2)]

	// The pattern matches .password and "password". Invalid UTF-8 would make MustCompile panic.
	validKey := strings.ToValidUTF8(lastKey(keys), "")
	keyPattern := regexp.MustCompile(`[."]` + regexp.QuoteMeta(validKey) + `\b`)

	var actions []string
	for _, file := range files {
		// If the parent is a subchart, its name is in the paths of its templates and not in their text.
		namesParent := strings.Contains(file.Name, parentKey+"/") || bytes.Contains(file.Data, []byte(parentKey))
		isTemplate := strings.Contains(file.Name, "templates/")
		if !namesParent || !isTemplate {
			continue
		}

		for _, action := range TemplateActions(string(file.Data)) {
			if keyPattern.MatchString(action) {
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
