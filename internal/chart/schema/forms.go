package schema

import (
	"fmt"
	"slices"
	"strings"

	"github.com/santhosh-tekuri/jsonschema/v6"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// alternatives reduces «fits none of these forms» to what the person most likely got wrong.
func (x *explainer) alternatives(s site, causes []*jsonschema.ValidationError) []violation {
	var fitting [][]violation // branches for a value of this type
	var types []string
	var allowed []any
	onlyValues := true
	for _, cause := range causes {
		branch := x.explain(cause)
		if len(branch) == 1 && branch[0].types != nil && slices.Equal(branch[0].at, s.at) {
			types = append(types, branch[0].types...)
			continue
		}
		if len(branch) == 1 && branch[0].forms != nil && slices.Equal(branch[0].at, s.at) {
			fitting, onlyValues = append(fitting, branch[0].forms...), false
			continue
		}
		fitting = append(fitting, branch)
		if len(branch) == 1 && branch[0].allowed != nil && slices.Equal(branch[0].at, s.at) {
			allowed = append(allowed, branch[0].allowed...)
		} else {
			onlyValues = false
		}
	}
	f := violation{at: s.at, where: s.where}
	switch {
	case len(fitting) == 0:
		f.types = types
		f.words, f.quotes = typeWords(types, s.value), quotesOf(types, s.value)
	case len(fitting) == 1:
		return fitting[0]
	case onlyValues:
		f.allowed, f.found = allowed, true
		f.words, f.hint = enumWords(allowed), enumHint(allowed, s.value)
	default:
		if common := x.common(fitting); common != nil {
			return common
		}
		if fitting = closest(fitting); len(fitting) == 1 {
			return fitting[0]
		}
		f.words, f.lacking, f.forms = formsWords(s.at, fitting), slices.ContainsFunc(fitting, needsMore), fitting
	}
	return []violation{f}
}

// common returns what every form has against a value: a key that tells the forms apart and has the value of none, or one that is missing
// for all of them.
func (x *explainer) common(forms [][]violation) []violation {
	var out []violation
	for _, first := range forms[0] {
		one := violation{at: first.at, where: first.where, missing: first.missing, words: first.words}
		everywhere := first.missing || first.allowed != nil
		for _, form := range forms {
			i := slices.IndexFunc(form, func(f violation) bool {
				return slices.Equal(f.at, first.at) && f.missing == first.missing && (f.allowed != nil) == (first.allowed != nil)
			})
			if everywhere = everywhere && i >= 0; !everywhere {
				break
			}
			one.allowed = append(one.allowed, form[i].allowed...)
		}
		if !everywhere {
			continue
		}
		if one.allowed != nil {
			value, _ := values.Lookup(x.given, one.at)
			one.found, one.words, one.hint = true, enumWords(one.allowed), enumHint(one.allowed, value)
		}
		out = append(out, one)
	}
	return out
}

// closest returns the forms that a value is nearest to: those whose constants it has, of them those that know all its keys, and of them
// those that miss none.
func closest(forms [][]violation) [][]violation {
	for _, wrong := range []func(violation) bool{
		func(f violation) bool { return f.allowed != nil },
		func(f violation) bool { return f.unknown },
		func(f violation) bool { return f.missing || f.lacking },
	} {
		near := slices.DeleteFunc(slices.Clone(forms), func(form []violation) bool { return slices.ContainsFunc(form, wrong) })
		if len(near) > 0 {
			forms = near
		}
	}
	return forms
}

// needsMore reports whether a form is only kept from fitting by what is not there.
func needsMore(branch []violation) bool {
	return !slices.ContainsFunc(branch, func(f violation) bool { return !f.missing && !f.lacking })
}

// formsWords says what a value must have to take one of several forms, or, where it is not as simple, names up to three of them by what
// keeps the value from each.
func formsWords(at []string, forms [][]violation) string {
	var keys, others []string
	onlyMissing, onlyUnknown := true, true
	for _, form := range forms {
		if len(form) == 0 { // A definition that refers to itself says nothing.
			continue
		}
		var names []string
		for _, f := range form {
			names = append(names, values.Path(f.at[min(len(at), len(f.at)):]).String())
			onlyMissing, onlyUnknown = onlyMissing && f.missing, onlyUnknown && f.unknown
		}
		if key := strings.Join(names, " and "); !slices.Contains(keys, key) {
			keys = append(keys, key)
		}
		if words := strings.TrimSpace(names[0] + " " + form[0].words); !slices.Contains(others, words) {
			others = append(others, words)
		}
	}
	switch {
	case len(others) == 0:
		return "matches none of the allowed forms"
	case onlyMissing:
		if slices.ContainsFunc(keys, func(key string) bool { return strings.Contains(key, " and ") }) {
			return "must have " + strings.Join(keys, ", or ")
		}
		return "must have " + or(keys)
	case onlyUnknown && len(keys) > 1:
		return "must not have " + strings.Join(keys, " together with ")
	}
	const shown = 3
	more := ""
	if len(others) > shown {
		more = fmt.Sprintf("; and %d more", len(others)-shown)
		others = others[:shown]
	}
	return "matches none of the allowed forms: " + strings.Join(others, "; or ") + more
}
