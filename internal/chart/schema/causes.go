package schema

import (
	"slices"
	"strings"

	"github.com/santhosh-tekuri/jsonschema/v6"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// This file names the keys that make a rule fail, where the validator only names the rule.

// conflict explains a map that matches two forms of a oneOf, by the keys that only one of the two forms asks for.
// It returns nil if no keys tell the forms apart, as for two ranges of numbers.
func (x *explainer) conflict(e *jsonschema.ValidationError, matched []int) []violation {
	s := x.site(e)
	forms := list(s.arg)
	if len(matched) < 2 || matched[1] >= len(forms) {
		return nil
	}

	url, _, _ := strings.Cut(e.SchemaURL, "#")
	doc := x.compiled.documents[url]
	first, second := forms[matched[0]], forms[matched[1]]
	found := violation{at: s.at, where: s.where}

	ofFirst, ofSecond := withoutShared(requiredKeys(doc, first, s.value), requiredKeys(doc, second, s.value))
	if len(ofFirst) > 0 && len(ofSecond) > 0 {
		found.words = "must not have " + joinPaths(ofFirst) + " together with " + joinPaths(ofSecond)
		found.rivals = [][]values.Path{ofFirst, ofSecond}
		return []violation{found}
	}

	ofFirst, ofSecond = withoutShared(testedKeys(doc, first, s.value), testedKeys(doc, second, s.value))
	if len(ofFirst) > 0 && len(ofSecond) > 0 {
		found.words = "must match only one of the allowed forms, but matches one by " + joinPaths(ofFirst) +
			", and another by " + joinPaths(ofSecond)
		return []violation{found}
	}

	return nil
}

// conditionKeys returns the keys that are tested by each "if" whose "then" or "else" contains a failed rule.
func (x *explainer) conditionKeys(e *jsonschema.ValidationError) []values.Path {
	url, fragment, _ := strings.Cut(e.SchemaURL, "#")
	doc := x.compiled.documents[url]
	place := pointer(fragment)

	var keys []values.Path
	for i, keyword := range place {
		if keyword != "then" && keyword != "else" {
			continue
		}

		depth := len(e.InstanceLocation) - countDescents(place[i:])
		if depth < 0 {
			continue
		}

		at := e.InstanceLocation[:depth]
		condition := values.At(doc, join(place[:i], "if")...)
		value := values.At(x.given, at...)
		for _, key := range testedKeys(doc, condition, value) {
			keys = append(keys, join(at, key...))
		}
	}
	return keys
}

// countDescents counts how many levels of the values a place in a schema goes down: 2 for properties/hosts/items.
func countDescents(place []string) int {
	levels := 0
	for i := 0; i < len(place); i++ {
		switch place[i] {
		case "properties", "patternProperties":
			levels++
			i++ // The name of a property can look like a keyword.
		case "items", "prefixItems", "additionalItems", "unevaluatedItems", "contains",
			"additionalProperties", "unevaluatedProperties":
			levels++
		}
	}
	return levels
}

// requiredKeys returns the keys of a value that a schema requires.
func requiredKeys(doc, schema, value any) []values.Path {
	var keys []values.Path
	for _, part := range inPlace(doc, schema) {
		for _, name := range texts(part["required"]) {
			if _, isSet := values.Lookup(value, values.Path{name}); isSet {
				keys = append(keys, values.Path{name})
			}
		}
	}
	return uniquePaths(keys)
}

// testedKeys returns the innermost keys that a schema looks at in a value, such as tls.enabled. They need not be set.
func testedKeys(doc, schema, value any) []values.Path {
	entries, isMap := value.(map[string]any)
	if !isMap {
		return nil
	}

	parts := inPlace(doc, schema)
	for _, part := range slices.Clone(parts) {
		parts = append(parts, inPlace(doc, part["not"])...)
	}

	rulesByKey := map[string][]any{}
	for _, part := range parts {
		properties, _ := part["properties"].(map[string]any)
		for _, name := range slices.Concat(sortedKeys(properties), texts(part["required"])) {
			rulesByKey[name] = append(rulesByKey[name], properties[name])
		}
	}

	var keys []values.Path
	for _, name := range sortedKeys(rulesByKey) {
		below := testedKeys(doc, map[string]any{"allOf": rulesByKey[name]}, entries[name])
		if len(below) == 0 {
			keys = append(keys, values.Path{name})
		}
		for _, key := range below {
			keys = append(keys, join([]string{name}, key...))
		}
	}
	return keys
}

// conditionNote names the settings that make a conditional rule apply. It shows no value, which may be secret.
func (r *reporter) conditionNote(f violation, chartAt []string) string {
	var settings []values.Path
	for _, key := range uniquePaths(f.conditions) {
		if !slices.Equal(key, f.at) {
			path, _ := r.path(violation{at: key}, chartAt)
			settings = append(settings, path)
		}
	}

	if len(settings) == 0 {
		return ""
	}
	return "this rule depends on " + joinPaths(settings)
}

// conflictFixes says how to keep either of two rival groups of keys in a map. A group that the user did not write is
// not offered.
func (r *reporter) conflictFixes(parent values.Path, rivals [][]values.Path) []finding.Fix {
	isWritten := func(key values.Path) bool {
		_, found := r.effective.Lookup(join(parent, key...))
		return found
	}

	var fixes []finding.Fix
	for i, kept := range rivals {
		if !slices.ContainsFunc(kept, isWritten) {
			continue
		}

		var edits []string
		for _, key := range rivals[1-i] {
			edits = append(edits, r.adviseRemoval(join(parent, key...)))
		}
		fixes = append(fixes, finding.Fix{When: "to use " + joinPaths(kept), Do: strings.Join(edits, " and ")})
	}
	return fixes
}

// adviseRemoval says how to get rid of a key. Only a null removes a default, and Helm keeps any other null as a value.
func (r *reporter) adviseRemoval(path values.Path) string {
	_, isWritten := r.effective.Lookup(path)
	_, hasDefault := values.Lookup(r.plan.defaults(), path)
	if isWritten && !hasDefault {
		return "remove " + path.String()
	}
	return "set " + path.String() + " to null"
}

// withoutShared returns both lists without the paths that they have in common.
func withoutShared(a, b []values.Path) (onlyA, onlyB []values.Path) {
	isShared := func(path values.Path) bool {
		isSame := func(other values.Path) bool { return slices.Equal(path, other) }
		return slices.ContainsFunc(a, isSame) && slices.ContainsFunc(b, isSame)
	}
	return slices.DeleteFunc(slices.Clone(a), isShared), slices.DeleteFunc(slices.Clone(b), isShared)
}

func uniquePaths(paths []values.Path) []values.Path {
	sorted := slices.SortedFunc(slices.Values(paths), slices.Compare[values.Path])
	return slices.CompactFunc(sorted, slices.Equal[values.Path])
}

func joinPaths(paths []values.Path) string {
	var names []string
	for _, path := range paths[:min(len(paths), listed)] {
		names = append(names, path.String())
	}
	if len(paths) > listed {
		names = append(names, "others")
	}
	return strings.Join(names, " and ")
}
