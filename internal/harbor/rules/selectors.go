package rules

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/finding"
)

// selectorList is the tag selectors or the repository selectors of one rule.
type selectorList struct {
	field string
	of    subject
	items []v1alpha1.Selector
}

func selectorLists(
	rule string,
	tagSelectors []v1alpha1.Selector,
	scope map[string][]v1alpha1.Selector,
) (ofTags, ofRepositories selectorList) {
	return selectorList{rule + ".tagSelectors", tags, tagSelectors},
		selectorList{rule + ".scopeSelectors.repository", repositories, scope["repository"]}
}

func (l selectorList) at(i int) string { return fmt.Sprintf("%s[%d]", l.field, i) }

func excludes(s v1alpha1.Selector) bool {
	return s.Decoration == "excludes" || s.Decoration == "repoExcludes"
}

// patterns returns those of the selectors that match and those of the selectors that exclude.
func (l selectorList) patterns() (matching, excluding []string) {
	for _, s := range l.items {
		if pattern := cmp.Or(s.Pattern, everything); excludes(s) {
			excluding = append(excluding, pattern)
		} else {
			matching = append(matching, pattern)
		}
	}
	return matching, excluding
}

// checkEach checks every selector by itself.
func (l selectorList) checkEach(project string) []finding.Fault {
	var out []finding.Fault
	prefixed := func(part string) bool { return strings.HasPrefix(part, project+"/") }
	for i, s := range l.items {
		field := l.at(i) + ".pattern"
		found := checkPattern(field, s.Pattern, l.of)
		switch {
		case len(found) > 0:
		case excludes(s) && s.Pattern == "":
			found = advise(reject(finding.RuleMisread, field, "without a pattern the selector excludes every %s", l.of),
				"name what to exclude")
		case excludes(s) && (s.Pattern == everything || (s.Pattern == "*" && l.of == tags)):
			found = warn(finding.RuleMisread, field, "excludes every %s, so the rule protects none", l.of)
			found = advise(found, "exclude less, or use a decoration that matches")
		case l.of == repositories && slices.ContainsFunc(alternatives(s.Pattern), prefixed):
			found = advise(warn(finding.RuleMisread, field, "Harbor matches repository names without their project"),
				"remove %q unless the name repeats it", project+"/")
		}

		out = append(out, found...)
	}

	return out
}

// checkIntersection reports several selectors in a retention rule. They read as alternatives, and
// Harbor requires all of them.
func (l selectorList) checkIntersection() []finding.Fault {
	matching, excluding := l.patterns()
	switch {
	case len(matching) > 1:
		return withFixes(
			reject(
				finding.RuleMisread,
				l.field,
				"Harbor retains only what matches all %d selectors at once",
				len(matching),
			),
			finding.Fix{
				When: "to retain what matches any",
				Do:   fmt.Sprintf("write one selector with pattern %q", union(matching...)),
			},
		)
	case len(matching) == 1 && slices.Contains(excluding, matching[0]):
		return advise(
			reject(
				finding.RuleMisread,
				l.field,
				"%q is both matched and excluded, so the rule retains nothing",
				matching[0],
			),
			"remove one selector",
		)
	case len(l.items) > 1:
		found := warn(
			finding.RuleMisread,
			l.field,
			"selectors intersect: this rule retains only what matches %q and does not match %q",
			cmp.Or(union(matching...), everything),
			union(excluding...),
		)
		return withFixes(found, finding.Fix{
			When: "if you meant them as alternatives",
			Do:   "write one rule for each selector",
		})
	}

	return nil
}

// checkExtras reports extras that Harbor does not read as written. Any JSON object without the key
// counts as "untagged": false.
func (l selectorList) checkExtras() []finding.Fault {
	var out []finding.Fault
	for i, s := range l.items {
		var extras struct {
			Untagged *bool `json:"untagged"`
		}
		if s.Extras != "" && (json.Unmarshal([]byte(s.Extras), &extras) != nil || extras.Untagged == nil) {
			out = append(
				out,
				advise(
					reject(
						finding.RuleMisread,
						l.at(i)+".extras",
						`Harbor cannot tell from %q whether to retain untagged artifacts`,
						s.Extras,
					),
					`write '{"untagged":true}' or '{"untagged":false}'`,
				)...)
		}
	}
	return out
}

// checkNoExtras reports extras where Harbor reads none.
func (l selectorList) checkNoExtras() []finding.Fault {
	var out []finding.Fault
	for i, s := range l.items {
		if s.Extras != "" {
			out = append(out, warn(finding.HarborFieldIgnored, l.at(i)+".extras",
				"has no effect: Harbor reads extras only in the tag selectors of a retention rule")...)
		}
	}
	return out
}
