// Package resourceset computes the objects that a ResourceSet of Flux Operator generates.
//
// A ResourceSet renders its templates once for each input. The inputs that are written in the repository are used.
// Inputs from a live system, such as pull requests, are reported as not checked.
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

// annotationReconcile with the value "disabled" makes Flux Operator skip a generated object.
const annotationReconcile = "fluxcd.controlplane.io/reconcile"

// Expansion is the result of rendering a ResourceSet.
type Expansion struct {
	Objects  []Object
	Problems []Problem
}

// Object is an object that a ResourceSet generates.
type Object struct {
	Content map[string]any
	// Field is the path of the object's template in the ResourceSet.
	Field values.Path
}

// Problem says why some objects were not generated.
type Problem struct {
	Field   values.Path
	Message string
	// Unchecked is true if Flux Operator may still generate the objects, and false if it fails too.
	Unchecked bool
}

// resource is a ResourceSet or a ResourceSetInputProvider. They share a type because both provide inputs.
type resource struct {
	metav1.TypeMeta

	Metadata metav1.ObjectMeta `json:"metadata"`
	Spec     struct {
		// The fields of a ResourceSet.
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

		// The fields of a ResourceSetInputProvider.
		Type          string `json:"type"`
		DefaultValues input  `json:"defaultValues"`
	} `json:"spec"`
}

// templates are the two ways to write the objects of a ResourceSet, or of one of its steps.
type templates struct {
	Resources         []json.RawMessage `json:"resources"`
	ResourcesTemplate string            `json:"resourcesTemplate"`
}

type objectKey struct{ group, kind, namespace, name string }

// expander holds the state of one call of Expand.
type expander struct {
	result Expansion
	seen   map[objectKey]bool
	// budget limits the output of all templates together.
	budget *budget.Budget
}

// Expand renders a ResourceSet. The providers are the ResourceSetInputProviders of its namespace.
func Expand(object map[string]any, providers []map[string]any) Expansion {
	e := &expander{seen: map[objectKey]bool{}, budget: budget.New(maxOutputBytes)}

	set, typedProviders, err := decodeResources(object, providers)
	if err != nil {
		e.reportUnchecked(values.Path{"spec"}, err.Error())
		return e.result
	}

	inputs := e.collectInputs(set, typedProviders)
	if len(inputs) > maxInputs {
		e.reportUnchecked(values.Path{"spec", "inputs"}, fmt.Sprintf("it has more than %d inputs", maxInputs))
		return e.result
	}
	if len(inputs) == 0 && len(set.Spec.InputsFrom) == 0 {
		inputs = []input{nil} // A ResourceSet that declares no inputs is rendered once.
	}

	e.renderTemplates(set.Spec.templates, inputs, values.Path{"spec"})
	for i, step := range set.Spec.Steps {
		e.renderTemplates(step, inputs, values.Path{"spec", "steps", strconv.Itoa(i)})
	}
	return e.result
}

func decodeResources(set map[string]any, providers []map[string]any) (resource, []resource, error) {
	const wrongType = "it or an input provider has a field of the wrong type: %w"

	encoded, err := json.Marshal(append([]map[string]any{set}, providers...))
	if err != nil {
		return resource{}, nil, fmt.Errorf(wrongType, err)
	}

	var decoded []resource
	if err := json.Unmarshal(encoded, &decoded); err != nil {
		return resource{}, nil, fmt.Errorf(wrongType, err)
	}
	return decoded[0], decoded[1:], nil
}

func (e *expander) renderTemplates(sources templates, inputs []input, parent values.Path) {
	for i, encoded := range sources.Resources {
		source, _ := yaml.JSONToYAML(encoded) // The JSON is valid, because it was just decoded.
		e.addObjects(string(source), inputs, slices.Concat(parent, values.Path{"resources", strconv.Itoa(i)}))
	}
	e.addObjects(sources.ResourcesTemplate, inputs, slices.Concat(parent, values.Path{"resourcesTemplate"}))
}

// addObjects renders one template. If an object is generated twice, the first wins, as in Flux Operator.
func (e *expander) addObjects(source string, inputs []input, field values.Path) {
	rendered, err := e.render(source, inputs)
	if err != nil {
		problem := Problem{Field: field, Message: err.Error(), Unchecked: errors.Is(err, errOutputLimit)}
		e.result.Problems = append(e.result.Problems, problem)
		return
	}

	for _, content := range rendered {
		object := &unstructured.Unstructured{Object: content}
		key := objectKey{
			group:     object.GroupVersionKind().Group,
			kind:      object.GetKind(),
			namespace: object.GetNamespace(),
			name:      object.GetName(),
		}
		if e.seen[key] || object.GetAnnotations()[annotationReconcile] == "disabled" {
			continue
		}
		e.seen[key] = true

		markCopiedData(object)
		e.result.Objects = append(e.result.Objects, Object{Content: content, Field: field})
	}
}

func (e *expander) reportUnchecked(field values.Path, message string) {
	e.result.Problems = append(e.result.Problems, Problem{Field: field, Message: message, Unchecked: true})
}
