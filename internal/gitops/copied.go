package gitops

import (
	"fmt"
	"path"
	"slices"
	"strconv"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// A candidate value scores one point for each trailing key that it shares with the rendered field, plus these bonuses.
const (
	// sameContentBonus is for a value that equals the rendered value.
	sameContentBonus = 10_000
	// ownSectionBonus is for a value in the resource's own section of the values.
	ownSectionBonus = 1_000
	// wholePathBonus is for any other value whose whole path matches the end of the field's path.
	wholePathBonus = ownSectionBonus / 2
)

const (
	// minSharedKeys is the number of trailing keys that must match if the content differs.
	minSharedKeys = 2
	// maxKeysBelowSection limits the keys between a resource's section and the shared keys. Charts copy maps such as
	// helm.values from the section, and the same key at a deeper level is a different value.
	maxKeysBelowSection = 2
	// noSection is the section depth of a value outside the resource's section.
	noSection = -1
)

// sourceOf guesses the Helm value from which a chart copied a field of a rendered resource, so that a finding can point
// to a line that the user wrote. For example, "spec.path: charts/a" in the resource "a" is traced to chartPath in
//
//	apps:
//	  - {name: a, chartPath: charts/a}
//
// The result is empty if no value fits, or if several fit equally well.
func (r Release) sourceOf(resource *unstructured.Unstructured, field string, effective values.Effective) values.Origin {
	search := copySearch{resourceName: resource.GetName(), fieldKeys: splitFieldPath(field)}
	search.fieldValue, _ = values.LookupField(resource.Object, field)
	search.visit(effective.Values(), nil, noSection)

	defaults := r.written().defaults
	if defaults == nil {
		return search.originIn(effective)
	}

	// A default of the chart wins only if it fits better than every value of the release.
	defaultsSearch := search
	defaultsSearch.visit(defaults, nil, noSection)
	if defaultsSearch.bestScore <= search.bestScore {
		return search.originIn(effective)
	}

	file := r.Chart.label(path.Join(r.Chart.Path, "values.yaml"))
	layer := values.ReferenceTree(r.Fields.Chart, file, notSensitive, defaults)
	return defaultsSearch.originIn(values.Merge(layer))
}

// copySearch looks for the Helm value that most resembles one field of a rendered resource.
type copySearch struct {
	resourceName string
	fieldKeys    []string
	fieldValue   any

	bestScore int
	// bestPath is the path of the value with bestScore. It is nil if several values have that score.
	bestPath values.Path
}

// visit scores a value and all values below it. sectionDepth is the depth of the enclosing section of the resource:
// the nearest map whose key or "name" field is the resource's name.
func (s *copySearch) visit(value any, valuePath values.Path, sectionDepth int) {
	score := s.score(value, valuePath, sectionDepth)
	if score > s.bestScore {
		s.bestScore = score
		s.bestPath = slices.Clone(valuePath)
	} else if score == s.bestScore {
		s.bestPath = nil
	}

	switch container := value.(type) {
	case map[string]any:
		isKeyedByName := len(valuePath) > 0 && valuePath[len(valuePath)-1] == s.resourceName
		if isKeyedByName || container["name"] == s.resourceName {
			sectionDepth = len(valuePath)
		}
		for key, child := range container {
			s.visit(child, append(valuePath, key), sectionDepth)
		}
	case []any:
		for i, child := range container {
			s.visit(child, append(valuePath, strconv.Itoa(i)), sectionDepth)
		}
	}
}

// score rates how likely the field was copied from a value. Zero rules the value out.
func (s *copySearch) score(value any, valuePath values.Path, sectionDepth int) int {
	sharedKeys := commonSuffixLength(valuePath, s.fieldKeys)
	otherKeys := len(valuePath) - sharedKeys
	inOwnSection := sectionDepth != noSection && otherKeys-sectionDepth <= maxKeysBelowSection

	equalUnderSameKey := sharedKeys > 0 && fmt.Sprint(value) == fmt.Sprint(s.fieldValue)

	// In the resource's own section the key may differ, as chartPath differs from spec.path.
	text, _ := value.(string)
	isDistinctive := text != "" && text != s.resourceName
	equalInOwnSection := inOwnSection && isDistinctive && s.fieldValue == text

	hasSameContent := equalUnderSameKey || equalInOwnSection
	if !hasSameContent && sharedKeys < minSharedKeys {
		return 0
	}

	score := sharedKeys
	if hasSameContent {
		score += sameContentBonus
	}
	if inOwnSection {
		score += ownSectionBonus
	} else if otherKeys == 0 {
		score += wholePathBonus
	}

	return score
}

// originIn returns the place where the best value was written, or an empty origin if there is no single best value.
func (s *copySearch) originIn(effective values.Effective) values.Origin {
	if s.bestPath == nil {
		return values.Origin{}
	}
	return effective.Origin(s.bestPath)
}

func commonSuffixLength(a, b []string) int {
	length := 0
	for length < min(len(a), len(b)) && a[len(a)-1-length] == b[len(b)-1-length] {
		length++
	}
	return length
}

// splitFieldPath splits a field such as spec.sources[0].path into spec, sources, 0 and path.
func splitFieldPath(field string) []string {
	return strings.FieldsFunc(field, func(c rune) bool { return strings.ContainsRune(`.[]"`, c) })
}
