// Package resourceset renders a ResourceSet of Flux Operator with the inputs that a repository holds.
package resourceset

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strconv"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/yaml"

	"github.com/portcullis-operator/portcullis/internal/budget"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// Expansion is what a ResourceSet generates.
type Expansion struct {
	Objects  []Object
	Problems []Problem
}

// Object is a generated resource with the field that holds its template.
type Object struct {
	Content map[string]any
	Field   values.Path
}

// Problem keeps some resources from being generated.
type Problem struct {
	Field   values.Path
	Message string
	// Unchecked says that the operator may well generate them.
	Unchecked bool
}

// resource is a ResourceSet or a ResourceSetInputProvider.
type resource struct {
	metav1.TypeMeta

	Metadata metav1.ObjectMeta `json:"metadata"`
	Spec     struct {
		templates

		Steps         []templates `json:"steps"`
		Inputs        []input     `json:"inputs"`
		InputStrategy struct {
			Name string `json:"name"`
		} `json:"inputStrategy"`
		InputsFrom []struct {
			Name     string                `json:"name"`
			Selector *metav1.LabelSelector `json:"selector"`
		} `json:"inputsFrom"`
		Type          string `json:"type"`
		DefaultValues input  `json:"defaultValues"`
	} `json:"spec"`
}

type templates struct {
	Resources         []json.RawMessage `json:"resources"`
	ResourcesTemplate string            `json:"resourcesTemplate"`
}

type expansion struct {
	Expansion

	seen map[[4]string]bool
	// budget limits what all templates produce.
	budget *budget.Budget
}

// Expand renders a ResourceSet. The providers are the ResourceSetInputProviders of its namespace.
func Expand(object map[string]any, providers []map[string]any) Expansion {
	e := &expansion{seen: map[[4]string]bool{}, budget: budget.New(maxOutput)}
	var all []resource
	data, err := json.Marshal(append([]map[string]any{object}, providers...))
	if err == nil {
		err = json.Unmarshal(data, &all)
	}
	if err != nil {
		e.unchecked(values.Path{"spec"}, "it or an input provider has a field of the wrong type: "+err.Error())
		return e.Expansion
	}

	set := all[0]
	inputs := e.inputs(set, all[1:])
	if len(inputs) > maxInputs {
		e.unchecked(values.Path{"spec", "inputs"}, fmt.Sprintf("it has more than %d inputs", maxInputs))
		return e.Expansion
	}
	if len(inputs) == 0 && len(set.Spec.InputsFrom) == 0 {
		inputs = []input{nil}
	}

	e.step(set.Spec.templates, inputs, "spec")
	for i, step := range set.Spec.Steps {
		e.step(step, inputs, "spec", "steps", strconv.Itoa(i))
	}

	return e.Expansion
}

func (e *expansion) step(of templates, inputs []input, field ...string) {
	for i, raw := range of.Resources {
		text, _ := yaml.JSONToYAML(raw) // Expand has parsed this JSON.
		e.add(string(text), inputs, slices.Concat(field, []string{"resources", strconv.Itoa(i)}))
	}
	e.add(of.ResourcesTemplate, inputs, slices.Concat(field, []string{"resourcesTemplate"}))
}

// add keeps the first of the resources with one name, as the operator does.
func (e *expansion) add(text string, inputs []input, field values.Path) {
	objects, err := e.render(text, inputs)
	if err != nil {
		e.Problems = append(e.Problems, Problem{
			Field:     field,
			Message:   err.Error(),
			Unchecked: errors.Is(err, errLimit),
		})
	}

	for _, object := range objects {
		u := unstructured.Unstructured{Object: object}
		key := [4]string{u.GroupVersionKind().Group, u.GetKind(), u.GetNamespace(), u.GetName()}
		if !e.seen[key] && u.GetAnnotations()["fluxcd.controlplane.io/reconcile"] != "disabled" {
			e.seen[key] = true
			markCopiedData(&u)
			e.Objects = append(e.Objects, Object{Content: object, Field: field})
		}
	}
}

func (e *expansion) unchecked(field values.Path, message string) {
	e.Problems = append(e.Problems, Problem{Field: field, Message: message, Unchecked: true})
}
