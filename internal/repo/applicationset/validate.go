package applicationset

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/values"
)

const (
	missingParameter  = "has a parameter that no generator gives"
	unlessLocalSecret = "this matters unless cluster " + argocd.LocalName + " has a Secret outside the repository"

	metadataField = "spec.template.metadata"
	nameField     = metadataField + ".name"
)

// reportMissingParameters reports the fields of a rendered Application that use a parameter which no generator
// provides. It returns whether there are any.
func (e *expansion) reportMissingParameters(application map[string]any, params parameters) bool {
	anyMissing := false
	for path, rendered := range values.All[string](application, nil) {
		problem, isMissing := findMissingParameter(path.Under("spec.template"), rendered, params)
		if isMissing {
			e.note(problem)
			anyMissing = true
		}
	}
	return anyMissing
}

// findMissingParameter looks for the trace of a missing parameter in one rendered string. A Go template prints
// "<no value>", and plain substitution leaves the tag in place.
func findMissingParameter(field, rendered string, params parameters) (Problem, bool) {
	if strings.Contains(rendered, "<no value>") {
		problem := Problem{Field: field, Message: missingParameter, Passes: true}
		if params.localWithoutSecret {
			problem.Message += "; " + unlessLocalSecret
		}
		return problem, true
	}
	if !strings.Contains(rendered, "{{") {
		return Problem{}, false
	}

	// A remaining tag may be meant for Helm. It is a mistake only in the name, or if it reads the labels or
	// annotations of a cluster that has none.
	readsMissingMetadata := params.localWithoutSecret && strings.Contains(rendered, "metadata.")
	if field != nameField && !readsMissingMetadata {
		return Problem{}, false
	}

	problem := Problem{Field: field, Message: missingParameter + ": " + rendered}
	if params.localWithoutSecret {
		problem.Passes = true
		problem.Doubt = unlessLocalSecret
	}
	return problem, true
}

// Refusals validates the name, labels and annotations of a generated Application, as the API server does.
func Refusals(application map[string]any) []Problem {
	metadata := table(application["metadata"])
	var problems metadataProblems

	name := text(metadata["name"])
	if name == "" {
		problems = append(problems, Problem{Field: nameField, Message: "gives an Application no name"})
	} else if !strings.Contains(name, "{{") { // A tag in the name is reported as a missing parameter.
		problems.add(nameField, "name", name, validation.IsDNS1123Subdomain(name))
	}

	labels := table(metadata["labels"])
	for _, key := range slices.Sorted(maps.Keys(labels)) {
		value := text(labels[key])
		problems.add(metadataField+".labels", "label key", key, validation.IsQualifiedName(key))
		problems.add(metadataField+".labels."+key, "label value", value, validation.IsValidLabelValue(value))
	}

	annotations := table(metadata["annotations"])
	for _, key := range slices.Sorted(maps.Keys(annotations)) {
		violations := validation.IsQualifiedName(strings.ToLower(key))
		problems.add(metadataField+".annotations", "annotation key", key, violations)
	}

	return problems
}

type metadataProblems []Problem

// add records the first violation of a value, if it has one. A value with a placeholder may still turn out valid.
func (p *metadataProblems) add(field, noun, value string, violations []string) {
	if len(violations) == 0 || values.Unknown(value) {
		return
	}

	// Kubernetes appends examples and a regular expression to the rule.
	rule, _, _ := strings.Cut(violations[0], " (e.g.")
	message := fmt.Sprintf("gives an Application the invalid %s %q: %s", noun, value, rule)
	*p = append(*p, Problem{Field: field, Message: message})
}
