package apiserver

import (
	"fmt"
	"maps"
	"slices"
	"strconv"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/client-go/applyconfigurations"
	clientscheme "k8s.io/client-go/kubernetes/scheme"
	"sigs.k8s.io/structured-merge-diff/v6/schema"
)

// DuplicateKeys finds list items that repeat the merge key of an earlier item, such as two environment variables
// with the same name. It returns the path of each repeated key. Server-side apply refuses such a list, while other
// requests do not check it.
func DuplicateKeys(obj *unstructured.Unstructured) [][]string {
	gvk := obj.GroupVersionKind()
	if !clientscheme.Scheme.Recognizes(gvk) || !mayHaveDuplicates("", obj.Object) {
		return nil
	}

	// Only the kind's merge schema is needed, so an empty object is converted.
	empty := &unstructured.Unstructured{}
	empty.SetGroupVersionKind(gvk)
	typed, err := applyconfigurations.NewTypeConverter(clientscheme.Scheme).ObjectToTyped(empty)
	if err != nil {
		return nil // Without a schema, the merge keys are unknown.
	}

	return findDuplicates(typed.Schema(), typed.TypeRef(), obj.Object, nil)
}

// mayHaveDuplicates is a quick check that guesses the merge keys. It saves most runs from loading the merge schema,
// which takes longer than rendering a chart.
func mayHaveDuplicates(fieldName string, value any) bool {
	switch value := value.(type) {
	case map[string]any:
		for key, child := range value {
			if mayHaveDuplicates(key, child) {
				return true
			}
		}
	case []any:
		seen := map[string]bool{}
		for _, item := range value {
			key := guessMergeKey(item)
			// Finalizers are strings without a key, so any two of them need the full check.
			mustBeUnique := key != "" || fieldName == "finalizers"
			isRepeated := mustBeUnique && seen[key]
			if isRepeated || mayHaveDuplicates("", item) {
				return true
			}
			seen[key] = true
		}
	}

	return false
}

// guessMergeKey identifies a list item by the first common merge key that it has, or returns "".
func guessMergeKey(item any) string {
	fields, _ := item.(map[string]any)
	for _, name := range []string{"mountPath", "containerPort", "port", "ip", "topologyKey", "uid", "name"} {
		if value, ok := fields[name]; ok {
			// The same port may be listed for both TCP and UDP.
			isUDP := fields["protocol"] == "UDP"
			return fmt.Sprint(value, isUDP)
		}
	}
	return ""
}

// findDuplicates returns the paths of the repeated merge keys in a value of the given type, at any depth.
func findDuplicates(types *schema.Schema, typeRef schema.TypeRef, value any, path []string) [][]string {
	valueType, _ := types.Resolve(typeRef) // An unknown type is neither a list nor a map.
	if items, isList := value.([]any); isList && valueType.List != nil {
		return findDuplicatesInList(types, valueType.List, items, path)
	}

	fields, isMap := value.(map[string]any)
	if !isMap || valueType.Map == nil {
		return nil
	}

	var duplicates [][]string
	for _, key := range slices.Sorted(maps.Keys(fields)) {
		if field, known := valueType.FindField(key); known {
			duplicates = append(duplicates, findDuplicates(types, field.Type, fields[key], childPath(path, key))...)
		}
	}
	return duplicates
}

func findDuplicatesInList(types *schema.Schema, listType *schema.List, items []any, path []string) [][]string {
	// A duplicate is reported at its first key field. A set of scalars has no key fields.
	firstKeyField := listType.Keys[:min(1, len(listType.Keys))]

	var duplicates [][]string
	seen := map[string]bool{}
	for i, item := range items {
		itemPath := childPath(path, strconv.Itoa(i))
		key := mergeKey(types, listType, item)
		if seen[key] && listType.ElementRelationship == schema.Associative {
			duplicates = append(duplicates, slices.Concat(itemPath, firstKeyField))
		}
		seen[key] = true

		duplicates = append(duplicates, findDuplicates(types, listType.ElementType, item, itemPath)...)
	}
	return duplicates
}

// mergeKey returns the identity of a list item under server-side apply. Defaults count, so {containerPort: 53} has
// the same key as {containerPort: 53, protocol: TCP}.
func mergeKey(types *schema.Schema, listType *schema.List, item any) string {
	fields, isMap := item.(map[string]any)
	itemType, _ := types.Resolve(listType.ElementType)
	if !isMap || itemType.Map == nil {
		return fmt.Sprint(item)
	}

	keyValues := make([]any, len(listType.Keys))
	for i, name := range listType.Keys {
		keyValues[i] = fields[name]
		if keyValues[i] == nil {
			field, _ := itemType.FindField(name)
			keyValues[i] = field.Default
		}
	}

	return fmt.Sprint(keyValues)
}
