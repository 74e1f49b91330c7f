package admit

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// timedOut reports whether the time of a review has ended, or that of the read which gave an error.
func timedOut(ctx context.Context, err error) bool {
	return ctx.Err() != nil || errors.Is(err, context.DeadlineExceeded)
}

// noteCertain keeps the errors of a check, except those that the stored resource may have too, if
// there was no time to look.
func (s *subject) noteCertain(ctx context.Context, c check, found []finding.Fault) {
	mayBeOld := c.ratchets && s.request.Old != nil && ctx.Err() != nil
	for _, f := range found {
		if f.Severity == finding.Error && (f.Transition || !mayBeOld) {
			s.certain = append(s.certain, f)
		}
	}
}

// refusalSoFar returns the errors that were certain when the time ended. Without any, it returns the cause.
func (s *subject) refusalSoFar(cause error) (Review, error) {
	_, checked := s.found[rulesCheck]
	if !checked && s.resource != nil {
		// The facts did not arrive, but a version that is written in the resource needs none.
		s.found[rulesCheck] = slices.DeleteFunc(s.resource.Rules(s.before, ""), func(f finding.Fault) bool {
			return f.Severity != finding.Error || !f.Transition
		})
		s.certain = append(s.certain, s.found[rulesCheck]...)
	}
	if len(s.certain) == 0 {
		return Review{}, cause
	}

	s.Tools.MarkUnfinished()
	review := Review{Plan: s.plan, invalid: finding.Refused(s.found[definitionCheck]), breaksOwnRule: s.breaksOwnRule()}
	review.Verdict.Add(s.certain...)
	review.Verdict.Add(finding.Fault{
		Severity: finding.Warning,
		Code:     finding.RenderSkipped,
		Field:    "spec",
		Message:  "the remaining checks ran out of time, so there may be more findings",
	})
	return review, nil
}

// breaksOwnRule reports whether a rule certainly refuses the resource, whatever a ConfigMap holds.
func (s *subject) breaksOwnRule() bool {
	if values.At(s.object.Object, "spec", "version", "versionRef") != nil {
		return false
	}
	return slices.ContainsFunc(s.found[rulesCheck], func(f finding.Fault) bool {
		return slices.ContainsFunc(s.certain, f.Equal)
	})
}

// untilDeadline makes compose return when ctx ends. The loading of a chart cannot be interrupted,
// and could keep a refusal from the API server until that stops waiting.
func untilDeadline(ctx context.Context, compose func() (plan.Plan, error)) func() (plan.Plan, error) {
	_, limited := ctx.Deadline()
	if !limited {
		return compose
	}

	result := sync.OnceValues(compose)
	return func() (plan.Plan, error) {
		done := make(chan struct{})
		go func() {
			defer close(done)
			defer func() { _ = recover() }() // The second call of result repeats a panic, in the caller's goroutine.
			_, _ = result()
		}()
		select {
		case <-done:
			return result()
		case <-ctx.Done():
			return plan.Plan{}, fmt.Errorf("load the chart: %w", ctx.Err())
		}
	}
}
