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

const missingParameter = "has a parameter that no generator gives"

// findMissing names the texts whose parameters no generator gives, and reports whether there are any.
func (e *expansion) findMissing(application map[string]any, p parameters) bool {
	found := false
	for at, v := range values.All[string](application, nil) {
		field := at.Under("spec.template")
		switch {
		case strings.Contains(v, "<no value>"):
			found = true
			message := missingParameter
			if p.local {
				message += "; " + unlessLocalSecret(p)
			}
			e.doubt(field, message)
		case strings.Contains(v, "{{") && (field == "spec.template.metadata.name" || (p.local && strings.Contains(v, "metadata."))):
			found = true
			e.note(Problem{
				Field:   field,
				Message: missingParameter + ": " + v,
				Passes:  p.local,
				Doubt:   unlessLocalSecret(p),
			})
		}
	}

	return found
}

func unlessLocalSecret(p parameters) string {
	if !p.local {
		return ""
	}
	return "this matters unless cluster " + argocd.LocalName + " has a Secret outside the repository"
}

// Refusals returns the names, labels and annotations of a generated Application that the API server refuses.
func Refusals(application map[string]any) []Problem {
	const field = "spec.template.metadata."
	var out []Problem
	refuse := func(at, what, value string, reasons []string) {
		if len(reasons) > 0 && !unknownText(value) {
			reason, _, _ := strings.Cut(reasons[0], " (e.g.")
			out = append(out, Problem{
				Field:   field + at,
				Message: fmt.Sprintf("gives an Application the invalid %s %q: %s", what, value, reason),
			})
		}
	}
	metadata := table(application["metadata"])
	if name := text(metadata["name"]); name == "" {
		out = append(out, Problem{Field: field + "name", Message: "gives an Application no name"})
	} else if !strings.Contains(name, "{{") { // That is reported as a missing parameter.
		refuse("name", "name", name, validation.IsDNS1123Subdomain(name))
	}

	labels := table(metadata["labels"])
	for _, key := range slices.Sorted(maps.Keys(labels)) {
		refuse("labels", "label key", key, validation.IsQualifiedName(key))
		refuse("labels."+key, "label value", text(labels[key]), validation.IsValidLabelValue(text(labels[key])))
	}

	for _, key := range slices.Sorted(maps.Keys(table(metadata["annotations"]))) {
		refuse("annotations", "annotation key", key, validation.IsQualifiedName(strings.ToLower(key)))
	}

	return out
}
