package applicationset

import (
	"maps"
	"regexp"
	"slices"
	"strings"
)

// qualifierPrefix introduces the qualifier in a mark. ⟦server for north⟧ is the unknown server of the Application
// in which another mark got the value "north".
const qualifierPrefix = " for "

// qualifierPattern matches a qualifier and the end of its mark.
var qualifierPattern = regexp.MustCompile(qualifierPrefix + "[^" + markEnd + "]*" + markEnd)

// Bind returns a copy of an Application in which the wildcard's marks have the values that match the name.
// With the wildcard "clusters/⟦name⟧" and the name "clusters/north", every ⟦name⟧ becomes "north".
//
// The marks that remain in the Application's name get a qualifier, so that different names give different
// Applications. The result is nil if the name does not match.
func (w Wildcard) Bind(application map[string]any, name string) map[string]any {
	return w.bind(application, name, nameFields)
}

// BindToOwnCluster is like Bind, but also qualifies the destination, so that each result deploys to a cluster of
// its own.
func (w Wildcard) BindToOwnCluster(application map[string]any, name string) map[string]any {
	return w.bind(application, name, nameAndDestinationFields)
}

func (w Wildcard) bind(application map[string]any, name string, fieldsToQualify fieldFinder) map[string]any {
	captured, matches := w.capture(name)
	if !matches {
		return nil
	}

	assigned := markValues{marks: markPattern.FindAllString(w.text, -1), values: captured}
	return assigned.apply(application, fieldsToQualify)
}

// Unqualified removes the qualifiers that Bind has added: ⟦server for north⟧ becomes ⟦server⟧.
func Unqualified(text string) string { return qualifierPattern.ReplaceAllLiteralString(text, markEnd) }

// markValues assigns values[i] to marks[i]. A mark occurs twice if the text that it comes from repeats it.
type markValues struct {
	marks  []string
	values []string
}

// apply returns a copy of the Application with the values filled in, or nil if one mark has two different values.
func (m markValues) apply(application map[string]any, fieldsToQualify fieldFinder) map[string]any {
	var replacements []string
	for i, mark := range m.marks {
		value := m.values[i]
		if firstValue := m.values[slices.Index(m.marks, mark)]; value != firstValue {
			return nil
		}

		// A mark in a comment stands for omitted lines. Replacing it with itself keeps it.
		omittedLines := yamlCommentStart + mark
		replacements = append(replacements, omittedLines, omittedLines, mark, value)
		for _, qualified := range qualifiedForms(application, mark) {
			replacements = append(replacements, qualified, value)
		}
	}
	bound := table(replaceInStrings(application, strings.NewReplacer(replacements...)))

	qualifier := qualifierPrefix + strings.Join(slices.Compact(m.values), " ")
	for _, field := range fieldsToQualify(bound) {
		if value := field.value(); HasMark(value) {
			field.parent[field.key] = strings.ReplaceAll(value, markEnd, qualifier+markEnd)
		}
	}
	return bound
}

// replacer only replaces each mark with its value.
func (m markValues) replacer() *strings.Replacer {
	replacements := make([]string, 0, 2*len(m.marks))
	for i, mark := range m.marks {
		replacements = append(replacements, mark, m.values[i])
	}
	return strings.NewReplacer(replacements...)
}

// qualifiedForms returns the qualified versions of a mark that earlier calls of Bind have left in an Application.
func qualifiedForms(application map[string]any, mark string) []string {
	forms := map[string]bool{}
	for _, field := range nameAndDestinationFields(application) {
		for _, candidate := range markPattern.FindAllString(field.value(), -1) {
			if candidate != mark && Unqualified(candidate) == mark {
				forms[candidate] = true
			}
		}
	}
	return slices.Sorted(maps.Keys(forms))
}

// stringField refers to a field of an Application, so that it can be overwritten.
type stringField struct {
	parent map[string]any
	key    string
}

func (f stringField) value() string { return text(f.parent[f.key]) }

// fieldFinder returns the fields that distinguish an Application from the others of its ApplicationSet.
type fieldFinder func(application map[string]any) []stringField

func nameFields(application map[string]any) []stringField {
	return []stringField{{parent: table(application["metadata"]), key: "name"}}
}

func nameAndDestinationFields(application map[string]any) []stringField {
	destination := table(table(application["spec"])["destination"])
	return append(nameFields(application),
		stringField{parent: destination, key: "name"},
		stringField{parent: destination, key: "server"},
	)
}
