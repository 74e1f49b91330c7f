package applicationset

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// parameters are what one Application is rendered with.
type parameters struct {
	values map[string]any
	// open says that there are more, which only Argo CD knows.
	open bool
}

// generate returns the parameters that a generator gives. Those of the first generator of a matrix can stand in the fields of the second.
func (e *expansion) generate(field string, generator map[string]any, outer parameters) []parameters {
	var out []parameters
	for kind, of := range generator {
		if kind == "selector" || table(of) == nil {
			continue
		}
		out = append(out, e.generateOne(field+"."+kind, kind, table(of), outer)...)
	}
	if e.tried += len(out); e.tried > maxTried {
		e.problem("spec.generators", fmt.Sprintf("give more than %d combinations", maxTried))
		return nil
	}
	return selected(out, table(generator["selector"]))
}

func (e *expansion) generateOne(field, kind string, of map[string]any, outer parameters) []parameters {
	switch kind {
	case "matrix":
		return e.matrix(field, of, outer)
	case "merge":
		return e.merge(field, of, outer)
	}
	if outer.values != nil {
		written := maps.Clone(of)
		for _, later := range []string{"template", "values"} { // They are rendered with what this generator gives.
			delete(written, later)
		}
		rendered, at, err := e.renderTree(written, field, outer)
		if err != nil {
			e.problem(at, err.Error())
			return nil
		}
		rendered["values"] = of["values"]
		of = rendered
	}
	switch kind {
	case "list":
		return e.list(field, of)
	case "git":
		return e.git(field, of, outer)
	case "clusters", "plugin", "pullRequest", "scmProvider", "clusterDecisionResource":
		return []parameters{e.withValues(parameters{values: map[string]any{}, open: true}, of, outer)}
	}
	e.problem(field, "is not a generator; use list, git, clusters, matrix, merge, plugin, pullRequest, scmProvider or clusterDecisionResource")
	return nil
}

// list returns the elements of a list.
func (e *expansion) list(field string, of map[string]any) []parameters {
	elements := list(of["elements"])
	if elements == nil && of["elementsYaml"] == nil {
		e.doubt(field, "has neither elements nor elementsYaml, so nothing is generated")
	}
	if written := text(of["elementsYaml"]); written != "" {
		if HasMark(written) {
			return append(e.elements(field, elements), parameters{open: true})
		}
		more, err := readYAML([]byte(written))
		if _, isList := more.([]any); err != nil || !isList {
			e.problem(field+".elementsYaml", "must be a list of elements")
			return nil
		}
		elements = append(slices.Clone(elements), list(more)...)
	}
	return e.elements(field, elements)
}

func (e *expansion) elements(field string, elements []any) []parameters {
	out := make([]parameters, 0, len(elements))
	for i, element := range elements {
		values := table(element)
		if !e.goTemplate {
			flat, err := flattenedElement(values)
			if err != nil {
				e.problem(fmt.Sprintf("%s.elements[%d]", field, i), err.Error())
				continue
			}
			values = flat
		}
		out = append(out, parameters{values: values})
	}
	return out
}

// selected returns the parameters that a selector chooses. Those that are not known may be chosen.
func selected(found []parameters, selector map[string]any) []parameters {
	return slices.DeleteFunc(found, func(p parameters) bool { return !p.open && !matches(selector, flattened(p.values)) })
}

// matches reports whether a label selector chooses some parameters. They may hold what no label can, such as addresses.
func matches(selector, flat map[string]any) bool {
	for key, value := range table(selector["matchLabels"]) {
		if found, ok := flat[key]; !ok || fmt.Sprint(found) != text(value) {
			return false
		}
	}
	for _, entry := range list(selector["matchExpressions"]) {
		expression := table(entry)
		found, there := flat[fmt.Sprint(expression["key"])]
		among := slices.Contains(list(expression["values"]), any(fmt.Sprint(found)))
		switch text(expression["operator"]) {
		case "In":
			there = there && among
		case "NotIn":
			there = !there || !among
		case "DoesNotExist":
			there = !there
		}
		if !there {
			return false
		}
	}
	return true
}

// errNotText is a value that a set without Go templates cannot have.
var errNotText = errors.New("must be a string; set spec.goTemplate to use other types")

// flattenedElement returns an element of a list as parameters without Go templates.
func flattenedElement(element map[string]any) (map[string]any, error) {
	out := map[string]any{}
	for key, value := range element {
		switch v := value.(type) {
		case string:
			out[key] = v
		case map[string]any:
			if key != "values" {
				return nil, fmt.Errorf("%s %w", key, errNotText)
			}
			for name, below := range v {
				out["values."+name] = fmt.Sprint(below)
			}
		default:
			return nil, fmt.Errorf("%s %w", key, errNotText)
		}
	}
	return out, nil
}

// flattened returns nested values by names such as cluster.address, as texts.
func flattened(tree map[string]any) map[string]any {
	out := map[string]any{}
	values.Any(tree, nil, func(at values.Path, value any) bool {
		if values.IsScalar(value) {
			out[strings.Join(at, ".")] = fmt.Sprint(value)
		}
		return false
	})
	return out
}
