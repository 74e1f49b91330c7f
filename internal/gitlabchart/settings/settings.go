// Package settings knows what GitLab does with the values that its chart passes on unread: those
// that stop it at start, and those that break sign-in, mail or jobs without a message. It goes by
// the values alone, whatever installs the chart, and renders nothing.
package settings

import (
	"cmp"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// maxFindings bounds the findings of one rule, and so the work on values with thousands of entries.
const maxFindings = 20

// maxQuoted is the length of the longest value that a finding repeats.
const maxQuoted = 64

// rule is one row of what is known about GitLab.
type rule struct {
	// at is the value that a finding stands at. A * stands for each key of a map or item of a list.
	at string
	// severity is Error only where the source makes the failure certain.
	severity finding.Severity
	// key identifies an error in stored digests, whatever its wording. A warning needs none.
	key string
	// absent says that the finding is about a key that is not set, which values that are not known may set.
	absent bool
	// quotes says that the finding repeats the value, unless it comes from a Secret.
	quotes bool
	// broken reports whether the value breaks the rule. A hint takes the place of the remedy.
	broken          func(s setting) (broken bool, hint string)
	problem, remedy string
	// alternative is a second way out, if there is one.
	alternative string
	// source is the code or the page that the rule was read from.
	source string
}

func rules() []rule {
	return slices.Concat(
		timeZoneRules(),
		ldapRules(),
		omniAuthRules(),
		mailRules(),
		cronRules(),
		sidekiqRules(),
		pagesRules(),
		bucketRules(),
		proxyRules(),
		autoscalerRules(),
		databaseRules(),
	)
}

// Release is the values of one release of the GitLab chart.
type Release struct {
	effective values.Effective
	// prefix leads to the GitLab chart where it is a dependency of another.
	prefix values.Path
	// tree is what the GitLab chart sees: the values above its defaults.
	tree map[string]any
}

// New returns the release of values that are known to be for the GitLab chart. Defaults may be nil.
func New(effective values.Effective, defaults map[string]any) Release {
	return Release{effective: effective, tree: values.MergePatch(defaults, effective.Values())}
}

// Find returns the release if a chart is GitLab's, or has it as a dependency that is not turned
// off. Defaults are those of the chart, with the globals of its dependencies. Several other charts
// are called gitlab too, so their shape decides.
func Find(chartName string, effective values.Effective, defaults map[string]any) (Release, bool) {
	if values.At(defaults, "global", "appConfig") == nil || values.At(defaults, "global", "psql") == nil {
		return Release{}, false
	}

	for _, name := range slices.Sorted(maps.Keys(defaults)) {
		if values.At(defaults, name, "gitlab", "webservice") == nil {
			continue
		}
		written := effective.Values()
		own, _ := written[name].(map[string]any)
		tree := values.MergePatch(values.MergePatch(mapOf(defaults[name]), globalsOf(defaults)), own)
		return Release{
			effective,
			values.Path{name},
			values.MergePatch(tree, globalsOf(written)),
		}, tree["enabled"] != false
	}

	if chartName != "gitlab" && values.At(defaults, "gitlab", "webservice") == nil {
		return Release{}, false
	}

	return New(effective, defaults), true
}

func globalsOf(tree map[string]any) map[string]any {
	return map[string]any{"global": mapOf(tree["global"])}
}

func mapOf(value any) map[string]any {
	table, _ := value.(map[string]any)
	return table
}

// Check returns what is wrong with the settings. Incomplete says that further values are not known.
func (r Release) Check(incomplete bool) []finding.Fault {
	var out []finding.Fault
	for _, rule := range rules() {
		if !rule.absent || !incomplete {
			out = append(out, r.apply(rule)...)
		}
	}
	return slices.Concat(out, r.milliBytes(), r.sharedSecretKeys())
}

func (r Release) apply(rule rule) []finding.Fault {
	var out []finding.Fault
	for _, s := range r.root().each(strings.Split(rule.at, ".")) {
		if len(out) == maxFindings {
			break
		}
		if (s.value == nil && !rule.absent) || (values.IsScalar(s.value) && s.unknown()) {
			continue
		}
		if broken, hint := rule.broken(s); broken && s.origin().Field != "" {
			out = append(out, s.fault(rule, hint))
		}
	}
	return out
}

// setting is a value of a release, set or not.
type setting struct {
	release *Release
	path    values.Path
	value   any
}

func (r Release) root() setting { return setting{release: &r, value: r.tree} }

func (s setting) child(key string) setting {
	return setting{s.release, append(slices.Clip(s.path), key), values.At(s.value, key)}
}

// get returns the setting at a dotted path below s.
func (s setting) get(path string) setting {
	for key := range strings.SplitSeq(path, ".") {
		s = s.child(key)
	}
	return s
}

// top returns the setting at a dotted path of the release.
func (s setting) top(path string) setting { return s.release.root().get(path) }

// sibling returns another key of the same map.
func (s setting) sibling(key string) setting {
	path := append(slices.Clone(s.path[:len(s.path)-1]), key)
	return setting{s.release, path, values.At(s.release.tree, path...)}
}

func (s setting) key() string { return s.path[len(s.path)-1] }

// children returns the entries of a map or the items of a list, in a fixed order.
func (s setting) children() []setting {
	list, _ := s.value.([]any)
	out := make([]setting, 0, len(list))
	for i := range list {
		out = append(out, s.child(strconv.Itoa(i)))
	}
	for _, key := range slices.Sorted(maps.Keys(mapOf(s.value))) {
		out = append(out, s.child(key))
	}
	return out
}

// each returns the settings below s that a pattern of a rule matches.
func (s setting) each(pattern []string) []setting {
	switch {
	case len(pattern) == 0:
		return []setting{s}
	case pattern[0] != "*":
		return s.child(pattern[0]).each(pattern[1:])
	}
	var out []setting
	for _, child := range s.children() {
		out = append(out, child.each(pattern[1:])...)
	}
	return out
}

// text returns a scalar as a template prints it, and "" for anything else.
func (s setting) text() string {
	switch v := s.value.(type) {
	case string:
		return v
	case bool:
		return strconv.FormatBool(v)
	case float64:
		return strconv.FormatFloat(v, 'f', -1, 64)
	}
	return ""
}

// on reports whether a template takes the value for true.
func (s setting) on() bool {
	switch v := s.value.(type) {
	case map[string]any:
		return len(v) > 0
	case []any:
		return len(v) > 0
	}
	return s.value != nil && s.value != false && s.value != "" && s.value != 0.0
}

// off reports whether a switch is certainly false.
func (s setting) off() bool { return s.value == false }

// unknown reports whether something replaces a part of the value later: the applier, a template, or
// ERB when GitLab starts.
func (s setting) unknown() bool {
	return values.Unknown(s.value) || values.AnyString(s.value, func(text string) bool {
		return strings.Contains(text, "<%") || strings.Contains(text, "{{")
	})
}

// writtenAt returns where the values of the release have the setting. A global of the parent chart
// wins over that of its dependency.
func (s setting) writtenAt() values.Path {
	if s.path[0] == "global" {
		inner := slices.Concat(s.release.prefix, s.path)
		for n := len(s.path); n > 0; n-- {
			if _, outer := s.release.effective.Lookup(s.path[:n]); outer {
				return s.path
			}
			if _, found := s.release.effective.Lookup(inner[:len(s.release.prefix)+n]); found {
				break
			}
		}
	}
	return slices.Concat(s.release.prefix, s.path)
}

func (s setting) origin() values.Origin { return s.release.effective.Origin(s.writtenAt()) }

// written reports whether the value is a choice, not a default of the chart.
func (s setting) written() bool {
	value, found := s.release.effective.Lookup(s.writtenAt())
	return found && value != nil
}

// fault is the finding of a rule. A hint repeats parts of the value, so one from a Secret gets none.
func (s setting) fault(rule rule, hint string) finding.Fault {
	origin := s.origin()
	if hint == "" || origin.Sensitive {
		hint = rule.remedy
	}

	f := finding.Fault{
		Severity: rule.severity,
		Code:     finding.SettingInvalid,
		Message:  rule.problem,
		Value:    values.Digest(map[string]any{cmp.Or(rule.key, rule.problem): s.value}),
	}.Advise(hint).Advise(rule.alternative)

	if text := s.text(); rule.quotes && !origin.Sensitive && text != "" && len(text) <= maxQuoted {
		f.Message += " (found " + strconv.Quote(text) + ")"
	}

	return f.WithSource(rule.source).At(origin)
}

// when makes the test of a rule that has no hint.
func when(broken func(s setting) bool) func(setting) (bool, string) {
	return func(s setting) (bool, string) { return broken(s), "" }
}

func oneOf(text string, allowed ...string) bool { return slices.Contains(allowed, text) }
