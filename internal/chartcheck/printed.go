package chartcheck

import (
	"context"
	"encoding/base64"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/objectcheck"
	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// maxCollections is how many of the user's maps and lists are searched for in the rendered strings.
const maxCollections = 2000

// scalarKey matches keys that take a single value, such as host. GitLab's charts have no default for many such keys.
var scalarKey = regexp.MustCompile(`(?i)(host|port|database|name|scheme|secret|key|class|ssh|timeout)$`)

// renderedString is a string field of a rendered object.
type renderedString struct {
	object *unstructured.Unstructured
	path   values.Path
	text   string
}

// checkPrintedCollections warns about a map or list that the user wrote where a template expects a string.
// Such a template does not fail, but prints the value in Go's notation, as map[a:b] or [a b].
func (r Release) checkPrintedCollections(ctx context.Context, tools Tools, rendered render.Result) []finding.Fault {
	stringsWithBrackets := collectBracketedStrings(r.AppliedObjects(rendered))
	stringsWithMaps := slices.DeleteFunc(slices.Clone(stringsWithBrackets), func(field renderedString) bool {
		return !strings.Contains(field.text, "map[")
	})
	allValues := listWrittenValues(r.Effective)

	var warnings []finding.Fault
	var lastReported values.Path
	searchCount := 0
	for _, written := range allValues {
		// A collection is listed right before its content, which needs no warning of its own.
		isInsideReported := lastReported != nil && written.path.Within(lastReported)
		if entries(written.value) == 0 || isInsideReported {
			continue
		}

		candidates := stringsWithBrackets
		if _, isMap := written.value.(map[string]any); isMap {
			candidates = stringsWithMaps
		}
		if len(candidates) == 0 || r.mayBeIntendedList(tools, written) {
			continue
		}

		searchCount++
		if searchCount > maxCollections || ctx.Err() != nil {
			break
		}

		field, found := findPrintedValue(candidates, written.value)
		if !found || r.isAlsoWrittenAsString(written) || belongsToEqualValue(field, written, allValues) {
			continue
		}

		lastReported = written.path
		warnings = append(warnings, r.newPrintedWarning(field, written, rendered))
	}

	return warnings
}

func (r Release) newPrintedWarning(field renderedString, written writtenValue, rendered render.Result) finding.Fault {
	notation := "[…]"
	if _, isMap := written.value.(map[string]any); isMap {
		notation = "map[…]"
	}

	const rule = "holds this value as the text %s, because the template prints it and it is %s"
	misread := objectcheck.Problem{
		Severity: finding.Warning,
		Code:     finding.ValueMisread,
		Path:     field.path,
		Rule:     fmt.Sprintf(rule, notation, values.TypeName(written.value)),
		Remedy:   "write a string",
	}
	return r.FaultOf(field.object, misread, rendered).At(r.Effective.Origin(written.path))
}

// mayBeIntendedList reports whether a template may print a list of one scalar on purpose, since [a] is also valid YAML.
// That is only ruled out if the chart has strict types, and the default or the key calls for a scalar.
func (r Release) mayBeIntendedList(tools Tools, written writtenValue) bool {
	list, _ := written.value.([]any)
	if len(list) != 1 || !values.IsScalar(list[0]) {
		return false
	}
	if !r.StrictTypes {
		return true
	}

	defaultValue := values.At(tools.Schemas.Known(r.Chart), written.path...)
	if defaultValue != nil {
		return !values.IsScalar(defaultValue)
	}

	return !scalarKey.MatchString(lastKey(written.path))
}

// findPrintedValue returns the first field that contains a map or list in Go's notation.
func findPrintedValue(fields []renderedString, collection any) (renderedString, bool) {
	forms := printedForms(collection)
	for _, field := range fields {
		for _, form := range forms {
			if strings.Contains(field.text, form) {
				return field, true
			}
		}
	}

	return renderedString{}, false
}

// isAlsoWrittenAsString reports whether a string in the values contains the printed collection, and so explains it.
func (r Release) isAlsoWrittenAsString(written writtenValue) bool {
	form := printedForms(written.value)[0]
	return values.AnyString(r.Effective.Values(), func(text string) bool { return strings.Contains(text, form) })
}

// belongsToEqualValue reports whether the printed collection comes from another value with the same content.
// The label decides, which is the field's own key plus the start of the line, such as "host: " in "host: [a b]".
func belongsToEqualValue(field renderedString, written writtenValue, allValues []writtenValue) bool {
	form := printedForms(written.value)[0]
	textBefore, _, _ := strings.Cut(field.text, strings.TrimSuffix(form, "]"))
	lineStart := strings.LastIndex(textBefore, "\n") + 1
	label := lastKey(field.path) + " " + textBefore[lineStart:]

	if strings.Contains(label, lastKey(written.path)) {
		return false
	}
	return slices.ContainsFunc(allValues, func(other writtenValue) bool {
		return strings.Contains(label, lastKey(other.path)) && slices.Contains(printedForms(other.value), form)
	})
}

// printedForms returns the substrings that reveal a printed list or map, or nil for an empty collection or a scalar.
// The chart's defaults may add keys to a map, so only its first entry is used: {a: b} gives "map[a:b]" and "map[a:b ".
func printedForms(value any) []string {
	if entries(value) == 0 {
		return nil
	}

	fields, isMap := value.(map[string]any)
	if !isMap {
		return []string{fmt.Sprint(value)}
	}

	firstKey := slices.Min(slices.Collect(maps.Keys(fields)))
	prefix := fmt.Sprintf("map[%s:%v", firstKey, fields[firstKey])
	return []string{prefix + "]", prefix + " "}
}

// collectBracketedStrings returns the string fields that contain "[", ordered by object and then by path.
// It decodes the data of Secrets, and skips CRDs.
func collectBracketedStrings(objects []*unstructured.Unstructured) []renderedString {
	var allFields []renderedString
	for _, obj := range objects {
		kind := obj.GetKind()
		if kind == "CustomResourceDefinition" {
			continue
		}

		var fields []renderedString
		for path, text := range values.All[string](obj.Object, nil) {
			if kind == "Secret" && path[0] == "data" {
				// The validation of the Secret reports invalid base64.
				decoded, _ := base64.StdEncoding.DecodeString(text)
				text = string(decoded)
			}
			if strings.Contains(text, "[") {
				fields = append(fields, renderedString{object: obj, path: slices.Clone(path), text: text})
			}
		}

		slices.SortFunc(fields, func(a, b renderedString) int { return slices.Compare(a.path, b.path) })
		allFields = append(allFields, fields...)
	}

	return allFields
}
