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

// renderedText is a string of a rendered object.
type renderedText struct {
	object *unstructured.Unstructured
	path   values.Path
	text   string
}

// maxCollections is how many written maps and lists are looked for in the rendered strings.
const maxCollections = 2000

// printedCollections warns of a written map or list that a template prints as Go does, map[a:b] or
// [a b], where it expects a string.
func (r Release) printedCollections(ctx context.Context, tools Tools, rendered render.Result) []finding.Fault {
	texts := bracketedTexts(r.Applied(rendered))
	withMaps := slices.DeleteFunc(slices.Clone(texts), func(t renderedText) bool {
		return !strings.Contains(t.text, "map[")
	})
	var out []finding.Fault
	var reported values.Path
	searched := 0
	written := writtenValues(r.Effective)
	for _, w := range written {
		among := texts
		shown := "[…]"
		if _, isMap := w.value.(map[string]any); isMap {
			among = withMaps
			shown = "map[…]"
		}

		isReported := reported != nil && w.path.Within(reported)
		if entries(w.value) == 0 || len(among) == 0 || isReported || r.mayBeFlowList(tools, w) {
			continue
		}

		searched++
		if searched > maxCollections || ctx.Err() != nil {
			break
		}

		forms := printedForms(w.value)
		i := slices.IndexFunc(among, func(t renderedText) bool {
			return slices.ContainsFunc(forms, func(form string) bool { return strings.Contains(t.text, form) })
		})
		if i < 0 || values.AnyString(r.Effective.Values(), func(text string) bool {
			return strings.Contains(text, forms[0])
		}) {
			continue
		}
		if isOfTwin(among[i], w, written) {
			continue
		}

		reported = w.path
		out = append(out, r.FaultOf(among[i].object, objectcheck.Problem{
			Severity: finding.Warning,
			Code:     finding.ValueMisread,
			Path:     among[i].path,
			Remedy:   "write a string",
			Rule: fmt.Sprintf(
				"holds this value as the text %s, because the template prints it and it is %s",
				shown,
				values.TypeName(w.value),
			),
		}, rendered).At(r.Effective.Origin(w.path)))
	}

	return out
}

// mayBeFlowList reports whether a template may write a list of one item as [a] on purpose, which is also YAML.
func (r Release) mayBeFlowList(tools Tools, w writtenValue) bool {
	list, _ := w.value.([]any)
	if len(list) != 1 || !values.IsScalar(list[0]) {
		return false
	}
	fallback := values.At(tools.Schemas.Known(r.Chart), w.path...)
	wantsScalar := fallback != nil && values.IsScalar(fallback)
	isSingular := fallback == nil && scalarKey.MatchString(w.path[len(w.path)-1])
	return !r.StrictTypes || (!wantsScalar && !isSingular)
}

// scalarKey matches the keys that name one thing. GitLab's charts have no default for many of them.
var scalarKey = regexp.MustCompile(`(?i)(host|port|database|name|scheme|secret|key|class|ssh|timeout)$`)

// isOfTwin reports whether a text shows an equal value under its key, and not the given one under its own.
func isOfTwin(t renderedText, w writtenValue, written []writtenValue) bool {
	form := printedForms(w.value)[0]
	before, _, _ := strings.Cut(t.text, strings.TrimSuffix(form, "]"))
	label := t.path[len(t.path)-1] + " " + before[strings.LastIndex(before, "\n")+1:]
	isLabelled := func(v writtenValue) bool { return strings.Contains(label, v.path[len(v.path)-1]) }
	return !isLabelled(w) && slices.ContainsFunc(written, func(other writtenValue) bool {
		return isLabelled(other) && slices.Contains(printedForms(other.value), form)
	})
}

// printedForms returns the texts that a printed collection leaves. A map may have got further keys
// from the chart's defaults.
func printedForms(value any) []string {
	switch v := value.(type) {
	case []any:
		if len(v) > 0 {
			return []string{fmt.Sprint(v)}
		}
	case map[string]any:
		if len(v) > 0 {
			first := slices.Min(slices.Collect(maps.Keys(v)))
			entry := fmt.Sprintf("%s:%v", first, v[first])
			return []string{"map[" + entry + "]", "map[" + entry + " "}
		}
	}
	return nil
}

// bracketedTexts returns the strings with a bracket, also those in the data of Secrets, in a fixed order.
func bracketedTexts(objects []*unstructured.Unstructured) []renderedText {
	var out []renderedText
	for _, u := range objects {
		if u.GetKind() == "CustomResourceDefinition" {
			continue
		}

		first := len(out)
		for path, text := range values.All[string](u.Object, nil) {
			if u.GetKind() == "Secret" && path[0] == "data" {
				decoded, _ := base64.StdEncoding.DecodeString(
					text,
				) // The check of the object reports what is not base64.
				text = string(decoded)
			}
			if strings.Contains(text, "[") {
				out = append(out, renderedText{u, slices.Clone(path), text})
			}
		}

		slices.SortFunc(out[first:], func(a, b renderedText) int { return slices.Compare(a.path, b.path) })
	}

	return out
}
