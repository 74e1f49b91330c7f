// Package applicationset tells which Applications an ApplicationSet of Argo CD generates.
//
// Lists, known clusters and the files of known repositories are followed. What only Argo CD knows, such as pull requests, becomes one
// Application with a mark in place of each parameter, so that all else of it can be checked.
package applicationset

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/budget"
	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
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
	// Partial says for each Application that its patch may set more, by a condition that only Argo CD can decide.
	Partial []bool
	// Unbound has, for each Application that only the name of a file suggests, its form with the
	// marks, and nil for the others.
	Unbound []map[string]any
	// Files are those of the checked repository that Git generators have read.
	Files []string
	// Unknown are the fields of the generators that gave placeholders.
	Unknown []string
	// Selectors limit the values of the marks.
	Selectors Selectors
	// Problems keep the controller from generating some or all of them.
	Problems []Problem
}

// UnknownClusters counts the generators whose clusters only Argo CD knows.
func (e Expansion) UnknownClusters() int {
	return len(slices.DeleteFunc(slices.Clone(e.Unknown), func(field string) bool {
		return !strings.HasSuffix(field, ".clusters")
	}))
}

// Problem is something that Argo CD refuses, or that is most likely not meant.
type Problem struct {
	Field string
	// Passes says that Argo CD goes on.
	Passes bool
	// Doubt says why it may go on, where it would fail with what the files show.
	Doubt string
	// Message is one sentence without a final stop.
	Message string
	// Fix says how to correct the ApplicationSet. It may be empty.
	Fix string
	// Remedy is set if a Git repository is not available, and says how to provide it.
	Remedy string
	// Limit says that the expansion was given up, although Argo CD may finish it.
	Limit bool
}

// expansion expands one ApplicationSet.
type expansion struct {
	renderer
	files      Files
	controller Controller
	out        Expansion
	// tried counts the parameters of all generators, those that a selector leaves out as well.
	tried int
	// listings are the folders or files of each repository, which a matrix asks for many times.
	listings map[listing][]string
	noted    map[Problem]bool
	// ownFiles says that the repository that was opened last is the checked one.
	ownFiles bool
	// localFails says that the set needs metadata of Argo CD's own cluster, and hideLocal that
	// placeholders stand for it.
	localFails, hideLocal bool
}

// Expand returns the Applications that an ApplicationSet generates.
func Expand(set map[string]any, files Files, controller Controller) Expansion {
	set = table(replaced(set, strings.NewReplacer(markStart, "[")))
	spec := table(set["spec"])
	e := &expansion{
		renderer: renderer{
			goTemplate: spec["goTemplate"] == true,
			budget:     budget.New(maxOutput),
			parsed:     map[string]parsedTemplate{},
		},
		files:      files,
		controller: controller,
		listings:   map[listing][]string{},
		noted:      map[Problem]bool{},
	}
	if !e.readOptions(list(spec["goTemplateOptions"])) {
		return e.out
	}

	e.expand(set)
	if e.localFails { // The warning stays, and the Application of that cluster is checked with placeholders.
		e.hideLocal, e.out, e.tried = true, Expansion{Problems: e.out.Problems}, 0
		e.expand(set)
	}

	slices.Sort(e.out.Unknown)
	e.out.Unknown = slices.Compact(e.out.Unknown)
	return e.out
}

func (e *expansion) expand(set map[string]any) {
	spec := table(set["spec"])
	e.out.Selectors = selectorsOf(spec)
	for i, generator := range list(values.DeepCopy(spec)["generators"]) { // The copy has float64 numbers, as Argo CD reads them.
		field := fmt.Sprintf("spec.generators[%d]", i)
		template := overridden(table(spec["template"]), templateOf(table(generator)))
		for _, p := range e.generate(field, table(generator), parameters{}) {
			if len(e.out.Applications) == maxApplications {
				e.problem(field, fmt.Sprintf("generates more than %d Applications", maxApplications))
				return
			}
			e.add(set, template, p)
		}
	}
}

// readOptions reports whether the options of Go templates are valid. A set without those never reads them.
func (e *expansion) readOptions(options []any) bool {
	for i, option := range options {
		e.missingKey = text(option)
		if e.goTemplate && !slices.Contains(templateOptions(), e.missingKey) {
			e.note(Problem{
				Field:   fmt.Sprintf("spec.goTemplateOptions[%d]", i),
				Message: fmt.Sprintf("unknown option %q, so Argo CD generates nothing", e.missingKey),
				Fix:     "use one of " + strings.Join(templateOptions(), ", "),
			})
			return false
		}
	}
	return true
}

// failed notes a text that cannot be rendered with some parameters.
func (e *expansion) failed(field string, err error, p parameters) {
	if errors.Is(err, budget.ErrLimit) {
		e.note(Problem{
			Field:  field,
			Passes: true,
			Limit:  true,
			Message: fmt.Sprintf(
				"its Applications are not checked: the templates produce more than %d MiB",
				maxOutput>>20,
			),
		})
		return
	}
	if len(p.inferred.marks) > 0 {
		e.inferredFails(field, err)
		return
	}

	p.local = p.local && (strings.Contains(err.Error(), "metadata") || strings.Contains(err.Error(), "nil"))
	e.localFails = e.localFails || p.local

	fix := fixFor(err)
	message := err.Error()
	if e.controller.Complete && strings.Contains(message, "<.metadata.") {
		fix = "if the cluster has it, add it to its entry under argocd.clusters in .portcullis.yaml"
	}

	e.note(Problem{Field: field, Message: message, Fix: fix, Passes: p.local, Doubt: unlessLocalSecret(p)})
}

func (e *expansion) problem(field, message string) { e.note(Problem{Field: field, Message: message}) }

// refused notes an error for which Argo CD refuses a generator.
func (e *expansion) refused(field string, err error) {
	e.note(Problem{Field: field, Message: err.Error(), Fix: fixFor(err)})
}

// fixFor returns the advice for an error, or "" for an error without a known fix.
func fixFor(err error) string {
	switch {
	case errors.Is(err, errNotText):
		return "set spec.goTemplate to use other types"
	case errors.Is(err, errMixedMaps):
		return "use another key"
	case errors.Is(err, errValuesObject):
		return "set it in one of the two"
	}
	return ""
}

// doubt notes something that Argo CD takes.
func (e *expansion) doubt(field, message string) {
	e.note(Problem{Field: field, Message: message, Passes: true})
}

func (e *expansion) note(p Problem) {
	if !e.noted[p] {
		e.noted[p], e.out.Problems = true, append(e.out.Problems, p)
	}
}

// add renders the template with one set of parameters. Without any, Argo CD takes the template as it is.
func (e *expansion) add(set, template map[string]any, p parameters) {
	application := maps.Clone(template)
	if !p.isEmpty() {
		rendered, field, err := e.renderTree(template, "spec.template", p)
		if err != nil {
			e.failed(field, err, p)
			return
		}
		application = rendered
	}
	if missing := e.findMissing(application, p); missing && p.local {
		e.localFails = true
		return
	}

	e.partial = false
	if patch := text(table(set["spec"])["templatePatch"]); patch != "" {
		var err error
		if application, err = e.patched(application, patch, p); err != nil {
			e.failed("spec.templatePatch", err, p)
			return
		}
	}

	metadata := maps.Clone(table(application["metadata"]))
	if metadata == nil {
		metadata = map[string]any{}
	}

	metadata["namespace"] = table(set["metadata"])["namespace"]
	application["metadata"], application["apiVersion"], application["kind"] = metadata, set["apiVersion"], argocd.KindApplication.Name()
	var unbound map[string]any
	if len(p.inferred.marks) > 0 {
		unbound = application
		application = p.inferred.apply(unbound, identifyingFields)
	}
	if application == nil {
		return
	}

	e.out.Unbound = append(e.out.Unbound, unbound)
	e.out.Applications = append(e.out.Applications, application)
	e.out.Assumed, e.out.Partial = append(e.out.Assumed, p.assumed), append(e.out.Partial, e.partial)
}

// templateOf returns the template of a generator, which is a part of its one type.
func templateOf(generator map[string]any) map[string]any {
	for _, kind := range kindsOf(generator) {
		if template := table(table(generator[kind])["template"]); template != nil {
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
		case value != nil && value != "" && (list(value) == nil || len(list(value)) > 0):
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
