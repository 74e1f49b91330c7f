package schema

import (
	"cmp"
	"encoding/json"
	"path"
	"slices"
	"strings"
	"sync"

	"github.com/santhosh-tekuri/jsonschema/v6"
	"github.com/santhosh-tekuri/jsonschema/v6/kind"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// violation is one violation in plain words, at a path below the values of its chart.
type violation struct {
	at      []string
	words   string // what is expected: «must be a boolean, not a string»
	hint    hint   // what was probably meant, to be put behind the words; nil without one
	found   bool   // whether the value itself helps; it is added only where it may be printed
	missing bool   // the value is not there
	lacking bool   // the value is there and further keys in it could be all it takes
	where   string // the place in the schema
	// unknown says that the key may not be there at all, and unevaluated that it may be there once the rest fits.
	unknown, unevaluated bool
	types                []string
	quotes               quotes // whether the type is wrong for want of quotes, or for having them
	allowed              []any
	forms                [][]violation // what keeps the value from each of several forms
	// conditions are the keys that decide whether the rule applies, as paths in the values of the chart.
	conditions []values.Path
	// rivals are two groups of keys of the value that exclude each other, or nil.
	rivals [][]values.Path
}

// explainer puts the errors of one chart's values into findings.
type explainer struct {
	compiled *compiled
	given    any
	circular bool // whether the schema's references run in a circle
}

// site is the place of an error in the schema.
type site struct {
	keyword string
	arg     any            // what the schema says for the keyword
	schema  map[string]any // the schema the keyword stands in
	where   string
	at      []string
	value   any
}

// explain flattens an error into the violations a person can act on.
func (x *explainer) explain(e *jsonschema.ValidationError) []violation {
	found := x.explainRule(e)
	conditions := x.conditionKeys(e)
	for i := range found {
		found[i].conditions = append(found[i].conditions, conditions...)
	}
	return found
}

// explainRule is explain without the conditions under which the rule applies.
func (x *explainer) explainRule(e *jsonschema.ValidationError) []violation {
	switch k := e.ErrorKind.(type) {
	case *kind.RefCycle:
		x.circular = true
		return nil
	case *kind.Schema, *kind.Group, *kind.Reference, *kind.AllOf:
		var out []violation
		for _, cause := range e.Causes {
			out = append(out, x.explain(cause)...)
		}
		slices.SortStableFunc(out, compareFindings)
		return withoutUnevaluated(out)
	case *kind.AnyOf, *kind.OneOf:
		if len(e.Causes) > 0 {
			return x.alternatives(x.site(e), e.Causes)
		}
		if oneOf, ok := k.(*kind.OneOf); ok {
			if found := x.conflict(e, oneOf.Subschemas); found != nil {
				return found
			}
		}
	case *kind.PropertyNames:
		return x.name(e, k.Property)
	}
	s := x.site(e)
	if _, refused := e.ErrorKind.(*kind.FalseSchema); refused && strings.HasSuffix(s.where, "/unevaluatedProperties") && len(s.at) > 0 {
		return x.unevaluated(e, s)
	}
	return s.findings(e.ErrorKind)
}

// unevaluated explains a key that no part of the schema took. One that a part knows is refused only because that part does not fit.
func (x *explainer) unevaluated(e *jsonschema.ValidationError, s site) []violation {
	url, fragment, _ := strings.Cut(e.SchemaURL, "#")
	place, name := pointer(fragment), s.at[len(s.at)-1]
	around, _ := values.Lookup(x.compiled.documents[url], place[:len(place)-1])
	known := keyRulesOf(inPlace(x.compiled.documents[url], around))
	if known.allows(name) {
		return []violation{{at: s.at, where: s.where, unknown: true, unevaluated: true, words: "is not allowed here"}}
	}
	return []violation{{at: s.at, where: s.where, unknown: true, words: "unknown key", hint: func() (string, string) { return known.hint(name) }}}
}

// withoutUnevaluated drops the keys that are refused only because something else in their map is wrong, where that is told.
func withoutUnevaluated(all []violation) []violation {
	return slices.DeleteFunc(slices.Clone(all), func(f violation) bool {
		return f.unevaluated && slices.ContainsFunc(all, func(other violation) bool {
			above := len(f.at) - 1
			return !other.unevaluated && len(other.at) >= above && slices.Equal(other.at[:above], f.at[:above])
		})
	})
}

func compareFindings(a, b violation) int {
	return cmp.Or(slices.Compare(a.at, b.at), cmp.Compare(a.words, b.words))
}

// name explains what is wrong with the name of a key.
func (x *explainer) name(e *jsonschema.ValidationError, name string) []violation {
	inner := explainer{compiled: x.compiled, given: name}
	var out []violation
	for _, cause := range e.Causes {
		for _, f := range inner.explain(cause) {
			out = append(out, violation{
				at: join(e.InstanceLocation, name), where: f.where, words: "has a name that is not allowed: the name " + f.words,
			})
		}
	}
	x.circular = x.circular || inner.circular
	return out
}

func (x *explainer) site(e *jsonschema.ValidationError) site {
	url, fragment, _ := strings.Cut(e.SchemaURL, "#")
	place := pointer(fragment)
	schema, _ := values.Lookup(x.compiled.documents[url], place)
	s := site{keyword: keywordOf(e.ErrorKind), where: whereIn(url, place), at: e.InstanceLocation}
	s.schema, _ = schema.(map[string]any)
	s.arg = s.schema[s.keyword]
	s.value, _ = values.Lookup(x.given, s.at)
	return s
}

func keywordOf(k jsonschema.ErrorKind) string {
	if _, ok := k.(*kind.Not); ok {
		return "not"
	}
	if path := k.KeywordPath(); len(path) > 0 {
		return path[0]
	}
	return ""
}

// whereIn names a place in the chart's schema or in the one that is built in.
func whereIn(url string, place []string) string {
	if url != schemaURL && path.Base(url) == "_definitions.json" && len(place) > 1 {
		return strings.TrimSpace("Kubernetes definition " + place[1] + " " + printPointer(place[2:]))
	}
	return strings.TrimSpace("values.schema.json " + printPointer(place))
}

// findings puts an error without causes into words.
func (s site) findings(k jsonschema.ErrorKind) []violation {
	f := violation{at: s.at, where: s.where}
	switch k := k.(type) {
	case *kind.Required:
		return s.missing(k.Missing, "is required and not set")
	case *kind.DependentRequired:
		return s.missing(k.Missing, "is required as well when "+k.Prop+" is set")
	case *kind.Dependency:
		return s.missing(k.Missing, "is required as well when "+k.Prop+" is set")
	case *kind.AdditionalProperties:
		return s.unknown(k.Properties)
	case *kind.Type:
		f.types = texts(s.arg)
		f.words, f.quotes = typeWords(f.types, s.value), quotesOf(f.types, s.value)
	case *kind.Enum:
		f.allowed, f.found = k.Want, true
		f.words, f.hint = enumWords(f.allowed), enumHint(f.allowed, s.value)
	case *kind.Const:
		f.allowed, f.found = []any{k.Want}, true
		f.words = "must be " + printJSON(k.Want)
	case *kind.FalseSchema:
		f.words, f.unknown = "is not allowed here", true
	default:
		f.words, f.found = s.boundWords()
		f.lacking = s.keyword == "minProperties"
	}
	return []violation{f}
}

// missing returns one finding for each key that has to be there.
func (s site) missing(names []string, words string) []violation {
	out := make([]violation, 0, len(names))
	for _, name := range names {
		out = append(out, violation{at: join(s.at, name), where: s.where, missing: true, words: words})
	}
	return out
}

// unknown returns one finding for each key that may not be there.
func (s site) unknown(names []string) []violation {
	known := sync.OnceValue(func() keyRules { return keyRulesOf([]map[string]any{s.schema}) })
	out := make([]violation, 0, len(names))
	for _, name := range names {
		out = append(out, violation{
			at: join(s.at, name), where: s.where, unknown: true,
			words: "unknown key", hint: func() (string, string) { return known().hint(name) },
		})
	}
	return out
}

func texts(v any) []string {
	switch v := v.(type) {
	case string:
		return []string{v}
	case []any:
		var out []string
		for _, each := range v {
			if s, ok := each.(string); ok {
				out = append(out, s)
			}
		}
		return out
	}
	return nil
}

func printJSON(v any) string {
	text, err := json.Marshal(v)
	if err != nil {
		return "another value"
	}
	return string(text)
}
