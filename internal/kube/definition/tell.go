package definition

import (
	"encoding/json"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"
	"unicode/utf8"

	"k8s.io/apimachinery/pkg/util/validation/field"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// nameField is where every rule about metadata points: a definition can constrain nothing of it but the name.
const nameField = "metadata.name"

// masked stands for what a message must not show, as everywhere in the product.
const masked = "[masked]"

// foundMark opens the part of a message that shows what was found.
const foundMark = " (found "

// teller turns the errors of the API server's libraries into faults a person can act on.
type teller struct {
	kind *kind
	// written is the object as the person wrote it, stored the one before; stored is nil without one.
	written, stored map[string]any
	// stopped says that a fault was found before the schema was looked at; update that the change itself is judged.
	stopped, update bool
	// values keeps what stands at a field, and entries labels and annotations by their values: an object can have as many
	// faults as values, all of them at one list.
	values  map[string]fieldValue
	entries map[string]map[string][]string
}

// structural tells the errors of types, bounds and required fields.
func (t *teller) structural(errs field.ErrorList) []finding.Fault {
	faults := make([]finding.Fault, 0, len(errs))
	wrongType := mistyped(errs)
	for _, e := range errs {
		if path, format, ok := outOfRange(e.Detail); ok {
			found := t.valueAt(path)
			faults = append(faults, found.outOfFormat(path, format))
			continue
		}
		name := fieldOf(e)
		if wrongType[name] && e.Type != field.ErrorTypeTypeInvalid {
			continue
		}
		found := t.valueAt(name)
		rule, quote := t.sentence(e, name, found.value, found.present)
		f := quoting(found.fault(finding.FieldInvalid, name, rule), quote)
		f.Expected = t.expectation(e, name)
		isMissing := e.Type == field.ErrorTypeRequired && !found.present
		if isMissing {
			f.Value = finding.Absent
		}
		needsMap := e.Type == field.ErrorTypeTypeInvalid && t.typeAt(name) == "object"
		if isMissing || needsMap {
			f = f.Advise(t.adviseShape(name))
		}
		faults = append(faults, f)
	}
	return faults
}

// mistyped returns the fields whose value is of the wrong type or no number of its format. What their bounds and their
// lists of words say of such a value is the same mistake once more.
func mistyped(errs field.ErrorList) map[string]bool {
	out := make(map[string]bool)
	for _, e := range errs {
		if path, _, ok := outOfRange(e.Detail); ok {
			out[path] = true
		} else if e.Type == field.ErrorTypeTypeInvalid {
			out[fieldOf(e)] = true
		}
	}
	return out
}

// outOfRange reads the one error the libraries report at the root with the path in its text: a number its format cannot
// hold.
func outOfRange(detail string) (path, format string, ok bool) {
	rest, ok := strings.CutPrefix(detail, "Checked value must be of type ")
	if !ok {
		return "", "", false
	}
	format, path, ok = strings.Cut(rest, " in ")
	return path, format, ok
}

func tooLarge(format string) string {
	switch {
	case strings.HasSuffix(format, "int32"):
		return "must be a whole number between -2147483648 and 2147483647"
	case strings.HasPrefix(format, "integer"):
		return "must be a whole number of at most 18 digits"
	}
	return "must be a smaller number"
}

// rules tells the errors of the CEL rules. After a structural fault a rule that could not run is left out: the fault
// that stopped it is already told.
func (t *teller) rules(errs field.ErrorList, afterFault bool) []finding.Fault {
	faults := make([]finding.Fault, 0, len(errs))
	for _, e := range errs {
		if (afterFault || t.stopped) && evaluationTrouble(e) {
			continue
		}
		name := fieldOf(e)
		if name == "metadata" {
			name = nameField
		}
		found := t.valueAt(name)
		text := e.Detail
		if _, rule, ok := strings.Cut(text, " evaluating rule: "); ok {
			text = "this rule cannot be evaluated: " + rule
			if t.needsDuration(name, found.value) {
				text = mustBeDuration
			}
		}
		f := found.fault(finding.RuleViolated, name, text)
		before, stood := values.LookupField(t.stored, name)
		switch {
		case t.update && stood && found.present && values.IsScalar(before) && digest(before) != found.digest:
			f = quoting(f, fmt.Sprintf(foundMark+"%s, before %s)", t.printable(name, found.value), t.printable(name, before)))
		case found.present:
			f = quoting(f, t.found(name, found.value))
		}
		if rule, _, quotes := strings.Cut(text, foundMark); quotes { // The CRD's own message quotes a value.
			f.Rule = rule
		}
		if e.Type == field.ErrorTypeRequired && !found.present {
			f.Value = finding.Absent
		}
		faults = append(faults, f)
	}
	return faults
}

// sentence says what is expected and what was found.
func (t *teller) sentence(e *field.Error, name string, value any, present bool) (rule, quote string) {
	if t.needsDuration(name, value) {
		return mustBeDuration, t.found(name, value)
	}
	switch e.Type {
	case field.ErrorTypeRequired:
		if e.Detail != "" {
			return e.Detail, ""
		}
		return "is required and missing", ""
	case field.ErrorTypeTypeInvalid:
		if _, isText := value.(string); isText && t.typeAt(name) == "string" {
			return notInFormat(t.formatAt(name)), ""
		}
		return notA(t.typeAt(name), value), ""
	case field.ErrorTypeNotSupported:
		return "must be " + t.allowedAt(name), t.found(name, value)
	case field.ErrorTypeTooLong:
		return tooLong(e, value), ""
	case field.ErrorTypeTooMany:
		return "must have " + strings.TrimPrefix(e.Detail, "must have "), count(value)
	case field.ErrorTypeDuplicate:
		return "is a duplicate", t.found(name, e.BadValue)
	case field.ErrorTypeInvalid, field.ErrorTypeForbidden, field.ErrorTypeNotFound, field.ErrorTypeInternal,
		field.ErrorTypeTooFew, field.ErrorTypeTooShort:
	}
	if present {
		quote = t.found(name, value)
	}
	return plainDetail(e.Detail), quote
}

func tooLong(e *field.Error, value any) string {
	limit := strings.TrimPrefix(e.Detail, "may not be more than ")
	limit = strings.NewReplacer(" bytes", " characters", "may not be longer than ", "").Replace(limit)
	text, _ := value.(string)
	return fmt.Sprintf("must have at most %s, not %d", limit, utf8.RuneCountInString(text))
}

func count(value any) string {
	switch v := value.(type) {
	case []any:
		return fmt.Sprintf(" (found %d)", len(v))
	case map[string]any:
		return fmt.Sprintf(" (found %d)", len(v))
	}
	return ""
}

// notA says that a value is of another type than the definition wants.
func notA(want string, value any) string {
	text := "must be " + typeWord(want) + ", not " + kindWord(value)
	if want != "string" {
		return text
	}
	switch value := value.(type) {
	case bool, int64, float64, int, json.Number:
		return text + ": write it in quotes"
	case map[string]any:
		hasValues := slices.ContainsFunc(slices.Collect(maps.Values(value)), func(v any) bool { return v != nil })
		if len(value) > 0 && !hasValues { // YAML reads {a,b} as a map.
			return text + ": write it in quotes"
		}
	}
	return text
}

// notInFormat says that a string does not have the format that the definition wants.
func notInFormat(format string) string {
	if format == "byte" {
		return "must be base64, not plain text"
	}
	return "must be a string in the format " + format + ", not other text"
}

func typeWord(want string) string {
	switch want {
	case "string":
		return "a string"
	case "integer":
		return "a whole number"
	case "number":
		return "a number"
	case "boolean":
		return "true or false"
	case "array":
		return "a list"
	case "object":
		return "a map of fields"
	}
	return "of another type"
}

func kindWord(value any) string {
	switch v := value.(type) {
	case nil:
		return "null"
	case string:
		return "a string"
	case bool:
		return "true or false"
	case []any:
		return "a list"
	case map[string]any:
		return "a map of fields"
	case float64:
		if v == math.Trunc(v) {
			return "a whole number"
		}
		return "a number with a fraction"
	}
	return "a whole number"
}

// fieldOf returns the path of an error; an error of the object as a whole has none.
func fieldOf(e *field.Error) string {
	if e.Field == "<nil>" {
		return ""
	}
	return strings.TrimPrefix(e.Field, ".")
}

// found prints a scalar behind a sentence. Maps and lists would only hide it, and an empty or masked text says nothing.
func found(name string, value any) string { return foundText(name, value, printable) }

func (t *teller) found(name string, value any) string { return foundText(name, value, t.printable) }

func foundText(name string, value any, printable func(string, any) string) string {
	if !values.IsScalar(value) || value == "" {
		return ""
	}
	text := printable(name, value)
	if text == masked {
		return ""
	}
	return foundMark + text + ")"
}

// printable shows the numbers and the words of a list of words that the definition itself declares whatever they stand
// under: below spec.secrets of a GitLabSecrets every key looks like a secret, and these never are one.
func (t *teller) printable(name string, value any) string {
	if s := schemaAt(t.kind.structural, name); s != nil {
		if _, text := value.(string); s.Type == "integer" && !text || s.ValueValidation != nil && len(s.ValueValidation.Enum) > 0 {
			return values.Masked(nil, value)
		}
	}
	return printable(name, value)
}

// fault makes an error at a field; value is kept as a digest only.
func fault(code finding.Code, name, text string, value any) finding.Fault {
	return finding.Fault{Severity: finding.Error, Code: code, Field: name, Message: text, Value: digest(value)}
}

func digest(value any) string {
	data, err := json.Marshal(value)
	if err != nil {
		return ""
	}
	return finding.Digest(string(data))
}
