package rules

import (
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/finding"
)

const always = "always"

// RetentionChange warns if the rules alone show that a RetentionPolicy deletes artifacts that it
// kept before. It ignores other kinds.
func RetentionChange(before, after *unstructured.Unstructured) []finding.Fault {
	if after.GetKind() != "RetentionPolicy" {
		return nil
	}
	return withSpec(before, func(old v1alpha1.RetentionPolicySpec) []finding.Fault {
		return withSpec(after, func(next v1alpha1.RetentionPolicySpec) []finding.Fault {
			// The rules of a dry run are not those in Harbor.
			if old.DryRun || next.DryRun {
				return nil
			}
			return checkKeepsLess(old.Rules, next.Rules)
		})
	})
}

// checkKeepsLess returns one warning for each earlier rule whose artifacts are no longer safe, and
// one for repositories that had no rule.
func checkKeepsLess(before, after []v1alpha1.RetentionRule) []finding.Fault {
	s := samplesOf(slices.Concat(before, after))
	old := s.apply(before)
	next := s.apply(after)
	if s.matcher.Err() != nil {
		return nil
	}

	var out []finding.Fault
	told := map[int]bool{}
	for repository := range s.repositories {
		was := covering(old, repository)
		is := covering(next, repository)
		if len(is) == 0 {
			continue // Harbor leaves the repository alone.
		}
		if len(was) == 0 {
			was = []sampledRule{{
				RetentionRule: v1alpha1.RetentionRule{Template: always},
				index:         -1,
				selects:       slices.Repeat([]bool{true}, len(s.tags)),
			}}
		}

		for _, rule := range was {
			if tag := rule.firstLost(is); tag >= 0 && !told[rule.index] {
				told[rule.index] = true
				out = append(out, s.keepsLess(rule, is, repository, tag)...)
			}
		}
	}

	return out
}

// firstLost returns a sample tag that the rule retains and none of the others is sure to, or -1.
func (r sampledRule) firstLost(others []sampledRule) int {
	if r.counts() && r.number() == 0 {
		return -1
	}
	for tag, selected := range r.selects {
		if selected && !slices.ContainsFunc(others, func(other sampledRule) bool {
			return other.selects[tag] && other.retainsAsMuch(r)
		}) {
			return tag
		}
	}
	return -1
}

// retainsAsMuch reports whether a rule retains an artifact that both select whenever the other does.
func (r sampledRule) retainsAsMuch(other sampledRule) bool {
	if r.Template == always {
		return true
	}
	if r.measure() != other.measure() || r.number() < other.number() {
		return false
	}
	for tag, selected := range r.selects {
		// Further tags compete for the places of a count.
		if r.counts() && selected && !other.selects[tag] {
			return false
		}
	}
	return true
}

// measure is the template, with one name for the two that mean the same.
func (r sampledRule) measure() string {
	return strings.Replace(r.Template, "lastXDays", "nDaysSinceLastPush", 1)
}

func (r sampledRule) counts() bool { return strings.HasPrefix(r.Template, "latest") }

func (r sampledRule) number() float64 {
	if n, isNumber := parameterValue(r.Params[r.Template].Raw).(float64); isNumber && n >= 0 {
		return n
	}
	p, _ := parameterOf(r.Template)
	return float64(p.fallback)
}

func (r sampledRule) String() string {
	if r.Template == always {
		return always
	}
	return fmt.Sprintf("%s %.0f", r.Template, r.number())
}

func (s *samples) keepsLess(lost sampledRule, next []sampledRule, repository, tag int) []finding.Fault {
	what := fmt.Sprintf("tags such as %q", s.tags[tag])
	if s.tags[tag] == "" {
		what = "untagged artifacts"
	}
	if s.scoped || lost.index < 0 {
		what += fmt.Sprintf(" in a repository such as %q", s.repositories[repository])
	}

	field := "spec.rules"
	now := "no rule retains them now"
	// Of the rules that select the tag, one with the same template is most likely the edited one.
	selecting := slices.DeleteFunc(slices.Clone(next), func(r sampledRule) bool { return !r.selects[tag] })
	if len(selecting) > 0 {
		rule := selecting[max(0, slices.IndexFunc(selecting, func(r sampledRule) bool {
			return r.Template == lost.Template
		}))]
		field, now = fmt.Sprintf("spec.rules[%d]", rule.index), fmt.Sprintf("now %s decides", rule)
		if rule.Template == lost.Template && rule.number() >= lost.number() {
			now += ", and counts other artifacts too"
		}
	}

	was := fmt.Sprintf("the earlier rules[%d] (%s) retained %s", lost.index, lost, what)
	if lost.index < 0 {
		was = "no earlier rule applied to " + what
	}

	found := warn(finding.RetentionKeepsLess, field, "the next run can delete more: %s", was)
	return withFixes(withNote(found, now),
		finding.Fix{Do: "keep a rule that retains them"},
		finding.Fix{When: "if you intend this", Do: "first set dryRun: true, which lists what would be deleted"})
}

// checkCleanupOnly reports rules that read as "thin out these tags" and delete all others, because
// no rule retains those.
func checkCleanupOnly(spec v1alpha1.RetentionPolicySpec) []finding.Fault {
	if len(checkRetention(spec)) > 0 {
		return nil // The patterns do not match what they appear to.
	}

	s := samplesOf(spec.Rules)
	all := s.apply(spec.Rules)
	if s.matcher.Err() != nil {
		return nil
	}

	for repository := range s.repositories {
		rules := covering(all, repository)
		if len(rules) == 0 || slices.ContainsFunc(rules, func(r sampledRule) bool { return r.Template == always }) {
			continue
		}
		for tag, name := range s.tags {
			if name != "" && !slices.ContainsFunc(rules, func(r sampledRule) bool { return r.selects[tag] }) {
				return withFixes(warn(
					finding.RuleMisread,
					fmt.Sprintf("spec.rules[%d].tagSelectors", rules[0].index),
					"Harbor deletes every tag that no rule selects, such as %q, however new it is",
					name,
				), retainOthers(rules))
			}
		}
	}

	return nil
}

// retainOthers advises a rule for the tags that the given rules do not select.
func retainOthers(rules []sampledRule) finding.Fix {
	var matching, excluding []string
	for _, rule := range rules {
		matches, excluded := selectorList{items: rule.TagSelectors}.patterns()
		matching, excluding = append(matching, matches...), append(excluding, excluded...)
	}

	selector := fmt.Sprintf("{decoration: excludes, pattern: %q}", union(matching...))
	if len(excluding) > 0 {
		selector = fmt.Sprintf("{pattern: %q}", union(excluding...))
	}

	fix := finding.Fix{
		When: "to keep the others",
		Do:   "add the rule",
		Copy: "{template: always, tagSelectors: [" + selector + "]}",
	}
	if slices.Contains(rules[0].covers, false) {
		fix.Do = "add this rule with the same scopeSelectors:"
	}

	return fix
}
