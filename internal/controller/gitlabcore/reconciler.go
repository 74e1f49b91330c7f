// Package gitlabcore reconciles GitLabCore resources: read the state, decide, act, report.
//
//	read (state.go) ► decision.Choose ► act (act.go) ► decision.UpkeepAfter ► report (report.go)
//	                                     ├► at its target: plan ► Secrets ► hooks ► apply ► prune ► check workloads
//	                                     └► upgrade: observe ► decision.Decide ► act, until an action ends the reconcile
//
// No rule lives here: admit says what is wrong with a resource, plan what is applied, decision when, and release how.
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
	// DataClaims are the PersistentVolumeClaims that hold the data of instances.
	DataClaims DataClaims
	// Now is the clock.
	Now func() time.Time
}

// pass is one reconcile of one GitLabCore.
type pass struct {
	*release.Pass
	recovery
	result

	// state and decided are set once, before the first change.
	state   state
	decided decision.Plan
}

// result is what the actions of a reconcile leave for its report.
type result struct {
	// upgradeable says whether the instance can go to the requested version. It is nil where that is not known.
	upgradeable outcome.Outcome
	// keys is the condition KeysPresent, nil where it stays as it is.
	keys *metav1.Condition
	// hop is the part of an upgrade that the reconcile is about, nil where the target is applied. History has the times of the steps.
	hop     *v2alpha1.UpgradeStatus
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
	// database is what the plan uses, nil before there is one.
	database *plan.Database
	// moves are the keys that the plan takes from another Secret.
	moves []decision.KeyMove
}

// Reconcile looks at one resource. It never waits for anything in the cluster: what is not ready yet is reconciled again
// when a watch wakes it, and after 30 seconds at the latest.
func (r *Reconciler) Reconcile(ctx context.Context, req ctrl.Request) (ctrl.Result, error) {
	core := &v2alpha1.GitLabCore{}
	if err := r.Cached.Get(ctx, req.NamespacedName, core); err != nil {
		if apierrors.IsNotFound(err) {
			r.KeySecrets.forget(req.NamespacedName)
			r.DataClaims.forget(req.NamespacedName)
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
	p := r.newPass(owner, core)
	r.Engine.Announce(ctx, p.Pass, r.Cached)
	p.state = r.read(ctx, p)
	p.decided = decision.Choose(p.state.State)
	o := r.guardCopies(ctx, p, r.act(ctx, p))
	o = decision.ExplainHookFailure(o, p.Version, p.state.Keys)
	r.keepUp(ctx, p, o)
	return r.report(ctx, p, o)
}

func (r *Reconciler) newPass(owner apply.Owner, core *v2alpha1.GitLabCore) *pass {
	p := &pass{
		Pass:     r.Engine.Begin(owner, core, r.Now()),
		recovery: recovery{core: core, stored: core},
		result:   result{hop: core.Status.BegunHop(), history: core.Status.DeepCopy().UpgradeHops, lastApplied: core.Status.LastAppliedDigest},
	}
	p.OnSecretChange = cmp.Or(core.Spec.OnSecretChange, v2alpha1.SecretChangeReport)
	decision.AdoptHookRun(&p.OldStatus)
	decision.AdoptHookRun(&p.NewStatus)
	p.LastApplied = &p.lastApplied
	p.BeforeApply = func(ctx context.Context) error { return r.saveAttempt(ctx, p) }
	if p.Requested() {
		r.Preflights.forget(core.UID)
	}
	return p
}
