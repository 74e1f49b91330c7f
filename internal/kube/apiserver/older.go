package apiserver

import (
	"context"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/validation/field"
)

// NewerField is a field that an older version does not store.
type NewerField struct {
	Path []string
	// Since is the first minor version that has it, zero if none stores it by default.
	Since int
	// Dropped says that the older version knows the field, and drops it unless a feature gate is enabled.
	Dropped bool
}

// ValidateOlder is Validate for an older minor version with its default feature gates. It also
// returns the fields that this version does not store. Validation ran without them.
func ValidateOlder(ctx context.Context, u *unstructured.Unstructured, minor int) (Result, []NewerField) {
	scheme := schemeOf(u.GroupVersionKind())
	if scheme == nil {
		return Result{}, nil
	}

	w := olderWalk{minor: minor, histories: fieldHistories(), rules: relaxedRules()}
	stored, _ := w.walk(u.Object, scheme.AllKnownTypes()[u.GroupVersionKind()], nil).(map[string]any)
	if u.GetAPIVersion() == "v1" {
		w.apply(u.GetKind(), u.GetName(), nil, []string{"metadata", "name"})
	}

	result := Validate(ctx, &unstructured.Unstructured{Object: stored})
	if len(result.Violations) > 0 && slices.ContainsFunc(w.newer, func(f NewerField) bool { return f.Dropped }) {
		whole := Validate(ctx, u).Violations
		for i, v := range result.Violations {
			followsFromDrop := !slices.ContainsFunc(whole, func(other Violation) bool {
				return sameRule(v.Err, other.Err)
			})
			if followsFromDrop || w.inDroppedVolume(v.Err) {
				result.Violations[i].Reach = ByConfiguration
			}
		}
	}

	result.Violations = slices.DeleteFunc(result.Violations, func(v Violation) bool { return addedIn(v.Err) > minor })
	for i, v := range result.Violations {
		if v.Reach == ByVersion && addedIn(v.Err) > 0 {
			result.Violations[i].Reach = Everywhere
		}
	}

	for _, v := range w.violations {
		if !slices.ContainsFunc(result.Violations, func(other Violation) bool {
			return other.Err.Field == v.Err.Field
		}) {
			result.Violations = append(result.Violations, v)
		}
	}

	for i, v := range result.Violations {
		if leftToPods(u.GetKind(), v.Err, minor) {
			result.Violations[i].Reach = OnlyInPods
		}
	}

	return result, w.newer
}

// olderWalk goes through an object along its Go type.
type olderWalk struct {
	minor      int
	histories  map[string]fieldHistory
	rules      map[string]relaxedRule
	newer      []NewerField
	violations []Violation
}

// walk returns a copy of a value without the fields that the version does not store.
func (w *olderWalk) walk(value any, t reflect.Type, path []string) any {
	for t.Kind() == reflect.Pointer {
		t = t.Elem()
	}

	switch v := value.(type) {
	case map[string]any:
		if t.Kind() == reflect.Struct && t.Name() != "JSONSchemaProps" { // Schemas are large, and have not changed.
			return w.walkStruct(v, t, path)
		}
	case []any:
		if t.Kind() == reflect.Slice {
			out := make([]any, len(v))
			for i, item := range v {
				out[i] = w.walk(item, t.Elem(), append(slices.Clip(path), strconv.Itoa(i)))
			}
			return out
		}
	}

	return value
}

func (w *olderWalk) walkStruct(table map[string]any, t reflect.Type, path []string) map[string]any {
	out := maps.Clone(table)
	fields := fieldsOf(t)
	for _, key := range slices.Sorted(maps.Keys(table)) {
		name := t.Name() + "." + key
		at := append(slices.Clip(path), key)
		value := table[key]
		history := w.historyOf(name, value, at)
		switch {
		case value == nil, history.removed > 0 && (w.minor < history.declared || w.minor >= history.removed):
			continue
		case w.minor < history.declared:
			w.newer = append(w.newer, NewerField{Path: at, Since: history.declared})
			delete(out, key)
			continue
		}

		violations := len(w.violations)
		if fields[key] != nil {
			out[key] = w.walk(value, fields[key], at)
		}
		if w.minor >= history.kept && history.removed == 0 {
			w.apply(name, value, table, at)
			continue
		}
		// The server decodes a gated field before it drops it.
		if fields[key] == nil || unmarshal(out[key], reflect.New(fields[key]).Interface()) {
			delete(out, key)
		}

		w.violations = w.violations[:violations]
		if !isEmpty(value) && fmt.Sprint(value) != fmt.Sprint(history.harmless) {
			w.newer = append(w.newer, NewerField{Path: at, Since: history.kept, Dropped: true})
		}
	}

	return out
}

// inDroppedVolume reports whether an error is about an image volume, which the server drops as a whole.
func (w *olderWalk) inDroppedVolume(e *field.Error) bool {
	return slices.ContainsFunc(w.newer, func(f NewerField) bool {
		last := len(f.Path) - 1
		return f.Dropped && f.Path[last] == "image" && strings.HasPrefix(e.Field, fieldPath(f.Path[:last]).String())
	})
}

// apply runs the relaxed rule of a field, if it has one, on its value or on each of its items.
func (w *olderWalk) apply(name string, value any, parent map[string]any, path []string) {
	rule := w.rules[name]
	if w.minor >= rule.until {
		return
	}
	if items, isList := value.([]any); isList {
		for i, item := range items {
			w.apply(name, item, parent, append(slices.Clip(path), strconv.Itoa(i)))
		}
		return
	}
	if rule.refuses(ruleInput{fmt.Sprint(value), parent, path}) {
		detail := fmt.Sprintf("%s before Kubernetes 1.%d", rule.detail, rule.until)
		w.violations = append(w.violations, Violation{
			Err:   field.Invalid(fieldPath(path), value, detail),
			Reach: rule.reach,
		})
	}
}

func fieldPath(path []string) *field.Path {
	var out *field.Path
	for _, key := range path {
		if i, err := strconv.Atoi(key); err == nil {
			out = out.Index(i)
		} else {
			out = out.Child(key)
		}
	}
	return out
}

func isEmpty(value any) bool {
	return slices.Contains([]string{"", "[]", "map[]"}, fmt.Sprint(value))
}
