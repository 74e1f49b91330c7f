package apiserver

import (
	"encoding/json"
	"maps"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/intstr"
	kjson "sigs.k8s.io/json"
)

// Malformed is a field that the API server cannot decode.
type Malformed struct {
	// Path holds map keys and list indexes.
	Path []string
	// Expected describes the type, such as "a list". It is empty for a field that the kind does not have.
	Expected string
	// TakesText and TakesInteger say that the field accepts some strings, such as quantities, or some whole numbers.
	TakesText, TakesInteger bool
	// Known are the fields that exist beside an unknown one.
	Known []string
}

func onlyUnknown(fields []Malformed) bool {
	return !slices.ContainsFunc(fields, func(m Malformed) bool { return m.Expected != "" })
}

// decode returns the defaulted Go value of a built-in object, without its malformed fields. It is nil for other kinds.
func decode(u *unstructured.Unstructured) (runtime.Object, []Malformed) {
	scheme := schemeOf(u.GroupVersionKind())
	if scheme == nil {
		return nil, nil
	}
	typed, err := scheme.New(u.GroupVersionKind())
	if err != nil {
		return nil, nil
	}
	malformed := decodeInto(u.Object, typed)
	scheme.Default(typed)
	return typed, malformed
}

// DecodeMetadata decodes the metadata of an object of any kind, without its malformed fields.
func DecodeMetadata(u *unstructured.Unstructured) (metav1.ObjectMeta, []Malformed) {
	var partial metav1.PartialObjectMetadata
	malformed := decodeInto(map[string]any{"metadata": u.Object["metadata"]}, &partial)
	return partial.ObjectMeta, malformed
}

// decodeInto uses the server's decoder. That stops at the first error and names no list index, so a
// failure is searched for field by field.
func decodeInto(content map[string]any, target runtime.Object) []Malformed {
	if !hasHugeExponent(content) && unmarshal(content, target) {
		return nil
	}
	var w typeWalk
	valid := w.prune(content, reflect.TypeOf(target), nil)
	reflect.ValueOf(target).Elem().SetZero()
	unmarshal(valid, target)
	return w.malformed
}

func unmarshal(value, target any) bool {
	data, err := json.Marshal(value)
	if err != nil {
		return false
	}
	unknown, err := kjson.UnmarshalStrict(data, target, kjson.DisallowUnknownFields)
	return err == nil && len(unknown) == 0
}

// hasHugeExponent finds a string such as 1e999999999. As a quantity it would take minutes and gigabytes to round.
func hasHugeExponent(value any) bool {
	switch v := value.(type) {
	case map[string]any:
		for _, child := range v {
			if hasHugeExponent(child) {
				return true
			}
		}
	case []any:
		return slices.ContainsFunc(v, hasHugeExponent)
	case string:
		rest := strings.TrimLeft(strings.TrimSpace(v), "+-.0123456789")
		return len(rest) > len("e-999") && (rest[0] == 'e' || rest[0] == 'E') &&
			strings.Trim(rest[1:], "+-0123456789") == ""
	}

	return false
}

type typeWalk struct{ malformed []Malformed }

// prune returns a copy of a value without the parts that do not decode into a type, and records those.
func (w *typeWalk) prune(value any, t reflect.Type, path []string) any {
	for t.Kind() == reflect.Pointer {
		t = t.Elem()
	}

	table, isMap := value.(map[string]any)
	list, isList := value.([]any)
	switch {
	case reflect.PointerTo(t).Implements(reflect.TypeFor[json.Unmarshaler]()):
	case isMap && (t.Kind() == reflect.Struct || t.Kind() == reflect.Map):
		return w.pruneMap(table, t, path)
	case isList && t.Kind() == reflect.Slice && t.Elem().Kind() != reflect.Uint8:
		out := make([]any, len(list))
		for i, item := range list {
			out[i] = w.prune(item, t.Elem(), append(slices.Clip(path), strconv.Itoa(i)))
		}
		return out
	}

	if (t == reflect.TypeFor[resource.Quantity]() && hasHugeExponent(value)) ||
		!unmarshal(value, reflect.New(t).Interface()) {
		w.malformed = append(w.malformed, mismatch(path, t, value))
		return nil
	}

	return value
}

func (w *typeWalk) pruneMap(table map[string]any, t reflect.Type, path []string) map[string]any {
	out := make(map[string]any, len(table))
	fields := fieldsOf(t)
	for _, key := range slices.Sorted(maps.Keys(table)) {
		below := fields[key]
		at := append(slices.Clip(path), key)
		if t.Kind() == reflect.Map {
			below = t.Elem()
		}
		if below == nil {
			w.malformed = append(w.malformed, Malformed{Path: at, Known: slices.Sorted(maps.Keys(fields))})
		} else if kept := w.prune(table[key], below, at); kept != nil || table[key] == nil {
			out[key] = kept
		}
	}

	return out
}

// fieldsOf returns the types of the fields of a struct by their JSON names.
func fieldsOf(t reflect.Type) map[string]reflect.Type {
	if t.Kind() != reflect.Struct {
		return nil
	}
	out := make(map[string]reflect.Type, t.NumField())
	for f := range t.Fields() {
		if name, _, _ := strings.Cut(f.Tag.Get("json"), ","); name != "" {
			out[name] = f.Type
		} else if f.Anonymous {
			maps.Copy(out, fieldsOf(f.Type))
		}
	}
	return out
}

// mismatch says what a field of some type takes in place of its value.
func mismatch(path []string, t reflect.Type, value any) Malformed {
	texts := []reflect.Type{
		reflect.TypeFor[resource.Quantity](),
		reflect.TypeFor[metav1.Time](),
		reflect.TypeFor[metav1.MicroTime](),
		reflect.TypeFor[[]byte](),
	}
	noIntegers := []reflect.Kind{
		reflect.String,
		reflect.Bool,
		reflect.Slice,
		reflect.Struct,
		reflect.Map,
		reflect.Float64,
	}
	return Malformed{
		Path:         path,
		Expected:     describe(t, value),
		TakesText:    slices.Contains(texts, t),
		TakesInteger: t == reflect.TypeFor[intstr.IntOrString]() || !slices.Contains(noIntegers, t.Kind()),
	}
}

func describe(t reflect.Type, value any) string {
	_, isInteger := value.(int64)
	switch kind := t.Kind(); {
	case t == reflect.TypeFor[resource.Quantity]():
		return "a quantity such as 250m, 512Mi or 2G"
	case t == reflect.TypeFor[intstr.IntOrString]():
		return "an integer or a string"
	case t == reflect.TypeFor[metav1.Time](), t == reflect.TypeFor[metav1.MicroTime]():
		return "an RFC 3339 time"
	case t == reflect.TypeFor[[]byte]():
		return "base64"
	case kind == reflect.String:
		return "a string"
	case kind == reflect.Bool:
		return "a boolean"
	case kind == reflect.Slice:
		return "a list"
	case kind == reflect.Struct, kind == reflect.Map:
		return "a map"
	case kind == reflect.Float64:
		return "a number"
	case isInteger:
		return "a 32-bit integer"
	}

	return "an integer"
}
