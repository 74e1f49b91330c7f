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

// Safeguard is a check that runs after every reconcile, even a failed one. It is meant for objects that delete data
// on Harbor's own schedule. For example, a retention policy keeps running while its spec is invalid, so its
// deletion limit still has to be enforced.
type Safeguard[P Managed, R any] interface {
	// TimeLeft returns how long a reconcile may take and still leave Enforce time to act. Zero means no limit.
	TimeLeft(resource P, now time.Time) time.Duration

	// Enforce receives the outcome of the reconcile. It returns the outcome to report, and the deadline for the
	// next reconcile, or the zero time if there is no deadline.
	//
	// scope.Harbor is usable only after connect has succeeded. connect uses the connection in the status,
	// even if the spec names another.
	Enforce(
		ctx context.Context,
		scope *Scope[P, R],
		result outcome.Outcome,
		connect func(context.Context) outcome.Outcome,
	) (reported outcome.Outcome, deadline time.Time)
}

var errOutOfTime = errors.New("no answer in time for the next scheduled run")

// WithTimeLeft returns a context that expires after a duration from Safeguard.TimeLeft. Zero sets no timeout.
func WithTimeLeft(ctx context.Context, timeLeft time.Duration) (context.Context, context.CancelFunc) {
	if timeLeft == 0 {
		return context.WithCancel(ctx)
	}
	return context.WithTimeoutCause(ctx, timeLeft, errOutOfTime)
}

// performInTime reconciles with a timeout, so that a hanging request cannot use up the safeguard's time.
func (r *Reconciler[P, R]) performInTime(ctx context.Context, p *pass[P, R]) outcome.Outcome {
	if r.Kind.Safeguard == nil {
		return r.perform(ctx, p)
	}

	ctx, cancel := WithTimeLeft(ctx, r.Kind.Safeguard.TimeLeft(p.object, r.Now()))
	defer cancel()

	return r.perform(ctx, p)
}

// report ends a reconcile. It runs the safeguard, writes the status, and requeues the resource no later than
// the safeguard's deadline.
func (r *Reconciler[P, R]) report(ctx context.Context, p *pass[P, R], result outcome.Outcome) (ctrl.Result, error) {
	if r.Kind.Safeguard == nil || p.object.GetPolicy().Harbor.Suspend {
		return r.writeOutcome(ctx, p, result)
	}

	result, deadline := r.enforceSafeguard(ctx, p, result)
	requeue, err := r.writeOutcome(ctx, p, result)
	if deadline.IsZero() {
		return requeue, err
	}

	timeLeft := max(deadline.Sub(r.Now()), time.Second)
	if err != nil && timeLeft < reconciler.Interval {
		// Returning the error would start the work queue's backoff, which could last beyond the deadline.
		logf.FromContext(ctx).Error(err, "reconcile failed")
		return ctrl.Result{RequeueAfter: timeLeft}, nil
	}
	if err != nil {
		return requeue, err
	}

	if requeue.RequeueAfter == 0 || requeue.RequeueAfter > timeLeft {
		requeue.RequeueAfter = timeLeft
	}
	return requeue, nil
}

// enforceSafeguard calls Enforce without the connection and the references of the spec, because the reconcile
// may have failed on them. The safeguard connects only if it needs Harbor.
func (r *Reconciler[P, R]) enforceSafeguard(
	ctx context.Context, p *pass[P, R], result outcome.Outcome,
) (reported outcome.Outcome, deadline time.Time) {
	scope := r.scope(p)
	scope.Harbor = connection.Connection{}
	scope.References = &References{}

	connect := func(ctx context.Context) outcome.Outcome {
		harbor, connected := r.recordedConnection(ctx, p.object)
		scope.Harbor = harbor
		return connected
	}

	return r.Kind.Safeguard.Enforce(ctx, scope, result, connect)
}

// recordedConnection resolves the connection in the status of a resource, if the namespace may still use it.
func (r *Reconciler[P, R]) recordedConnection(
	ctx context.Context, resource P,
) (connection.Connection, outcome.Outcome) {
	notFound := outcome.Wait{
		Reason:  v1alpha1.ReasonConnectionNotFound,
		Message: "the connection in status.resolvedHarborConnection no longer exists",
	}

	recorded := resource.GetHarborStatus().ResolvedHarborConnection
	if recorded == nil {
		return connection.Connection{}, notFound
	}

	ref := &v1alpha1.HarborConnectionReference{Kind: recorded.Kind, Name: recorded.Name}
	harbor, result := r.Connections.Resolve(ctx, resource.GetNamespace(), ref)

	// A connection that was recreated under the same name may point at another Harbor.
	if harbor.Identity.UID != "" && harbor.Identity != *recorded {
		return connection.Connection{}, notFound
	}

	// While a Secret of the connection is missing, use the last credentials that this process saw.
	if waitsFor(result, v1alpha1.ReasonDependencyNotReady) {
		harbor.Client = r.Connections.LastClient(harbor)
		if harbor.Client != nil {
			return harbor, outcome.Continue{}
		}
	}

	return harbor, result
}
