package admit

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
)

// refusalSoFar answers an admission request whose review timed out. If the finished checks already refuse the
// resource, the user gets those errors in place of a timeout. Otherwise timeoutErr is returned.
func (s *subject) refusalSoFar(timeoutErr error) (Review, error) {
	_, rulesChecked := s.faultsByCheck[rulesCheck]
	if !rulesChecked && s.resource != nil {
		s.checkTransitionWithoutCluster()
	}
	if len(s.certainErrors) == 0 {
		return Review{}, timeoutErr
	}

	s.Tools.MarkUnfinished()

	review := Review{
		Plan:          s.plan,
		invalid:       finding.Refused(s.faultsByCheck[definitionCheck]),
		breaksOwnRule: s.breaksOwnRule(),
	}
	review.Verdict.Add(s.certainErrors...)
	review.Verdict.Add(finding.Fault{
		Severity: finding.Warning,
		Code:     finding.RenderSkipped,
		Field:    "spec",
		Message:  "the remaining checks ran out of time, so there may be more findings",
	})
	return review, nil
}

// checkTransitionWithoutCluster records the errors that the old and the new resource show by themselves, such as a
// downgrade in spec.version. It replaces the rules check when the cluster did not answer in time.
func (s *subject) checkTransitionWithoutCluster() {
	const unresolvedTarget = ""

	faults := s.resource.Rules(s.oldResource, unresolvedTarget)
	transitionErrors := slices.DeleteFunc(faults, func(fault finding.Fault) bool {
		return fault.Severity != finding.Error || !fault.Transition
	})

	s.faultsByCheck[rulesCheck] = transitionErrors
	s.certainErrors = append(s.certainErrors, transitionErrors...)
}

// recordCertainErrors saves a check's errors, so that refusalSoFar can return them after a timeout.
//
// An error that the stored resource has too is only a warning. If that comparison was cut short, the check's error may
// be no reason to refuse, so the review ends with a timeout.
func (s *subject) recordCertainErrors(ctx context.Context, check check, faults []finding.Fault) error {
	if !finding.Refused(faults) {
		return nil
	}

	storedUnfinished := s.stored != nil && s.stored.isUnfinished(ctx)

	var timeout error
	for _, fault := range (finding.Verdict{Faults: s.acceptList().Apply(faults)}).Errors() {
		if storedUnfinished && check.comparesWithStored(fault) {
			timeout = fmt.Errorf("check %q on the stored resource: %w", check.name, context.DeadlineExceeded)
		} else {
			s.certainErrors = append(s.certainErrors, fault)
		}
	}
	return timeout
}

// comparesWithStored reports whether an error of the check can depend on the findings or objects of the stored
// resource. Ratcheting never lowers an error about the change itself, but a check of objects compares both renders.
func (c check) comparesWithStored(fault finding.Fault) bool {
	return c.needs == rendered || (c.ratchets && !fault.Transition)
}

// isUnfinished reports whether a part of the subject's review is missing for lack of time.
func (s *subject) isUnfinished(ctx context.Context) bool {
	readTimedOut := timedOut(ctx, errors.Join(s.prepareErr, s.unread))
	return s.Tools.Unfinished.Load() || readTimedOut || s.plan.AwaitsDownload()
}

// breaksOwnRule reports whether the rules check found a certain error that no change to a ConfigMap can resolve.
func (s *subject) breaksOwnRule() bool {
	if s.resource == nil || plan.ReadsVersionRef(s.resource) {
		return false
	}

	return slices.ContainsFunc(s.faultsByCheck[rulesCheck], func(fault finding.Fault) bool {
		return slices.ContainsFunc(s.certainErrors, fault.Equal)
	})
}

// timedOut reports whether the review's context has ended, or err is the timeout of a single read.
func timedOut(ctx context.Context, err error) bool {
	return ctx.Err() != nil || errors.Is(err, context.DeadlineExceeded)
}

// untilDeadline wraps compose so that it returns as soon as ctx ends. Loading a chart cannot be interrupted, and could
// otherwise delay a refusal until the API server has stopped waiting for the webhook.
func untilDeadline(ctx context.Context, compose func() (plan.Plan, error)) func() (plan.Plan, error) {
	if _, hasDeadline := ctx.Deadline(); !hasDeadline {
		return compose
	}

	// The first call runs in the background.
	// The second call repeats its result, or its panic, in the caller's goroutine.
	composeOnce := sync.OnceValues(compose)

	return func() (plan.Plan, error) {
		done := make(chan struct{})
		go func() {
			defer close(done)
			defer func() { _ = recover() }()
			_, _ = composeOnce()
		}()

		select {
		case <-done:
			return composeOnce()
		case <-ctx.Done():
			return plan.Plan{}, fmt.Errorf("load the chart: %w", ctx.Err())
		}
	}
}
