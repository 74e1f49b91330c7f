package definition

import (
	"math"
	"strings"

	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"github.com/portcullis-operator/portcullis/internal/finding"
)

// Allowed returns the values of the enum at a field of a kind, as a person writes them.
func (s *Set) Allowed(gvk schema.GroupVersionKind, path string) []string {
	if k := s.kinds[gvk]; k != nil {
		return enumOf(schemaAt(k.structural, path))
	}
	return nil
}

// expectation returns the kind of rule that an error is about.
func (t *teller) expectation(e *field.Error, name string) finding.Expectation {
	switch {
	case e.Type == field.ErrorTypeTypeInvalid:
		return finding.OfType
	case e.Type == field.ErrorTypeNotSupported && len(enumOf(schemaAt(t.kind.structural, name))) != 1:
		return finding.OneOf
	}
	return ""
}

// quoting appends what was found to the message of a fault, and keeps the message without it as the Rule.
func quoting(f finding.Fault, quote string) finding.Fault {
	if quote != "" {
		f.Rule = f.Message
		f.Message += quote
	}
	return f
}

// typeFault is the fault of a value that has another type than the wanted one.
func typeFault(name, want string, value any) finding.Fault {
	f := fault(finding.FieldInvalid, name, notA(want, value), value)
	f.Expected = finding.OfType
	return f
}

// outOfFormat is the fault of a number that its format cannot hold.
func (p fieldValue) outOfFormat(name, format string) finding.Fault {
	if v, _ := p.value.(float64); strings.HasPrefix(format, "integer") && v != math.Trunc(v) {
		f := p.fault(finding.FieldInvalid, name, notA("integer", p.value))
		f.Expected = finding.OfType
		return f
	}
	return p.fault(finding.FieldInvalid, name, tooLarge(format))
}
