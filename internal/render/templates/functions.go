package templates

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"text/template"

	"github.com/Masterminds/sprig/v3"
	"helm.sh/helm/v4/pkg/chart/common"

	"github.com/portcullis-operator/portcullis/internal/budget"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// maxRecordedAPIs is how many earlier API versions recordAPI keeps besides the latest.
const maxRecordedAPIs = 256

// buildFuncMap returns the functions that Helm offers to templates: Sprig's functions and Helm's additions.
// They are bound to this render, so that they can enforce its limits and record its questions about the cluster.
func (r *run) buildFuncMap(engine *Engine) template.FuncMap {
	// As in Helm, templates can neither read the environment nor resolve host names.
	functions := sprig.TxtFuncMap()
	delete(functions, "env")
	delete(functions, "expandenv")
	functions["getHostByName"] = func(string) string { return "" }

	for name := range strings.FieldsSeq(r.release.delegatedFunctions) {
		functions[name] = func(args ...any) (any, error) { return r.release.callHelmFunction(name, args...) }
	}

	sprigHas, _ := functions["has"].(func(any, any) bool)
	has := func(needle, list any) bool {
		if _, isAPIVersions := list.(common.VersionSet); isAPIVersions {
			r.recordAPI(fmt.Sprint(needle))
		}
		return sprigHas(needle, list)
	}

	sprigCopy, _ := functions["mustDeepCopy"].(func(any) (any, error))
	deepCopy := copier{sprigCopy: sprigCopy}.deepCopy

	yamlToJSON := func(text []byte) ([]byte, error) { return engine.fromYAMLCache.convert(text, values.YAMLToJSON) }
	keepJSON := func(text []byte) ([]byte, error) { return text, nil }

	maps.Copy(functions, template.FuncMap{
		"include":         r.include,
		"tpl":             r.tpl,
		"lookup":          r.lookup,
		"required":        required,
		"fail":            fail,
		"toYaml":          engine.toYAML,
		"fromYaml":        r.newDecoder("fromYaml", yamlToJSON),
		"fromJson":        r.newDecoder("fromJson", keepJSON),
		"keys":            sortedKeys,
		"values":          sortedValues,
		"deepCopy":        deepCopy,
		"mustDeepCopy":    deepCopy,
		"has":             has,
		recordAPIFunction: r.recordAPI,
	})

	if r.options.IgnoreRefusals {
		functions["fail"] = func(string) string { return "" }
		functions["required"] = func(_ string, value any) any { return cmp.Or[any](value, "") }
	}

	shiftClock(functions, r.options.ClockOffset)
	r.recordVolatileCalls(functions)
	budget.Bound(functions, r.checkLimits)
	if r.options.Comparable {
		makeComparable(functions, engine.toYAML)
	}

	return functions
}

// include implements Helm's include, which returns the output of a named template.
func (r *run) include(name string, data any) (string, error) {
	included := r.templates.Lookup(name)
	if included == nil {
		return "", fmt.Errorf("template: no template %q associated with template %q", name, rootName)
	}

	calledLookupBefore := r.calledLookup
	text, err := r.execute(included, data)
	if err != nil {
		return text, err
	}

	// Charts include another manifest to take its checksum. Its lookups decide nothing in the current file.
	isManifest := strings.Contains(name, "/templates/") && !isPartial(name)
	if isManifest {
		r.calledLookup = calledLookupBefore
	}
	return text, nil
}

// tpl implements Helm's tpl, which executes a string as a template.
func (r *run) tpl(source string, data any) (string, error) {
	if !strings.Contains(source, "{{") {
		return stripNoValue(source), nil
	}

	trees, err := r.parse(rootName, source)
	if err != nil {
		return "", err
	}

	// Templates that the string defines are visible only while it runs, so they go into a temporary copy of the set.
	definesTemplates := len(trees) > 1
	if definesTemplates {
		original := r.templates
		temporary, err := original.Clone()
		if err != nil {
			return "", fmt.Errorf("copy the templates: %w", err)
		}
		if err := trees.addTo(temporary.Option("missingkey=zero")); err != nil {
			return "", err
		}

		r.templates = temporary
		defer func() { r.templates = original }()
	}

	inline := r.templates.New(rootName)
	inline.Tree = trees[rootName]
	text, err := r.execute(inline, data)
	return stripNoValue(text), err
}

// lookup implements Helm's lookup, and records that the current file depends on the cluster.
func (r *run) lookup(apiVersion, kind, namespace, name string) map[string]any {
	r.calledLookup = true
	return r.options.Lookup(apiVersion, kind, namespace, name)
}

// recordAPI adds or moves an API version to the end of Output.APIs. It returns its argument for use in a pipeline.
func (r *run) recordAPI(api string) string {
	apis := slices.DeleteFunc(r.output.APIs, func(other string) bool { return other == api })
	if len(apis) > maxRecordedAPIs {
		apis = apis[len(apis)-maxRecordedAPIs:]
	}

	apis = append(apis, api)
	r.output.APIs = apis
	return api
}

// required implements Helm's required, which stops the render if a value is nil or an empty string.
func required(message string, value any) (any, error) {
	if value == nil || value == "" {
		return nil, refusalError(message)
	}
	return value, nil
}

// fail implements Helm's fail, which stops the render with the chart's own message.
func fail(message string) (string, error) {
	return "", refusalError(message)
}

// newDecoder returns the implementation of fromYaml or fromJson. toJSON converts the function's input to JSON.
func (r *run) newDecoder(name string, toJSON func([]byte) ([]byte, error)) func(string) (any, error) {
	return func(text string) (any, error) {
		data, err := toJSON([]byte(text))
		if _, expandsTooFar := errors.AsType[*values.ExpansionError](err); expandsTooFar {
			return nil, ErrLimit
		}

		// Helm puts its own error message into the result, so invalid input is left to Helm.
		decoded := map[string]any{}
		if err != nil || json.Unmarshal(data, &decoded) != nil {
			return r.release.callHelmFunction(name, text)
		}

		// For null, Helm's fromJson returns a nil map, but its fromYaml returns a map that accepts new keys.
		if decoded == nil && name == "fromYaml" {
			return map[string]any{}, nil
		}
		return decoded, nil
	}
}

// sortedKeys replaces Sprig's keys, whose random order would keep two renders from being compared.
func sortedKeys(dicts ...map[string]any) []string {
	keys := make([]string, 0, len(dicts))
	for _, dict := range dicts {
		keys = append(keys, slices.Sorted(maps.Keys(dict))...)
	}
	return keys
}

// sortedValues replaces Sprig's values, and returns them in the order of their keys.
func sortedValues(dict map[string]any) []any {
	sorted := make([]any, 0, len(dict))
	for _, key := range sortedKeys(dict) {
		sorted = append(sorted, dict[key])
	}
	return sorted
}
