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
	"github.com/portcullis-operator/portcullis/internal/gitlab/addon"
	"github.com/portcullis-operator/portcullis/internal/gitlab/admit"
	"github.com/portcullis-operator/portcullis/internal/gitlab/decision"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/gitlab/release"
	"github.com/portcullis-operator/portcullis/internal/runtime/reconciler"
	"github.com/portcullis-operator/portcullis/internal/runtime/turns"
	"github.com/portcullis-operator/portcullis/internal/values"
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
	inst := release.NewInstance(plan.OfOrbit(orbit), v2alpha1.KindOrbit, r.Now())
	if r.Engine.Memory.IsCacheBehind(inst) {
		return ctrl.Result{RequeueAfter: reconciler.FirstRetry}, nil
	}
	r.Engine.Track(inst)
	inst = r.Engine.Announce(ctx, inst, r.Cached)

	observed := addon.Observe(ctx, r.Reviewer, inst, plan.OfOrbit(orbit))
	result, effective := r.perform(ctx, observed)
	served := servedEndpoint(result.Applied.Health(), orbit, effective, result.Ending)
	evidence := addon.Inspect(ctx, r.Engine.Reader(), observed, result)
	after := orbit.DeepCopy()
	after.Status.GRPCEndpoint = served.address
	after.Status.CASecretRef = served.ca.DeepCopy()
	if result.Check != nil && result.Stage >= decision.Applying {
		after.Status.AppliedReferences = plan.OrbitReferences(observed.Target.Inputs)
	}
	after.Status.ReleaseStatus = addon.Status(inst, evidence, release.Report{
		Available: "the webserver, the dispatcher and every indexer pool are rolled out", UnknownUntilChecked: true,
	})
	return r.report(ctx, inst, evidence, after)
}

// perform applies the release. It also returns the values if the endpoint may have changed.
func (r *Reconciler) perform(ctx context.Context, observed addon.Observation) (result release.Result, effective *values.Effective) {
	if observed.Stops() {
		return release.Result{Ending: observed.Ending}, nil
	}
	inst := observed.Instance
	if rest, unchanged := r.Engine.Reader().Unchanged(ctx, inst, observed.Target); unchanged {
		result.Applied, result.Ending = r.Engine.Resume(ctx, inst, release.ResumeRequest{Target: observed.Target, Rest: rest})
		if result.Stage == decision.CheckingWorkloads && !apimeta.IsStatusConditionTrue(inst.OldStatus.Conditions, v2alpha1.ConditionAvailable) {
			effective = r.composeValues(ctx, observed.Target.Inputs)
		}
		return result, effective
	}
	review, result := addon.Review(ctx, r.Engine.Reader(), r.Reviewer, observed, finding.OptionRefused, finding.NoIndexerPool, finding.DuplicateObject)
	if !result.Stops() {
		result.Outcome = indexes(*review.Plan.Rendered, observed.Target.Version())
	} else if result.Check != nil {
		result.Outcome = named(result.Outcome, review.Verdict)
	}
	if result.Stops() {
		return result, nil
	}
	var rendering release.Rendering
	rendering, result.Checkpoint, result.Ending = r.Engine.Prepare(ctx, inst, review.Plan)
	if result.Stops() {
		return result, nil
	}
	return addon.Deploy(ctx, r.Engine, observed, rendering, result), &review.Plan.Effective
}

// report writes the status, once, tells people what changed, and says when to reconcile again.
func (r *Reconciler) report(ctx context.Context, inst release.Instance, evidence release.Evidence, after *v2alpha1.Orbit) (ctrl.Result, error) {
	reported, result, err := r.Engine.WriteStatus(ctx, inst, evidence, after)
	if reported {
		reconciler.WarnOnce(r.Engine.Events, after, inst.OldStatus.Conditions, after.Status.Conditions, v2alpha1.ConditionInitialized, v2alpha1.EventConfigError,
			v2alpha1.ReasonRenderFailed, v2alpha1.ReasonAdmissionRefused, v2alpha1.ReasonValueRefused, v2alpha1.ReasonNoIndexerPool,
			v2alpha1.ReasonDuplicateObject, v2alpha1.ReasonChartVersionUnavailable, v2alpha1.ReasonGitLabTooOld,
			v2alpha1.ReasonGitLabMismatch, v2alpha1.ReasonSiphonUsesCredentials)
	}
	return result, err
}
