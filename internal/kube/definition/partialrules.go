package definition

import (
	"sync"

	structuralschema "k8s.io/apiextensions-apiserver/pkg/apiserver/schema"
	"k8s.io/apiextensions-apiserver/pkg/apiserver/schema/cel"
	celconfig "k8s.io/apiserver/pkg/apis/cel"
)

const (
	// maxPartialCompilations is how often a subset of a kind's rules is compiled. If objects still bring new fields
	// after that, all rules are compiled once and for all.
	maxPartialCompilations = 2

	// anyChild is the path step for every item of a list or entry of a map, as in ".spec.list.*".
	anyChild = ".*"
)

// partialRules saves time by compiling only the CEL rules of the fields that objects use. The result of validation
// is the same, because the rules of absent fields are never evaluated. A CRD such as EnvoyProxy has hundreds of them.
type partialRules struct {
	// mu guards the fields below.
	mu sync.Mutex
	// usedFields holds the paths of the fields that have rules and have occurred in an object.
	usedFields map[string]bool
	// validator has at least the rules of usedFields. A nil validator accepts everything.
	validator *cel.Validator
	// compilations counts how often the validator was built.
	compilations int
}

// rulesFor returns a validator with at least the rules that apply to an object. The object must already be defaulted,
// since a default can add a field that has rules.
func (k *kind) rulesFor(content map[string]any) *cel.Validator {
	partial := k.partial
	if partial == nil {
		return k.rules()
	}

	partial.mu.Lock()
	defer partial.mu.Unlock()

	hasAllRules := partial.compilations > maxPartialCompilations
	if hasAllRules {
		return partial.validator
	}

	previousCount := len(partial.usedFields)
	partial.recordUsedFields(k.structural, content, "")
	if len(partial.usedFields) == previousCount {
		return partial.validator
	}

	partial.compilations++
	if partial.compilations > maxPartialCompilations {
		partial.validator = k.rules()
	} else {
		const isResourceRoot = true
		schema := partial.withoutUnusedRules(*k.structural, "")
		partial.validator = cel.NewValidator(schema, isResourceRoot, celconfig.PerCallLimit)
	}
	return partial.validator
}

// recordUsedFields walks a value together with its schema, and adds each field that has rules to usedFields.
func (p *partialRules) recordUsedFields(schema *structuralschema.Structural, value any, path string) {
	if schema == nil {
		return
	}

	// The branches of an allOf can contain rules too.
	hasAllOf := schema.ValueValidation != nil && len(schema.ValueValidation.AllOf) > 0
	if len(schema.XValidations) > 0 || hasAllOf {
		p.usedFields[path] = true
	}

	switch value := value.(type) {
	case []any:
		for _, item := range value {
			p.recordUsedFields(schema.Items, item, path+anyChild)
		}
	case map[string]any:
		for key, child := range value {
			if property, declared := schema.Properties[key]; declared {
				p.recordUsedFields(&property, child, path+"."+key)
			}
			if schema.AdditionalProperties != nil {
				p.recordUsedFields(schema.AdditionalProperties.Structural, child, path+anyChild)
			}
		}
	}
}

// withoutUnusedRules returns a copy of a schema in which only usedFields keep their rules.
// All fields keep their types, because a rule such as "has(self.child)" can refer to an absent field.
func (p *partialRules) withoutUnusedRules(
	schema structuralschema.Structural,
	path string,
) *structuralschema.Structural {
	if !p.usedFields[path] {
		schema.XValidations = nil
	}

	if schema.Items != nil {
		schema.Items = p.withoutUnusedRules(*schema.Items, path+anyChild)
	}
	if additional := schema.AdditionalProperties; additional != nil && additional.Structural != nil {
		schema.AdditionalProperties = &structuralschema.StructuralOrBool{
			Bool:       additional.Bool,
			Structural: p.withoutUnusedRules(*additional.Structural, path+anyChild),
		}
	}
	if len(schema.Properties) > 0 {
		properties := make(map[string]structuralschema.Structural, len(schema.Properties))
		for key, property := range schema.Properties {
			properties[key] = *p.withoutUnusedRules(property, path+"."+key)
		}
		schema.Properties = properties
	}

	return &schema
}
