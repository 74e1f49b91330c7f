package objectcheck

import (
	"cmp"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/definition"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// Problem is one reason for which an object is, or may be, refused.
type Problem struct {
	Severity finding.Severity
	Code     finding.Code
	// Path leads to the field, which may be missing. It is empty for the object as a whole.
	Path values.Path
	// Rule says what is wrong, as a predicate of the field: "must be a list, not a map".
	Rule string
	// Key takes the place of Rule in the Identity, and is never printed. The operator stores the identities of errors,
	// so an error whose Rule is reworded keeps the earlier text here.
	Key string
	// Remedy says what to do. An unknown field has one if it is close to a known one.
	Remedy string
	// Fixes are further ways out, after the Remedy.
	Fixes []finding.Fix
	// Found is the printable value, and Note what else the reader needs. Both may be empty.
	Found, Note string
	// Local says that the value is wrong whatever the other fields are.
	Local bool
	// OfKey says that the last key of Path is wrong, whatever its value is.
	OfKey bool
	// Missing says that the field is absent, or empty and required.
	Missing bool
	// Unchecked is set if the check itself failed.
	Unchecked finding.Cause
	// Lowered, Minor and DependsOnInstall are those of finding.Fault.
	Lowered                 string
	Minor, DependsOnInstall bool
	// Expected is the kind of rule that the value breaks, and Allowed the values of a CRD's enum.
	Expected finding.Expectation
	Allowed  []string
	// Suggestion is the known field that an unknown one resembles.
	Suggestion string
}

// DroppedByServer is the Note of an unknown field that does not keep its object from being applied.
const DroppedByServer = "the API server drops it"

// Message says what is wrong, without the subject, the note and the fixes.
func (p Problem) Message() string {
	text := p.Rule
	if p.Found != "" {
		text += " (found " + p.Found + ")"
	}
	return text
}

// Warn is finding.Fault.Lower for a problem. The reason takes the place of the Note, unless the Rule gives it.
func (p Problem) Warn(reason string) Problem {
	if p.Severity != finding.Error {
		return p
	}
	f := finding.Fault{Message: p.Rule}.Lower(finding.Because(reason))
	p.Severity = f.Severity
	p.Lowered = f.Lowered
	p.DependsOnInstall = false
	if len(f.Notes) > 0 {
		p.Note = reason
	}
	return p
}

// Identity is the same for one problem in two renders. List positions, the remedy and the object's
// name, often a hash, are no part of it.
func (p Problem) Identity(u *unstructured.Unstructured) string {
	value, depth := values.Nearest(u.Object, p.Path)
	if depth < len(p.Path) || !values.IsScalar(value) || value == u.GetName() {
		value = nil
	}
	keys := slices.DeleteFunc(slices.Clone(p.Path), func(key string) bool {
		return strings.Trim(key, "0123456789") == ""
	})
	return values.Digest(map[string]any{
		"kind":  u.GetKind(),
		"field": keys.String(),
		"rule":  cmp.Or(p.Key, p.Rule),
		"value": value,
	})
}

// Fault returns the finding at the field of the object itself.
func (p Problem) Fault(u *unstructured.Unstructured) finding.Fault {
	f := finding.Fault{
		Severity:         p.Severity,
		Code:             p.Code,
		Field:            p.Path.String(),
		Message:          p.Message(),
		Remedy:           p.Remedy,
		Value:            p.Identity(u),
		Unchecked:        p.Unchecked,
		Lowered:          p.Lowered,
		Minor:            p.Minor,
		DependsOnInstall: p.DependsOnInstall,
	}
	return f.WithNote(p.Note).WithFix(p.Fixes...)
}

func unchecked(cause finding.Cause, detail string) Problem {
	return Problem{
		Severity:  finding.Warning,
		Code:      finding.CheckFailed,
		Rule:      "was not validated: " + detail,
		Unchecked: cause,
	}
}

// violated turns a validation error into a problem.
func violated(u *unstructured.Unstructured, e *field.Error) Problem {
	p := Problem{
		Code: finding.FieldInvalid,
		Path: narrow(u.Object, resolve(u.Object, e.Field), e.BadValue, e.Detail),
		Rule: definition.Explain(e.Detail),
	}
	if e.BadValue == any(u.GetName()) && u.GetKind() == "Job" && strings.Contains(e.Field, "labels") {
		p.Path = values.Path{"metadata", "name"} // The server copies it into a label.
	}
	if e.Type == field.ErrorTypeNotSupported && strings.HasSuffix(e.Field, "trategy") {
		p.Path = append(p.Path, "type") // Workloads report an unknown type at the strategy.
	}

	_, depth := values.Nearest(u.Object, p.Path)
	p.Missing, p.Found = depth < len(p.Path) || e.Type == field.ErrorTypeRequired, printable(u, p.Path)
	p.Expected = expectationOf(e)
	verdict := "is invalid"
	switch e.Type {
	case field.ErrorTypeInternal:
		return unchecked("validation failed", "Kubernetes' validation fails on it")
	case field.ErrorTypeRequired:
		verdict = "is required"
	case field.ErrorTypeForbidden:
		verdict = "is forbidden"
	case field.ErrorTypeDuplicate:
		verdict = "is a duplicate"
	case field.ErrorTypeNotFound:
		verdict = "names something that the object does not define"
	case field.ErrorTypeNotSupported:
		p.Rule = strings.Replace(e.Detail, "supported values:", "must be one of", 1)
		p.Local = true
	case field.ErrorTypeTooLong,
		field.ErrorTypeTooMany,
		field.ErrorTypeTooFew,
		field.ErrorTypeTooShort,
		field.ErrorTypeTypeInvalid,
		field.ErrorTypeInvalid:
		p.Local = containsAny(e.Detail, "regex used", "must be between", "more than", "equal to 0")
	}

	if first, _, _ := strings.Cut(p.Rule, " "); !slices.Contains([]string{"must", "may", "cannot"}, first) {
		p.Rule = strings.TrimSuffix(verdict+": "+p.Rule, ": ")
	}
	if len(p.Path) > 0 && e.BadValue == any(p.Path[len(p.Path)-1]) {
		p.Found = ""
		p.OfKey = true
	}

	return p
}

// expectationOf recognizes an enum, which Kubernetes reports with a type of its own or only in words.
func expectationOf(e *field.Error) finding.Expectation {
	listed := e.Type == field.ErrorTypeNotSupported && strings.HasPrefix(e.Detail, "supported values:")
	if listed || strings.HasPrefix(e.Detail, "must be one of") || strings.HasPrefix(e.Detail, "should be one of") {
		return finding.OneOf
	}
	return ""
}

// printable returns a scalar as a message may show it. The content of Secrets and environment variables is never shown.
func printable(u *unstructured.Unstructured, path values.Path) string {
	value, depth := values.Nearest(u.Object, path)
	if depth < len(path) || !values.IsScalar(value) || value == "" || value == nil ||
		slices.Contains([]string{"data", "stringData", "binaryData"}, path[0]) || path[len(path)-1] == "value" {
		return ""
	}
	if text, ok := value.(string); ok {
		value = values.WithoutCredentials(text)
	}
	return strings.TrimPrefix(values.Masked(path, value), "[masked]")
}

func containsAny(text string, parts ...string) bool {
	return slices.ContainsFunc(parts, func(part string) bool { return strings.Contains(text, part) })
}

// ordered returns one problem per field, errors first.
func ordered(problems []Problem) []Problem {
	slices.SortFunc(problems, func(a, b Problem) int {
		return cmp.Or(slices.Compare(a.Path, b.Path), cmp.Compare(a.Severity, b.Severity), cmp.Compare(a.Rule, b.Rule))
	})
	problems = slices.CompactFunc(problems, func(a, b Problem) bool {
		return slices.Equal(a.Path, b.Path) && a.Code == b.Code
	})
	slices.SortStableFunc(problems, func(a, b Problem) int { return cmp.Compare(a.Severity, b.Severity) })
	return problems
}
