package kind

import (
	"cmp"
	"context"
	"fmt"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/harbor/lifecycle"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
)

type tagRuleScope = lifecycle.Scope[*v1alpha1.ImmutableTagRule, tagRuleBody]

// publishTagMatch reports a rule that protects none of the project's tags. It looks again until the
// rule has matched one.
func publishTagMatch(
	ctx context.Context,
	s *tagRuleScope,
	_ string,
	want tagRuleBody,
) (lifecycle.Again, outcome.Outcome) {
	status := &s.Object.Status
	if want.Disabled {
		status.Match = nil
		s.Flag(v1alpha1.ConditionRuleUnmatched, "", "")
		s.Flag(v1alpha1.ConditionArtifactsUnchecked, "", "")
		return 0, outcome.Continue{}
	}

	m := status.Match
	if m == nil || m.ObservedGeneration != s.Object.Generation ||
		(m.NextCheck != nil && !s.Now().Before(m.NextCheck.Time)) {
		status.Match = matchTags(ctx, s, want)
	}
	if status.Match.NextCheck == nil {
		return 0, outcome.Continue{}
	}

	return max(status.Match.NextCheck.Sub(s.Now()), time.Second), outcome.Continue{}
}

func matchTags(ctx context.Context, s *tagRuleScope, want tagRuleBody) *v1alpha1.TagMatch {
	ctx, cancel := context.WithTimeout(ctx, scanTimeout)
	defer cancel()
	search := &tagSearch{matcher: newMatcher(ctx), rule: want}
	match := &v1alpha1.TagMatch{ObservedGeneration: s.Object.Generation}
	err := cmp.Or(scanProject(ctx, s.Harbor.Client, want.projectName, nil, search), search.matcher.Err())
	if err != nil {
		match.NextCheck = &metav1.Time{Time: s.Now().Add(flagUnchecked(s, err))}
		return match
	}

	message := ""
	match.Example = search.protected
	if match.Example == "" {
		match.NextCheck = &metav1.Time{Time: s.Now().Add(scanPause(search.seen, time.Hour))}
		if search.open != "" {
			message = fmt.Sprintf(
				"the rule matches no tag of the project, so tags such as %.200s can be overwritten; check its patterns",
				search.open,
			)
		}
	}

	s.Flag(v1alpha1.ConditionArtifactsUnchecked, "", "")
	flagWarning(s, v1alpha1.ConditionRuleUnmatched, v1alpha1.ReasonNoMatch, message)
	return match
}

// tagSearch looks for a tag that an immutable tag rule protects.
type tagSearch struct {
	matcher *matcher
	rule    tagRuleBody

	repository string
	seen       int64
	// protected and open name an artifact with tags that the rule matches, and one that it does not.
	protected, open string
}

// enter skips a repository outside the rule once the project is known to have tags.
func (t *tagSearch) enter(name string) bool {
	t.repository = name
	return t.open == "" || t.inScope()
}

func (t *tagSearch) inScope() bool {
	scope := t.rule.Scope[repository]
	return len(scope) > 0 && t.matcher.PassesName(v1alpha1.Selector(scope[0]), t.repository)
}

func (t *tagSearch) visit(a artifact) bool {
	t.seen++
	if tags := a.tagNames(); len(tags) > 0 {
		name := artifactName(t.repository, a.Digest, strings.Join(tags, ","))
		if t.matcher.protects(t.rule, t.repository, tags) {
			t.protected = name
		}
		t.open = cmp.Or(t.open, name)
	}
	return t.protected == "" && t.matcher.Err() == nil
}
