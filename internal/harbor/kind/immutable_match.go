package kind

import (
	"context"
	"fmt"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/harbor/lifecycle"
	"github.com/portcullis-operator/portcullis/internal/harbor/rules"
	"github.com/portcullis-operator/portcullis/internal/harborclient"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
)

type tagRuleScope = lifecycle.Scope[*v1alpha1.ImmutableTagRule, tagRuleBody]

// publishTagMatch warns of an ImmutableTagRule that protects none of the project's tags, for example because of
// a typo in its pattern. The project is scanned periodically until the rule matches a tag, and again when the spec
// changes. The returned duration is the time until the next scan.
func publishTagMatch(
	ctx context.Context, scope *tagRuleScope, _ string, want tagRuleBody,
) (lifecycle.Again, outcome.Outcome) {
	status := &scope.Object.Status
	if want.Disabled {
		status.Match = nil
		clearCondition(scope, v1alpha1.ConditionRuleUnmatched)
		clearCondition(scope, v1alpha1.ConditionArtifactsUnchecked)
		return 0, outcome.Continue{}
	}

	if isTagScanDue(scope) {
		status.Match = scanTags(ctx, scope, want)
	}
	if status.Match.NextCheck == nil {
		return 0, outcome.Continue{}
	}

	untilNextScan := status.Match.NextCheck.Sub(scope.Now())
	return max(untilNextScan, time.Second), outcome.Continue{}
}

// isTagScanDue reports whether status.match is missing, belongs to an earlier spec, or has expired.
func isTagScanDue(scope *tagRuleScope) bool {
	match := scope.Object.Status.Match
	if match == nil || match.ObservedGeneration != scope.Object.Generation {
		return true
	}
	return match.NextCheck != nil && !scope.Now().Before(match.NextCheck.Time)
}

// scanTags searches the project for a tag that the rule protects. It updates the conditions, and returns the new
// status.match. A failed scan is reported in a condition and does not fail the reconcile.
func scanTags(ctx context.Context, scope *tagRuleScope, rule tagRuleBody) *v1alpha1.TagMatch {
	match := &v1alpha1.TagMatch{ObservedGeneration: scope.Object.Generation}

	search, err := searchProtectedTag(ctx, scope.Harbor.Client, rule)
	if err != nil {
		retryAfter := reportScanFailure(scope, err)
		match.NextCheck = &metav1.Time{Time: scope.Now().Add(retryAfter)}
		return match
	}
	clearCondition(scope, v1alpha1.ConditionArtifactsUnchecked)

	if search.protectedArtifact != "" {
		match.Example = search.protectedArtifact
		clearCondition(scope, v1alpha1.ConditionRuleUnmatched)
		return match
	}

	pause := scanPause(search.artifactCount, time.Hour)
	match.NextCheck = &metav1.Time{Time: scope.Now().Add(pause)}

	// A project without tags says nothing about the rule's patterns.
	if search.firstTaggedArtifact == "" {
		clearCondition(scope, v1alpha1.ConditionRuleUnmatched)
		return match
	}

	message := describeUnmatched(rule, search.firstTaggedArtifact)
	setWarning(scope, v1alpha1.ConditionRuleUnmatched, v1alpha1.ReasonNoMatch, message)
	return match
}

// describeUnmatched warns of a rule that protects no tag for certain. example is an artifact with a tag.
func describeUnmatched(rule tagRuleBody, example string) string {
	hasSeveralSelectors := len(rule.Tags) > 1 || len(rule.Scope[repository]) > 1
	if hasSeveralSelectors {
		return fmt.Sprintf("no tag of the project passes both the rule's first selectors and its whole lists, "+
			"so on some versions of Harbor, tags such as %.200s can be overwritten; check its patterns", example)
	}

	return fmt.Sprintf("the rule matches no tag of the project, so tags such as %.200s can be overwritten; "+
		"check its patterns", example)
}

// searchProtectedTag scans the rule's project up to the first protected tag.
func searchProtectedTag(ctx context.Context, harbor *harborclient.Client, rule tagRuleBody) (*tagSearch, error) {
	ctx, cancel := context.WithTimeout(ctx, scanTimeout)
	defer cancel()

	search := &tagSearch{matcher: newMatcher(ctx), rule: rule}
	if err := scanProject(ctx, harbor, rule.projectName, nil, search); err != nil {
		return nil, err
	}

	return search, search.matcher.Err()
}

// tagSearch is an artifactVisitor that looks for a tag which an immutable tag rule protects on every Harbor.
type tagSearch struct {
	matcher *matcher
	rule    tagRuleBody

	// repository is the repository that is being read.
	repository string
	// artifactCount is the number of artifacts read so far.
	artifactCount int64
	// protectedArtifact names the artifact that the rule matched, if any.
	protectedArtifact string
	// firstTaggedArtifact names the example for the warning, in case the rule matches nothing.
	firstTaggedArtifact string
}

// enter skips the repositories outside the rule's scope, once the project is known to have tags.
func (t *tagSearch) enter(name string) bool {
	t.repository = name
	if t.firstTaggedArtifact == "" {
		return true
	}

	return t.matcher.scopeReadings(t.rule, name) == rules.BothReadings
}

// visit ends the scan at the first protected artifact, or when a pattern cannot be evaluated.
func (t *tagSearch) visit(item artifact) bool {
	t.artifactCount++

	if tags := item.tagNames(); len(tags) > 0 {
		name := artifactName(t.repository, item.Digest, strings.Join(tags, ","))
		if t.firstTaggedArtifact == "" {
			t.firstTaggedArtifact = name
		}
		if t.matcher.protection(t.repository, tags, t.rule) == rules.BothReadings {
			t.protectedArtifact = name
		}
	}

	return t.protectedArtifact == "" && t.matcher.Err() == nil
}
