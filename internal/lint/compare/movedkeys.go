package compare

import (
	"reflect"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// The points that a new key of a chart scores as the replacement of an old key.
const (
	pointsPerTrailingKey = 2
	pointsForSameDefault = 1
	pointsForSameParent  = 1

	// minReplacementScore rules out a key that has only the same default, or only the same parent.
	minReplacementScore = 2
)

// defaultsChange has the default values of a Helm chart before and after an upgrade. It tells which keys the new chart
// has removed, and which keys probably replace them.
type defaultsChange struct {
	before values.Effective
	after  values.Effective
}

// removesKey reports whether the old defaults declare a key along the path that the new defaults do not declare.
func (c defaultsChange) removesKey(path values.Path) bool {
	return declaredDepth(c.after, path) < declaredDepth(c.before, path)
}

// declaredDepth returns how many leading keys of a path the defaults have. For resources.limits.cpu and the default
// "resources: {}", that is 1.
func declaredDepth(defaults values.Effective, path values.Path) int {
	for depth := len(path); depth > 0; depth-- {
		if _, found := defaults.Lookup(path[:depth]); found {
			return depth
		}
	}

	return 0
}

// guessNewKey returns the added key that most likely replaces a path, or nil. The replacement ends in the same keys, as
// server.persistence.enabled does for persistence.enabled, or is a sibling with the same default.
func (c defaultsChange) guessNewKey(path values.Path) values.Path {
	// Search for the part of the path that the old chart declares. The user's keys below it move along.
	declared := path
	if depth := declaredDepth(c.before, path); depth > 0 {
		declared = path[:depth]
	}
	userKeys := path[len(declared):]
	oldDefault, _ := c.before.Lookup(declared)

	var best values.Path
	bestScore := 0
	for _, candidate := range c.after.Leaves() {
		if _, existed := c.before.Lookup(candidate.Path); existed {
			continue
		}

		score := scoreReplacement(declared, oldDefault, candidate)
		if score < minReplacementScore {
			continue
		}

		if score > bestScore {
			best = slices.Concat(candidate.Path, userKeys)
			bestScore = score
		} else if score == bestScore {
			best = nil // A guess between equal candidates would mislead.
		}
	}

	return best
}

// scoreReplacement rates how closely a default of the new chart resembles an old key with its default.
func scoreReplacement(oldPath values.Path, oldDefault any, candidate values.Leaf) int {
	sharedKeys := countSharedTrailingKeys(oldPath, candidate.Path)
	if sharedKeys == 0 && isCommonDefault(oldDefault) && !areSimilarKeys(lastKey(oldPath), lastKey(candidate.Path)) {
		return 0
	}

	score := sharedKeys * pointsPerTrailingKey
	if reflect.DeepEqual(oldDefault, candidate.Value) {
		score += pointsForSameDefault
	}
	if slices.Equal(parentPath(oldPath), parentPath(candidate.Path)) {
		score += pointsForSameParent
	}

	return score
}

// countSharedTrailingKeys returns how many keys at the end of two paths are equal, ignoring case.
func countSharedTrailingKeys(a, b values.Path) int {
	count := 0
	for len(a) > 0 && len(b) > 0 && strings.EqualFold(lastKey(a), lastKey(b)) {
		count++
		a = parentPath(a)
		b = parentPath(b)
	}

	return count
}

// isCommonDefault reports whether unrelated keys often share a default: an empty value, a boolean, 0 or 1.
func isCommonDefault(value any) bool {
	switch v := value.(type) {
	case map[string]any:
		return len(v) == 0
	case []any:
		return len(v) == 0
	default:
		return slices.Contains([]any{nil, "", false, true, 0.0, 1.0}, value)
	}
}

// areSimilarKeys reports whether one key contains the other, ignoring case and a plural "s".
// For example, replicaCount and replicas are similar.
func areSimilarKeys(a, b string) bool {
	a = strings.TrimSuffix(strings.ToLower(a), "s")
	b = strings.TrimSuffix(strings.ToLower(b), "s")

	return strings.Contains(a, b) || strings.Contains(b, a)
}
