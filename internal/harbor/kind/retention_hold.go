package kind

import (
	"context"
	"fmt"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/harbor/connection"
	"github.com/portcullis-operator/portcullis/internal/harborclient"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
	"github.com/portcullis-operator/portcullis/internal/runtime/reconciler"
)

// forecastTimeout bounds reading and matching the artifacts of a project.
const forecastTimeout = 2 * time.Minute

// holdUnmatched stops rules from being stored or armed if one of them matches nothing and together they would delete artifacts.
func holdUnmatched(ctx context.Context, s *retentionScope, id string, want retentionBody) outcome.Outcome {
	if want.dryRun {
		return outcome.Continue{}
	}
	if err := undoTrial(ctx, s.Harbor.Client, id, s.Live); err != nil {
		return connection.Outcome(err)
	}
	inEffect := s.Live.Rules
	if s.Live.Trigger.cron() == "" && want.Trigger.cron() != "" {
		inEffect = nil
	}
	digest := digestOf(want.Rules)
	if s.Object.Spec.AcceptRules == digest || sameRules(inEffect, want.Rules) || !slices.ContainsFunc(want.Rules, retentionRuleBody.narrows) {
		return outcome.Continue{}
	}
	f := &forecast{rules: want.Rules, inEffect: inEffect, now: s.Now(), matched: make([]bool, len(want.Rules))}
	if err := f.read(ctx, s.Harbor.Client, want.projectName); err != nil {
		s.Object.Status.Held = &v1alpha1.RetentionHold{Digest: digest}
		return outcome.Wait{Reason: v1alpha1.ReasonRetentionHeld, After: reconciler.Interval, Message: fmt.Sprintf(
			"the rules could not be matched against the project's artifacts: %v; to apply them unchecked, set spec.acceptRules to %q", err, digest)}
	}
	if !f.holds() {
		return outcome.Continue{}
	}
	held := &v1alpha1.RetentionHold{RetentionResult: f.result, Digest: digest, UnmatchedRules: f.unmatched()}
	s.Object.Status.Held = held
	return outcome.Refuse{Reason: v1alpha1.ReasonRetentionHeld, Message: fmt.Sprintf(
		"spec.rules[%d] matches nothing, and the policy would delete %d of %d artifacts, such as %s (see status.held); "+
			"correct the rule, or set spec.acceptRules to %q", held.UnmatchedRules[0], held.WouldDelete, held.Total, held.Artifacts[0], digest)}
}

// narrows reports whether a rule is enabled and can miss every artifact of a project.
func (r retentionRuleBody) narrows() bool {
	return !r.Disabled && !r.selectorsBody.same(selectorsOf(nil, nil))
}

// forecast is what retention rules would do to a project now.
type forecast struct {
	// rules replace those in effect.
	rules, inEffect []retentionRuleBody
	now             time.Time

	matched []bool
	result  v1alpha1.RetentionResult
	// deletesMore says that an artifact would be deleted which the rules in effect keep.
	deletesMore bool
}

// read goes through the repositories that a rule covers, until every rule has matched.
func (f *forecast) read(ctx context.Context, harbor *harborclient.Client, project string) error {
	ctx, cancel := context.WithTimeout(ctx, forecastTimeout)
	defer cancel()
	at := "/projects/" + project + "/repositories"
	repositories, err := harborclient.List[struct {
		Name string `json:"name"`
	}](ctx, harbor, at, nil)
	if err != nil {
		return err
	}
	m := newMatcher(ctx)
	for _, r := range repositories {
		name := strings.TrimPrefix(r.Name, project+"/")
		if !slices.ContainsFunc(f.rules, func(rule retentionRuleBody) bool { return m.covers(rule, name) }) {
			continue
		}
		// Harbor decodes the name of a repository twice.
		artifacts, err := harborclient.List[artifact](ctx, harbor, at+"/"+url.PathEscape(url.PathEscape(name))+"/artifacts", nil)
		if err != nil {
			return err
		}
		if f.add(m, name, artifacts); len(f.unmatched()) == 0 {
			break
		}
	}
	slices.Sort(f.result.Artifacts)
	return m.err
}

func (f *forecast) add(m *matcher, name string, artifacts []artifact) {
	doomed := map[string]bool{}
	for _, a := range m.deleted(f.inEffect, name, artifacts, f.now, make([]bool, len(f.inEffect))) {
		doomed[a.Digest] = true
	}
	f.result.Total += int64(len(artifacts))
	for _, a := range m.deleted(f.rules, name, artifacts, f.now, f.matched) {
		f.result.WouldDelete++
		f.deletesMore = f.deletesMore || !doomed[a.Digest]
		if len(f.result.Artifacts) < maxArtifacts {
			f.result.Artifacts = append(f.result.Artifacts, artifactName(name, a.Digest, strings.Join(a.tagNames(), ",")))
		}
	}
}

func (f *forecast) unmatched() []int32 {
	var indexes []int32
	var i int32
	for _, rule := range f.rules {
		if !rule.Disabled && !f.matched[i] {
			indexes = append(indexes, i)
		}
		i++
	}
	return indexes
}

// holds reports whether the change needs acceptance. An unmatched rule that is already in effect only holds a change that deletes more.
func (f *forecast) holds() bool {
	return f.result.WouldDelete > 0 && slices.ContainsFunc(f.unmatched(), func(i int32) bool {
		return f.deletesMore || !slices.ContainsFunc(f.inEffect, f.rules[i].same)
	})
}
