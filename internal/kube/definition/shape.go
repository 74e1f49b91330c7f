package definition

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	nodes "go.yaml.in/yaml/v3"
	structuralschema "k8s.io/apiextensions-apiserver/pkg/apiserver/schema"
)

// maxListedFields is how many optional fields one piece of advice names.
const maxListedFields = 12

// adviseShape says what to write in a field that is missing or has the wrong type, so that one edit is enough.
// It returns "" if the CRD names neither fields nor allowed values there.
func (t *teller) adviseShape(path string) string {
	s := schemaAt(t.kind.structural, path)
	if s == nil {
		return ""
	}
	if example := t.kind.exampleAt(path); example != "" {
		return "write it as in this example: " + example
	}

	optional := listOptionalFields(s)
	hasRequired := len(requiredFields(s)) > 0
	switch {
	case len(enumOf(s)) > 0:
		return "set it to " + t.allowedAt(path)
	case hasRequired && optional != "":
		return "write it as " + t.kind.outline(s, path) + ", and add as needed: " + optional
	case hasRequired, len(requiredFields(s.Items)) > 0:
		return "write it as " + t.kind.outline(s, path)
	case optional != "":
		return "write a map, with these fields as needed: " + optional
	default:
		return ""
	}
}

// outline returns the required parts of a value on one line, such as "{key: <string>, name: <string>}".
func (k *kind) outline(s *structuralschema.Structural, path string) string {
	if example := k.exampleAt(path); example != "" {
		return example
	}

	var fields []string
	for _, name := range requiredFields(s) {
		child := s.Properties[name]
		fields = append(fields, name+": "+k.outline(&child, path+"."+name))
	}

	allowed := enumOf(s)
	switch {
	case len(fields) > 0:
		return "{" + strings.Join(fields, ", ") + "}"
	case len(allowed) == 1:
		return allowed[0]
	case len(allowed) > 1:
		return "<" + strings.Join(allowed, "|") + ">"
	case s.Items != nil:
		return "[" + k.outline(s.Items, path+"[0]") + "]"
	case s.Type == "object":
		return "<map>"
	case s.Type == "":
		return "<value>"
	default:
		return "<" + s.Type + ">"
	}
}

// exampleAt returns the CRD's example of a map as YAML on one line, or "". Examples inside lists are not read.
func (k *kind) exampleAt(path string) string {
	declared := k.declared
	for name := range strings.SplitSeq(path, ".") {
		declared = declared.Properties[name]
	}
	if declared.Example == nil {
		return ""
	}

	var example nodes.Node
	if err := example.Encode(*declared.Example); err != nil || example.Kind != nodes.MappingNode {
		return ""
	}

	example.Style = nodes.FlowStyle
	text, _ := nodes.Marshal(&example) // A node that was just encoded can be written.
	return strings.TrimSpace(string(text))
}

// requiredFields returns the fields that the user must write. The API server fills in those that have a default.
func requiredFields(s *structuralschema.Structural) []string {
	if s == nil || s.ValueValidation == nil {
		return nil
	}

	hasDefault := func(name string) bool { return s.Properties[name].Default.Object != nil }
	return slices.DeleteFunc(slices.Clone(s.ValueValidation.Required), hasDefault)
}

func listOptionalFields(s *structuralschema.Structural) string {
	required := requiredFields(s)
	isRequired := func(name string) bool { return slices.Contains(required, name) }
	names := slices.DeleteFunc(slices.Sorted(maps.Keys(s.Properties)), isRequired)

	if len(names) > maxListedFields {
		return fmt.Sprintf("%s and %d more", strings.Join(names[:maxListedFields], ", "), len(names)-maxListedFields)
	}
	return strings.Join(names, ", ")
}
