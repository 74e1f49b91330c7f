// Package orbit reconciles Orbit resources: wait for the instance and the Siphon, make the plan, perform it, report.
//
// No rule lives here: what an Orbit asks of its dependencies and which options are refused is said by plan and
// rules, and everything that happens to a release by the engine. It reads no Secret: every credential reaches the pods
// as a mounted key.
package orbit

import (
	"context"
	"fmt"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlab/admit"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/gitlab/release"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
	"github.com/portcullis-operator/portcullis/internal/runtime/reconciler"
	"github.com/portcullis-operator/portcullis/internal/runtime/turns"
)

// Manager is the field manager of everything this reconciler applies.
const Manager = "orbit-controller"

// Reconciler brings Orbit resources to what they ask for.
type Reconciler struct {
	// Cached reads the resources themselves.
	Cached client.Reader
	// Reviewer is the check the webhook makes too.
	Reviewer *admit.Reviewer
	// Engine performs plans.
	Engine *release.Engine
	// Accounts know the namespaces whose renders took long lately; nil knows of none.
	Accounts *turns.Accounts
	// Now is the clock.
	Now func() time.Time
}

// Reconcile looks at one resource. It never waits for anything in the cluster: a dependency that is not ready yet wakes
// it by a watch, and it looks again after 30 seconds at the latest.
func (r *Reconciler) Reconcile(ctx context.Context, req ctrl.Request) (ctrl.Result, error) {
	orbit := &v2alpha1.Orbit{}
	if err := r.Cached.Get(ctx, req.NamespacedName, orbit); err != nil {
		if apierrors.IsNotFound(err) {
			return ctrl.Result{}, nil
		}
		return ctrl.Result{}, fmt.Errorf("read Orbit %s: %w", req.NamespacedName, err)
	}
	owner := release.OwnerOf(plan.OfOrbit(orbit), v2alpha1.KindOrbit)
	if !orbit.DeletionTimestamp.IsZero() {
		_, result, err := r.Engine.Finalize(ctx, owner, orbit, v2alpha1.FinalizerOrbit, r.Now())
		return result, err
	}
	if again, err := reconciler.EnsureFinalizer(ctx, r.Engine.Client, orbit, v2alpha1.FinalizerOrbit); again || err != nil {
		return ctrl.Result{RequeueAfter: reconciler.FirstRetry}, err
	}
	p, after := r.Engine.Begin(owner, orbit, r.Now()), orbit.DeepCopy()
	r.Engine.Announce(ctx, p, r.Cached)
	o := r.perform(ctx, p, orbit, &after.Status)
	return r.report(ctx, p, after, o)
}

// perform takes the pass through its steps and returns the outcome it ends with.
func (r *Reconciler) perform(ctx context.Context, p *release.Pass, orbit *v2alpha1.Orbit, status *v2alpha1.OrbitStatus) outcome.Outcome {
	in, o := release.GatherAddOn(ctx, p, r.Reviewer.Facts, plan.OfOrbit(orbit), r.Reviewer.Settings)
	if o.Stops() {
		return o
	}
	if rest, unchanged := r.Engine.Unchanged(ctx, p, in); unchanged {
		o = r.Engine.CheckUnchanged(ctx, p, rest)
		if p.Step == release.CheckingWorkloads && !apimeta.IsStatusConditionTrue(p.OldStatus.Conditions, v2alpha1.ConditionAvailable) {
			r.endpointLater(ctx, p, in, status, o)
		}
		return o
	}
	baseline := r.Engine.Baseline(p, r.Reviewer.Facts)
	review, err := r.Reviewer.Review(ctx, admit.Request{Inputs: &in, Baseline: baseline})
	if err != nil {
		return outcome.Fail{Reason: v2alpha1.ReasonRenderFailed, Err: err}
	}
	if o = review.Hold(ctx, baseline); o.Stops() {
		return o
	}
	never := append(p.NotePlan(review.Plan), finding.OptionRefused, finding.NoIndexerPool, finding.DuplicateObject)
	o = review.Outcome(p.Ran(), never...)
	if p.NoteWarnings(review.Verdict, review.Plan.Missing, o); o.Stops() {
		return named(o, review.Verdict)
	}
	if o = indexes(*review.Plan.Rendered, in.Target); o.Stops() {
		return o
	}
	rendering, o := r.Engine.Prepare(ctx, p, review.Plan)
	if o.Stops() {
		return o
	}
	o = r.Engine.Apply(ctx, p, rendering, nil)
	if p.Step >= release.Applying {
		status.AppliedReferences = plan.OrbitReferences(in)
	}
	if p.Step == release.CheckingWorkloads {
		r.endpoint(ctx, orbit, review.Plan.Effective, status, o)
	}
	return o
}

// report writes the status, once, tells people what changed, and says when to reconcile again.
func (r *Reconciler) report(ctx context.Context, p *release.Pass, after *v2alpha1.Orbit, o outcome.Outcome) (ctrl.Result, error) {
	reported, result, err := r.Engine.Report(ctx, p, after, o, release.Report{
		Ready:               fmt.Sprintf("Orbit chart %s runs beside GitLab %s", p.NewStatus.Version, p.NewStatus.GitLabVersion),
		Initialized:         fmt.Sprintf("chart %s is rendered", p.NewStatus.TargetVersion),
		Available:           "the webserver, the dispatcher and every indexer pool are rolled out",
		UnknownUntilChecked: true,
	})
	if reported {
		reconciler.WarnOnce(r.Engine.Events, after, p.OldStatus.Conditions, after.Status.Conditions, v2alpha1.ConditionInitialized, v2alpha1.EventConfigError,
			v2alpha1.ReasonRenderFailed, v2alpha1.ReasonAdmissionRefused, v2alpha1.ReasonValueRefused, v2alpha1.ReasonNoIndexerPool,
			v2alpha1.ReasonDuplicateObject, v2alpha1.ReasonChartVersionUnavailable, v2alpha1.ReasonGitLabTooOld,
			v2alpha1.ReasonGitLabMismatch, v2alpha1.ReasonSiphonUsesCredentials)
	}
	return result, err
}
