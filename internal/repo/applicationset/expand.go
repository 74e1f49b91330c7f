// Package applicationset computes the Applications that an Argo CD ApplicationSet generates.
//
// Generators run as in Argo CD if their input is available: lists, known clusters, and the files of known
// repositories. A generator that needs a live system, such as pullRequest, yields one Application with a mark in
// place of each parameter. For example, "{{name}}.example.com" becomes "⟦name⟧.example.com". The rest of that
// Application can then still be checked.
package applicationset

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/budget"
	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/repo/remote"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// A matrix multiplies the results of its generators, so a short ApplicationSet can ask for unbounded work.
const (
	// maxApplications limits the Applications of one ApplicationSet. It is more than a controller manages.
	maxApplications = 5_000
	// maxCombinations limits the parameter sets of all generators, including the sets that a selector drops.
	maxCombinations = 200_000
)

// Files opens a revision of a Git repository.
type Files func(url, ref string) (remote.Tree, error)

// Expansion is the result of expanding an ApplicationSet. Assumed, Partial and Unbound have one item per Application.
type Expansion struct {
	// Applications are the generated resources. Their strings may contain marks; see HasMark.
	Applications []map[string]any
	// Assumed is true for an Application that Argo CD may or may not generate.
	Assumed []bool
	// Partial is true for an Application whose templatePatch may set more fields, depending on an unknown parameter.
	Partial []bool
	// Unbound is set for an Application whose marks got their values from the name of a file or folder.
	// It is that Application with the marks still in place.
	Unbound []map[string]any
	// Files lists the files of the checked repository that Git generators have read.
	Files []string
	// Unknown lists the generators that need a live system, by their fields, such as "spec.generators[0].clusters".
	Unknown []string
	// Selectors limit the values that the marks can have.
	Selectors Selectors
	// Problems are the mistakes in the ApplicationSet, and the reasons why a part of it was not expanded.
	Problems []Problem
}

// UnknownClusters counts the clusters generators that may select clusters which the repository does not show.
func (e Expansion) UnknownClusters() int {
	count := 0
	for _, field := range e.Unknown {
		if strings.HasSuffix(field, ".clusters") {
			count++
		}
	}
	return count
}

// expansion is the state of one call of Expand.
type expansion struct {
	renderer
	files      Files
	controller Controller
	// out is the result so far.
	out Expansion
	// combinations is the count that maxCombinations limits.
	combinations int
	// listings caches the folders or files of each repository, because a matrix asks for them many times.
	listings map[listing][]string
	// reported keeps a problem from being reported once per Application.
	reported map[Problem]bool
	// ownFiles is true if the repository that was opened last is the checked repository.
	ownFiles bool
	// needsLocalSecret is set when a template reads the metadata of Argo CD's own cluster, which has no known Secret.
	needsLocalSecret bool
	// assumeLocalSecret makes the labels and annotations of that cluster unknown instead of missing.
	assumeLocalSecret bool
}

// Expand returns the Applications that an ApplicationSet generates.
func Expand(set map[string]any, files Files, controller Controller) Expansion {
	// The user's own text must not pass for a mark.
	set = table(replaceInStrings(set, strings.NewReplacer(markStart, "[")))
	spec := table(set["spec"])

	e := &expansion{
		goTemplate: spec["goTemplate"] == true,
		budget:     budget.New(maxOutputBytes),
		parsed:     map[string]parsedTemplate{},
		files:      files,
		controller: controller,
		listings:   map[listing][]string{},
		reported:   map[Problem]bool{},
	}
	if !e.applyTemplateOptions(list(spec["goTemplateOptions"])) {
		return e.out
	}

	e.runGenerators(set)
	if e.needsLocalSecret {
		// The Secret may exist outside the repository. Keep the warning, and start again as if it does.
		e.assumeLocalSecret = true
		e.out = Expansion{Problems: e.out.Problems}
		e.combinations = 0
		e.runGenerators(set)
	}

	slices.Sort(e.out.Unknown)
	e.out.Unknown = slices.Compact(e.out.Unknown)
	return e.out
}

// applyTemplateOptions reads spec.goTemplateOptions, of which the last wins. It returns false after reporting an
// unknown option. Without Go templates, Argo CD ignores the options.
func (e *expansion) applyTemplateOptions(options []any) bool {
	for i, option := range options {
		e.missingKeyOption = text(option)
		if e.goTemplate && !slices.Contains(templateOptions(), e.missingKeyOption) {
			e.note(Problem{
				Field:   fmt.Sprintf("spec.goTemplateOptions[%d]", i),
				Message: fmt.Sprintf("unknown option %q, so Argo CD generates nothing", e.missingKeyOption),
				Fix:     "use one of " + strings.Join(templateOptions(), ", "),
			})
			return false
		}
	}
	return true
}

// runGenerators adds an Application for each set of parameters that spec.generators yield.
func (e *expansion) runGenerators(set map[string]any) {
	spec := table(set["spec"])
	e.out.Selectors = readSelectors(spec)

	// The copy turns all numbers into float64, which is how Argo CD reads them.
	generators := list(values.DeepCopy(spec)["generators"])
	for i, entry := range generators {
		generator := table(entry)
		field := generatorField("spec", i)
		template := overrideTemplate(table(spec["template"]), generatorTemplate(generator))

		for _, params := range e.generate(field, generator, parameters{}) {
			if len(e.out.Applications) == maxApplications {
				e.problem(field, fmt.Sprintf("generates more than %d Applications", maxApplications))
				return
			}
			if application, ok := e.renderApplication(set, template, params); ok {
				e.addApplication(application, params)
			}
		}
	}
}

// renderApplication renders the template and the templatePatch with one set of parameters.
// If that fails, it reports a problem and returns false.
func (e *expansion) renderApplication(set, template map[string]any, params parameters) (map[string]any, bool) {
	// Without any parameters, Argo CD takes the template as it is.
	application := maps.Clone(template)
	if !params.isEmpty() {
		rendered, failedField, err := e.renderMap(template, "spec.template", params)
		if err != nil {
			e.reportRenderError(failedField, err, params)
			return nil, false
		}
		application = rendered
	}

	missesParameters := e.reportMissingParameters(application, params)
	if missesParameters && params.localWithoutSecret {
		e.needsLocalSecret = true
		return nil, false
	}

	e.partial = false // Only the patch counts for Expansion.Partial.
	if patch := text(table(set["spec"])["templatePatch"]); patch != "" {
		patched, err := e.patched(application, patch, params)
		if err != nil {
			e.reportRenderError("spec.templatePatch", err, params)
			return nil, false
		}
		application = patched
	}

	metadata := map[string]any{}
	maps.Copy(metadata, table(application["metadata"]))
	metadata["namespace"] = table(set["metadata"])["namespace"]

	application["apiVersion"] = set["apiVersion"]
	application["kind"] = argocd.KindApplication.Name()
	application["metadata"] = metadata
	return application, true
}

// addApplication adds an Application to the result, after filling in the marks whose values were inferred from a path.
func (e *expansion) addApplication(application map[string]any, params parameters) {
	var unbound map[string]any
	if len(params.inferred.marks) > 0 {
		unbound = application
		application = params.inferred.apply(unbound, nameAndDestinationFields)
		if application == nil {
			return // The inferred values contradict each other.
		}
	}

	e.out.Applications = append(e.out.Applications, application)
	e.out.Assumed = append(e.out.Assumed, params.assumed)
	e.out.Partial = append(e.out.Partial, e.partial)
	e.out.Unbound = append(e.out.Unbound, unbound)
}

// generatorTemplate returns a generator's own template, such as the field list.template, or nil.
func generatorTemplate(generator map[string]any) map[string]any {
	for _, generatorType := range generatorTypes(generator) {
		config := table(generator[generatorType])
		if template := table(config["template"]); template != nil {
			return template
		}
	}
	return nil
}

// overrideTemplate returns spec.template with the fields of a generator's template on top.
// Empty fields override nothing, and helm.valuesObject is replaced as a whole.
func overrideTemplate(template, overrides map[string]any) map[string]any {
	merged := map[string]any{}
	maps.Copy(merged, template)

	for key, value := range overrides {
		if nested, isMap := value.(map[string]any); isMap && key != "valuesObject" {
			merged[key] = overrideTemplate(table(merged[key]), nested)
			continue
		}

		isEmptyList := list(value) != nil && len(list(value)) == 0
		if value != nil && value != "" && !isEmptyList {
			merged[key] = value
		}
	}
	return merged
}
