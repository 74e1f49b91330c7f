package definition

import (
	"math"
	"strings"

	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"github.com/portcullis-operator/portcullis/internal/finding"
)

// This file records in a finding which type or values a CRD expects, so that callers need not parse the message.

// Allowed returns the enum values of a field, such as "spec.privateKey.algorithm" of a Certificate.
// The result is empty if the kind is unknown or the field has no enum.
func (s *Set) Allowed(gvk schema.GroupVersionKind, path string) []string {
	compiledKind := s.kinds[gvk]
	if compiledKind == nil {
		return nil
	}
	return enumOf(schemaAt(compiledKind.structural, path))
}

// expectation classifies a validation error as a wrong type or a wrong choice from an enum.
// It returns "" for any other error.
func (t *teller) expectation(err *field.Error, path string) finding.Expectation {
	if err.Type == field.ErrorTypeTypeInvalid {
		return finding.OfType
	}
	if err.Type != field.ErrorTypeNotSupported {
		return ""
	}

	// An enum with a single value offers no choice.
	allowed := enumOf(schemaAt(t.kind.structural, path))
	if len(allowed) == 1 {
		return ""
	}
	return finding.OneOf
}

// quoting appends the offending value, such as " (found 9)", to a fault's message.
// The original message is kept as the fault's Rule, which thus does not depend on the value.
func quoting(f finding.Fault, foundSuffix string) finding.Fault {
	if foundSuffix != "" {
		f.Rule = f.Message
		f.Message += foundSuffix
	}
	return f
}

// typeFault returns the fault for a value of the wrong type, such as "must be a string, not a list".
func typeFault(path, expectedType string, value any) finding.Fault {
	message := notA(expectedType, value)
	wrongType := fault(finding.FieldInvalid, path, message, value)
	wrongType.Expected = finding.OfType
	return wrongType
}

// outOfFormat returns the fault for a number that does not fit its field's format, such as int32. Kubernetes gives
// the same error for a number that is too large and for a fraction in an integer field, so they are told apart here.
func (p fieldValue) outOfFormat(path, format string) finding.Fault {
	number, _ := p.value.(float64)
	hasFraction := number != math.Trunc(number)
	if hasFraction && strings.HasPrefix(format, "integer") {
		wrongType := p.fault(finding.FieldInvalid, path, notA("integer", p.value))
		wrongType.Expected = finding.OfType
		return wrongType
	}

	return p.fault(finding.FieldInvalid, path, tooLarge(format))
}
