package values

import (
	"encoding/json"
	"unicode/utf8"

	"go.yaml.in/yaml/v2"
	jsonnumbers "k8s.io/apimachinery/pkg/util/json"
)

// PlainObject returns what YAMLToJSONStrict and a JSON parser would make of a text, without writing
// the JSON. It is false for anything but a valid map with string keys and no aliases, which the
// caller then reads in the slower way.
func PlainObject(text []byte) (map[string]any, bool) {
	var tree any
	if checkDirectives(text) != nil || mayHaveAlias(text) ||
		yaml.UnmarshalStrict(text, &tree) != nil { //nolint:forbidigo // the text has no alias
		return nil, false
	}
	converted, ok := asJSON(tree)
	object, isMap := converted.(map[string]any)
	return object, ok && isMap
}

func asJSON(value any) (_ any, ok bool) {
	switch v := value.(type) {
	case nil, bool:
		return value, true
	case string:
		return value, utf8.ValidString(v)
	case int:
		return int64(v), true
	case float64: // A whole number becomes an integer.
		var number any
		text, err := json.Marshal(v)
		ok = err == nil && jsonnumbers.Unmarshal(text, &number) == nil
		return number, ok
	case []any:
		for i := range v {
			v[i], ok = asJSON(v[i])
			if !ok {
				return nil, false
			}
		}
		return value, true
	case map[any]any:
		return asJSONMap(v)
	}

	return nil, false
}

func asJSONMap(table map[any]any) (map[string]any, bool) {
	out := make(map[string]any, len(table))
	for key, value := range table {
		name, isString := key.(string)
		converted, ok := asJSON(value)
		if !isString || !ok || !utf8.ValidString(name) {
			return nil, false
		}
		out[name] = converted
	}
	return out, true
}
