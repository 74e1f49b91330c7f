package binding

import (
	"fmt"
	"reflect"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// This file finds the chart value that moves GitLab's data, so that a finding can point at the line to revert.
// For example, it traces a change of the database from db:5432 to db:5433 back to global.psql.port.

// Values returns the dotted paths of the chart values that decide where this kind of data is, the most specific path
// first. A "*" stands for any key, as in global.appConfig.*.bucket.
func (k Kind) Values() []string {
	return rules()[k].valuePaths
}

// ExemptingValues returns the dotted paths of the chart values that can make a move of this kind of data harmless.
func (k Kind) ExemptingValues() []string {
	return rules()[k].exemptingPaths
}

// OverridingValues returns the paths from Values that can cancel the effect of an edited value.
// It returns all paths if the edited value is unknown or matches none of them.
func (k Kind) OverridingValues(edited values.Leaf) []string {
	patterns := k.Values()
	rank := indexOfPattern(patterns, edited.Path)
	if edited.Path == nil || rank < 0 {
		return patterns
	}

	// More specific values override a switch: global.minio.enabled moves no images if registry.storage is set.
	if _, isSwitch := edited.Value.(bool); isSwitch {
		return patterns[:rank]
	}

	// Nothing overrides a value that names a location, such as a bucket.
	return nil
}

// findEditedValues returns the added and changed values, followed by the removed values.
// It leaves out values that are not written in any field.
func findEditedValues(before, after values.Effective) []values.Leaf {
	var edits []values.Leaf
	for _, leaf := range after.Leaves() {
		if oldValue, _ := before.Lookup(leaf.Path); !reflect.DeepEqual(oldValue, leaf.Value) {
			edits = append(edits, leaf)
		}
	}

	for _, leaf := range before.Leaves() {
		if _, kept := after.Lookup(leaf.Path); !kept {
			edits = append(edits, leaf)
		}
	}

	return slices.DeleteFunc(edits, func(leaf values.Leaf) bool { return leaf.Origin.Field == "" })
}

// findCausingEdit guesses which edited value causes a change, without rendering the chart again.
// If no value fits, the result has a nil path and points at c.Field.
func (c Context) findCausingEdit(change Change, edits []values.Leaf) values.Leaf {
	patterns := change.Kind.Values()

	best := values.Leaf{Origin: values.Origin{Field: c.Field}}
	bestScore := 0
	for _, edit := range edits {
		score := c.scoreEdit(edit, change, patterns)
		if score > bestScore || len(edits) == 1 { // A single edit counts as the cause, whatever its path.
			best = edit
			bestScore = score
		}
	}

	return c.withoutHiddenKey(best)
}

// withoutHiddenKey returns an edit whose origin names only the reference to hidden values, and not the key inside them.
func (c Context) withoutHiddenKey(edit values.Leaf) values.Leaf {
	if c.Hidden && edit.Origin.Kind == values.Reference {
		edit.Origin = values.Origin{Field: edit.Origin.In.Reference}
	}
	return edit
}

// scoreEdit rates how likely an edit is to cause a change. An edit scores higher for matching an earlier pattern, and
// higher still if its value appears in the new location. It scores 0 if it matches no pattern.
func (c Context) scoreEdit(edit values.Leaf, change Change, patterns []string) int {
	rank := indexOfPattern(patterns, edit.Path)
	if rank < 0 {
		return 0
	}

	score := 1 + len(patterns) - rank
	if c.Hidden {
		return score // Choosing an edit by its value would reveal the hidden location.
	}

	text := fmt.Sprint(edit.Value)
	newFields := change.To.Fields()
	if text == "" || !strings.Contains(strings.Join(newFields, "\n"), text) {
		return score
	}

	bonus := len(patterns) // This outweighs any difference in rank.
	score += bonus

	// If the old values are unknown, every value counts as edited. Prefer a new port to the unchanged host beside it.
	if slices.Contains(newFields, text) && !slices.Contains(change.From.Fields(), text) {
		score += bonus
	}
	return score
}

// indexOfPattern returns the index of the first pattern that matches a path, or -1.
func indexOfPattern(patterns []string, path values.Path) int {
	return slices.IndexFunc(patterns, func(pattern string) bool { return matchesPattern(path, pattern) })
}

// matchesPattern reports whether a path is at or below a dotted pattern.
// A path above the pattern matches too, since a leaf there is a null or an empty map.
func matchesPattern(path values.Path, pattern string) bool {
	for i, key := range strings.Split(pattern, ".") {
		if i < len(path) && key != "*" && key != path[i] {
			return false
		}
	}
	return true
}
