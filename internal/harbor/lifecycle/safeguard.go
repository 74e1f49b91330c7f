package lifecycle

import (
	"context"
	"errors"
	"time"

	ctrl "sigs.k8s.io/controller-runtime"
	logf "sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/harbor/connection"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
	"github.com/portcullis-operator/portcullis/internal/runtime/reconciler"
)

// Safeguard is for a kind whose objects delete data on Harbor's own schedule, and so need attention
// even if their reconcile fails.
type Safeguard[P Managed, R any] interface {
	// TimeLeft returns how long a reconcile may take and still leave Enforce time to act, zero for no bound.
	TimeLeft(o P, now time.Time) time.Duration
	// Enforce runs at the end of every reconcile. It returns the outcome to report, and the latest
	// time for the next reconcile, zero for any. The scope has no Harbor until connect has
	// succeeded. Connect uses the connection in the status, whatever the spec names.
	Enforce(
		ctx context.Context,
		s *Scope[P, R],
		o outcome.Outcome,
		connect func(context.Context) outcome.Outcome,
	) (outcome.Outcome, time.Time)
}

var errOutOfTime = errors.New("no answer in time for the next scheduled run")

// WithTimeLeft bounds a context by the result of Safeguard.TimeLeft.
func WithTimeLeft(ctx context.Context, left time.Duration) (context.Context, context.CancelFunc) {
	if left == 0 {
		return context.WithCancel(ctx)
	}
	return context.WithTimeoutCause(ctx, left, errOutOfTime)
}

// performInTime keeps a request that hangs from using up the time of the safeguard.
func (r *Reconciler[P, R]) performInTime(ctx context.Context, p *pass[P, R]) outcome.Outcome {
	if r.Kind.Safeguard == nil {
		return r.perform(ctx, p)
	}
	ctx, cancel := WithTimeLeft(ctx, r.Kind.Safeguard.TimeLeft(p.object, r.Now()))
	defer cancel()
	return r.perform(ctx, p)
}

// report ends a reconcile: it runs the safeguard, writes the status, and says when to reconcile again.
func (r *Reconciler[P, R]) report(ctx context.Context, p *pass[P, R], o outcome.Outcome) (ctrl.Result, error) {
	if r.Kind.Safeguard == nil || p.object.GetPolicy().Harbor.Suspend {
		return r.writeOutcome(ctx, p, o)
	}

	s := r.scope(p)
	s.Harbor = connection.Connection{}
	s.References = &References{}
	o, latest := r.Kind.Safeguard.Enforce(ctx, s, o, func(ctx context.Context) outcome.Outcome {
		var connected outcome.Outcome
		s.Harbor, connected = r.recordedConnection(ctx, p.object)
		return connected
	})
	result, err := r.writeOutcome(ctx, p, o)
	if latest.IsZero() {
		return result, err
	}

	left := max(latest.Sub(r.Now()), time.Second)
	switch {
	case err != nil && left < reconciler.Interval:
		// The work queue's pause after an error could last beyond that time.
		logf.FromContext(ctx).Error(err, "reconcile failed")
		return ctrl.Result{RequeueAfter: left}, nil
	case err == nil && (result.RequeueAfter == 0 || result.RequeueAfter > left):
		result.RequeueAfter = left
	}

	return result, err
}

// recordedConnection returns the connection in the status of a resource, if its namespace may still
// use it. While a Secret of the connection is missing, it has the last credentials that this
// process saw.
func (r *Reconciler[P, R]) recordedConnection(ctx context.Context, o P) (connection.Connection, outcome.Outcome) {
	gone := outcome.Wait{
		Reason:  v1alpha1.ReasonConnectionNotFound,
		Message: "the connection in status.resolvedHarborConnection no longer exists",
	}
	bound := o.GetHarborStatus().ResolvedHarborConnection
	if bound == nil {
		return connection.Connection{}, gone
	}

	harbor, resolved := r.Connections.Resolve(ctx, o.GetNamespace(), &v1alpha1.HarborConnectionReference{
		Kind: bound.Kind,
		Name: bound.Name,
	})
	if harbor.Identity.UID != "" && harbor.Identity != *bound {
		return connection.Connection{}, gone
	}
	if waitsFor(resolved, v1alpha1.ReasonDependencyNotReady) {
		harbor.Client = r.Connections.LastClient(harbor)
		if harbor.Client != nil {
			return harbor, outcome.Continue{}
		}
	}

	return harbor, resolved
}
