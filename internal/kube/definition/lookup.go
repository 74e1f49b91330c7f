package definition

import (
	"encoding/json"
	"strings"

	structuralschema "k8s.io/apiextensions-apiserver/pkg/apiserver/schema"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// schemaAt returns the schema of a path, or nil where the definition says nothing about it.
func schemaAt(s *structuralschema.Structural, path string) *structuralschema.Structural {
	for path != "" && s != nil {
		var key string
		key, path = values.CutField(nil, path)
		switch {
		case s.Items != nil:
			s = s.Items
		default:
			if child, ok := s.Properties[key]; ok {
				s = &child
				continue
			}
			if s.AdditionalProperties == nil {
				return nil
			}
			s = s.AdditionalProperties.Structural
		}
	}
	return s
}

func (t *teller) typeAt(path string) string {
	if s := schemaAt(t.kind.structural, path); s != nil {
		return s.Type
	}
	return ""
}

func (t *teller) formatAt(path string) string {
	if s := schemaAt(t.kind.structural, path); s != nil && s.ValueValidation != nil {
		return s.ValueValidation.Format
	}
	return ""
}

// allowedAt lists the values of an enum as a person writes them: «ce», «one of ce, ee».
func (t *teller) allowedAt(path string) string {
	s := schemaAt(t.kind.structural, path)
	if s == nil || s.ValueValidation == nil {
		return "one of the allowed values"
	}
	names := enumOf(s)
	if len(names) == 1 {
		return names[0]
	}
	return "one of " + strings.Join(names, ", ")
}

func enumOf(s *structuralschema.Structural) []string {
	if s == nil || s.ValueValidation == nil {
		return nil
	}
	names := make([]string, 0, len(s.ValueValidation.Enum))
	for _, allowed := range s.ValueValidation.Enum {
		if text, ok := allowed.Object.(string); ok {
			names = append(names, text)
			continue
		}
		data, err := json.Marshal(allowed.Object)
		if err == nil {
			names = append(names, string(data))
		}
	}
	return names
}
