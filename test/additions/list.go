package additions

import (
	_ "embed" // For the list of verdicts.
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/Masterminds/semver/v3"
	"sigs.k8s.io/yaml"

	"github.com/portcullis-operator/portcullis/internal/gitlabchart/versioning"
)

// ListFile is the path of the committed list in the repository.
const ListFile = "test/additions/verdicts.yaml"

//go:embed verdicts.yaml
var committedList []byte

// wildcard stands for any text in a name. A single "*" is part of the names of values.
const wildcard = "**"

// Verdict says what an addition means for an instance.
type Verdict string

const (
	// Harmless additions need no rule.
	Harmless Verdict = "harmless"
	// Covered additions can do harm, which a rule detects or prevents.
	Covered Verdict = "covered"
	// Uncovered additions can do harm, and have no rule yet. The report repeats them on every run.
	Uncovered Verdict = "uncovered"
	// Artifact is a path that is no value. The analysis takes every branch, and so also finds keys below a text.
	Artifact Verdict = "artifact"
)

func verdicts() []Verdict {
	return []Verdict{Harmless, Covered, Uncovered, Artifact}
}

// List holds the verdicts for all classified charts.
type List []Section

// Section holds the verdicts for the additions of one chart.
type Section struct {
	// Chart is the version of the chart that was read, such as 10.6.5.
	Chart   *semver.Version `json:"chart"`
	Entries []Entry         `json:"entries"`
}

// Entry gives several additions the same verdict, for the same reason.
type Entry struct {
	Verdict Verdict `json:"verdict"`
	// Rule names the folder and the Go declaration that cover the additions, as in internal/gitlabchart/binding.Bucket.
	Rule   string `json:"rule"`
	Reason string `json:"reason"`

	Values   []string `json:"values"`
	Kinds    []string `json:"kinds"`
	Secrets  []string `json:"secrets"`
	Warnings []string `json:"warnings"`
}

// CommittedList returns the list in ListFile.
func CommittedList() (List, error) {
	return ParseList(committedList)
}

// ParseList reads a list. The error names every malformed entry.
func ParseList(text []byte) (List, error) {
	var list List
	if err := yaml.UnmarshalStrict(text, &list); err != nil {
		return nil, fmt.Errorf("parse the list: %w", err)
	}

	var problems []error
	for i, section := range list {
		if section.Chart == nil {
			problems = append(problems, fmt.Errorf("section %d has no chart", i+1))
			continue
		}
		problems = append(problems, section.validate()...)
	}

	if err := errors.Join(problems...); err != nil {
		return nil, err
	}
	return list, nil
}

func (s Section) validate() []error {
	var problems []error
	listed := map[Item]bool{}
	for i, entry := range s.Entries {
		if err := entry.validate(); err != nil {
			problems = append(problems, fmt.Errorf("chart %s, entry %d: %w", s.Chart, i+1, err))
		}

		for _, item := range entry.items() {
			if listed[item] {
				problems = append(problems, fmt.Errorf("chart %s, entry %d: %q is listed twice", s.Chart, i+1, item))
			}
			listed[item] = true
		}
	}
	return problems
}

func (e Entry) validate() error {
	switch {
	case !slices.Contains(verdicts(), e.Verdict):
		return fmt.Errorf("unknown verdict %q; use one of %q", e.Verdict, verdicts())
	case e.Verdict == Covered && e.Rule == "":
		return errors.New("the rule is missing")
	case e.Verdict != Covered && e.Rule != "":
		return fmt.Errorf("only the verdict %q takes a rule", Covered)
	case strings.TrimSpace(e.Reason) == "":
		return errors.New("the reason is missing")
	case len(e.items()) == 0:
		return errors.New("no addition is named")
	}

	for _, item := range e.items() {
		if item.isPattern() && item.Category != Values {
			return fmt.Errorf("%q: only values take a pattern", item)
		}
		if strings.Trim(item.Name, "*.") == "" {
			return fmt.Errorf("%q names no key", item)
		}
	}
	return nil
}

// items returns the names and patterns of the entry.
func (e Entry) items() []Item {
	names := map[Category][]string{Values: e.Values, Kinds: e.Kinds, Secrets: e.Secrets, Warnings: e.Warnings}

	var items []Item
	for _, category := range categories() {
		for _, name := range names[category] {
			items = append(items, Item{category, name})
		}
	}
	return items
}

// classifier finds the entries for the additions of one minor.
type classifier struct {
	byName   map[Item]*Entry
	patterns []pattern
}

// pattern is a name of a value with wildcards.
type pattern struct {
	names *regexp.Regexp
	entry *Entry
}

// classifierFor takes exact names from all sections, because patches carry additions to older minors. It takes
// patterns only from the sections of the version's own minor, so that none swallows a later addition.
func (l List) classifierFor(version *semver.Version) classifier {
	result := classifier{byName: map[Item]*Entry{}}
	for _, section := range l {
		isOwnMinor := versioning.SameMinor(section.Chart, version)
		for _, entry := range section.Entries {
			for _, item := range entry.items() {
				switch {
				case item.isPattern() && isOwnMinor:
					result.patterns = append(result.patterns, pattern{names: item.expression(), entry: &entry})
				case isOwnMinor || result.byName[item] == nil:
					result.byName[item] = &entry
				}
			}
		}
	}
	return result
}

// find returns the entry with the item's name, or else the first with a matching pattern, or else nil.
func (c classifier) find(item Item) *Entry {
	if entry := c.byName[item]; entry != nil || item.Category != Values {
		return entry
	}

	for _, candidate := range c.patterns {
		if candidate.names.MatchString(item.Name) {
			return candidate.entry
		}
	}
	return nil
}

// staleItems returns the names and patterns that are listed for a chart, and match nothing in it.
func (l List) staleItems(version *semver.Version, contents Contents) []Item {
	var stale []Item
	for _, section := range l {
		if !section.Chart.Equal(version) {
			continue // Another patch may have other contents.
		}

		for _, entry := range section.Entries {
			stale = append(stale, slices.DeleteFunc(entry.items(), contents.hasMatch)...)
		}
	}
	return stale
}

// hasMatch reports whether the chart has an item that a name or a pattern of the list stands for.
func (c Contents) hasMatch(listed Item) bool {
	if !listed.isPattern() {
		_, found := c[listed]
		return found
	}

	names := listed.expression()
	for item := range c {
		if item.Category == listed.Category && names.MatchString(item.Name) {
			return true
		}
	}
	return false
}

// hasMinor reports whether the list has a section for any patch of a version's minor.
func (l List) hasMinor(version *semver.Version) bool {
	return slices.ContainsFunc(l, func(section Section) bool { return versioning.SameMinor(section.Chart, version) })
}

// beginsAfter reports whether the list has sections, and all of them are for later minors than a version's.
func (l List) beginsAfter(version *semver.Version) bool {
	nextMinor := versioning.MinorAfter(version)
	isEarlier := func(section Section) bool { return section.Chart.LessThan(nextMinor) }
	return len(l) > 0 && !slices.ContainsFunc(l, isEarlier)
}

func (i Item) isPattern() bool {
	return strings.Contains(i.Name, wildcard)
}

// expression matches the names that a pattern stands for.
func (i Item) expression() *regexp.Regexp {
	quoted := regexp.QuoteMeta(i.Name)
	return regexp.MustCompile("^" + strings.ReplaceAll(quoted, regexp.QuoteMeta(wildcard), ".*") + "$")
}
