package kind

import (
	"cmp"
	"slices"
	"sort"
	"strings"
	"time"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
)

// tally works out what retention rules delete, from artifacts that it sees once. It holds only those that a counting rule retains so far.
type tally struct {
	matcher *matcher
	now     time.Time
	// policies are the rules to forecast, and then the earlier ones to compare them with.
	policies  [][]retentionRuleBody
	immutable []tagRuleBody

	// repository is the one being read, and active has the rules of all policies that cover it.
	repository string
	active     []*activeRule
	// uncovered has 1 for each policy that leaves the repository alone.
	uncovered []int

	matched               []bool
	total                 int64
	deleted, newlyDeleted examples
}

// activeRule is a rule at work in one repository.
type activeRule struct {
	retentionRuleBody

	policy, index int
	// newest are the artifacts that a counting rule retains so far, newest first.
	newest []ranked
}

type ranked struct {
	*candidate

	lastUse int64
}

// candidate is an artifact whose fate may still depend on later ones.
type candidate struct {
	name              string
	tagged, immutable bool
	// retainedBy is the number of rules of each policy that retain it.
	retainedBy []int
	// undecided is the number of counting rules among them.
	undecided int
}

func newTally(m *matcher, now time.Time, rules []retentionRuleBody, earlier ...[]retentionRuleBody) *tally {
	return &tally{matcher: m, now: now, policies: append([][]retentionRuleBody{rules}, earlier...), matched: make([]bool, len(rules))}
}

func (t *tally) enter(repository string) bool {
	t.leave()
	t.repository, t.uncovered = repository, slices.Repeat([]int{1}, len(t.policies))
	for policy, rules := range t.policies {
		for index, rule := range rules {
			if t.matcher.covers(rule, repository) {
				t.active, t.uncovered[policy] = append(t.active, &activeRule{retentionRuleBody: rule, policy: policy, index: index}), 0
			}
		}
	}
	return t.uncovered[0] == 0
}

func (t *tally) visit(a artifact) bool {
	t.total++
	tags := a.tagNames()
	c := &candidate{
		name: artifactName(t.repository, a.Digest, strings.Join(tags, ",")), tagged: len(tags) > 0,
		immutable:  slices.ContainsFunc(t.immutable, func(rule tagRuleBody) bool { return t.matcher.protects(rule, t.repository, tags) }),
		retainedBy: slices.Clone(t.uncovered), undecided: 1, // Until every rule has seen it.
	}
	for _, rule := range t.active {
		if !t.matcher.selects(rule.retentionRuleBody, tags) {
			continue
		}
		if rule.policy == 0 && rule.provenBy(a) {
			t.matched[rule.index] = true
		}
		if rule.counts() {
			t.rank(rule, ranked{c, a.lastUse(rule.Template)})
		} else if rule.retains(a, t.now) {
			c.retainedBy[rule.policy]++
		}
	}
	t.decide(c)
	return t.matcher.Err() == nil
}

// rank gives an artifact its place in a counting rule, and drops the oldest if there are too many. Of equals, the first listed stays.
func (t *tally) rank(rule *activeRule, r ranked) {
	r.retainedBy[rule.policy]++
	r.undecided++
	place := sort.Search(len(rule.newest), func(i int) bool { return rule.newest[i].lastUse < r.lastUse })
	rule.newest = slices.Insert(rule.newest, place, r)
	if last := len(rule.newest) - 1; int64(last) == rule.number() {
		oldest := rule.newest[last]
		rule.newest = rule.newest[:last]
		oldest.retainedBy[rule.policy]--
		t.decide(oldest.candidate)
	}
}

// decide notes that one more rule is done with an artifact, and counts the artifact after the last.
func (t *tally) decide(c *candidate) {
	if c.undecided--; c.undecided > 0 || c.immutable || c.retainedBy[0] > 0 {
		return
	}
	t.deleted.add(c)
	if slices.Max(c.retainedBy) > 0 {
		t.newlyDeleted.add(c)
	}
}

// leave ends a repository: what the counting rules have now, they retain.
func (t *tally) leave() {
	for _, rule := range t.active {
		for _, r := range rule.newest {
			t.decide(r.candidate)
		}
	}
	t.active = nil
}

// forecast ends the tally.
func (t *tally) forecast() v1alpha1.RetentionForecast {
	t.leave()
	f := v1alpha1.RetentionForecast{
		RetentionResult: v1alpha1.RetentionResult{Total: t.total, WouldDelete: t.deleted.count, Artifacts: t.deleted.names()},
		NewlyDeleted:    t.newlyDeleted.count, NewlyDeletedArtifacts: t.newlyDeleted.names(), Digest: digestOf(t.policies[0]),
	}
	var i int32
	for _, rule := range t.policies[0] {
		if !rule.Disabled && !t.matched[i] {
			f.UnmatchedRules = append(f.UnmatchedRules, i)
		}
		i++
	}
	return f
}

// examples counts artifacts and keeps the first ones by name, those with tags before the others.
type examples struct {
	count int64
	first []*candidate
}

func (e *examples) add(c *candidate) {
	e.count++
	place, _ := slices.BinarySearchFunc(e.first, c, func(a, b *candidate) int {
		switch {
		case a.tagged == b.tagged:
			return cmp.Compare(a.name, b.name)
		case a.tagged:
			return -1
		}
		return 1
	})
	if place < maxArtifacts {
		e.first = slices.Insert(e.first[:min(len(e.first), maxArtifacts-1)], place, c)
	}
}

func (e *examples) names() []string {
	names := slices.Grow([]string(nil), len(e.first))
	for _, c := range e.first {
		names = append(names, c.name)
	}
	return names
}
