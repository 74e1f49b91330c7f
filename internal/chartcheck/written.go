package chartcheck

import (
	"fmt"
	"maps"
	"slices"
	"strconv"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// writtenValue is a value that the user wrote, at any depth: a map, a list, a list item or a scalar.
// These values are the candidates when a problem in a rendered object is traced back to its cause.
type writtenValue struct {
	path  values.Path
	value any
	// parent is the map or list that contains the value.
	parent any
	// removalPath is the path that a trial render deletes to remove the value. A list is only removed as a whole, and
	// so is a map that holds nothing else. In {service: {ports: [80]}}, the number is removed by deleting service.
	removalPath values.Path
	// isSection is true for a non-empty map outside any list. Its entries count as separate values.
	isSection bool
	// isInList is true for a list item and for everything inside it.
	isInList bool
}

// listWrittenValues returns the values that come from a field of the user's resource.
// The order is fixed, and each map or list comes right before its content.
func listWrittenValues(effective values.Effective) []writtenValue {
	return appendWrittenValues(nil, effective, writtenValue{value: effective.Values()})
}

// appendWrittenValues appends the current value and all values inside it to the result.
func appendWrittenValues(result []writtenValue, effective values.Effective, current writtenValue) []writtenValue {
	fields, _ := current.value.(map[string]any)
	items, _ := current.value.([]any)

	current.isSection = !current.isInList && len(fields) > 0
	if current.removalPath == nil {
		current.removalPath = current.path
	}

	// A list has a single origin, but a section can mix the user's values with other values.
	isFromUser := current.isInList || effective.Origin(current.path).Field != ""
	if !isFromUser && !current.isSection {
		return result
	}

	isRoot := len(current.path) == 0
	if isFromUser && !isRoot {
		result = append(result, current)
	}

	for _, key := range slices.Sorted(maps.Keys(fields)) {
		result = appendWrittenValues(result, effective, current.child(key, fields[key]))
	}
	for i, item := range items {
		child := current.child(strconv.Itoa(i), item)
		child.isInList = true
		result = appendWrittenValues(result, effective, child)
	}

	return result
}

// child returns an entry of a map or an item of a list.
func (w writtenValue) child(key string, value any) writtenValue {
	child := writtenValue{path: append(slices.Clip(w.path), key), value: value, parent: w.value, isInList: w.isInList}

	canBeRemovedAlone := w.isSection && entries(w.value) > 1
	if !canBeRemovedAlone {
		child.removalPath = w.removalPath
	}

	return child
}

// isLooselyEqual compares two values while ignoring the types of scalars, because a template may print 80 as "80".
func isLooselyEqual(a, b any) bool {
	switch collection := a.(type) {
	case map[string]any:
		other, isMap := b.(map[string]any)
		return isMap && maps.EqualFunc(collection, other, isLooselyEqual)
	case []any:
		other, isList := b.([]any)
		return isList && slices.EqualFunc(collection, other, isLooselyEqual)
	}

	if a == b {
		return true
	}
	text := scalarText(a)
	return text != "" && text == scalarText(b)
}

// scalarText formats a string, number or boolean. It returns "" for null, a map or a list.
func scalarText(value any) string {
	switch v := value.(type) {
	case nil, map[string]any, []any:
		return ""
	case string:
		return v
	case float64:
		return strconv.FormatFloat(v, 'f', -1, 64)
	default:
		return fmt.Sprint(value)
	}
}

// entries returns the length of a map or list, and 0 for any other value.
func entries(value any) int {
	switch v := value.(type) {
	case map[string]any:
		return len(v)
	case []any:
		return len(v)
	default:
		return 0
	}
}

// lastKey returns the last key of a path, which must not be empty.
func lastKey(path values.Path) string {
	return path[len(path)-1]
}

// parentPath returns a path without its last key. An empty path stays empty.
func parentPath(path values.Path) values.Path {
	return path[:max(0, len(path)-1)]
}

// siblingPath returns the path of another key in the same map.
func siblingPath(path values.Path, key string) values.Path {
	return slices.Concat(parentPath(path), values.Path{key})
}

// parentMap returns the map that contains the value at a path, or nil if there is no such map.
func parentMap(root map[string]any, path values.Path) map[string]any {
	parent, _ := values.At(root, parentPath(path)...).(map[string]any)
	return parent
}
