package decision

import (
	"fmt"

	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
)

// Actions are the changes that a reconcile can make before it stores its status and its version record.
// The reconciler performs them on the cluster and the simulation on its model, so both share the order in Run.
type Actions struct {
	// PatchJobs stops the sidecars of the observed Jobs that have succeeded.
	PatchJobs func()
	// ProtectKeys records the encryption keys, and deletes the hook Jobs that could replace a lost Secret or have to
	// run again. It returns the KeysPresent condition, or nil to leave the condition unchanged.
	ProtectKeys func() (*metav1.Condition, outcome.Outcome)
	// RecordClaims records the PersistentVolumeClaims that hold data.
	RecordClaims func() error
	// ApplyVersion calls RunRender and RunDeployment for the whole release. If nothing has changed, it repeats an
	// incomplete prune instead, or corrects drift while the chart is being pulled.
	// It also stops sidecars, and protects claims from Argo CD's pruning.
	ApplyVersion func() Ending
	// Upgrade calls RunUpgrade.
	Upgrade func() Ending
	// DeleteOtherHooks deletes the running hook Jobs of earlier edits.
	DeleteOtherHooks func() error
	// CorrectDrift applies the last applied objects again. That replaces pods if their template has drifted.
	CorrectDrift func(Upkeep, Ending)
	// Inspect reads the release for the status. It runs before Restart, so the next reconcile reports a restart.
	Inspect func(Ending)
	// Restart restarts or reports the pods that started before one of their Secrets changed.
	Restart func(Restart)
}

// Summary is the result of a reconcile, from which the status is computed.
type Summary struct {
	Ending Ending
	// HeldValues is the Progressing condition while changed values are postponed, or nil.
	HeldValues *metav1.Condition
	// Request is the new value of status.requestedVersion.
	Request string
	// Keys is the KeysPresent condition, or nil to leave the condition unchanged.
	Keys *metav1.Condition
}

// Run performs one reconcile. It protects the keys, runs the main task, and then maintains the running version.
func Run(state State, actions Actions) Summary {
	plan := Choose(state)
	suspended := state.Core.Spec.Suspend
	actions.PatchJobs()

	keysPresent, protection := actions.ProtectKeys()
	end := state.Unresolved.Stage.End(protection)
	if !end.Stops() || suspended {
		end = state.reportLossFirst(runTask(state, plan, actions))
	}

	// The user has renamed a Secret with keys, and the workloads still mount the old name.
	if state.Data.AwaitsCopy != nil && !suspended {
		otherKeysFound := keysPresent != nil && keysPresent.Reason == v2alpha1.ReasonKeysFound
		if otherKeysFound && isRenameOverdue(state.Core, end) {
			keysPresent = state.Data.AwaitsCopy
		}

		// A hook of an earlier edit would generate new keys under the old name.
		if err := actions.DeleteOtherHooks(); err != nil {
			end = end.Stage.Fail(v2alpha1.ReasonApplyFailed, err)
		}
	}

	upkeep := UpkeepAfter(end, KeysLost(keysPresent))
	if upkeep != LeaveAlone && !suspended {
		actions.CorrectDrift(upkeep, end)
	}

	actions.Inspect(end)

	keysMissing := wouldNewPodsMissKeys(state, keysPresent)
	actions.Restart(RestartAfter(end, state.Core.Spec.OnSecretChange, keysMissing))

	return Summary{Ending: end, HeldValues: plan.HeldValues, Request: plan.Request, Keys: keysPresent}
}

// runTask records the claims, and then performs the main task of the plan.
func runTask(state State, plan Plan, actions Actions) Ending {
	if state.Data.ClaimsErr != nil {
		return ReadFailed(state.Data.ClaimsErr)
	}

	err := actions.RecordClaims()
	switch {
	case plan.Task == Stop: // The reason to stop takes precedence over a failure to record.
		return plan.Ending
	case err != nil:
		return Gathering.Fail(v2alpha1.ReasonRecordFailed, err)
	case plan.Task == Upgrade:
		return actions.Upgrade()
	default:
		return actions.ApplyVersion()
	}
}

// KeysLost reports whether a KeysPresent condition blocks every change. The condition may be nil.
func KeysLost(keysPresent *metav1.Condition) bool {
	return keysPresent != nil && ReportsSecret(keysPresent.Reason)
}

// wouldNewPodsMissKeys reports whether a pod that started now would not get its keys.
// If this reconcile has no KeysPresent condition, the stored condition decides.
func wouldNewPodsMissKeys(state State, keysPresent *metav1.Condition) bool {
	if state.Data.AwaitsCopy != nil {
		return true
	}
	if keysPresent != nil {
		return keysPresent.Status == metav1.ConditionFalse
	}
	return apimeta.IsStatusConditionFalse(state.Core.Status.Conditions, v2alpha1.ConditionKeysPresent)
}

// isRenameOverdue reports whether a renamed Secret counts as lost, because the switch to its new name is held up.
func isRenameOverdue(core *v2alpha1.GitLabCore, end Ending) bool {
	if end.Stage >= Upgrading {
		return false
	}

	// Once a loss is reported, it stays reported until the change is applied.
	if apimeta.IsStatusConditionFalse(core.Status.Conditions, v2alpha1.ConditionKeysPresent) {
		return true
	}

	preparing := end.Stage == Preparing && !end.isStuckHook()
	continuesSoon := preparing || end.isWaitingForChart() || end.isFailedCall()
	return !continuesSoon
}

// RenderActions prepare a chart version up to the point at which its hooks can run. A nil action is skipped.
type RenderActions struct {
	// CheckPlan renders and checks the release.
	// It deletes the running hook Jobs if the values name a Secret that does not have the keys.
	CheckPlan func() Ending
	// RecheckClaims detects a claim that was deleted during the render.
	RecheckClaims func() Ending
	// StoreRecovered writes a version that was found in the namespace into the status.
	StoreRecovered func() Ending
	// ApplySecrets applies the GitLabSecrets resource and waits until it is ready.
	ApplySecrets func() Ending
}

// RunRender performs the render actions in order, until one of them stops the reconcile.
func RunRender(actions RenderActions) Ending {
	return runUntilStop(actions.CheckPlan, actions.RecheckClaims, actions.StoreRecovered, actions.ApplySecrets)
}

// DeploymentActions put a rendered version, or one step of an upgrade, into the cluster.
type DeploymentActions struct {
	// RunHooks creates the hooks and stops their sidecars.
	// It deletes a hook according to its deletion policy, and before running it again.
	RunHooks func() Ending
	// CheckMounts calls CheckMountsBeforeHop for the step of an upgrade. It follows the hooks, which generate Secrets.
	CheckMounts func() Ending
	// RecordAttempt records the version as the lowest that may run, so that no downgrade can follow a migration.
	RecordAttempt func() Ending
	// Apply applies the objects, which may replace pods, and prunes the objects that are no longer rendered.
	Apply func() Ending
}

// RunDeployment performs the deployment actions in order, until one of them stops the reconcile.
func RunDeployment(actions DeploymentActions) Ending {
	return runUntilStop(actions.RunHooks, actions.CheckMounts, actions.RecordAttempt, actions.Apply)
}

// runUntilStop returns the Ending of the first action that stops, or else of the last action.
func runUntilStop(actions ...func() Ending) Ending {
	var end Ending
	for _, action := range actions {
		if action == nil {
			continue
		}

		end = action()
		if end.Stops() {
			break
		}
	}
	return end
}

// MaxActions limits the upgrade actions in one reconcile. It is reached only if a deleted Job does not go away.
const MaxActions = 12

// UpgradeActions perform the actions that Decide returns.
type UpgradeActions struct {
	// Observe reads the instance before each decision.
	Observe func(stepApplied bool) (Observation, error)
	// PatchJobs works like Actions.PatchJobs. It also adds the digest of the spec to the Jobs of an older operator.
	PatchJobs func()
	// Decided receives each action before it is taken.
	Decided func(Action)
	// DeleteJob deletes a migrations, preflight or backup Job that is outdated, evicted or due for a retry.
	DeleteJob func(name string) error
	// StartPreparation creates the preflight or the backup Job.
	// The outcome is nil if a Job was created. See Observation.NotStarted for its other values.
	StartPreparation func(v2alpha1.UpgradeStep) (notStarted outcome.Outcome, end Ending)
	// ApplyStep calls RunRender and RunDeployment for one step. It prunes only workloads, including the webservice
	// and Sidekiq Deployments that an adopted Helm release has left. A chart without migrations is applied whole.
	ApplyStep func() Ending
	// StartJob creates the Job of the step. If the Job is not rendered yet, it does the work of ApplyStep instead.
	StartJob func() Ending
	// ApplyRunning works like Actions.ApplyVersion for the running version, while the upgrade is postponed.
	ApplyRunning func(Action) Ending
}

// RunUpgrade observes, decides and acts until an action ends the reconcile. It returns the last decision.
func RunUpgrade(actions UpgradeActions) (last UpgradeResult, end Ending) {
	notStarted := map[v2alpha1.UpgradeStep]outcome.Outcome{}

	for range MaxActions {
		stepApplied := end.Stage == Upgrading
		observed, err := actions.Observe(stepApplied)
		actions.PatchJobs() // Jobs that were read before an error are patched too.
		if err != nil {
			return last, end.Stage.Fail(v2alpha1.ReasonDiscoveryFailed, err)
		}

		observed.NotStarted = notStarted
		last = UpgradeResult{Action: Decide(observed)}
		actions.Decided(last.Action)

		switch last.Kind {
		case DeleteJob:
			if err := actions.DeleteJob(last.Job); err != nil {
				return last, end.Stage.Fail(v2alpha1.ReasonApplyFailed, err)
			}
		case StartPreflight:
			notStarted[v2alpha1.UpgradePreflight], end = actions.StartPreparation(v2alpha1.UpgradePreflight)
		case StartBackup:
			notStarted[v2alpha1.UpgradeBackup], end = actions.StartPreparation(v2alpha1.UpgradeBackup)
		case ApplyStep:
			end = actions.ApplyStep()
		case StartJob:
			end = actions.StartJob()
		case Hold:
			return last, stageOfPostponedChange(&observed.Core.Status.ReleaseStatus).End(last.Outcome)
		case HoldAndApplyValues:
			return last, applyWhileWaiting(actions, last.Action)
		case Await:
			return last, end.Stage.End(last.Outcome)
		case NextStep, CompleteHop: // The next reconcile continues, once the progress is stored in the status.
			return last, end.Stage.End(outcome.Wait{Reason: v2alpha1.ReasonUpgrading})
		}

		appliedWholeRelease := end.Stage > Upgrading
		if end.Stops() || appliedWholeRelease {
			return last, end
		}
	}

	message := fmt.Sprintf("the upgrade to chart %s waits until Job %s is deleted; check its finalizers",
		last.Upgrade.Version, last.Job)
	return last, end.Stage.End(Wait(v2alpha1.ReasonUpgrading, message))
}

// applyWhileWaiting applies the running version while the upgrade is postponed.
func applyWhileWaiting(actions UpgradeActions, action Action) Ending {
	end := actions.ApplyRunning(action)

	// A healthy instance is not Ready yet if its backup comes next.
	if !end.Stops() && JobRuns(action.Outcome) {
		return Upgrading.End(action.Outcome)
	}
	return end
}
