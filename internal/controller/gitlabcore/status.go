package gitlabcore

import (
	"cmp"
	"fmt"
	"slices"

	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/decision"
	"github.com/portcullis-operator/portcullis/internal/gitlab/notices"
	"github.com/portcullis-operator/portcullis/internal/gitlab/release"
	"github.com/portcullis-operator/portcullis/internal/gitlab/version"
	"github.com/portcullis-operator/portcullis/internal/runtime/condition"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
	"github.com/portcullis-operator/portcullis/internal/runtime/reconciler"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// report is the output of a reconcile: the new status, and the events to send once it is stored.
type report struct {
	// after is a copy of the resource with its new status.
	after  *v2alpha1.GitLabCore
	events []notice
	// evidence is the input from which release.Status has computed the shared status fields.
	evidence release.Evidence
	// upgradeable is the outcome behind the Upgradeable condition. It may be nil.
	upgradeable outcome.Outcome
}

// reportInput is the common input of the pure functions that build a report.
type reportInput struct {
	// observed is the state before the actions of the reconcile.
	observed observation
	// done holds the results of those actions.
	done results
	// core is the stored resource with its old status. It has a recovered version only after storeRecovered,
	// so until then a user can still start afresh by deleting the version record.
	core *v2alpha1.GitLabCore
	// next has the new versions and digests, but still the conditions of the previous reconcile.
	next v2alpha1.ReleaseStatus
	// secrets masks secret values in messages.
	secrets values.Redactor
}

// newReport computes the status and the events of a GitLabCore, as a pure function. The Ready condition
// and the other fields that Siphon and Orbit also have come from release.Status.
func newReport(observed observation, done results) report {
	inst := done.deployed.inst
	evidence := collectEvidence(observed, done)
	in := &reportInput{
		observed: observed,
		done:     done,
		core:     inst.Stored(),
		next:     done.deployed.status(observed.target.version),
		secrets:  evidence.Secrets(),
	}

	// After an upgrade step has ended, report the progress and reconcile again soon.
	stepEnded := done.upgraded.Kind == decision.NextStep || done.upgraded.Kind == decision.CompleteHop
	if stepEnded && done.Ending.Reason() == v2alpha1.ReasonUpgrading {
		evidence.Result.Outcome = outcome.Wait{
			Reason:  v2alpha1.ReasonUpgrading,
			Message: in.progress().Message,
			After:   reconciler.FirstRetry,
		}
	}

	updated := in.core.DeepCopy()
	status := &updated.Status
	status.ReleaseStatus = release.Status(inst.Instance, evidence, in.gitlabConditions())
	status.RequestedVersion = done.Request
	status.RejectedVersion = observed.target.rejectedVersion
	status.GitLabSecretsMissing = observed.data.GeneratorMissing
	status.NewerPatch = done.patches.newerPatch
	if backup := done.upgraded.backup(observed.inst.Core); backup != nil {
		status.LastBackup = backup
	}
	if digest := evidence.Result.Applied.LastAppliedDigest; digest != nil {
		status.LastAppliedDigest = *digest
	}

	status.Upgrade = done.upgraded.Status(&in.core.Status, &in.next, in.begunHop(), inst.Now)
	history, preparationEvents := in.preparedHistory()
	status.UpgradeHops = in.finishHistory(history, status.Upgrade)

	evidence.Provisional = isRequestProvisional(&in.core.Status, status)

	events := slices.Concat(in.statusEvents(status), preparationEvents, in.pendingUpgradeEvents(status))
	return report{after: updated, events: events, evidence: evidence, upgradeable: in.upgradeable()}
}

func collectEvidence(observed observation, done results) release.Evidence {
	result := done.deployed.result
	result.Ending = done.Ending
	if done.remainingDrift != nil {
		result.RemainingDrift = done.remainingDrift
	}

	evidence := release.Evidence{
		Result:        result,
		Inputs:        observed.target.requested,
		TargetVersion: observed.target.version,
		Inspection:    done.inspection,
		Restart:       done.restart,
		TriedSecrets:  cmp.Or(done.upgraded.triedSecrets, observed.target.triedSecrets),
	}

	waitsForUpgrade := done.upgraded.Holds() && done.upgraded.Upgrade.ValuesHeld
	if waitsForUpgrade || done.HeldValues != nil {
		evidence.PostponedWarnings = release.JoinWarnings(
			observed.target.warnings,
			observed.target.edit.runningWarnings,
		)
	}

	return evidence
}

// isRequestProvisional reports whether a status records a new request for a version, and no apply.
//
// One commit can change a versionRef and the values in two writes. If the second arrives during the reconcile of
// the first, the request must stay unrecorded, so that the next reconcile finds the values to have come with it.
// A status that records an apply is always stored, because drift correction depends on it.
func isRequestProvisional(old, status *v2alpha1.GitLabCoreStatus) bool {
	recordsRequest := status.RequestedVersion != "" && status.RequestedVersion != old.RequestedVersion
	recordsApply := status.LastAppliedDigest != old.LastAppliedDigest ||
		status.EffectiveValuesDigest != old.EffectiveValuesDigest
	return recordsRequest && !recordsApply
}

// gitlabConditions returns the conditions and messages that only a GitLabCore has.
func (in *reportInput) gitlabConditions() release.Report {
	renderedVersion := in.observed.target.inputs.Target
	if in.done.upgraded.Holds() {
		renderedVersion = in.core.Status.Version // The running chart stays until the upgrade may begin.
	}

	var removed []string
	patchesStopped := in.patchesStoppedCondition()
	if patchesStopped == nil {
		removed = []string{v2alpha1.ConditionPatchesStopped}
	}

	conditions := []*metav1.Condition{
		in.upgradeableCondition(),
		in.progressingCondition(),
		in.done.Keys,
		patchesStopped,
	}
	for _, conditionType := range notices.Types() {
		if found := apimeta.FindStatusCondition(in.done.notices, conditionType); found != nil {
			conditions = append(conditions, found)
		} else {
			removed = append(removed, conditionType)
		}
	}

	return release.Report{
		Ready:       fmt.Sprintf("GitLab %s (chart %s) runs", in.next.GitLabVersion, in.next.Version),
		Initialized: fmt.Sprintf("chart %s is rendered and its hooks are done", renderedVersion),
		Available:   "every Deployment and StatefulSet of the release is rolled out",
		Blocked:     in.blockedVersion(),
		Conditions:  conditions,
		Removed:     removed,
	}
}

// upgradeableCondition returns the Upgradeable condition, or nil to leave it unchanged.
func (in *reportInput) upgradeableCondition() *metav1.Condition {
	upgradeable := in.upgradeable()
	if upgradeable == nil {
		return nil
	}

	// A stale repository index is reported only if there is neither an upgrade nor another problem.
	staleIndex := in.staleIndexMessage()
	if staleIndex != "" && in.hop() == nil && !upgradeable.Stops() {
		return condition.False(v2alpha1.ConditionUpgradeable, v2alpha1.ReasonRepositoryUnreachable, staleIndex)
	}

	rule := condition.Rule{
		Type:        v2alpha1.ConditionUpgradeable,
		Done:        v2alpha1.ReasonUpgradePathValid,
		Waiting:     metav1.ConditionFalse,
		DoneMessage: fmt.Sprintf("chart %s is available", in.next.TargetVersion),
	}
	result := rule.From(upgradeable)
	result.Message = in.secrets.Clean(result.Message)
	return &result
}

// upgradeable says whether the instance can move to the requested version. It returns nil if that is
// unknown. A problem that the actions have found takes precedence over the earlier observation.
func (in *reportInput) upgradeable() outcome.Outcome {
	if refusal := in.done.deployed.refusedVersion; refusal != nil {
		return refusal
	}
	if in.done.upgraded.Holds() {
		return upgradeableWhile(in.done.upgraded.Action)
	}

	observed := in.observed.target.upgradeable
	if observed != nil && !observed.Stops() && in.isUpgradeStoppedByLostKeys() {
		return in.done.Ending.Outcome
	}

	return observed
}

// isUpgradeStoppedByLostKeys reports whether lost encryption keys have stopped an upgrade before it applied
// its GitLabSecrets. An upgrade that gets further reports the loss in Initialized, not in Upgradeable.
func (in *reportInput) isUpgradeStoppedByLostKeys() bool {
	keysLost := in.done.Ending.Stage == decision.Preparing && decision.KeysLost(in.done.protection.Condition)
	beforeSecrets := in.done.deployed.result.Check == nil || in.done.deployed.inst.Recovered
	return keysLost && beforeSecrets && in.observed.hop() != nil
}

// blockedVersion returns the outcome that keeps a healthy instance from being Ready while it cannot move
// to the requested version. It returns nil if the running version still satisfies the spec.
func (in *reportInput) blockedVersion() outcome.Outcome {
	upgradeable := in.upgradeable()
	if upgradeable == nil || !upgradeable.Stops() {
		return nil
	}

	// An instance that runs the requested version does not need its chart until something changes.
	runsRequestedVersion := in.observed.target.requestedVersion() == in.next.Version
	if runsRequestedVersion && in.observed.target.inputs.ChartErr != nil {
		return nil
	}

	if isAutomaticUpgradeDelayed(in.core, upgradeable, in.done.upgraded.Action) ||
		isNewerReleaseUnavailable(in.done.deployed.inst, upgradeable) {
		return nil
	}

	return upgradeable
}

// isAutomaticUpgradeDelayed reports whether an instance follows new releases but stays on its version for
// now: the next version is rejected or has to wait, or the chart repository does not answer.
func isAutomaticUpgradeDelayed(core *v2alpha1.GitLabCore, upgradeable outcome.Outcome, action decision.Action) bool {
	if core.Spec.Version.Type == v2alpha1.VersionStatic {
		return false
	}
	if decision.IsRejection(upgradeable) || action.Holds() {
		return true
	}

	wait, isWait := upgradeable.(outcome.Wait)
	repositoryUnreachable := isWait && wait.Reason == v2alpha1.ReasonRepositoryUnreachable
	return repositoryUnreachable && core.Status.RanVersion() != ""
}

// isNewerReleaseUnavailable reports whether a running instance follows new releases, and the charts for
// the next release are not pulled yet, not checked yet or not all in the repository.
func isNewerReleaseUnavailable(inst instance, upgradeable outcome.Outcome) bool {
	if inst.Core.Spec.Version.Type == v2alpha1.VersionStatic || inst.Recovered {
		return false
	}
	if !version.Covers(inst.Core.Spec.Version, inst.OldStatus.Version) {
		return false // The user has asked for another major or minor version, so Ready has to wait for it.
	}

	switch upgradeable := upgradeable.(type) {
	case outcome.Wait:
		return upgradeable.Reason == v2alpha1.ReasonChartPulling ||
			upgradeable.Reason == v2alpha1.ReasonChartPullFailed ||
			upgradeable.Reason == v2alpha1.ReasonUpgrading
	case outcome.Refuse:
		return upgradeable.Reason == v2alpha1.ReasonUpgradePathBroken
	case outcome.Continue, outcome.Fail:
	}

	return false
}
