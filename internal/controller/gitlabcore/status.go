package gitlabcore

import (
	"cmp"
	"fmt"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/decision"
	"github.com/portcullis-operator/portcullis/internal/gitlab/release"
	"github.com/portcullis-operator/portcullis/internal/gitlab/version"
	"github.com/portcullis-operator/portcullis/internal/runtime/condition"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
	"github.com/portcullis-operator/portcullis/internal/runtime/reconciler"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// report is the resource with its new status, and the events to send once that is written.
type report struct {
	after    *v2alpha1.GitLabCore
	events   []notice
	evidence release.Evidence
}

// reportInput is the input of the pure functions that make up a report.
type reportInput struct {
	observed observation
	done     results
	// core is the stored resource. It takes on no version in a reconcile that applies nothing, so
	// deleting the record still starts afresh.
	core *v2alpha1.GitLabCore
	// next has the new versions, and the conditions of the last reconcile.
	next    v2alpha1.ReleaseStatus
	secrets values.Redactor
}

// newReport computes the status from the old status, the observation and the results. It is a pure
// function, and release.Status decides about Ready.
func newReport(observed observation, done results) report {
	inst := done.deployed.inst
	evidence := release.Evidence{
		Result:        done.deployed.endAt(done.Ending).result,
		Inputs:        observed.target.requested,
		TargetVersion: observed.target.version,
		Inspection:    done.inspection,
		Restart:       done.restart,
		TriedSecrets:  cmp.Or(done.upgraded.triedSecrets, observed.target.triedSecrets),
	}
	if done.remainingDrift != nil {
		evidence.Result.RemainingDrift = done.remainingDrift
	}

	in := &reportInput{
		observed: observed,
		done:     done,
		core:     inst.Stored(),
		next:     done.deployed.status(observed.target.version),
		secrets:  evidence.Secrets(),
	}
	stepEnded := done.upgraded.Kind == decision.NextStep || done.upgraded.Kind == decision.CompleteHop
	if stepEnded && done.Ending.Reason() == v2alpha1.ReasonUpgrading {
		evidence.Result.Outcome = outcome.Wait{
			Reason:  v2alpha1.ReasonUpgrading,
			Message: in.progress().Message,
			After:   reconciler.FirstRetry,
		}
	}

	after := in.core.DeepCopy()
	after.Status.ReleaseStatus = release.Status(inst.Instance, evidence, in.ownConditions())
	after.Status.RejectedVersion = observed.target.rejected
	after.Status.NewerPatch = done.patches.newer
	after.Status.LastBackup = cmp.Or(done.upgraded.backup(observed.inst.Core), after.Status.LastBackup)
	after.Status.LastAppliedDigest = *cmp.Or(evidence.Result.Applied.LastAppliedDigest, &after.Status.LastAppliedDigest)
	after.Status.Upgrade = done.upgraded.Status(&in.core.Status, &in.next, in.begunHop(), inst.Now)
	history, preparations := in.preparedHistory()
	after.Status.UpgradeHops = in.finishHistory(history, after.Status.Upgrade)
	return report{
		after:    after,
		evidence: evidence,
		events:   slices.Concat(in.statusEvents(&after.Status), preparations, in.waitingEvents(&after.Status)),
	}
}

// ownConditions returns the conditions and messages that only a GitLabCore has.
func (in *reportInput) ownConditions() release.Report {
	rendered := in.observed.target.inputs.Target
	if in.done.upgraded.Holds() {
		rendered = in.core.Status.Version
	}

	patchesStopped := in.patchesStopped()
	out := release.Report{
		Ready:       fmt.Sprintf("GitLab %s (chart %s) runs", in.next.GitLabVersion, in.next.Version),
		Initialized: fmt.Sprintf("chart %s is rendered and its hooks are done", rendered),
		Available:   "every Deployment and StatefulSet of the release is rolled out",
		Blocked:     in.blockedVersion(),
		Conditions: []*metav1.Condition{
			in.upgradeableCondition(),
			in.progressingCondition(),
			in.done.Keys,
			patchesStopped,
		},
	}
	if patchesStopped == nil {
		out.Removed = []string{v2alpha1.ConditionPatchesStopped}
	}

	return out
}

// upgradeable says whether the instance can go to the requested version, nil if that is not known.
func (in *reportInput) upgradeable() outcome.Outcome {
	observed := in.observed.target.upgradeable
	deployed := &in.done.deployed
	// A hop that gets as far as its GitLabSecrets reports the loss only in Initialized.
	beforeSecrets := deployed.result.Check == nil || deployed.inst.Recovered
	stoppedByKeys := in.done.Ending.Stage == decision.Preparing && decision.KeysLost(in.done.protection.Condition) &&
		beforeSecrets
	switch {
	case deployed.refusedVersion != nil:
		return deployed.refusedVersion
	case in.done.upgraded.Holds():
		return upgradeableWhile(in.done.upgraded.Action)
	case observed == nil || observed.Stops():
	case stoppedByKeys && in.observed.hop() != nil:
		return in.done.Ending.Outcome
	}

	return observed
}

func (in *reportInput) upgradeableCondition() *metav1.Condition {
	upgradeable := in.upgradeable()
	if upgradeable == nil {
		return nil
	}
	if stale := in.staleIndex(); stale != "" && in.hop() == nil && !upgradeable.Stops() {
		return condition.False(v2alpha1.ConditionUpgradeable, v2alpha1.ReasonRepositoryUnreachable, stale)
	}

	c := condition.Rule{
		Type:        v2alpha1.ConditionUpgradeable,
		Done:        v2alpha1.ReasonUpgradePathValid,
		Waiting:     metav1.ConditionFalse,
		DoneMessage: fmt.Sprintf("chart %s is available", in.next.TargetVersion),
	}.From(upgradeable)
	c.Message = in.secrets.Clean(c.Message)
	return &c
}

// blockedVersion keeps Ready from being True while the requested version is refused, however well
// the running one does. It is nil otherwise.
func (in *reportInput) blockedVersion() outcome.Outcome {
	upgradeable := in.upgradeable()
	switch {
	case upgradeable == nil || !upgradeable.Stops():
	case in.observed.target.asked() == in.next.Version && in.observed.target.inputs.ChartErr != nil: // It needs no chart until something changes.
	case staysReady(in.core, upgradeable, in.done.upgraded.Action):
	case newerReleaseUnavailable(in.done.deployed.inst, upgradeable):
	default:
		return upgradeable
	}
	return nil
}

// staysReady reports whether an instance that follows releases is as it should be although it
// cannot go on: the newer version is rejected or waits, or the repository does not answer.
func staysReady(core *v2alpha1.GitLabCore, upgradeable outcome.Outcome, action decision.Action) bool {
	wait, waits := upgradeable.(outcome.Wait)
	unreachable := waits && wait.Reason == v2alpha1.ReasonRepositoryUnreachable
	follows := core.Spec.Version.Type != v2alpha1.VersionStatic
	runsWithoutIndex := unreachable && core.Status.RanVersion() != ""
	return follows && (isRejection(upgradeable) || action.Holds() || runsWithoutIndex)
}

// newerReleaseUnavailable reports whether a running instance follows releases, and the charts of a
// newer one are not pulled, not checked yet or not all in the repository. Only Upgradeable reports
// that, unless the spec has moved on to another major or minor.
func newerReleaseUnavailable(inst instance, upgradeable outcome.Outcome) bool {
	if inst.Core.Spec.Version.Type == v2alpha1.VersionStatic || inst.Recovered ||
		!version.Covers(inst.Core.Spec.Version, inst.OldStatus.Version) {
		return false
	}
	switch o := upgradeable.(type) {
	case outcome.Wait:
		return o.Reason == v2alpha1.ReasonChartPulling || o.Reason == v2alpha1.ReasonChartPullFailed ||
			o.Reason == v2alpha1.ReasonUpgrading
	case outcome.Refuse:
		return o.Reason == v2alpha1.ReasonUpgradePathBroken
	case outcome.Continue, outcome.Fail:
	}
	return false
}
