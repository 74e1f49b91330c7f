package applicationset

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
)

var (
	errNotString = errors.New("must be a string")
	errNotMap    = errors.New("must be a map")
)

// generate runs one entry of a list of generators, and returns a set of parameters for each Application.
//
// In the second generator of a matrix, outer holds the parameters of the first, which its fields may use.
func (e *expansion) generate(field string, generator map[string]any, outer parameters) []parameters {
	if e.combinations > maxCombinations {
		return nil // The limit is already reported.
	}
	selector := table(generator["selector"])
	if !e.validateSelector(field+".selector", selector, requirement.validate) {
		return nil
	}

	var generated []parameters
	for _, generatorType := range generatorTypes(generator) {
		config := table(generator[generatorType])
		generated = append(generated, e.generateByType(field+"."+generatorType, generatorType, config, outer)...)
	}

	// A generator without results costs time too.
	e.combinations += max(1, len(generated))
	if e.combinations > maxCombinations {
		e.problem("spec.generators", fmt.Sprintf("give more than %d combinations", maxCombinations))
		return nil
	}

	return filterBySelector(generated, selector)
}

// generatorField returns the field path of a generator, such as "spec.generators[0]".
func generatorField(parent string, index int) string {
	return fmt.Sprintf("%s.generators[%d]", parent, index)
}

// generatorTypes returns the types that an entry configures, such as "git" or "list". Usually there is one.
func generatorTypes(generator map[string]any) []string {
	keys := slices.Sorted(maps.Keys(generator))
	return slices.DeleteFunc(keys, func(key string) bool {
		return key == "selector" || table(generator[key]) == nil
	})
}

func (e *expansion) generateByType(field, generatorType string, config map[string]any, outer parameters) []parameters {
	// These two pass the outer parameters on to their children.
	switch generatorType {
	case "matrix":
		return e.generateMatrix(field, config, outer)
	case "merge":
		return e.generateMerge(field, config, outer)
	}

	config, ok := e.renderGeneratorConfig(field, config, outer)
	if !ok {
		return nil
	}

	switch generatorType {
	case "list":
		return e.generateList(field, config)
	case "git":
		return e.addGeneratorValues(field, e.git(field, config), config, outer)
	case "clusters":
		return e.generateClusters(field, config, outer)
	}

	placeholders, isLiveGenerator := liveGeneratorParameters(generatorType)
	if !isLiveGenerator {
		e.note(Problem{
			Field:   field,
			Message: "is not a generator",
			Fix: "use list, git, clusters, matrix, merge, plugin, " +
				"pullRequest, scmProvider or clusterDecisionResource",
		})
		return nil
	}

	e.out.Unknown = append(e.out.Unknown, field)
	return e.addGeneratorValues(field, []parameters{placeholders}, config, outer)
}

// liveGeneratorParameters returns placeholders for a type of generator that asks a live system.
func liveGeneratorParameters(generatorType string) (placeholders parameters, isLiveGenerator bool) {
	switch generatorType {
	case "pullRequest":
		return unknownParameters("number", "title", "branch", "branch_slug", "target_branch", "target_branch_slug",
			"head_sha", "head_short_sha", "head_short_sha_7", "author", "labels"), true
	case "scmProvider":
		return unknownParameters("organization", "repository", "repository_id", "url", "branch", "branchNormalized",
			"sha", "short_sha", "short_sha_7", "labels"), true
	case "plugin", "clusterDecisionResource", "oci":
		return anyParameters(), true
	default:
		return parameters{}, false
	}
}

// renderGeneratorConfig fills the outer parameters into a generator's fields. It returns false if that fails.
func (e *expansion) renderGeneratorConfig(
	field string,
	config map[string]any,
	outer parameters,
) (map[string]any, bool) {
	if outer.isEmpty() {
		return config, true
	}

	// The template and the values are rendered later, when the generator's own parameters are known.
	settings := maps.Clone(config)
	delete(settings, "template")
	delete(settings, "values")

	rendered, failedField, err := e.renderMap(settings, field, outer)
	if err != nil {
		e.reportRenderError(failedField, err, outer)
		return nil, false
	}

	rendered["values"] = config["values"]
	return rendered, true
}

// generateList runs a list generator, which yields the items of its fields elements and elementsYaml.
func (e *expansion) generateList(field string, config map[string]any) []parameters {
	if config["elements"] == nil && config["elementsYaml"] == nil {
		e.doubt(field, "has neither elements nor elementsYaml, so nothing is generated")
	}

	var generated []parameters
	for i, element := range list(config["elements"]) {
		elementValues, err := e.readElement(element)
		if err != nil {
			e.refused(fmt.Sprintf("%s.elements[%d]", field, i), err)
			continue
		}
		generated = append(generated, parameters{values: elementValues})
	}

	elementsYAML := text(config["elementsYaml"])
	if HasMark(elementsYAML) {
		return append(generated, anyParameters())
	}

	elements, err := fromYAMLArray(elementsYAML)
	isInvalid := func(element any) bool { return !isMapOrNull(element) }
	if err != nil || slices.ContainsFunc(elements, isInvalid) {
		e.problem(field+".elementsYaml", "must be a list of elements")
		return nil
	}

	// Argo CD takes these elements as they are, even without Go templates.
	for _, element := range elements {
		generated = append(generated, parameters{values: table(element)})
	}
	return generated
}

func (e *expansion) readElement(element any) (map[string]any, error) {
	if !isMapOrNull(element) {
		return nil, errNotMap
	}
	if e.goTemplate {
		return table(element), nil
	}
	return flattenElement(table(element))
}

// flattenElement converts a list element for an ApplicationSet without Go templates, whose parameters are all strings.
// Only the key "values" may hold a map: {values: {tier: one}} becomes the parameter "values.tier".
func flattenElement(element map[string]any) (map[string]any, error) {
	flat := maps.Clone(element)
	if nested, hasValues := element["values"]; hasValues {
		if table(nested) == nil {
			return nil, fmt.Errorf("values %w", errNotMap)
		}

		delete(flat, "values")
		for name, value := range table(nested) {
			flat["values."+name] = value
		}
	}

	for _, key := range slices.Sorted(maps.Keys(flat)) {
		if _, isString := flat[key].(string); !isString {
			return nil, fmt.Errorf("%s %w", key, errNotString)
		}
	}
	return flat, nil
}

// addGeneratorValues adds a generator's field "values" to each set of parameters. The values are templates that may
// use the other parameters, as in "clusters: {values: {at: '{{ .name }}'}}".
func (e *expansion) addGeneratorValues(
	field string,
	generated []parameters,
	config map[string]any,
	outer parameters,
) []parameters {
	templates := table(config["values"])
	if len(templates) == 0 {
		return generated
	}

	extended := make([]parameters, 0, len(generated))
	for _, params := range generated {
		rendered, failedKey, err := e.renderGeneratorValues(templates, params, outer)
		if err != nil {
			params.localWithoutSecret = params.localWithoutSecret || outer.localWithoutSecret
			e.reportRenderError(field+".values."+failedKey, err, params)
			continue
		}

		params.values = maps.Clone(params.values)
		if e.goTemplate {
			params.values["values"] = rendered
		} else {
			maps.Copy(params.values, flattened(map[string]any{"values": rendered}))
		}
		extended = append(extended, params)
	}
	return extended
}

// renderGeneratorValues renders each value twice: with the outer parameters, and then with the generator's own.
func (e *expansion) renderGeneratorValues(
	templates map[string]any,
	own, outer parameters,
) (rendered map[string]string, failedKey string, err error) {
	rendered = map[string]string{}
	for _, key := range slices.Sorted(maps.Keys(templates)) {
		source, err := e.renderWithOuter(text(templates[key]), outer)
		if err != nil {
			return nil, key, err
		}

		rendered[key], err = e.render(source, own)
		if err != nil {
			return nil, key, err
		}
	}
	return rendered, "", nil
}

// renderWithOuter renders a value with the outer parameters. A Go template that needs others is returned unchanged.
func (e *expansion) renderWithOuter(source string, outer parameters) (string, error) {
	if outer.isEmpty() || !strings.Contains(source, "{{") {
		return source, nil
	}
	if !e.goTemplate {
		return e.render(source, outer)
	}

	rendered, err := e.executeGoTemplate(source, outer, "missingkey=error")
	if err != nil && isMissingParameterError(err) {
		return source, nil
	}
	return rendered, err
}

// isMissingParameterError goes by the words of text/template, whose errors have no types.
func isMissingParameterError(err error) bool {
	cause := err.Error()
	return strings.Contains(cause, "map has no entry for key") || strings.Contains(cause, "can't evaluate field")
}
