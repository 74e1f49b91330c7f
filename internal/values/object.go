package values

import (
	"encoding/json"
	"unicode/utf8"

	"go.yaml.in/yaml/v2"
	jsonnumbers "k8s.io/apimachinery/pkg/util/json"
)

// PlainObject is a fast path for decoding a YAML manifest. It returns the same object as YAMLToJSONStrict followed
// by the JSON decoder of Kubernetes, without producing the JSON text in between.
//
// It handles only a valid map with string keys and no aliases. If it returns false, the caller must take the slow
// path, which also reports any error.
func PlainObject(text []byte) (map[string]any, bool) {
	// Directives and aliases can expand a short text enormously, and only the slow path limits that.
	if checkDirectives(text) != nil || mayHaveAlias(text) {
		return nil, false
	}

	var tree any
	if err := yaml.UnmarshalStrict(text, &tree); err != nil { //nolint:forbidigo // the text has no alias
		return nil, false
	}

	converted, ok := toJSONValue(tree)
	object, isMap := converted.(map[string]any)
	return object, ok && isMap
}

// toJSONValue converts a decoded YAML value to the types of an unstructured object. Lists are converted in place.
// It returns false for a value that JSON would change or refuse, such as invalid UTF-8.
func toJSONValue(value any) (any, bool) {
	switch v := value.(type) {
	case nil, bool:
		return value, true
	case string:
		return value, utf8.ValidString(v)
	case int:
		return int64(v), true
	case float64:
		return toJSONNumber(v)
	case []any:
		for i, item := range v {
			converted, ok := toJSONValue(item)
			if !ok {
				return nil, false
			}
			v[i] = converted
		}
		return value, true
	case map[any]any:
		return toJSONMap(v)
	}

	return nil, false
}

// toJSONNumber sends a float through JSON, which turns 1.0 into an int64 and refuses .inf and .nan.
func toJSONNumber(value float64) (any, bool) {
	text, err := json.Marshal(value)
	if err != nil {
		return nil, false
	}

	var number any
	if err := jsonnumbers.Unmarshal(text, &number); err != nil {
		return nil, false
	}
	return number, true
}

func toJSONMap(table map[any]any) (map[string]any, bool) {
	result := make(map[string]any, len(table))
	for key, value := range table {
		name, isString := key.(string)
		if !isString || !utf8.ValidString(name) {
			return nil, false
		}

		converted, ok := toJSONValue(value)
		if !ok {
			return nil, false
		}
		result[name] = converted
	}
	return result, true
}
