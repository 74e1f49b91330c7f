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

// parameters are what one Application is rendered with.
type parameters struct {
	// values have the Go types that Argo CD gives them, since template functions tell a map of strings from other maps.
	values map[string]any
	// hidden are the parameters that exist and that only Argo CD knows, each with all that is below it.
	hidden []values.Path
	// open says that there may be any other parameter too.
	open bool
	// assumed says that only Argo CD knows whether it has these parameters at all.
	assumed bool
	// local says that they include Argo CD's own cluster, for which a Secret may exist outside the repository.
	local bool
	// inferred has the values that the name of a file gives to marks.
	inferred binding
}

// anyParameters stand for whatever a generator gives.
func anyParameters() parameters {
	return parameters{values: map[string]any{}, open: true, assumed: true}
}

// hiddenParameters stand for what a generator gives that has a fixed set of them.
func hiddenParameters(names ...string) parameters {
	p := parameters{values: map[string]any{}, assumed: true}
	for _, name := range names {
		p.hidden = append(p.hidden, strings.Split(name, "."))
	}
	return p
}

func (p parameters) isEmpty() bool { return len(p.values) == 0 && len(p.hidden) == 0 && !p.open }

// lookup returns the value at a path.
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

// unknown reports whether only Argo CD knows the value at a path, or a part of it.
func (p parameters) unknown(path values.Path) bool {
	value, found := p.lookup(path)
	if found && isLeaf(value) {
		return HasMark(fmt.Sprint(value))
	}
	if slices.ContainsFunc(p.hidden, func(hidden values.Path) bool {
		return path.Within(hidden) || hidden.Within(path)
	}) {
		return true
	}
	if !found {
		return p.open
	}
	return (p.open && len(path) == 0) || HasMark(fmt.Sprint(value))
}

// unknownFlat is unknown for a name with dots, as selectors and sets without Go templates write it.
func (p parameters) unknownFlat(name string, flat map[string]any) bool {
	if value, found := flat[name]; found {
		return HasMark(fmt.Sprint(value))
	}
	return p.open || slices.ContainsFunc(p.hidden, func(hidden values.Path) bool {
		return strings.HasPrefix(name+".", strings.Join(hidden, ".")+".")
	})
}

func isLeaf(value any) bool {
	switch value.(type) {
	case map[string]any, map[string]string:
		return false
	}
	return true
}

var errMixedMaps = errors.New(
	"gives a map that Argo CD cannot merge with the values, labels or annotations of the other generator",
)

// joined returns the parameters of two generators; those of the first win.
func joined(first, second parameters) (out parameters, err error) {
	defer func() {
		if recover() != nil { // Argo CD's merge panics as well.
			err = errMixedMaps
		}
	}()
	out = parameters{
		values:  table(copied(second.values)),
		hidden:  slices.Concat(first.hidden, second.hidden),
		open:    first.open || second.open,
		assumed: first.assumed || second.assumed,
		local:   first.local || second.local,
		inferred: binding{
			slices.Concat(first.inferred.marks, second.inferred.marks),
			slices.Concat(first.inferred.values, second.inferred.values),
		},
	}
	for _, hidden := range first.hidden {
		delete(out.values, strings.Join(hidden, "."))
		if parent, _ := out.lookup(hidden[:len(hidden)-1]); len(hidden) > 1 {
			if below, isText := parent.(map[string]string); isText {
				delete(below, hidden[len(hidden)-1])
			}
		}
	}

	if mergo.Merge(&out.values, table(copied(first.values)), mergo.WithOverride) != nil {
		return out, errMixedMaps
	}

	return out, nil
}

// copied returns a value with maps of its own, of the same types.
func copied(value any) any {
	switch v := value.(type) {
	case map[string]any:
		out := make(map[string]any, len(v))
		for key, below := range v {
			out[key] = copied(below)
		}
		return out
	case map[string]string:
		return maps.Clone(v)
	}
	return value
}

// flattened returns nested values by names such as cluster.address, as texts.
func flattened(tree map[string]any) map[string]any {
	out := map[string]any{}
	var add func(name string, value any)
	add = func(name string, value any) {
		switch v := value.(type) {
		case map[string]any:
			for key, below := range v {
				add(name+"."+key, below)
			}
		case map[string]string:
			for key, below := range v {
				out[name+"."+key] = below
			}
		case []any:
			for i, below := range v {
				add(name+"."+strconv.Itoa(i), below)
			}
		default:
			out[name] = fmt.Sprint(value)
		}
	}
	for key, value := range tree {
		add(key, value)
	}

	return out
}
