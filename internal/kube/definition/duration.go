package definition

import (
	"slices"
	"strings"
	"time"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	structuralschema "k8s.io/apiextensions-apiserver/pkg/apiserver/schema"
)

// mustBeDuration is the message for an invalid Go duration. It mentions a day because Go has no unit for days or weeks.
const mustBeDuration = "must be a duration with the units h, m or s, such as 10m, or 24h for a day"

// fluxDurationPattern is the pattern with which Flux's CRDs validate durations, such as "5m".
const fluxDurationPattern = `^([0-9]+(\.[0-9]+)?(ms|s|m|h))+$`

// needsDuration reports whether a duration field has a value that is not a duration, as in "interval: 5min".
//
// The caller then prints mustBeDuration. The API server would quote a pattern, ask for a string, or name a CEL rule
// that it could not evaluate, and none of these messages explains how to write a duration.
func (t *teller) needsDuration(path string, value any) bool {
	fieldSchema := schemaAt(t.kind.structural, path)
	if value == nil || !isDurationSchema(fieldSchema) {
		return false
	}

	text, _ := value.(string) // A value of another type becomes "", which does not parse.
	_, err := time.ParseDuration(text)
	return err != nil
}

// isDurationSchema recognizes a duration field by Flux's pattern, or by a CEL rule that parses it as a duration.
func isDurationSchema(schema *structuralschema.Structural) bool {
	if schema == nil || schema.Type != "string" {
		return false
	}
	if schema.ValueValidation != nil && schema.ValueValidation.Pattern == fluxDurationPattern {
		return true
	}

	return slices.ContainsFunc(schema.XValidations, func(validation apiextensionsv1.ValidationRule) bool {
		return strings.HasPrefix(validation.Rule, "duration(self)")
	})
}
