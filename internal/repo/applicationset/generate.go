package applicationset

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
)

// generate returns the parameters that a generator gives. Those of the first generator of a matrix
// can stand in the fields of the second.
func (e *expansion) generate(field string, generator map[string]any, outer parameters) []parameters {
	selector := table(generator["selector"])
	if e.tried > maxTried || !e.validSelector(field+".selector", selector, false) {
		return nil
	}

	var out []parameters
	for _, kind := range kindsOf(generator) {
		out = append(out, e.generateOne(field+"."+kind, kind, table(generator[kind]), outer)...)
	}

	e.tried += max(1, len(out))
	if e.tried > maxTried {
		e.problem("spec.generators", fmt.Sprintf("give more than %d combinations", maxTried))
		return nil
	}

	return selected(out, selector)
}

// kindsOf returns the types of a generator, which usually has one.
func kindsOf(generator map[string]any) []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(generator)), func(kind string) bool {
		return kind == "selector" || table(generator[kind]) == nil
	})
}

func (e *expansion) generateOne(field, kind string, of map[string]any, outer parameters) []parameters {
	switch kind {
	case "matrix":
		return e.matrix(field, of, outer)
	case "merge":
		return e.merge(field, of, outer)
	}

	if !outer.isEmpty() {
		written := maps.Clone(of)
		for _, later := range []string{"template", "values"} { // They are rendered with what this generator gives.
			delete(written, later)
		}
		rendered, at, err := e.renderTree(written, field, outer)
		if err != nil {
			e.failed(at, err, outer)
			return nil
		}
		rendered["values"] = of["values"]
		of = rendered
	}

	p := anyParameters()
	switch kind {
	case "list":
		return e.list(field, of)
	case "git":
		return e.withValues(field, e.git(field, of), of, outer)
	case "clusters":
		return e.clusters(field, of, outer)
	case "pullRequest":
		p = hiddenParameters("number", "title", "branch", "branch_slug", "target_branch", "target_branch_slug",
			"head_sha", "head_short_sha", "head_short_sha_7", "author", "labels")
	case "scmProvider":
		p = hiddenParameters("organization", "repository", "repository_id", "url", "branch", "branchNormalized",
			"sha", "short_sha", "short_sha_7", "labels")
	case "plugin", "clusterDecisionResource":
	default:
		e.note(Problem{
			Field:   field,
			Message: "is not a generator",
			Fix:     "use list, git, clusters, matrix, merge, plugin, pullRequest, scmProvider or clusterDecisionResource",
		})
		return nil
	}

	e.out.Unknown = append(e.out.Unknown, field)
	return e.withValues(field, []parameters{p}, of, outer)
}

// list returns the elements of a list. Those of elementsYaml are taken as they are, also without Go templates.
func (e *expansion) list(field string, of map[string]any) []parameters {
	if of["elements"] == nil && of["elementsYaml"] == nil {
		e.doubt(field, "has neither elements nor elementsYaml, so nothing is generated")
	}

	out := e.elements(field, list(of["elements"]))
	written := text(of["elementsYaml"])
	if HasMark(written) {
		return append(out, anyParameters())
	}

	more, err := readYAML([]byte(written))
	isNoMap := func(element any) bool { return element != nil && table(element) == nil }
	if err != nil || (more != nil && list(more) == nil) || slices.ContainsFunc(list(more), isNoMap) {
		e.problem(field+".elementsYaml", "must be a list of elements")
		return nil
	}

	for _, element := range list(more) {
		out = append(out, parameters{values: table(element)})
	}

	return out
}

func (e *expansion) elements(field string, elements []any) []parameters {
	out := make([]parameters, 0, len(elements))
	for i, element := range elements {
		values := table(element)
		err := error(nil)
		if element != nil && values == nil {
			err = errNoElement
		} else if !e.goTemplate {
			values, err = flattenedElement(values)
		}
		if err != nil {
			e.refused(fmt.Sprintf("%s.elements[%d]", field, i), err)
			continue
		}
		out = append(out, parameters{values: values})
	}

	return out
}

var (
	// errNotText is a value that a set without Go templates cannot have.
	errNotText   = errors.New("must be a string")
	errNoElement = errors.New("must be a map")
)

// flattenedElement returns an element of a list as parameters without Go templates.
func flattenedElement(element map[string]any) (map[string]any, error) {
	out := maps.Clone(element)
	if written, has := element["values"]; has {
		if table(written) == nil {
			return nil, fmt.Errorf("values %w", errNoElement)
		}
		delete(out, "values")
		for name, value := range table(written) {
			out["values."+name] = value
		}
	}

	for _, key := range slices.Sorted(maps.Keys(out)) {
		if _, isText := out[key].(string); !isText {
			return nil, fmt.Errorf("%s %w", key, errNotText)
		}
	}

	return out, nil
}

// withValues adds what the field values of a generator says, in which other parameters can stand.
func (e *expansion) withValues(field string, found []parameters, of map[string]any, outer parameters) []parameters {
	written := table(of["values"])
	if len(written) == 0 {
		return found
	}

	out := make([]parameters, 0, len(found))
	for _, p := range found {
		added, key, err := e.renderValues(written, p, outer)
		if err != nil {
			p.local = p.local || outer.local
			e.failed(field+".values."+key, err, p)
			continue
		}
		p.values = maps.Clone(p.values)
		if e.goTemplate {
			p.values["values"] = added
		} else {
			maps.Copy(p.values, flattened(map[string]any{"values": added}))
		}
		out = append(out, p)
	}

	return out
}

// renderValues renders each text with the parameters of the first generator of a matrix if those
// suffice, and then with its own.
func (e *expansion) renderValues(
	written map[string]any,
	own, outer parameters,
) (out map[string]string, key string, err error) {
	out = map[string]string{}
	for _, key := range slices.Sorted(maps.Keys(written)) {
		value := text(written[key])
		if !outer.isEmpty() {
			if value, err = e.renderOuter(value, outer); err != nil {
				return nil, key, err
			}
		}
		if out[key], err = e.render(value, own); err != nil {
			return nil, key, err
		}
	}
	return out, "", nil
}

func (e *expansion) renderOuter(value string, outer parameters) (string, error) {
	if !e.goTemplate || !strings.Contains(value, "{{") {
		return e.render(value, outer)
	}
	rendered, err := e.execute(value, outer, "missingkey=error")
	if err != nil &&
		(strings.Contains(err.Error(), "map has no entry for key") || strings.Contains(err.Error(), "can't evaluate field")) {
		return value, nil
	}
	return rendered, err
}
