package build

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// This file has small helpers for slices, and for objects that were decoded into maps, lists and scalars.

// convert copies a decoded value into a typed struct by way of JSON.
// A field of the wrong type gives an error that wraps errInvalid.
func convert(from, into any) error {
	data, err := json.Marshal(from)
	if err != nil {
		return conversionError(err)
	}

	if err := json.Unmarshal(data, into); err != nil {
		return conversionError(err)
	}
	return nil
}

// conversionError drops the prefix "json:" from an error, because the user has written YAML.
func conversionError(err error) error {
	return fmt.Errorf("%w: %s", errInvalid, strings.TrimPrefix(err.Error(), "json: "))
}

// childPath returns the path of a key below parent. The result never shares memory with parent.
func childPath(parent values.Path, key string) values.Path {
	return append(slices.Clip(parent), key)
}

// findStringPaths returns the sorted paths of all matching string values, at any depth.
func findStringPaths(tree any, matches func(string) bool) []values.Path {
	var paths []values.Path
	for field, value := range values.All[string](tree, nil) {
		if matches(value) {
			paths = append(paths, slices.Clone(field)) // The iterator reuses the slice.
		}
	}

	slices.SortFunc(paths, slices.Compare)
	return paths
}

// sortedStringValues returns all string values of an object, at any depth, in sorted order.
func sortedStringValues(object map[string]any) []string {
	var found []string
	for _, value := range values.All[string](object, nil) {
		found = append(found, value)
	}

	slices.Sort(found)
	return found
}

// mentions reports whether a key or a string value, at any depth, contains the substring.
func mentions(tree any, substring string) bool {
	return values.AnyString(tree, func(s string) bool { return strings.Contains(s, substring) })
}

// sameKeys reports whether two maps have the same keys, whatever their values.
func sameKeys(a, b map[string]any) bool {
	return maps.EqualFunc(a, b, func(_, _ any) bool { return true })
}

// every reports whether all items match. It returns true for an empty slice.
func every[T any](items []T, matches func(T) bool) bool {
	for _, item := range items {
		if !matches(item) {
			return false
		}
	}
	return true
}

// copyWithout is like slices.DeleteFunc, but leaves the original slice unchanged.
func copyWithout[T any](items []T, drop func(T) bool) []T {
	return slices.DeleteFunc(slices.Clone(items), drop)
}
