// Package applicationset tells which Applications an ApplicationSet of Argo CD generates.
//
// Lists and the files of known repositories are followed. What only Argo CD knows, such as its clusters, becomes one
// Application with a mark in place of each parameter, so that all else of it can be checked.
package applicationset

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/repo/remote"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// maxApplications is more than a controller manages; a matrix multiplies what its generators give.
const maxApplications = 5_000

// maxTried is how many combinations are tried for them.
const maxTried = 200_000

// Files returns a revision of a Git repository.
type Files func(url, ref string) (remote.Tree, error)

// Expansion is what an ApplicationSet generates.
type Expansion struct {
	// Applications are complete resources. A text may have marks: see HasMark.
	Applications []map[string]any
	// Assumed says for each Application that only Argo CD knows whether it is generated.
	Assumed []bool
	// Problems keep the controller from generating some or all of them.
	Problems []Problem
}

// Problem is something that Argo CD refuses, or that is most likely not meant.
type Problem struct {
	Field string
	// Passes says that Argo CD goes on.
	Passes bool
	// Message is one sentence without a final stop.
	Message string
	// Remedy is set if a Git repository is not available, and says how to provide it.
	Remedy string
}

// expansion expands one ApplicationSet.
type expansion struct {
	renderer
	files Files
	out   Expansion
	// tried counts the parameters of all generators, those that a selector leaves out as well.
	tried int
}

// Expand returns the Applications that an ApplicationSet generates.
func Expand(set map[string]any, files Files) Expansion {
	set = table(replaced(set, strings.NewReplacer(markStart, "[")))
	spec := table(set["spec"])
	e := &expansion{renderer: newRenderer(spec), files: files}
	for i, generator := range list(values.DeepCopy(spec)["generators"]) { // The copy has float64 numbers, as Argo CD reads them.
		field := fmt.Sprintf("spec.generators[%d]", i)
		for _, p := range e.generate(field, table(generator), parameters{}) {
			if len(e.out.Applications) == maxApplications {
				e.problem(field, fmt.Sprintf("generates more than %d Applications", maxApplications))
				return e.out
			}
			e.add(set, overridden(table(spec["template"]), templateOf(table(generator))), p)
		}
	}
	return e.out
}

func (e *expansion) problem(field, message string) { e.note(Problem{Field: field, Message: message}) }

// doubt notes something that Argo CD takes.
func (e *expansion) doubt(field, message string) {
	e.note(Problem{Field: field, Message: message, Passes: true})
}

func (e *expansion) note(p Problem) {
	if !slices.Contains(e.out.Problems, p) {
		e.out.Problems = append(e.out.Problems, p)
	}
}

// add renders the template with one set of parameters.
func (e *expansion) add(set, template map[string]any, p parameters) {
	application, field, err := e.renderTree(template, "spec.template", p)
	if err != nil {
		e.problem(field, err.Error())
		return
	}
	if !p.open {
		e.findMissing(application, "spec.template")
	}
	if patch := text(table(set["spec"])["templatePatch"]); patch != "" {
		if application, err = e.patched(application, patch, p); err != nil {
			e.problem("spec.templatePatch", err.Error())
			return
		}
	}
	metadata := maps.Clone(table(application["metadata"]))
	if metadata == nil {
		metadata = map[string]any{}
	}
	metadata["namespace"] = table(set["metadata"])["namespace"]
	application["metadata"], application["apiVersion"], application["kind"] = metadata, set["apiVersion"], "Application"
	e.out.Applications, e.out.Assumed = append(e.out.Applications, application), append(e.out.Assumed, p.open)
}

// findMissing names the texts whose parameters no generator gives.
func (e *expansion) findMissing(value any, parent string) {
	for at, v := range values.All[string](value, nil) {
		field := at.Under(parent)
		if strings.Contains(v, "<no value>") {
			e.doubt(field, "has a parameter that no generator gives")
		} else if field == "spec.template.metadata.name" && strings.Contains(v, "{{") {
			e.problem(field, "has a parameter that no generator gives: "+v)
		}
	}
}

// templateOf returns the template of a generator, which is a part of its one type.
func templateOf(generator map[string]any) map[string]any {
	for _, of := range generator {
		if template := table(table(of)["template"]); template != nil {
			return template
		}
	}
	return nil
}

// overridden returns a template with the fields that a generator sets.
func overridden(template, by map[string]any) map[string]any {
	out := maps.Clone(template)
	if out == nil {
		out = map[string]any{}
	}
	for key, value := range by {
		below, isTable := value.(map[string]any)
		switch {
		case isTable && key != "valuesObject":
			out[key] = overridden(table(out[key]), below)
		case value != nil && value != "":
			out[key] = value
		}
	}
	return out
}

// replaced applies a replacer to every text of a value.
func replaced(value any, by *strings.Replacer) any {
	switch v := value.(type) {
	case string:
		return by.Replace(v)
	case map[string]any:
		out := make(map[string]any, len(v))
		for key, below := range v {
			out[by.Replace(key)] = replaced(below, by)
		}
		return out
	case []any:
		out := make([]any, len(v))
		for i, below := range v {
			out[i] = replaced(below, by)
		}
		return out
	}
	return value
}

func table(value any) map[string]any {
	found, _ := value.(map[string]any)
	return found
}

func list(value any) []any {
	found, _ := value.([]any)
	return found
}

func text(value any) string {
	found, _ := value.(string)
	return found
}
