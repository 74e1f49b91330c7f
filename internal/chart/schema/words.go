package schema

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// listed is how many names or values a message lists at most.
const listed = 12

// typeWords says which types are expected and which was found.
func typeWords(types []string, value any) string {
	var names []string
	for _, t := range types {
		if name := typeName(t); !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	return "must be " + or(names) + ", not " + shape(value, types)
}

func typeName(t string) string {
	switch t {
	case "object":
		return "a map"
	case "array":
		return "a list"
	case "integer":
		return "a whole number"
	case "null":
		return "null"
	default:
		return "a " + t
	}
}

// shape names what a value is, with its article.
func shape(value any, expected []string) string {
	if v, ok := value.(float64); ok && v != math.Trunc(v) && slices.Contains(expected, "integer") {
		return "a number with a fraction"
	}
	return values.TypeName(value)
}

// quotes says what would give a value the right type.
type quotes int

const (
	noCure quotes = iota
	needless
	missing
)

func quotesOf(types []string, value any) quotes {
	switch v := value.(type) {
	case string:
		if _, err := strconv.ParseBool(v); err == nil && slices.Contains(types, "boolean") {
			return needless
		}
		if _, err := strconv.ParseFloat(v, 64); err == nil && (slices.Contains(types, "integer") || slices.Contains(types, "number")) {
			return needless
		}
	case bool, float64:
		if slices.Contains(types, "string") {
			return missing
		}
	}
	return noCure
}

// hint says what to do at the place that the value comes from.
func (q quotes) hint(origin values.Origin) string {
	switch q {
	case needless:
		return cmp.Or(origin.Typing.FromText, "write it without quotes")
	case missing:
		return cmp.Or(origin.Typing.ToText, "put it in quotes")
	case noCure:
	}
	return ""
}

func enumWords(allowed []any) string {
	var texts []string
	for _, a := range allowed {
		if text := printJSON(a); !slices.Contains(texts, text) {
			texts = append(texts, text)
		}
	}
	if len(texts) == 1 {
		return "must be " + texts[0]
	}
	return "must be one of " + or(texts)
}

// enumHint names the allowed text that a value was probably meant to be.
func enumHint(allowed []any, value any) hint {
	wrong, ok := value.(string)
	if !ok {
		return nil
	}
	return func() (string, string) {
		return "", finding.DidYouMean(finding.Nearest(wrong, texts(allowed)))
	}
}

// or joins names the way a person lists them, the first ones of a long list.
func or(names []string) string {
	if len(names) > listed {
		return strings.Join(names[:listed], ", ") + fmt.Sprintf(" or %d more", len(names)-listed)
	}
	switch len(names) {
	case 0:
		return "something else"
	case 1:
		return names[0]
	}
	return strings.Join(names[:len(names)-1], ", ") + " or " + names[len(names)-1]
}

// boundWords puts the keywords into words that bound a value, and says whether the value helps to understand.
func (s site) boundWords() (string, bool) {
	arg := fmt.Sprint(s.arg)
	switch s.keyword {
	case "pattern":
		return "must match the pattern " + arg, true
	case "format":
		return "must be " + formatName(arg), true
	case "minimum":
		return "must be at least " + arg, true
	case "maximum":
		return "must be at most " + arg, true
	case "exclusiveMinimum":
		return "must be greater than " + s.exclusive("minimum"), true
	case "exclusiveMaximum":
		return "must be less than " + s.exclusive("maximum"), true
	case "multipleOf":
		return "must be a multiple of " + arg, true
	case "minLength":
		if s.value == "" {
			return "must not be empty", false
		}
		return "must have at least " + count(arg, "character"), false
	case "maxLength":
		return "must have at most " + count(arg, "character"), false
	default:
		return s.collectionWords(arg), false
	}
}

func (s site) collectionWords(arg string) string {
	switch s.keyword {
	case "minItems":
		return "must have at least " + count(arg, "entry") + s.size()
	case "maxItems":
		return "must have at most " + count(arg, "entry") + s.size()
	case "additionalItems":
		return "has too many entries"
	case "uniqueItems":
		return "must not have duplicate entries"
	case "contains", "minContains":
		return "has no entry of the form the chart requires"
	case "maxContains":
		return "has too many entries of the same form"
	case "minProperties":
		return "must have at least " + count(arg, "key") + s.size()
	case "maxProperties":
		return "must have at most " + count(arg, "key") + s.size()
	case "oneOf":
		return "must match only one of the allowed forms, but matches several"
	case "not":
		return notWords(s.arg)
	default:
		return "violates the schema's rule " + strconv.Quote(s.keyword)
	}
}

// exclusive reads a bound of draft 4, where the exclusive keyword is a mark on the other one, or of later drafts.
func (s site) exclusive(inclusive string) string {
	if _, mark := s.arg.(bool); mark {
		return fmt.Sprint(s.schema[inclusive])
	}
	return fmt.Sprint(s.arg)
}

func (s site) size() string {
	switch v := s.value.(type) {
	case []any:
		return ", not " + strconv.Itoa(len(v))
	case map[string]any:
		return ", not " + strconv.Itoa(len(v))
	}
	return ""
}

func count(number, noun string) string {
	switch {
	case number == "1":
		return "one " + noun
	case noun == "entry":
		return number + " entries"
	default:
		return number + " " + noun + "s"
	}
}

func notWords(arg any) string {
	schema, _ := arg.(map[string]any)
	switch {
	case len(schema) != 1:
	case schema["required"] != nil:
		return "must not have the key " + strings.Join(texts(schema["required"]), " together with ")
	case schema["const"] != nil:
		return "must not be " + printJSON(schema["const"])
	case schema["enum"] != nil:
		var names []string
		for _, each := range list(schema["enum"]) {
			names = append(names, printJSON(each))
		}
		return "must not be " + or(names)
	case schema["type"] != nil:
		var names []string
		for _, t := range texts(schema["type"]) {
			names = append(names, typeName(t))
		}
		return "must not be " + or(names)
	case schema["pattern"] != nil:
		return "must not match the pattern " + fmt.Sprint(schema["pattern"])
	}
	return "has a form that is not allowed"
}

func formatName(format string) string {
	switch format {
	case "email", "idn-email":
		return "an e-mail address"
	case "hostname", "idn-hostname":
		return "a host name"
	case "ipv4":
		return "an IPv4 address"
	case "ipv6":
		return "an IPv6 address"
	case "uri", "iri":
		return "a URL with a scheme, such as https://"
	case "uri-reference", "iri-reference":
		return "a URL or a path"
	case "date":
		return "a date, such as 2026-01-31"
	case "time":
		return "a time of day with a zone, such as 10:20:30Z"
	case "date-time":
		return "a date and time, such as 2026-01-31T10:20:30Z"
	case "duration":
		return "an ISO 8601 duration, such as PT5M"
	case "regex":
		return "a regular expression"
	case "semver":
		return "a semantic version, such as 1.2.3"
	case "uuid":
		return "a UUID"
	default:
		return "of the format " + format
	}
}
