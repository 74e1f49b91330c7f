package applicationset

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"dario.cat/mergo"

	"github.com/portcullis-operator/portcullis/internal/values"
)

var errMixedMaps = errors.New(
	"gives a map that Argo CD cannot merge with the values, labels or annotations of the other generator",
)

// parameters are the input from which the template renders one Application. Some of them may be unknown, because
// only a running Argo CD has them, such as the branch of a pull request.
type parameters struct {
	// values have the same Go types as in Argo CD, because template functions treat a map of strings differently
	// from other maps.
	values map[string]any
	// unknownPaths are the parameters that exist but have unknown values. Each includes everything nested in it.
	unknownPaths []values.Path
	// mayHaveOthers is true if any other parameter may exist too, as with a plugin generator.
	mayHaveOthers bool
	// assumed is true if Argo CD may not generate this set of parameters at all.
	assumed bool
	// localWithoutSecret is true for Argo CD's own cluster, if it has no Secret in the repository but may have one
	// elsewhere.
	localWithoutSecret bool
	// inferred holds the values of unknown parameters that the name of a file or folder suggests.
	inferred markValues
}

// anyParameters returns parameters whose names and values are all unknown.
func anyParameters() parameters {
	return parameters{values: map[string]any{}, mayHaveOthers: true, assumed: true}
}

// unknownParameters returns parameters with the given names, such as "metadata.labels", and unknown values.
func unknownParameters(names ...string) parameters {
	params := parameters{values: map[string]any{}, assumed: true}
	for _, name := range names {
		params.unknownPaths = append(params.unknownPaths, strings.Split(name, "."))
	}
	return params
}

func (p parameters) isEmpty() bool {
	return len(p.values) == 0 && len(p.unknownPaths) == 0 && !p.mayHaveOthers
}

// lookup returns the value at a path. The empty path gives all values.
func (p parameters) lookup(path values.Path) (value any, found bool) {
	value = p.values
	for _, key := range path {
		switch parent := value.(type) {
		case map[string]any:
			value, found = parent[key]
		case map[string]string:
			value, found = parent[key]
		default:
			found = false
		}
		if !found {
			return nil, false
		}
	}
	return value, true
}

// isUnknownPath reports whether the value at a path, or any part of that value, is unknown.
func (p parameters) isUnknownPath(path values.Path) bool {
	// A single value can be known inside an unknown map, such as a label that the selector fixes.
	value, found := p.lookup(path)
	if found && !isMap(value) {
		return containsMark(value)
	}

	for _, unknown := range p.unknownPaths {
		if path.Within(unknown) || unknown.Within(path) {
			return true
		}
	}
	if !found {
		return p.mayHaveOthers
	}

	isIncompleteRoot := len(path) == 0 && p.mayHaveOthers
	return isIncompleteRoot || containsMark(value)
}

// isUnknownName is isUnknownPath for a dotted name, such as "metadata.labels.env", which is looked up in flatValues.
// Selectors, merge keys and ApplicationSets without Go templates use such names.
func (p parameters) isUnknownName(name string, flatValues map[string]any) bool {
	if value, found := flatValues[name]; found {
		return containsMark(value)
	}
	if p.mayHaveOthers {
		return true
	}

	return slices.ContainsFunc(p.unknownPaths, func(unknown values.Path) bool {
		unknownName := strings.Join(unknown, ".")
		return name == unknownName || strings.HasPrefix(name, unknownName+".")
	})
}

func isMap(value any) bool {
	switch value.(type) {
	case map[string]any, map[string]string:
		return true
	default:
		return false
	}
}

// mergeParameters merges the parameters of two generators. Where both set a value, the winner's is used.
func mergeParameters(winner, base parameters) (merged parameters, err error) {
	// The library can panic on maps of different types, as it does in Argo CD.
	defer func() {
		if recover() != nil {
			err = errMixedMaps
		}
	}()

	merged = parameters{
		values:             table(copied(base.values)),
		unknownPaths:       slices.Concat(winner.unknownPaths, base.unknownPaths),
		mayHaveOthers:      winner.mayHaveOthers || base.mayHaveOthers,
		assumed:            winner.assumed || base.assumed,
		localWithoutSecret: winner.localWithoutSecret || base.localWithoutSecret,
		inferred: markValues{
			marks:  slices.Concat(winner.inferred.marks, base.inferred.marks),
			values: slices.Concat(winner.inferred.values, base.inferred.values),
		},
	}

	// An unknown value of the winner also overrides the base.
	for _, path := range winner.unknownPaths {
		merged.deleteValue(path)
	}

	if err := mergo.Merge(&merged.values, table(copied(winner.values)), mergo.WithOverride); err != nil {
		return merged, errMixedMaps
	}
	return merged, nil
}

// deleteValue removes a parameter, whether it is stored under a dotted name or in a nested map of strings.
func (p parameters) deleteValue(path values.Path) {
	delete(p.values, strings.Join(path, "."))

	last := len(path) - 1
	parent, _ := p.lookup(path[:last])
	if stringMap, isStringMap := parent.(map[string]string); isStringMap {
		delete(stringMap, path[last])
	}
}

// copied returns a copy of nested maps that keeps their Go types. Lists are shared with the original.
func copied(value any) any {
	switch original := value.(type) {
	case map[string]any:
		clone := make(map[string]any, len(original))
		for key, child := range original {
			clone[key] = copied(child)
		}
		return clone
	case map[string]string:
		return maps.Clone(original)
	default:
		return value
	}
}

// flattened converts nested values into strings with dotted names: {app: {port: 80}} becomes {"app.port": "80"}.
func flattened(nested map[string]any) map[string]any {
	flat := map[string]any{}
	for name, value := range nested {
		flattenInto(flat, name, value)
	}
	return flat
}

func flattenInto(flat map[string]any, name string, value any) {
	switch children := value.(type) {
	case map[string]any:
		for key, child := range children {
			flattenInto(flat, name+"."+key, child)
		}
	case map[string]string:
		for key, child := range children {
			flat[name+"."+key] = child
		}
	case []any:
		for i, child := range children {
			flattenInto(flat, name+"."+strconv.Itoa(i), child)
		}
	default:
		flat[name] = fmt.Sprint(value)
	}
}
