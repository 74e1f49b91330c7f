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

// Malformed is a field that the API server cannot decode, because the field is unknown or has the wrong type.
type Malformed struct {
	// Path leads to the field through map keys and list indexes.
	Path []string
	// Expected describes the field's type, such as "a list". It is empty for an unknown field.
	Expected string
	// TakesText is true if the field accepts strings of a certain format, such as quantities.
	TakesText bool
	// IsString is true if the field is a plain string.
	IsString bool
	// TakesInteger is true if the field accepts whole numbers within some range.
	TakesInteger bool
	// Known lists the valid field names at the position of an unknown field.
	Known []string
}

// decode converts a built-in object to its Go type and applies the defaults. Malformed fields are left out and
// returned, so that the rest can still be validated. The object is nil if the kind is not built in.
func decode(obj *unstructured.Unstructured) (runtime.Object, []Malformed) {
	gvk := obj.GroupVersionKind()
	scheme := schemeOf(gvk)
	if scheme == nil {
		return nil, nil
	}
	typed, err := scheme.New(gvk)
	if err != nil {
		return nil, nil
	}

	malformed := decodeInto(obj.Object, typed)
	scheme.Default(typed)
	return typed, malformed
}

// DecodeMetadata decodes the metadata of an object of any kind. Malformed fields are left out and returned.
func DecodeMetadata(obj *unstructured.Unstructured) (metav1.ObjectMeta, []Malformed) {
	var partial metav1.PartialObjectMetadata
	malformed := decodeInto(map[string]any{"metadata": obj.Object["metadata"]}, &partial)
	return partial.ObjectMeta, malformed
}

// hasTypeMismatch reports whether any of the fields has the wrong type, as opposed to being unknown.
func hasTypeMismatch(fields []Malformed) bool {
	return slices.ContainsFunc(fields, func(field Malformed) bool { return field.Expected != "" })
}

// decodeInto fills target with the valid fields of content, and returns the other fields.
func decodeInto(content map[string]any, target runtime.Object) []Malformed {
	if !hasHugeExponent(content) && tryUnmarshal(content, target) {
		return nil
	}

	// The API server's decoder stops at the first error and names no list index, so check each field separately.
	var pruner fieldPruner
	validContent := pruner.prune(content, reflect.TypeOf(target), nil)

	// The failed attempt may have filled a part of the target.
	reflect.ValueOf(target).Elem().SetZero()
	tryUnmarshal(validContent, target) // The pruner has checked every remaining field.
	return pruner.malformed
}

// tryUnmarshal decodes a value with the API server's strict decoder, and reports whether that succeeded.
func tryUnmarshal(value, target any) bool {
	data, err := json.Marshal(value)
	if err != nil {
		return false
	}
	unknownFields, err := kjson.UnmarshalStrict(data, target, kjson.DisallowUnknownFields)
	return err == nil && len(unknownFields) == 0
}

// decodesAs reports whether a value is valid for a Go type.
func decodesAs(value any, goType reflect.Type) bool {
	return tryUnmarshal(value, reflect.New(goType).Interface())
}

// hasHugeExponent reports whether a value contains a string such as "1e999999999". Decoding that string as a
// quantity would take minutes and gigabytes.
func hasHugeExponent(value any) bool {
	switch value := value.(type) {
	case map[string]any:
		for _, child := range value {
			if hasHugeExponent(child) {
				return true
			}
		}
	case []any:
		return slices.ContainsFunc(value, hasHugeExponent)
	case string:
		suffix := strings.TrimLeft(strings.TrimSpace(value), "+-.0123456789")
		if len(suffix) <= len("e-999") {
			return false
		}
		startsExponent := suffix[0] == 'e' || suffix[0] == 'E'
		return startsExponent && strings.Trim(suffix[1:], "+-0123456789") == ""
	}

	return false
}

// fieldPruner walks a manifest together with its Go type, and collects the fields that do not decode.
type fieldPruner struct {
	malformed []Malformed
}

// prune returns a copy of a value without its malformed fields, or nil if the value itself is malformed.
func (p *fieldPruner) prune(value any, goType reflect.Type, path []string) any {
	for goType.Kind() == reflect.Pointer {
		goType = goType.Elem()
	}

	hasOwnDecoder := reflect.PointerTo(goType).Implements(reflect.TypeFor[json.Unmarshaler]())
	if hasOwnDecoder {
		return p.pruneLeaf(value, goType, path)
	}

	switch value := value.(type) {
	case map[string]any:
		if goType.Kind() == reflect.Struct || goType.Kind() == reflect.Map {
			return p.pruneMap(value, goType, path)
		}
	case []any:
		// A []byte is a single base64 value.
		if goType.Kind() == reflect.Slice && goType.Elem().Kind() != reflect.Uint8 {
			return p.pruneList(value, goType.Elem(), path)
		}
	}
	return p.pruneLeaf(value, goType, path)
}

// pruneLeaf accepts or rejects a value as a whole.
func (p *fieldPruner) pruneLeaf(value any, goType reflect.Type, path []string) any {
	isHugeQuantity := goType == reflect.TypeFor[resource.Quantity]() && hasHugeExponent(value)
	if isHugeQuantity || !decodesAs(value, goType) {
		p.malformed = append(p.malformed, newTypeMismatch(path, goType, value))
		return nil
	}
	return value
}

func (p *fieldPruner) pruneList(items []any, itemType reflect.Type, path []string) []any {
	pruned := make([]any, len(items))
	for i, item := range items {
		pruned[i] = p.prune(item, itemType, childPath(path, strconv.Itoa(i)))
	}
	return pruned
}

func (p *fieldPruner) pruneMap(content map[string]any, goType reflect.Type, path []string) map[string]any {
	fieldTypes := jsonFieldTypes(goType)

	pruned := make(map[string]any, len(content))
	for _, key := range slices.Sorted(maps.Keys(content)) {
		fieldPath := childPath(path, key)
		fieldType := fieldTypes[key]
		if goType.Kind() == reflect.Map {
			fieldType = goType.Elem()
		}
		if fieldType == nil {
			knownNames := slices.Sorted(maps.Keys(fieldTypes))
			p.malformed = append(p.malformed, Malformed{Path: fieldPath, Known: knownNames})
			continue
		}

		validPart := p.prune(content[key], fieldType, fieldPath)
		isExplicitNull := content[key] == nil
		if validPart != nil || isExplicitNull {
			pruned[key] = validPart
		}
	}

	return pruned
}

// childPath returns a copy of a path with one more key.
func childPath(path []string, key string) []string {
	return append(slices.Clip(path), key)
}

// jsonFieldTypes returns the types of a struct's fields by their JSON names, including inlined fields.
func jsonFieldTypes(goType reflect.Type) map[string]reflect.Type {
	if goType.Kind() != reflect.Struct {
		return nil
	}

	types := make(map[string]reflect.Type, goType.NumField())
	for field := range goType.Fields() {
		name, _, _ := strings.Cut(field.Tag.Get("json"), ",")
		if name != "" {
			types[name] = field.Type
		} else if field.Anonymous {
			maps.Copy(types, jsonFieldTypes(field.Type))
		}
	}
	return types
}

// newTypeMismatch describes a field whose value does not decode into the field's Go type.
func newTypeMismatch(path []string, goType reflect.Type, value any) Malformed {
	formattedTextTypes := []reflect.Type{
		reflect.TypeFor[resource.Quantity](),
		reflect.TypeFor[metav1.Time](),
		reflect.TypeFor[metav1.MicroTime](),
		reflect.TypeFor[[]byte](),
	}
	nonIntegerKinds := []reflect.Kind{
		reflect.String, reflect.Bool, reflect.Slice, reflect.Struct, reflect.Map, reflect.Float64,
	}
	isIntegerType := !slices.Contains(nonIntegerKinds, goType.Kind())

	return Malformed{
		Path:         path,
		Expected:     describeExpectedType(goType, value),
		TakesText:    slices.Contains(formattedTextTypes, goType),
		IsString:     goType.Kind() == reflect.String,
		TakesInteger: isIntegerType || goType == reflect.TypeFor[intstr.IntOrString](),
	}
}

// describeExpectedType returns the words that follow "must be" in the message about a rejected value.
func describeExpectedType(goType reflect.Type, rejected any) string {
	switch goType {
	case reflect.TypeFor[resource.Quantity]():
		return "a quantity such as 250m, 512Mi or 2G"
	case reflect.TypeFor[intstr.IntOrString]():
		return "an integer or a string"
	case reflect.TypeFor[metav1.Time](), reflect.TypeFor[metav1.MicroTime]():
		return "an RFC 3339 time"
	case reflect.TypeFor[[]byte]():
		return "base64"
	}

	kind := goType.Kind()
	_, isInteger := rejected.(int64)
	switch {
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
	case isInteger: // An integer field rejects an integer only if it is out of range.
		return "a 32-bit integer"
	default:
		return "an integer"
	}
}
