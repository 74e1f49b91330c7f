package kind

import (
	"cmp"
	"slices"
	"sort"
	"strings"
	"time"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
)

// tally works out what retention rules may delete, from artifacts that it sees once. It holds only
// those whose fate is still open: the ones that a counting rule may retain, and indexes and their
// children.
type tally struct {
	matcher *matcher
	now     time.Time
	// policies are the rules to forecast, and then the earlier ones to compare them with.
	policies  [][]retentionRuleBody
	immutable []tagRuleBody
	// readSignature and readChild return an artifact that no list has, an empty one if it is unknown.
	readSignature, readChild func(repository, digest string) artifact

	// repository is the one being read, and active has the rules of all policies that cover it.
	repository string
	active     []*activeRule
	// uncovered has 1 for each policy that leaves the repository alone.
	uncovered []int
	// indexes has the indexes that may stay, by the digests of their children. Harbor lists an
	// index before its children, which are older.
	indexes map[string][]*candidate
	// children are the listed ones among those, in the order of the list.
	children []*candidate

	matched               []bool
	total, tiesRetained   int64
	deleted, newlyDeleted examples
}

// activeRule is a rule at work in one repository.
type activeRule struct {
	retentionRuleBody

	policy, index int
	// newest are the artifacts that a counting rule may retain so far, newest first. They exceed
	// its number if several tie for the last place.
	newest []ranked
}

type ranked struct {
	*candidate

	lastUse int64
}

// candidate is an artifact whose fate may still depend on later ones.
type candidate struct {
	name   string
	tagged bool
	// protected says that Harbor refuses to delete it, and deletable that the forecast names it.
	protected, deletable bool
	// retainedBy is the number of rules and indexes that retain it under each policy.
	retainedBy []int
	// undecided is the number of counting rules among them, and one more if it has parents.
	undecided int
	// parents are the indexes that have it, and references its own children.
	parents    []*candidate
	references []artifactReference
	// signatures are the digests of those that may have an immutable tag.
	signatures []string
}

func newTally(m *matcher, now time.Time, rules []retentionRuleBody, earlier ...[]retentionRuleBody) *tally {
	return &tally{
		matcher:  m,
		now:      now,
		policies: append([][]retentionRuleBody{rules}, earlier...),
		matched:  make([]bool, len(rules)),
	}
}

func (t *tally) enter(repository string) bool {
	t.leave()
	t.repository, t.uncovered = repository, slices.Repeat([]int{1}, len(t.policies))
	for policy, rules := range t.policies {
		for index, rule := range rules {
			if t.matcher.covers(rule, repository) {
				t.active = append(t.active, &activeRule{retentionRuleBody: rule, policy: policy, index: index})
				t.uncovered[policy] = 0
			}
		}
	}
	return t.uncovered[0] == 0
}

func (t *tally) visit(a artifact) bool {
	t.total++
	tags := a.tagNames()
	c := &candidate{
		name:       artifactName(t.repository, a.Digest, strings.Join(tags, ",")),
		tagged:     len(tags) > 0,
		protected:  t.isImmutable(tags),
		signatures: t.signaturesOf(a),
		retainedBy: slices.Clone(t.uncovered),
		undecided:  1, // Until every rule has seen it.
	}
	t.link(c, a)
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

// rank gives an artifact its place in a counting rule, and drops those that are older than the one in its last place.
func (t *tally) rank(rule *activeRule, r ranked) {
	r.retainedBy[rule.policy]++
	r.undecided++
	rule.newest = slices.Insert(rule.newest, rule.firstOlder(r.lastUse), r)
	places := rule.number()
	if int64(len(rule.newest)) <= places {
		return
	}

	end := 0
	if places > 0 {
		end = rule.firstOlder(rule.newest[places-1].lastUse)
	}

	for _, older := range rule.newest[end:] {
		older.retainedBy[rule.policy]--
		t.decide(older.candidate)
	}

	rule.newest = slices.Delete(rule.newest, end, len(rule.newest))
}

func (r *activeRule) firstOlder(lastUse int64) int {
	return sort.Search(len(r.newest), func(i int) bool { return r.newest[i].lastUse < lastUse })
}

// ties returns the artifacts that compete for the last places of a rule, and the number of those
// places. Harbor's sort is not stable, so any of them may go.
func (r *activeRule) ties() (tied []ranked, places int64) {
	if int64(len(r.newest)) <= r.number() {
		return nil, 0
	}
	first := r.firstOlder(r.newest[len(r.newest)-1].lastUse + 1)
	return r.newest[first:], r.number() - int64(first)
}

// decide notes that one more rule is done with an artifact, and counts the artifact after the last.
func (t *tally) decide(c *candidate) {
	c.undecided--
	if c.undecided > 0 || c.protected || c.retainedBy[0] > 0 {
		return
	}

	c.protected = t.hasImmutableSignature(c)
	if c.protected {
		return
	}

	c.deletable = true
	t.deleted.add(c)
	if slices.Max(c.retainedBy) > 0 {
		t.newlyDeleted.add(c)
	} else {
		t.unlink(c)
	}
}

// leave ends a repository. A tie counts against the artifact under the rules to forecast, and for
// it under an earlier rule that they weaken.
func (t *tally) leave() {
	for _, rule := range t.active {
		if t.isInForce(rule) {
			tied, _ := rule.ties()
			for _, r := range tied {
				r.retainedBy[rule.policy]--
			}
		}
		for _, r := range rule.newest {
			t.decide(r.candidate)
		}
	}

	t.decideChildren()
	t.tiesRetained += t.retainedAmongTies()
	t.active = nil
}

// isInForce reports whether a rule is one of those to forecast, or one of those includes it.
func (t *tally) isInForce(rule *activeRule) bool {
	return slices.ContainsFunc(t.active, func(other *activeRule) bool {
		return other.policy == 0 && other.includes(rule.retentionRuleBody)
	})
}

// retainedAmongTies is how many deletable artifacts of the repository stay at least: places go
// first to ties that stay in any case.
func (t *tally) retainedAmongTies() int64 {
	var most int64
	for _, rule := range t.active {
		if rule.policy != 0 {
			continue
		}
		tied, places := rule.ties()
		for _, r := range tied {
			if !r.deletable {
				places--
			}
		}
		most = max(most, places)
	}

	return most
}

// forecast ends the tally.
func (t *tally) forecast() v1alpha1.RetentionForecast {
	t.leave()
	f := v1alpha1.RetentionForecast{
		RetentionResult: v1alpha1.RetentionResult{
			Total:       t.total,
			WouldDelete: t.deleted.count,
			Artifacts:   t.deleted.names(),
		},
		TiesRetained:          t.tiesRetained,
		NewlyDeleted:          t.newlyDeleted.count,
		NewlyDeletedArtifacts: t.newlyDeleted.names(),
		Digest:                digestOf(t.policies[0]),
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
