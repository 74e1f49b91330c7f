// Package gitlabcore reconciles GitLabCore resources: gather the facts, make the plan, perform it, report once.
//
// No rule lives here: what is wrong with a resource is said by admit, what is applied by plan, and how it is
// applied by release.
//
//	gather ──► at its target ──► unchanged? ──no──► plan ► Secrets ► apply (hooks, objects, prune) ► check workloads ► report
//	   └► on the way to another version ──► observe ► decide ► act, until an action ends the pass ► report
//
// The decision is in package decision. A pass that applies nothing because something waits repairs what was applied last.
package gitlabcore

import (
	"cmp"
	"context"
	"fmt"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/admit"
	"github.com/portcullis-operator/portcullis/internal/gitlab/decision"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/gitlab/release"
	"github.com/portcullis-operator/portcullis/internal/gitlab/upgrade"
	"github.com/portcullis-operator/portcullis/internal/gitlab/version"
	"github.com/portcullis-operator/portcullis/internal/runtime/apply"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
	"github.com/portcullis-operator/portcullis/internal/runtime/reconciler"
	"github.com/portcullis-operator/portcullis/internal/runtime/turns"
)

// Manager is the field manager of everything this reconciler applies.
const Manager = "gitlabcore-controller"

// Reconciler brings GitLabCore resources to what they ask for.
type Reconciler struct {
	// Cached reads the resources themselves.
	Cached client.Reader
	// Reviewer is the check the webhook makes too.
	Reviewer *admit.Reviewer
	// Engine performs plans.
	Engine *release.Engine
	// Accounts know the namespaces whose renders took long lately; nil knows of none.
	Accounts *turns.Accounts
	// Preflights are the last checks of versions that instances follow.
	Preflights Preflights
	// KeySecrets are the Secrets that the stored data of instances depends on.
	KeySecrets KeySecrets
	// Now is the clock.
	Now func() time.Time
}

// pass is one look at one GitLabCore.
type pass struct {
	*release.Pass
	// stored is the resource as the API server has it, and core the same unless a version was recovered.
	core, stored *v2alpha1.GitLabCore
	// upgradeable says whether the version the resource asks for can be gone to.
	upgradeable outcome.Outcome
	// rejected is the version that the preflight refused, empty for none.
	rejected string
	// heldValues is the condition Progressing while values wait with a version that cannot be gone to, and else nil.
	heldValues *metav1.Condition
	// keys is the condition KeysPresent, nil where it stays as it is. LostKeys stops while a Secret is lost, and may be nil.
	keys     *metav1.Condition
	lostKeys outcome.Outcome
	// hop is the part of an upgrade that the pass is about, nil where the target is applied.
	hop *v2alpha1.UpgradeStatus
	// path are the chart versions from the applied one to the target, and history has the times of their steps.
	path    []string
	history upgrade.History
	// action is the last one that was decided, zero where the target is applied.
	action decision.Action
	// sameValues says that the values are known to be those that the running version has.
	sameValues bool
	// backup and lastApplied become status.lastBackup and status.lastAppliedDigest.
	backup      *v2alpha1.BackupRecord
	lastApplied string
	// notices are sent as events once the status is written.
	notices []notice
	// recovered says that core has a version that was found in the namespace and is not in the stored status yet.
	recovered bool
	// recordRead says that the stored status is known to be at least as far as the version record and the live objects.
	recordRead bool
	// database is what the plan of the pass uses, nil before there is one.
	database *version.Database
}

// Reconcile looks at one resource. It never waits for anything in the cluster: what is not ready yet is reconciled again
// when a watch wakes it, and after 30 seconds at the latest.
func (r *Reconciler) Reconcile(ctx context.Context, req ctrl.Request) (ctrl.Result, error) {
	core := &v2alpha1.GitLabCore{}
	if err := r.Cached.Get(ctx, req.NamespacedName, core); err != nil {
		if apierrors.IsNotFound(err) {
			r.KeySecrets.forget(req.NamespacedName)
			return ctrl.Result{}, nil
		}
		return ctrl.Result{}, fmt.Errorf("read GitLabCore %s: %w", req.NamespacedName, err)
	}
	owner := release.OwnerOf(plan.OfGitLabCore(core), v2alpha1.KindGitLabCore)
	if !core.DeletionTimestamp.IsZero() {
		r.Preflights.forget(core.UID)
		r.Preflights.noteFailure(core.UID, nil)
		r.saveAtDeletion(ctx, core)
		_, result, err := r.Engine.Finalize(ctx, owner, core, v2alpha1.FinalizerGitLabCore, r.Now())
		return result, err
	}
	if again, err := reconciler.EnsureFinalizer(ctx, r.Engine.Client, core, v2alpha1.FinalizerGitLabCore); again || err != nil {
		return ctrl.Result{RequeueAfter: reconciler.FirstRetry}, err
	}
	p := &pass{core: core, stored: core, hop: core.Status.BegunHop(), history: core.Status.DeepCopy().UpgradeHops, Pass: r.Engine.Begin(owner, core, r.Now())}
	p.OnSecretChange = cmp.Or(core.Spec.OnSecretChange, v2alpha1.SecretChangeReport)
	p.lastApplied, p.LastApplied = core.Status.LastAppliedDigest, &p.lastApplied
	p.rejected, p.heldValues = core.Status.RejectedVersion, decision.HeldValues(&core.Status)
	p.BeforeApply = func(ctx context.Context) error { return r.saveAttempt(ctx, p) }
	if p.Requested() {
		r.Preflights.forget(core.UID)
	}
	r.Engine.Announce(ctx, p.Pass, r.Cached)
	o := r.perform(ctx, p)
	r.keepUp(ctx, p, o)
	return r.report(ctx, p, o)
}

// perform takes the pass through its steps and returns the outcome it ends with.
func (r *Reconciler) perform(ctx context.Context, p *pass) outcome.Outcome {
	var in plan.Inputs
	o := release.Suspension()
	if !p.Suspended {
		o = r.recoverVersion(ctx, p)
	}
	if !o.Stops() {
		in, o = r.gather(ctx, p)
	}
	// A lost Secret is reported whatever else stops the pass.
	if lost := r.guardLoss(ctx, p, in); lost.Stops() && !p.Suspended {
		return lost
	}
	if o.Stops() {
		return o
	}
	if p.hop != nil {
		return r.upgrade(ctx, p, in)
	}
	return r.applyVersion(ctx, p, in)
}

// keepUp looks after a running release that the pass has left alone because a change waits, is refused or has failed.
func (r *Reconciler) keepUp(ctx context.Context, p *pass, o outcome.Outcome) {
	if p.Step >= release.Upgrading || !p.Ran() || !p.recordRead {
		return
	}
	switch decision.UpkeepAfter(o) {
	case decision.Repair:
		r.Engine.Repair(ctx, p.Pass)
	case decision.ReportMissing:
		r.Engine.ReportMissing(ctx, p.Pass, o)
	case decision.LeaveAlone:
	}
}

// applyVersion applies the whole release, outside the steps of an upgrade.
func (r *Reconciler) applyVersion(ctx context.Context, p *pass, in plan.Inputs) outcome.Outcome {
	if rest, unchanged := r.Engine.Unchanged(ctx, p.Pass, in); unchanged && !p.recovered {
		if o := r.secretsReady(ctx, p); o.Stops() {
			return o
		}
		return r.Engine.CheckUnchanged(ctx, p.Pass, rest)
	}
	rendering, applied, o := r.render(ctx, p, in)
	if o.Stops() {
		return o
	}
	if o = r.holdMigrations(ctx, p, rendering); o.Stops() {
		return o
	}
	return r.Engine.Apply(ctx, p.Pass, rendering, applied)
}

// render plans the release and applies its Secrets. It returns what is left to apply, and what was applied.
func (r *Reconciler) render(ctx context.Context, p *pass, in plan.Inputs) (release.Rendering, apply.ChangeSet, outcome.Outcome) {
	pl, o := r.plan(ctx, p, in)
	if o.Stops() {
		return release.Rendering{}, nil, o
	}
	rendering, o := r.Engine.Prepare(ctx, p.Pass, pl)
	if o.Stops() {
		return rendering, nil, o
	}
	if o = r.storeRecovered(ctx, p); o.Stops() {
		return rendering, nil, o
	}
	return r.applySecrets(ctx, p, rendering)
}
