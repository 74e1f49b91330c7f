package kind

import (
	"cmp"
	"slices"
	"sort"
	"strings"
	"time"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
)

// forecastPolicy is the index in tally.policies of the rules to forecast. The other entries are earlier rules.
const forecastPolicy = 0

// tally is an artifactVisitor that counts the artifacts which a retention policy may delete.
//
// It sees each artifact once, and keeps only the undecided artifacts in memory. For example, "retain the latest 10"
// needs only the ten newest artifacts so far: when a newer one arrives, the oldest is released and counted.
// Earlier versions of the policy are evaluated alongside, to find the artifacts that are newly deleted.
type tally struct {
	matcher *matcher
	// now is the time at which age-based rules are evaluated.
	now time.Time
	// policies holds the rules to forecast, followed by the earlier rule sets.
	policies [][]retentionRuleBody
	// immutableRules are the project's immutable tag rules, which keep Harbor from deleting an artifact.
	immutableRules []tagRuleBody
	// lostRule, if set, is an immutable tag rule that is about to go. The artifacts that it protects count as kept so far.
	lostRule *tagRuleBody
	// readSignature reads a signature by its digest. It returns an empty artifact if that fails.
	readSignature func(repository, digest string) artifact
	// readChild does the same for a child of an image index.
	readChild func(repository, digest string) artifact

	// repository is the repository that is being read. The fields in this group are reset for each repository.
	repository string
	// activeRules holds the rules of all policies that cover the repository.
	activeRules []*activeRule
	// initialRetainers is the start value of candidate.retainers: 1 for a policy that leaves the repository alone.
	initialRetainers []int
	// indexesByChild maps a digest to the image indexes that contain it and may stay.
	// Harbor lists an index before its children, which are older.
	indexesByChild map[string][]*candidate
	// children holds the listed artifacts that belong to such an index, in the order of the list.
	children []*candidate

	// ruleMatched says for each rule to forecast whether it has matched an artifact.
	ruleMatched []bool
	// total is the number of artifacts visited.
	total int64
	// tiesRetained is how many artifacts counted as deleted survive at least, however Harbor breaks ties.
	tiesRetained int64
	// deleted collects the artifacts that the run may delete.
	deleted artifactSample
	// newlyDeleted collects the deleted artifacts that an earlier rule set keeps.
	newlyDeleted artifactSample
	// oldestDeleted is the earliest push time among the deleted artifacts, or zero.
	oldestDeleted int64
}

// candidate is an artifact whose deletion may depend on artifacts that have not been read yet.
type candidate struct {
	name   string
	tagged bool
	// pushed is the time of the push, in seconds.
	pushed int64
	// protected is true if Harbor refuses to delete the artifact because of an immutable tag.
	protected bool
	// exposed is true if the artifact loses a protection with tally.lostRule.
	exposed bool
	// deletable is true once the artifact has been counted as deleted.
	deletable bool
	// retainers counts, for each policy, the rules and parent indexes that retain the artifact.
	retainers []int
	// openDecisions counts the count-based rules that still rank the artifact, plus one if it waits for its parents.
	openDecisions int
	// parents are the image indexes that contain the artifact.
	parents []*candidate
	// references are the artifact's own children, if it is an index.
	references []artifactReference
	// signatures holds the digests of the artifact's signatures that may have an immutable tag.
	signatures []string
}

func newTally(patterns *matcher, now time.Time, rules []retentionRuleBody, earlier ...[]retentionRuleBody) *tally {
	return &tally{
		matcher:     patterns,
		now:         now,
		policies:    append([][]retentionRuleBody{rules}, earlier...),
		ruleMatched: make([]bool, len(rules)),
	}
}

// enter finishes the previous repository and starts the next. It skips a repository that the policy does not cover.
func (t *tally) enter(repository string) bool {
	t.finishRepository()

	t.repository = repository
	t.initialRetainers = slices.Repeat([]int{1}, len(t.policies))
	for policy, rules := range t.policies {
		for i, rule := range rules {
			if t.matcher.coversRepository(rule, repository) {
				t.activeRules = append(t.activeRules, &activeRule{retentionRuleBody: rule, policy: policy, index: i})
				t.initialRetainers[policy] = 0
			}
		}
	}

	return t.initialRetainers[forecastPolicy] == 0
}

// visit applies the active rules to an artifact. It ends the scan if a pattern cannot be evaluated.
func (t *tally) visit(item artifact) bool {
	t.total++

	tags := item.tagNames()
	current := &candidate{
		name:          artifactName(t.repository, item.Digest, strings.Join(tags, ",")),
		tagged:        len(tags) > 0,
		pushed:        item.Pushed.Unix(),
		protected:     t.isImmutable(tags),
		exposed:       t.isExposed(item),
		signatures:    t.signaturesToCheck(item),
		retainers:     slices.Clone(t.initialRetainers),
		openDecisions: 1, // This decision is closed below, after every rule has seen the artifact.
	}
	t.linkToParents(current, item.Digest)
	t.registerIndex(current, item)

	for _, rule := range t.activeRules {
		if !t.matcher.selectsTags(rule.retentionRuleBody, tags) {
			continue
		}
		if rule.policy == forecastPolicy && rule.isProvenBy(item) {
			t.ruleMatched[rule.index] = true
		}

		if rule.isCountBased() {
			t.rank(rule, rankedCandidate{candidate: current, lastUse: item.lastUse(rule.Template)})
		} else if rule.retains(item, t.now) {
			current.retainers[rule.policy]++
		}
	}

	t.closeDecision(current)
	return t.matcher.Err() == nil
}

// forecast finishes the last repository and returns the result.
func (t *tally) forecast() v1alpha1.RetentionForecast {
	t.finishRepository()

	return v1alpha1.RetentionForecast{
		Total:                 t.total,
		WouldDelete:           t.deleted.count,
		Artifacts:             t.deleted.names(),
		TiesRetained:          t.tiesRetained,
		NewlyDeleted:          t.newlyDeleted.count,
		NewlyDeletedArtifacts: t.newlyDeleted.names(),
		Digest:                digestOf(t.policies[forecastPolicy]),
		UnmatchedRules:        t.unmatchedRules(),
	}
}

// rank adds an artifact to a count-based rule, and releases the artifacts that are older than the rule's last place.
func (t *tally) rank(rule *activeRule, entry rankedCandidate) {
	entry.retainers[rule.policy]++
	entry.openDecisions++
	rule.newest = slices.Insert(rule.newest, rule.firstOlderThan(entry.lastUse), entry)

	places := rule.amount()
	if int64(len(rule.newest)) <= places {
		return
	}

	keptCount := 0
	if places > 0 {
		lastPlace := rule.newest[places-1]
		keptCount = rule.firstOlderThan(lastPlace.lastUse)
	}

	for _, released := range rule.newest[keptCount:] {
		released.retainers[rule.policy]--
		t.closeDecision(released.candidate)
	}
	rule.newest = slices.Delete(rule.newest, keptCount, len(rule.newest))
}

// closeDecision closes one open decision about an artifact.
// After the last one, the artifact is counted as deleted unless it is retained or protected.
func (t *tally) closeDecision(current *candidate) {
	current.openDecisions--
	if current.openDecisions > 0 || current.protected || current.retainers[forecastPolicy] > 0 {
		return
	}

	// This check costs requests, so it comes last.
	if t.hasImmutableSignature(current) {
		current.protected = true
		return
	}

	current.deletable = true
	t.deleted.add(current)
	t.oldestDeleted = min(cmp.Or(t.oldestDeleted, current.pushed), current.pushed)

	keptByEarlierRules := slices.Max(current.retainers) > 0
	if keptByEarlierRules || current.exposed {
		t.newlyDeleted.add(current)
	} else {
		t.unregisterIndex(current)
	}
}

// finishRepository closes all decisions that are still open in the current repository.
func (t *tally) finishRepository() {
	for _, rule := range t.activeRules {
		// The forecast is an upper bound. Tied artifacts count as deleted under a rule that is still in force,
		// and as kept under an earlier rule that the change has weakened.
		if t.isInForce(rule) {
			tied, _ := rule.ties()
			for _, entry := range tied {
				entry.retainers[rule.policy]--
			}
		}

		for _, entry := range rule.newest {
			t.closeDecision(entry.candidate)
		}
	}

	t.decideChildren()
	t.tiesRetained += t.countRetainedTies()
	t.activeRules = nil
}

// isInForce reports whether the policy to forecast has this rule, or a rule that retains at least the same.
func (t *tally) isInForce(rule *activeRule) bool {
	return slices.ContainsFunc(t.activeRules, func(other *activeRule) bool {
		return other.policy == forecastPolicy && other.includes(rule.retentionRuleBody)
	})
}

// countRetainedTies returns how many of the repository's deletable artifacts survive at least.
// For example, if eleven never-pulled builds tie for ten places, all eleven are deletable, but ten survive.
func (t *tally) countRetainedTies() int64 {
	var retained int64
	for _, rule := range t.activeRules {
		if rule.policy != forecastPolicy {
			continue
		}

		// In the worst case, the places go to the artifacts that stay anyway.
		tied, places := rule.ties()
		for _, entry := range tied {
			if !entry.deletable {
				places--
			}
		}
		retained = max(retained, places)
	}

	return retained
}

// unmatchedRules returns the indexes of the enabled rules that have matched no artifact.
func (t *tally) unmatchedRules() []int32 {
	var unmatched []int32
	var index int32
	for _, rule := range t.policies[forecastPolicy] {
		if !rule.Disabled && !t.ruleMatched[index] {
			unmatched = append(unmatched, index)
		}
		index++
	}
	return unmatched
}

// activeRule is a retention rule with its state in the current repository.
type activeRule struct {
	retentionRuleBody

	// policy is the index of the rule's policy in tally.policies.
	policy int
	// index is the position of the rule within that policy.
	index int
	// newest holds the artifacts that a count-based rule may retain so far, newest first.
	// It has more entries than the rule has places if several artifacts tie for the last place.
	newest []rankedCandidate
}

// rankedCandidate is an artifact with the Unix time by which one rule ranks it.
type rankedCandidate struct {
	*candidate

	lastUse int64
}

// firstOlderThan returns the index in newest of the first artifact that was last used before the Unix time.
func (r *activeRule) firstOlderThan(lastUse int64) int {
	return sort.Search(len(r.newest), func(i int) bool { return r.newest[i].lastUse < lastUse })
}

// ties returns the artifacts that compete for the rule's last places, and the number of those places.
// Harbor's sort is not stable, so any of these artifacts may be deleted.
func (r *activeRule) ties() (tied []rankedCandidate, places int64) {
	if int64(len(r.newest)) <= r.amount() {
		return nil, 0
	}

	tiedTime := r.newest[len(r.newest)-1].lastUse
	firstTied := r.firstOlderThan(tiedTime + 1)
	return r.newest[firstTied:], r.amount() - int64(firstTied)
}

// artifactSample counts artifacts, and keeps the first maxArtifacts of them for the status.
type artifactSample struct {
	count int64
	// first is sorted by compareForDisplay.
	first []*candidate
}

func (s *artifactSample) add(entry *candidate) {
	s.count++

	position, _ := slices.BinarySearchFunc(s.first, entry, compareForDisplay)
	if position >= maxArtifacts {
		return
	}

	if len(s.first) == maxArtifacts {
		s.first = s.first[:maxArtifacts-1]
	}
	s.first = slices.Insert(s.first, position, entry)
}

func (s *artifactSample) names() []string {
	if len(s.first) == 0 {
		return nil
	}

	names := make([]string, 0, len(s.first))
	for _, entry := range s.first {
		names = append(names, entry.name)
	}
	return names
}

// compareForDisplay sorts tagged artifacts before untagged artifacts, and each group by name.
func compareForDisplay(a, b *candidate) int {
	switch {
	case a.tagged == b.tagged:
		return cmp.Compare(a.name, b.name)
	case a.tagged:
		return -1
	default:
		return 1
	}
}
