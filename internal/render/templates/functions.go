package templates

import (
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

// allFunctions returns the template functions of Helm, bound to the run.
func (r *run) allFunctions(e *Engine) template.FuncMap {
	all := sprig.TxtFuncMap()
	delete(all, "env")
	delete(all, "expandenv")
	for name := range strings.FieldsSeq(r.release.functions) {
		all[name] = func(arguments ...any) (any, error) { return r.release.call(name, arguments...) }
	}

	has, _ := all["has"].(func(any, any) bool)
	deepCopy, _ := all["mustDeepCopy"].(func(any) (any, error))
	maps.Copy(all, template.FuncMap{
		"include":       r.include,
		"tpl":           r.tpl,
		"lookup":        r.lookup,
		noteAPI:         r.noteAPI,
		"required":      required,
		"toYaml":        e.yaml,
		"keys":          sortedKeys,
		"values":        sortedValues,
		"deepCopy":      copier{deepCopy}.deepCopy,
		"mustDeepCopy":  copier{deepCopy}.deepCopy,
		"fail":          func(message string) (string, error) { return "", refusalError(message) },
		"getHostByName": func(string) string { return "" },
		"fromYaml": r.decoder("fromYaml", func(text []byte) ([]byte, error) {
			return e.fromYAML.convert(text, values.YAMLToJSON)
		}),
		"fromJson": r.decoder("fromJson", func(text []byte) ([]byte, error) { return text, nil }),
		"has": func(needle, list any) bool {
			if _, ok := list.(common.VersionSet); ok {
				r.noteAPI(fmt.Sprint(needle))
			}
			return has(needle, list)
		},
	})
	r.watchVolatile(all)
	budget.Bound(all, r.reserve)
	if r.options.Comparable {
		makeComparable(all, e.yaml)
	}

	return all
}

func (r *run) include(name string, data any) (string, error) {
	t := r.set.Lookup(name)
	if t == nil {
		return "", fmt.Errorf("template: no template %q associated with template %q", name, rootName)
	}
	before := r.lookedUp
	text, err := r.execute(t, data)
	if err == nil && strings.Contains(name, "/templates/") && !isPartial(name) {
		r.lookedUp = before // Another manifest is included for its checksum, which decides nothing.
	}
	return text, err
}

func (r *run) tpl(text string, data any) (string, error) {
	if !strings.Contains(text, "{{") {
		return withoutNoValue(text), nil
	}

	parsed, err := r.parse(rootName, text)
	if err != nil {
		return "", err
	}
	if len(parsed) > 1 { // What the string defines holds only while it runs.
		outer := r.set
		defer func() { r.set = outer }()
		if r.set, err = outer.Clone(); err != nil {
			return "", fmt.Errorf("copy the templates: %w", err)
		}
		if err := parsed.addTo(r.set.Option("missingkey=zero")); err != nil {
			return "", err
		}
	}

	t := r.set.New(rootName)
	t.Tree = parsed[rootName]
	text, err = r.execute(t, data)
	return withoutNoValue(text), err
}

func (r *run) lookup(apiVersion, kind, namespace, name string) map[string]any {
	r.lookedUp = true
	return r.options.Lookup(apiVersion, kind, namespace, name)
}

// maxAPIs is how many of the APIs asked for are remembered.
const maxAPIs = 256

func (r *run) noteAPI(api string) string {
	others := slices.DeleteFunc(r.out.APIs, func(other string) bool { return other == api })
	r.out.APIs = others[max(0, len(others)-maxAPIs):]
	r.out.APIs = append(r.out.APIs, api)
	return api
}

func required(message string, value any) (any, error) {
	if value == nil || value == "" {
		return nil, refusalError(message)
	}
	return value, nil
}

// decoder returns fromYaml or fromJson. Helm puts its error message into the result, so bad input is left to it.
func (r *run) decoder(name string, toJSON func([]byte) ([]byte, error)) func(string) (any, error) {
	return func(text string) (any, error) {
		data, err := toJSON([]byte(text))
		if _, ok := errors.AsType[*values.ExpansionError](err); ok {
			return nil, ErrLimit
		}
		out := map[string]any{}
		if err != nil || json.Unmarshal(data, &out) != nil {
			return r.release.call(name, text)
		}
		if out == nil && name == "fromYaml" {
			return map[string]any{}, nil // Helm's fromJson gives a nil map for null; its fromYaml gives one that can be set.
		}
		return out, nil
	}
}

// sortedKeys and sortedValues fix an order that Sprig leaves to chance, so that two renders can be compared.
func sortedKeys(tables ...map[string]any) []string {
	out := make([]string, 0, len(tables))
	for _, table := range tables {
		out = append(out, slices.Sorted(maps.Keys(table))...)
	}
	return out
}

func sortedValues(table map[string]any) []any {
	out := make([]any, 0, len(table))
	for _, key := range sortedKeys(table) {
		out = append(out, table[key])
	}
	return out
}
