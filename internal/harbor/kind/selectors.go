package kind

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/harbor/rules"
)

// repository is the one key of scope selectors that Harbor knows.
const repository = "repository"

// selectorsBody is what the rules of a project apply to.
type selectorsBody struct {
	Tags  []selectorBody            `json:"tag_selectors"`
	Scope map[string][]selectorBody `json:"scope_selectors"`
}

type selectorBody struct {
	Kind       string `json:"kind"`
	Decoration string `json:"decoration"`
	Pattern    string `json:"pattern"`
	Extras     string `json:"extras,omitempty"`
}

// selectorsOf returns what a rule applies to: all tags of all repositories where it does not say it.
func selectorsOf(tags []v1alpha1.Selector, scope map[string][]v1alpha1.Selector) selectorsBody {
	return selectorsBody{
		Tags:  complete(tags, "matches", "excludes"),
		Scope: map[string][]selectorBody{repository: complete(scope[repository], "repoMatches", "repoExcludes")},
	}
}

// complete adds what is absent. Harbor has other words for the decorations of repositories than for those of tags, and ignores a selector with
// the wrong ones.
func complete(given []v1alpha1.Selector, matches, excludes string) []selectorBody {
	if len(given) == 0 {
		given = []v1alpha1.Selector{{}}
	}
	out := make([]selectorBody, 0, len(given))
	for _, s := range given {
		decoration := matches
		if strings.HasSuffix(strings.ToLower(s.Decoration), "excludes") {
			decoration = excludes
		}
		out = append(out, selectorBody{
			Kind: cmp.Or(s.Kind, "doublestar"), Decoration: decoration, Pattern: cmp.Or(s.Pattern, "**"), Extras: s.Extras,
		})
	}
	return out
}

func (s selectorsBody) same(other selectorsBody) bool {
	return slices.Equal(s.Tags, other.Tags) && sameScope(s.Scope, other.Scope)
}

// selectsSameAs is like same, but compares the extras of retention rules by their meaning. Harbor's web page writes
// extras into each rule, and an adoption must not rewrite the policy only for that.
func (s selectorsBody) selectsSameAs(other selectorsBody) bool {
	var matcher rules.Matcher
	passesUntagged := func(selector selectorBody) bool { return matcher.PassesTags(v1alpha1.Selector(selector), nil) }

	sameTags := slices.EqualFunc(s.Tags, other.Tags, func(a, b selectorBody) bool {
		sameUntagged := passesUntagged(a) == passesUntagged(b)
		a.Extras = b.Extras
		return sameUntagged && a == b
	})
	return sameTags && sameScope(s.Scope, other.Scope)
}

func sameScope(a, b map[string][]selectorBody) bool {
	return maps.EqualFunc(a, b, slices.Equal[[]selectorBody])
}
