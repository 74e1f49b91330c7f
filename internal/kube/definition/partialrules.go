package definition

import (
	"sync"

	structuralschema "k8s.io/apiextensions-apiserver/pkg/apiserver/schema"
	"k8s.io/apiextensions-apiserver/pkg/apiserver/schema/cel"
	celconfig "k8s.io/apiserver/pkg/apis/cel"
)

// maxPartial is how often a part of the rules of a kind is compiled, before all of them are.
const maxPartial = 2

// partialRules has the CEL rules of the fields that objects have had so far. The API server
// evaluates no rule of an absent field, and a CRD such as EnvoyProxy has hundreds of those.
type partialRules struct {
	mu        sync.Mutex
	fields    map[string]bool
	validator *cel.Validator
	compiled  int
}

// rulesFor returns a validator with at least the rules that apply to an object, which has its defaults.
func (k *kind) rulesFor(content map[string]any) *cel.Validator {
	p := k.partial
	if p == nil {
		return k.rules()
	}

	p.mu.Lock()
	defer p.mu.Unlock()
	if p.compiled > maxPartial {
		return p.validator
	}

	known := len(p.fields)
	p.addFields(k.structural, content, "")
	if len(p.fields) == known {
		return p.validator
	}

	p.compiled++
	if p.compiled > maxPartial {
		p.validator = k.rules()
	} else {
		p.validator = cel.NewValidator(p.withoutOtherRules(*k.structural, ""), true, celconfig.PerCallLimit)
	}

	return p.validator
}

// addFields notes the fields of a value that have rules. Those below allOf count for the field that has it.
func (p *partialRules) addFields(s *structuralschema.Structural, value any, field string) {
	if s == nil {
		return
	}
	if len(s.XValidations) > 0 || (s.ValueValidation != nil && len(s.ValueValidation.AllOf) > 0) {
		p.fields[field] = true
	}

	switch value := value.(type) {
	case []any:
		for _, item := range value {
			p.addFields(s.Items, item, field+".*")
		}
	case map[string]any:
		for key, below := range value {
			if property, declared := s.Properties[key]; declared {
				p.addFields(&property, below, field+"."+key)
			}
			if s.AdditionalProperties != nil {
				p.addFields(s.AdditionalProperties.Structural, below, field+".*")
			}
		}
	}
}

// withoutOtherRules returns a copy of a schema that has all types, and the rules of the noted fields.
func (p *partialRules) withoutOtherRules(s structuralschema.Structural, field string) *structuralschema.Structural {
	if !p.fields[field] {
		s.XValidations = nil
	}
	if s.Items != nil {
		s.Items = p.withoutOtherRules(*s.Items, field+".*")
	}
	if more := s.AdditionalProperties; more != nil && more.Structural != nil {
		s.AdditionalProperties = &structuralschema.StructuralOrBool{
			Bool:       more.Bool,
			Structural: p.withoutOtherRules(*more.Structural, field+".*"),
		}
	}
	if properties := s.Properties; len(properties) > 0 {
		s.Properties = make(map[string]structuralschema.Structural, len(properties))
		for key, property := range properties {
			s.Properties[key] = *p.withoutOtherRules(property, field+"."+key)
		}
	}

	return &s
}
