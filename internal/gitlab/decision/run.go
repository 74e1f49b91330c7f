package decision

import (
	"cmp"
	"fmt"
	"time"

	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
)

// Actions are the changes that a reconcile can make before it stores its status and its version
// record. The reconciler performs them on the cluster, and the simulation on its model.
type Actions struct {
	// PatchJobs stops the sidecars of the observed Jobs that have succeeded.
	PatchJobs func()
	// ProtectKeys records the keys, and deletes the hook Jobs that could replace a lost Secret or
	// have to run again. It returns the condition KeysPresent, or nil to leave it.
	ProtectKeys func() (*metav1.Condition, outcome.Outcome)
	// RecordClaims records the claims that hold data.
	RecordClaims func() error
	// ApplyVersion calls RunRender and RunDeployment for the whole release. If nothing has changed,
	// it repeats an incomplete prune instead, or corrects drift while the chart is being pulled. It
	// also stops sidecars, and protects claims from Argo CD's pruning.
	ApplyVersion func() Ending
	// Upgrade calls RunUpgrade.
	Upgrade func() Ending
	// DeleteOtherHooks deletes the running hook Jobs of earlier edits.
	DeleteOtherHooks func() error
	// CorrectDrift applies the last applied objects again, which replaces the pods whose template others have changed.
	CorrectDrift func(Upkeep, Ending)
	// Inspect only reads. It comes before the restart, which the next reconcile reports.
	Inspect func(Ending)
	// Restart restarts or reports the pods that started before a Secret of theirs changed.
	Restart func(Restart)
}

// Summary is how a reconcile went.
type Summary struct {
	Ending Ending
	// HeldValues is the condition Progressing while values are postponed, and Keys the condition
	// KeysPresent. Either may be nil.
	HeldValues, Keys *metav1.Condition
}

// Run takes the actions of one reconcile in their order.
func Run(s State, do Actions) Summary {
	plan := Choose(s)
	do.PatchJobs()
	keys, protected := do.ProtectKeys()
	end := s.Unresolved.Stage.End(protected)
	if !end.Stops() || s.Core.Spec.Suspend {
		end = runTask(s, plan, do)
	}
	if s.Data.AwaitsCopy != nil && !s.Core.Spec.Suspend {
		if keys != nil && keys.Reason == v2alpha1.ReasonKeysFound && copyIsOverdue(s.Core, end) {
			keys = s.Data.AwaitsCopy
		}
		// A hook of an earlier edit would fill the old name with new keys.
		if err := do.DeleteOtherHooks(); err != nil {
			end = end.Stage.Fail(v2alpha1.ReasonApplyFailed, err)
		}
	}
	if upkeep := UpkeepAfter(end, KeysLost(keys)); upkeep != LeaveAlone && !s.Core.Spec.Suspend {
		do.CorrectDrift(upkeep, end)
	}

	do.Inspect(end)
	reported := cmp.Or(keys, apimeta.FindStatusCondition(s.Core.Status.Conditions, v2alpha1.ConditionKeysPresent))
	keysMissing := reported != nil && reported.Status == metav1.ConditionFalse
	do.Restart(RestartAfter(end, s.Core.Spec.OnSecretChange, keysMissing || s.Data.AwaitsCopy != nil))
	return Summary{Ending: end, HeldValues: plan.HeldValues, Keys: keys}
}

func runTask(s State, plan Plan, do Actions) Ending {
	if s.Data.ClaimsErr != nil {
		return ReadFailed(s.Data.ClaimsErr)
	}
	err := do.RecordClaims()
	switch {
	case plan.Task == Stop:
		return plan.Ending
	case err != nil:
		return Gathering.Fail(v2alpha1.ReasonRecordFailed, err)
	case plan.Task == Upgrade:
		return do.Upgrade()
	}
	return do.ApplyVersion()
}

// KeysLost reports whether a condition KeysPresent, which may be nil, stops every change.
func KeysLost(keys *metav1.Condition) bool { return keys != nil && ReportsSecret(keys.Reason) }

// copyIsOverdue reports whether a deleted Secret counts as lost, because the change to its copy is
// not on its way. A loss that was reported stays so until the change is applied.
func copyIsOverdue(core *v2alpha1.GitLabCore, e Ending) bool {
	if e.Stage >= Upgrading {
		return false
	}
	preparing := e.Stage == Preparing && !e.hookStuck()
	onItsWay := e.waitsBriefly() || e.callFailed() || preparing
	return !onItsWay || apimeta.IsStatusConditionFalse(core.Status.Conditions, v2alpha1.ConditionKeysPresent)
}

// RenderActions take a version up to its hooks. A nil action is left out.
type RenderActions struct {
	// CheckPlan renders and checks the release. It deletes the running hook Jobs if the values name
	// a Secret that lacks the keys.
	CheckPlan func() Ending
	// RecheckClaims finds a claim that was deleted during the render.
	RecheckClaims func() Ending
	// StoreRecovered writes a version that was found in the namespace into the status.
	StoreRecovered func() Ending
	// ApplySecrets applies the GitLabSecrets and waits for it.
	ApplySecrets func() Ending
}

// RunRender takes those actions in their order.
func RunRender(do RenderActions) Ending {
	return untilOneStops(do.CheckPlan, do.RecheckClaims, do.StoreRecovered, do.ApplySecrets)
}

// DeploymentActions put a rendered version, or one step of an upgrade, into the cluster.
type DeploymentActions struct {
	// RunHooks creates the hooks and stops their sidecars. It deletes them by their policy, and
	// before it runs them again.
	RunHooks func() Ending
	// RecordAttempt raises the version floor, so that no earlier version can follow a migration.
	RecordAttempt func() Ending
	// Apply replaces the pods whose template changes, and prunes the objects that are no longer rendered.
	Apply func() Ending
}

// RunDeployment takes those actions in their order.
func RunDeployment(do DeploymentActions) Ending {
	return untilOneStops(do.RunHooks, do.RecordAttempt, do.Apply)
}

func untilOneStops(actions ...func() Ending) (end Ending) {
	for _, action := range actions {
		if action != nil && !end.Stops() {
			end = action()
		}
	}
	return end
}

// MaxActions bounds one reconcile of an upgrade. Only a Job that does not go away when it is deleted needs more.
const MaxActions = 12

// UpgradeActions perform the actions of Decide.
type UpgradeActions struct {
	// Observe reads the instance before each decision.
	Observe func(stepApplied bool) (Observation, error)
	// PatchJobs is Actions.PatchJobs. It also marks the Jobs of an earlier operator with their spec.
	PatchJobs func()
	// Decided receives each action before it is taken.
	Decided func(Action)
	// DeleteJob deletes a migration, preflight or backup Job that is outdated, evicted or due for a retry.
	DeleteJob func(name string) error
	// StartPreparation creates the preflight or the backup Job. See Observation.NotStarted for the
	// outcome, which is nil for a new Job.
	StartPreparation func(v2alpha1.UpgradeStep) (notStarted outcome.Outcome, end Ending)
	// ApplyStep calls RunRender and RunDeployment for one step, and prunes only workloads, among
	// them the webservice and Sidekiq Deployments that an adopted Helm release has left. A chart
	// without migrations is applied whole.
	ApplyStep func() Ending
	// StartJob creates the Job of the step. If the reconcile has not rendered that Job yet, it does
	// the work of ApplyStep instead.
	StartJob func() Ending
	// ApplyRunning is Actions.ApplyVersion for the running version, while the action keeps the upgrade from beginning.
	ApplyRunning func(Action) Ending
}

// UpgradeResult is the last decision of a reconcile. It is zero if there was none.
type UpgradeResult struct {
	Action
	// sameValues says that the running version is known to have the current values.
	sameValues bool
}

// RunUpgrade observes, decides and acts until an action ends the reconcile.
func RunUpgrade(do UpgradeActions) (last UpgradeResult, end Ending) {
	notStarted := map[v2alpha1.UpgradeStep]outcome.Outcome{}
	for range MaxActions {
		o, err := do.Observe(end.Stage == Upgrading)
		do.PatchJobs()
		if err != nil {
			return last, end.Stage.Fail(v2alpha1.ReasonDiscoveryFailed, err)
		}

		o.NotStarted = notStarted
		last = UpgradeResult{Action: Decide(o), sameValues: !o.ValuesChanged}
		do.Decided(last.Action)
		switch last.Kind {
		case DeleteJob:
			if err := do.DeleteJob(last.Job); err != nil {
				return last, end.Stage.Fail(v2alpha1.ReasonApplyFailed, err)
			}
		case StartPreflight:
			notStarted[v2alpha1.UpgradePreflight], end = do.StartPreparation(v2alpha1.UpgradePreflight)
		case StartBackup:
			notStarted[v2alpha1.UpgradeBackup], end = do.StartPreparation(v2alpha1.UpgradeBackup)
		case ApplyStep:
			end = do.ApplyStep()
		case StartJob:
			end = do.StartJob()
		case Hold:
			return last, StageOfHold(&o.Core.Status.ReleaseStatus).End(last.Outcome)
		case HoldAndApplyValues:
			return last, applyWhileWaiting(do, last.Action)
		case Await:
			return last, end.Stage.End(last.Outcome)
		case NextStep, CompleteHop: // The next reconcile goes on, once the status has the step.
			return last, end.Stage.End(outcome.Wait{Reason: v2alpha1.ReasonUpgrading})
		}

		if end.Stops() || end.Stage > Upgrading {
			return last, end
		}
	}

	return last, end.Stage.End(Wait(v2alpha1.ReasonUpgrading, fmt.Sprintf(
		"the upgrade to chart %s waits until Job %s is deleted; check its finalizers", last.Upgrade.Version, last.Job)))
}

// applyWhileWaiting applies the running version. A healthy instance is not Ready yet if its backup comes next.
func applyWhileWaiting(do UpgradeActions, action Action) Ending {
	end := do.ApplyRunning(action)
	if !end.Stops() && JobRuns(action.Outcome) {
		return Upgrading.End(action.Outcome)
	}

	return end
}

// BegunHop returns the hop of a reconcile if one of its steps was applied, now or earlier, and
// otherwise nil. Floor is the new version floor.
func BegunHop(
	old *v2alpha1.GitLabCoreStatus,
	hop *v2alpha1.UpgradeStatus,
	stage Stage,
	floor string,
) *v2alpha1.UpgradeStatus {
	switch {
	case hop == nil || stage >= Upgrading:
		return hop
	case old.Upgrade == nil || old.Upgrade.Version != hop.Version:
		return nil
	case old.Upgrade.Step.Prepares() && floor != hop.Version: // The floor is written ahead of the step.
		return nil
	}
	return hop
}

// Status returns status.upgrade, given the new versions and the result of BegunHop.
func (r UpgradeResult) Status(
	old *v2alpha1.GitLabCoreStatus,
	next *v2alpha1.ReleaseStatus,
	begun *v2alpha1.UpgradeStatus,
	now time.Time,
) *v2alpha1.UpgradeStatus {
	switch {
	case next.Version == next.TargetVersion:
		return nil
	case r.Holds():
		return &r.Upgrade
	case begun != nil:
		return begun
	}
	return Carry(old, next.TargetVersion, !r.sameValues, now)
}
