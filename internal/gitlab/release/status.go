package release

import (
	"slices"
	"strings"

	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/decision"
	"github.com/portcullis-operator/portcullis/internal/runtime/condition"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
	"github.com/portcullis-operator/portcullis/internal/runtime/reconciler"
)

// Report holds the parts of the status that differ between GitLabCore, Siphon and Orbit.
type Report struct {
	// Ready is the message of the Ready condition when it is True.
	Ready string
	// Initialized is the message of the Initialized condition when it is True.
	Initialized string
	// Available is the message of the Available condition when it is True.
	Available string
	// Blocked, if set, keeps an otherwise successful reconcile from being Ready. An example is a refused upgrade.
	Blocked outcome.Outcome
	// UnknownUntilChecked sets Available to Unknown if the reconcile ends before it has checked the workloads.
	UnknownUntilChecked bool
	// Conditions lists further conditions to set. Nil entries are skipped.
	Conditions []*metav1.Condition
	// Removed lists the types of conditions to remove. Conditions must not set them too, or their transition
	// time would move in every reconcile.
	Removed []string
}

// Status computes the status fields that GitLabCore, Siphon and Orbit share. It is a pure function of
// the old status and the evidence that the reconcile has collected.
func Status(inst Instance, evidence Evidence, report Report) v2alpha1.ReleaseStatus {
	status := evidence.Result.Progress(inst)
	status.TargetVersion = evidence.TargetVersion
	status.CompletedJobs = evidence.Inspection.completedJobs
	if decision.ShouldRerunHooks(evidence.Result.Initialized()) {
		status.HooksGeneration = 0 // This matches no generation, so the hooks run again.
	}

	conditions := detailConditions(inst, evidence, report)
	readyOutcome := ready(inst, evidence, report.Blocked, conditions)
	summary := condition.Summary{
		Outcome:     withoutSecrets(readyOutcome, evidence.Secrets()),
		Done:        v2alpha1.ReasonReconcileSucceeded,
		DoneMessage: report.Ready + evidence.Result.Applied.describeOmissions(),
		Of:          []string{v2alpha1.ConditionInitialized, v2alpha1.ConditionAvailable},
	}
	if inst.Suspended() {
		summary.Done = v2alpha1.ReasonSuspended
		summary.DoneMessage = condition.SuspendedMessage
	}

	stamp := inst.conditionStamp()
	status.Conditions = condition.SummariseWithSuspension(conditions, stamp, summary, inst.Suspended())
	status.ObservedGeneration = condition.ObservedGeneration(status.ObservedGeneration, stamp, readyOutcome)

	status.Phase = choosePhase(status, evidence, readyOutcome, availability(inst, evidence, report))
	status.Serving = status.Version != "" && evidence.rollout().isServing()
	status.Interruption = trackInterruption(inst, evidence)

	return status
}

// ready decides the Ready condition, which is True if and only if the result is Continue.
// The blocked argument is Report.Blocked.
func ready(inst Instance, evidence Evidence, blocked outcome.Outcome, conditions []metav1.Condition) outcome.Outcome {
	result := evidence.Result
	rollout := evidence.rollout()
	healthOutcome := rollout.readyOutcome()

	// A suspended release stays Ready for as long as it keeps running well.
	noProblems := !isFailure(result.Outcome) && !healthOutcome.Stops()
	if inst.Suspended() && noProblems && runsAsApplied(inst, conditions) {
		return outcome.Continue{}
	}
	if result.Reason() == v2alpha1.ReasonSuspended && slices.ContainsFunc(rollout.Report, isMissingMount) {
		return healthOutcome // No other condition names the missing Secret.
	}

	switch {
	case result.Stops():
		// Every reconcile stops unless its encryption keys and PVCs are intact, its hooks are done, every
		// object is applied, and finishApply has found every workload rolled out.
		return rootCause(evidence, conditions, inst.Now)
	case result.Stage != decision.CheckingWorkloads:
		return notReady("the workloads are not checked yet")
	case blocked != nil:
		return blocked
	case healthOutcome.Stops():
		return healthOutcome
	case len(result.Applied.pruned.undeleted) > 0:
		return outcome.Wait{
			Reason:  v2alpha1.ReasonPruneIncomplete,
			Message: condition.Join(result.Applied.pruned.undeleted),
			After:   reconciler.Interval,
		}
	}

	return outcome.Continue{}
}

// runsAsApplied reports whether a release is initialized, available and not in the middle of an upgrade.
func runsAsApplied(inst Instance, conditions []metav1.Condition) bool {
	fullyApplied := inst.Ran() && inst.OldStatus.RanVersion() == inst.OldStatus.Version
	return fullyApplied &&
		apimeta.IsStatusConditionTrue(conditions, v2alpha1.ConditionInitialized) &&
		apimeta.IsStatusConditionTrue(conditions, v2alpha1.ConditionAvailable)
}

// describeOmissions returns a suffix for the Ready message about objects that were not applied or not pruned.
func (a ApplyResult) describeOmissions() string {
	var suffix string
	if len(a.excluded) > 0 {
		suffix = "; not applied: " + condition.Join(a.excluded)
	}
	if kinds := a.pruned.unlistedKinds; len(kinds) > 0 {
		suffix += "; not pruned, because they cannot be listed: objects of " + strings.Join(kinds, ", ")
	}
	return suffix
}

// choosePhase returns status.phase, the one-word summary. Failed means that a user has to act. A release
// that serves stays Running while its next version is refused, and while it waits for anything but its
// Secrets or dependencies.
func choosePhase(
	status v2alpha1.ReleaseStatus, evidence Evidence, readyOutcome, available outcome.Outcome,
) v2alpha1.Phase {
	initialized := evidence.Result.Initialized()
	refusal, refused := readyOutcome.(outcome.Refuse)
	upgradeStuck := refused && evidence.Result.Stage == decision.Upgrading
	claimLost := refusal.Reason == v2alpha1.ReasonClaimLost
	if isFailure(initialized) || isFailure(available) || upgradeStuck || claimLost {
		return v2alpha1.PhaseFailed
	}

	if wait, isWait := initialized.(outcome.Wait); isWait {
		waitsForRetry := wait.Reason == v2alpha1.ReasonHooksFailed || wait.Reason == v2alpha1.ReasonChartPullFailed
		if waitsForRetry {
			return v2alpha1.PhaseFailed
		}
		if isDependencyWait(wait.Reason) {
			return v2alpha1.PhasePreparing
		}
	}

	// A reconcile that failed without a verdict on the spec keeps the previous phase.
	if isFailure(readyOutcome) && initialized == nil && status.Phase != "" {
		return status.Phase
	}

	if status.Version != "" && !evidence.rollout().hasOutage() {
		return v2alpha1.PhaseRunning
	}

	return v2alpha1.PhasePreparing
}

// isFailure reports whether an outcome is a refusal or an error, as opposed to success or a wait.
func isFailure(result outcome.Outcome) bool {
	switch result.(type) {
	case outcome.Refuse, outcome.Fail:
		return true
	}
	return false
}

// isDependencyWait reports whether a release waits for its Secrets, or for the GitLab or Siphon that it needs.
func isDependencyWait(reason outcome.Reason) bool {
	switch string(reason) {
	case v2alpha1.ReasonWaitingForSecrets,
		v2alpha1.ReasonGitLabNotFound,
		v2alpha1.ReasonGitLabNotReady,
		v2alpha1.ReasonGitLabVersionPending,
		v2alpha1.ReasonGitLabClickHouseNotConfigured,
		v2alpha1.ReasonSiphonNotFound,
		v2alpha1.ReasonSiphonDeleting,
		v2alpha1.ReasonSiphonNotReady,
		v2alpha1.ReasonSiphonStreamPending:
		return true
	}
	return false
}
