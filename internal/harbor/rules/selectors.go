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

// selectorList holds the tag selectors or the repository selectors of a retention rule or an immutable tag rule.
// Each selector has a glob pattern, and a "decoration" that says whether the pattern matches or excludes names.
type selectorList struct {
	// field is the path of the list, such as spec.rules[0].tagSelectors.
	field string
	// kind says whether the patterns apply to tags or to repositories.
	kind  nameKind
	items []v1alpha1.Selector
}

func newTagSelectors(ruleField string, selectors []v1alpha1.Selector) selectorList {
	return selectorList{field: ruleField + ".tagSelectors", kind: tagName, items: selectors}
}

func newRepositorySelectors(ruleField string, scopeSelectors map[string][]v1alpha1.Selector) selectorList {
	return selectorList{
		field: ruleField + ".scopeSelectors.repository",
		kind:  repositoryName,
		items: scopeSelectors["repository"],
	}
}

// itemField returns the path of the selector with the given index.
func (l selectorList) itemField(index int) string {
	return fmt.Sprintf("%s[%d]", l.field, index)
}

// checkPatterns checks the pattern of each selector on its own. project is the name in the rule's projectRef.
func (l selectorList) checkPatterns(project string) []finding.Fault {
	var findings []finding.Fault
	for i, selector := range l.items {
		field := l.itemField(i) + ".pattern"
		if mistakes := checkPattern(field, selector.Pattern, l.kind); len(mistakes) > 0 {
			findings = append(findings, mistakes...)
			continue
		}

		findings = append(findings, l.checkEffect(field, selector, project)...)
	}

	return findings
}

// checkEffect reports a well-formed selector that excludes every name, or that repeats the name of its project.
func (l selectorList) checkEffect(field string, selector v1alpha1.Selector, project string) []finding.Fault {
	matchesAllTags := l.kind == tagName && selector.Pattern == "*"
	matchesAllNames := selector.Pattern == matchAll || matchesAllTags

	switch {
	case isExcluding(selector) && selector.Pattern == "":
		rejection := reject(finding.RuleMisread, field, "without a pattern the selector excludes every %s", l.kind)
		return withRemedy(rejection, "name what to exclude")
	case isExcluding(selector) && matchesAllNames:
		warning := warn(finding.RuleMisread, field, "excludes every %s, so the rule protects none", l.kind)
		return withRemedy(warning, "exclude less, or use a decoration that matches")
	case l.kind == repositoryName && hasProjectPrefix(selector.Pattern, project):
		warning := warn(finding.RuleMisread, field, "Harbor matches repository names without their project")
		return withRemedy(warning, "remove %q unless the name repeats it", project+"/")
	}

	return nil
}

// hasProjectPrefix is true for a pattern such as "apps/**" in the project apps.
func hasProjectPrefix(pattern, project string) bool {
	return slices.ContainsFunc(splitAlternatives(pattern), func(alternative string) bool {
		return strings.HasPrefix(alternative, project+"/")
	})
}

// checkIntersection reports a retention rule with several selectors, such as "v*" and "latest".
// They look like alternatives, but Harbor retains only the artifacts that pass all of them.
func (l selectorList) checkIntersection() []finding.Fault {
	if len(l.items) <= 1 {
		return nil
	}

	matching, excluding := partitionPatterns(l.items)
	if len(matching) > 1 {
		rejection := reject(finding.RuleMisread, l.field,
			"Harbor retains only what matches all %d selectors at once", len(matching))
		return withFixes(rejection, finding.Fix{
			When: "to retain what matches any",
			Do:   fmt.Sprintf("write one selector with pattern %q", joinPatterns(matching...)),
		})
	}

	if len(matching) == 1 && slices.Contains(excluding, matching[0]) {
		rejection := reject(finding.RuleMisread, l.field,
			"%q is both matched and excluded, so the rule retains nothing", matching[0])
		return withRemedy(rejection, "remove one selector")
	}

	// An intersection such as "v*" without "*-rc" may be intended, so this is only a warning.
	included := cmp.Or(joinPatterns(matching...), matchAll)
	excluded := joinPatterns(excluding...)
	warning := warn(finding.RuleMisread, l.field,
		"selectors intersect: this rule retains only what matches %q and does not match %q", included, excluded)
	return withFixes(warning, finding.Fix{
		When: "if you meant them as alternatives",
		Do:   "write one rule for each selector",
	})
}

// checkExtras rejects extras that do not say in JSON whether to retain untagged artifacts.
// Harbor reads an object with a misspelled key as {"untagged":false}.
func (l selectorList) checkExtras() []finding.Fault {
	var findings []finding.Fault
	for i, selector := range l.items {
		if selector.Extras == "" || hasUntaggedKey(selector.Extras) {
			continue
		}

		rejection := reject(finding.RuleMisread, l.itemField(i)+".extras",
			`Harbor cannot tell from %q whether to retain untagged artifacts`, selector.Extras)
		findings = append(findings, withRemedy(rejection, `write '{"untagged":true}' or '{"untagged":false}'`)...)
	}

	return findings
}

func hasUntaggedKey(extras string) bool {
	var decoded struct {
		Untagged *bool `json:"untagged"`
	}
	err := json.Unmarshal([]byte(extras), &decoded)
	return err == nil && decoded.Untagged != nil
}

// checkNoExtras warns about any extras. It is for the lists in which Harbor does not read them.
func (l selectorList) checkNoExtras() []finding.Fault {
	var findings []finding.Fault
	for i, selector := range l.items {
		if selector.Extras == "" {
			continue
		}

		warning := warn(finding.HarborFieldIgnored, l.itemField(i)+".extras",
			"has no effect: Harbor reads extras only in the tag selectors of a retention rule")
		findings = append(findings, warning...)
	}

	return findings
}

// partitionPatterns groups the patterns of selectors by their decoration. An empty pattern becomes "**".
func partitionPatterns(selectors []v1alpha1.Selector) (matching, excluding []string) {
	for _, selector := range selectors {
		pattern := cmp.Or(selector.Pattern, matchAll)
		if isExcluding(selector) {
			excluding = append(excluding, pattern)
		} else {
			matching = append(matching, pattern)
		}
	}
	return matching, excluding
}

func isExcluding(selector v1alpha1.Selector) bool {
	return selector.Decoration == "excludes" || selector.Decoration == "repoExcludes"
}
