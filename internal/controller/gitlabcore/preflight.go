package gitlabcore

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlab/admit"
	"github.com/portcullis-operator/portcullis/internal/gitlab/decision"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/gitlab/release"
	"github.com/portcullis-operator/portcullis/internal/gitlab/upgrade"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
	"github.com/portcullis-operator/portcullis/internal/runtime/reconciler"
)

// preflightInterval is when a version that was rejected is tried again.
const preflightInterval = 10 * time.Minute

// maxUnfinished is how many dry runs in a row may get no answer before the version counts as rejected.
const maxUnfinished = 3

// Preflights remembers how the last preflight of each instance ended. It is lost with the process, which then makes another one.
type Preflights struct {
	mu   sync.Mutex
	last map[types.UID]preflight
	// failures are what the Jobs before a hop found last. A retry names it, and no event repeats it.
	failures map[types.UID]*decision.Failure
}

type preflight struct {
	digest  string
	at      time.Time
	outcome outcome.Outcome
	// unfinished counts the dry runs since then that got no answer.
	unfinished int
}

// get returns the outcome of a preflight with the same inputs, as long as it holds.
func (m *Preflights) get(owner types.UID, digest string, now time.Time) (outcome.Outcome, bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	known, ok := m.last[owner]
	return known.outcome, ok && known.digest == digest && now.Sub(known.at) < preflightInterval
}

func (m *Preflights) put(owner types.UID, p preflight) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.last == nil {
		m.last = map[types.UID]preflight{}
	}
	m.last[owner] = p
}

// countUnfinished notes a dry run that got no answer, and returns how many there were in a row.
func (m *Preflights) countUnfinished(owner types.UID) int {
	m.mu.Lock()
	count := m.last[owner].unfinished + 1
	m.mu.Unlock()
	m.put(owner, preflight{unfinished: count})
	return count
}

func (m *Preflights) forget(owner types.UID) {
	m.mu.Lock()
	defer m.mu.Unlock()
	delete(m.last, owner)
}

func (m *Preflights) lastFailure(owner types.UID) *decision.Failure {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.failures[owner]
}

// noteFailure takes nil for none.
func (m *Preflights) noteFailure(owner types.UID, failure *decision.Failure) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if failure == nil {
		delete(m.failures, owner)
		return
	}
	if m.failures == nil {
		m.failures = map[types.UID]*decision.Failure{}
	}
	m.failures[owner] = failure
}

// preflight says whether the running chart may be left. Every chart on the way has to render: what runs is not left for a version
// that is never reached. The cluster has to accept, in a dry run, what the first
// step applies. It is asked again between two hops, since the target or the values may have changed, and never within one.
func (r *Reconciler) preflight(ctx context.Context, p *pass, in plan.Inputs) outcome.Outcome {
	status := &p.core.Status
	if len(in.Path) == 0 || status.Upgrade != nil && status.RanVersion() != status.Version {
		return outcome.Continue{}
	}
	digest := in.Digest()
	if known, holds := r.Preflights.get(p.core.UID, digest, p.Now); holds {
		return known
	}
	_, o := r.tryPlan(ctx, p, in)
	for _, hop := range in.Path[:len(in.Path)-1] {
		if !o.Stops() {
			_, o = r.tryPlan(ctx, p, in.AtHop(hop))
		}
	}
	if !o.Stops() && decision.Cancelable(status) {
		o = r.dryRun(ctx, p, in.AtHop(in.Path[0]))
	}
	if !o.Stops() || isRejection(o) {
		r.Preflights.put(p.core.UID, preflight{digest: digest, at: p.Now, outcome: o})
	}
	return o
}

// follows reports whether the version type follows releases.
func (p *pass) follows() bool { return p.core.Spec.Version.Type != v2alpha1.VersionStatic }

// tryPlan makes a plan for a version that does not run yet, and says why it cannot be gone to.
func (r *Reconciler) tryPlan(ctx context.Context, p *pass, in plan.Inputs) (plan.Plan, outcome.Outcome) {
	baseline := r.Engine.Baseline(p.Pass, r.Reviewer.Facts)
	review, err := r.Reviewer.Review(ctx, admit.Request{Inputs: &in, Baseline: baseline})
	if err == nil {
		p.Secrets = review.Plan.Effective.Secrets()
		var stops []finding.Code
		if !p.core.Status.Upgrading() { // No policy stops an upgrade under way.
			stops = p.CheckPolicies(review.Plan)
		}
		o := review.Outcome(true, stops...)
		if !o.Stops() {
			o = review.Hold(ctx, baseline)
		}
		switch o := o.(type) {
		case outcome.Wait:
			err = errors.New(o.Message)
		case outcome.Refuse:
			return review.Plan, rejected(in.Target, o.Message)
		case outcome.Fail:
			err = o.Err
		}
	}
	if err != nil {
		return review.Plan, notChecked(in.Target, err.Error())
	}
	return review.Plan, outcome.Continue{}
}

// dryRun asks the cluster whether it would accept what the first step to a version applies.
func (r *Reconciler) dryRun(ctx context.Context, p *pass, in plan.Inputs) outcome.Outcome {
	pl, o := r.tryPlan(ctx, p, in)
	if o.Stops() {
		return o
	}
	rendering := release.Rendering{Result: *pl.Rendered, CompletedJobs: p.OldStatus.CompletedJobs}
	if parts := upgrade.Split(rendering.Objects); parts.Migrations != nil {
		step := upgrade.Steps()[0]
		rendering.Objects = append(parts.Objects(step), parts.Job(upgrade.Attempt{Step: step, Version: in.Target, Generation: p.core.Generation}))
	}
	if o = r.Engine.CheckHelm(ctx, p.Pass, pl); o.Stops() {
		return o
	}
	refusal, err := r.Engine.DryRun(ctx, p.Owner, rendering)
	if err != nil {
		refusal = err.Error()
		if r.Preflights.countUnfinished(p.core.UID) < maxUnfinished {
			return notChecked(in.Target, p.Secrets.Clean(refusal))
		}
	}
	if refusal != "" {
		return rejected(in.Target, p.Secrets.Clean(refusal)) // Later reconciles repeat it without a plan.
	}
	return outcome.Continue{}
}

func notChecked(version, why string) outcome.Outcome {
	return outcome.Wait{Reason: v2alpha1.ReasonUpgrading, Message: fmt.Sprintf("chart %s is not checked yet: %s", version, why), After: reconciler.Interval}
}

func rejected(version, why string) outcome.Outcome {
	return outcome.Refuse{Reason: v2alpha1.ReasonPreflightRejected, Message: fmt.Sprintf(
		"chart %s is rejected, what runs is kept, and it is tried again every 10 minutes: %s", version, why)}
}
