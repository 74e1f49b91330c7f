package definition

import (
	"slices"
	"strings"
	"time"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
)

// mustBeDuration is the rule of a field that holds a Go duration, which has no unit for days or weeks.
const mustBeDuration = "must be a duration with the units h, m or s, such as 10m, or 24h for a day"

// fluxDurationPattern is the pattern of the durations in Flux's CRDs.
const fluxDurationPattern = `^([0-9]+(\.[0-9]+)?(ms|s|m|h))+$`

// needsDuration reports whether a field holds a duration, and the value is not one. The API server
// would quote a pattern, ask for a string, or give the message of a rule that it could not
// evaluate, and none of those says how to write a duration.
func (t *teller) needsDuration(path string, value any) bool {
	s := schemaAt(t.kind.structural, path)
	if s == nil || s.Type != "string" || value == nil {
		return false
	}

	byPattern := s.ValueValidation != nil && s.ValueValidation.Pattern == fluxDurationPattern
	byRule := slices.ContainsFunc(s.XValidations, func(r apiextensionsv1.ValidationRule) bool {
		return strings.HasPrefix(r.Rule, "duration(self)")
	})
	if !byPattern && !byRule {
		return false
	}

	text, _ := value.(string)
	_, err := time.ParseDuration(text)
	return err != nil
}
