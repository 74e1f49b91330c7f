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

// sourceOf returns the value that a field of a rendered resource was most likely copied from. It is
// empty if several are equally likely.
func (r Release) sourceOf(u *unstructured.Unstructured, field string, effective values.Effective) values.Origin {
	search := copySearch{resource: u.GetName(), names: fieldNames(field)}
	search.value, _ = values.LookupField(u.Object, field)
	search.visit(effective.Values(), nil, unnamed)
	if tree := r.written().defaults; tree != nil {
		file := path.Join(r.Chart.Path, "values.yaml")
		defaults := search
		defaults.visit(tree, nil, unnamed)
		if defaults.best > search.best {
			search, effective = defaults, values.Merge(
				values.ReferenceTree(r.Fields.Chart, r.Chart.label(file), false, tree),
			)
		}
	}
	if search.found == nil {
		return values.Origin{}
	}

	return effective.Origin(search.found)
}

// copySearch looks for the value that is most like a field of a resource.
type copySearch struct {
	resource string
	names    []string
	value    any

	best  int
	found values.Path
}

const unnamed = -1

// visit scores a value and all below it. Named is the depth of the key or item above it that has
// the name of the resource.
func (s *copySearch) visit(value any, at values.Path, named int) {
	if score := s.score(value, at, named); score > s.best {
		s.best, s.found = score, slices.Clone(at)
	} else if score == s.best {
		s.found = nil
	}

	switch v := value.(type) {
	case map[string]any:
		if v["name"] == s.resource || (len(at) > 0 && at[len(at)-1] == s.resource) {
			named = len(at)
		}
		for key, below := range v {
			s.visit(below, append(at, key), named)
		}
	case []any:
		for i, below := range v {
			s.visit(below, append(at, strconv.Itoa(i)), named)
		}
	}
}

// score ranks by equal content, then by the name of the resource, then by whether all or how many
// of the last keys are the same.
func (s *copySearch) score(value any, at values.Path, named int) int {
	const ofContent, ofName = 10_000, 1_000
	score := 0
	for score < len(at) && score < len(s.names) && at[len(at)-1-score] == s.names[len(s.names)-1-score] {
		score++
	}

	// A chart copies a map such as helm.values. The same key further down is another value.
	own := named != unnamed && len(at)-score-named <= 2
	whole := score == len(at)
	text, _ := value.(string)
	switch {
	case score > 0 && fmt.Sprint(value) == fmt.Sprint(s.value),
		own && text != "" && text != s.resource && s.value == text:
		score += ofContent
	case score < 2:
		return 0
	}

	switch {
	case own:
		return score + ofName
	case whole:
		return score + ofName/2
	}

	return score
}

func fieldNames(field string) []string {
	return strings.FieldsFunc(field, func(c rune) bool { return strings.ContainsRune(`.[]"`, c) })
}
