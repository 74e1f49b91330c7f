package gitlabcore

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/decision"
	"github.com/portcullis-operator/portcullis/internal/gitlab/upgrade"
	"github.com/portcullis-operator/portcullis/internal/runtime/condition"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
)

// hop is the part of the upgrade that the reconcile has worked on, at its new step. It is nil if there is none, or if it has to wait.
func (in *reportInput) hop() *v2alpha1.UpgradeStatus {
	switch {
	case in.done.deployed.inst.Recovered:
		return in.core.Status.BegunHop()
	case in.done.upgraded.Holds():
		return nil
	}
	hop := cmp.Or(in.done.deployed.hop.DeepCopy(), in.observed.hop())
	if action := in.done.upgraded.Action; action.Kind == decision.NextStep {
		hop.Step = action.Upgrade.Step
		hop.StepStartedAt = action.Upgrade.StepStartedAt
	}
	return hop
}

func (in *reportInput) begunHop() *v2alpha1.UpgradeStatus {
	return decision.BegunHop(&in.core.Status, in.hop(), in.done.Ending.Stage, in.next.LastAttemptedVersion)
}

// plannedHistory is a copy of status.upgradeHops with the hops to come. Those of the last upgrade stay until another one starts.
func (o observation) plannedHistory() upgrade.History {
	status := o.inst.Core.Status.DeepCopy()
	history := upgrade.History(status.UpgradeHops)
	if o.unresolved.Stops() {
		return history
	}
	if status.Upgrade == nil && len(o.target.path) > 0 {
		history = nil
	}
	return history.Planned(status.Version, o.target.path)
}

// preparedHistory adds the steps before the hop that have passed, each with its event, and removes those that are switched off.
func (in *reportInput) preparedHistory() (history upgrade.History, events []notice) {
	history = in.observed.plannedHistory()
	version := in.done.upgraded.Upgrade.Version // Without a decision it is empty, and matches no hop.
	spec := upgradeSpec(in.core)
	if spec.SkipPreflight {
		history.Skip(version, v2alpha1.UpgradePreflight)
	}
	if spec.Backup == nil || !spec.Backup.Enabled {
		history.Skip(version, v2alpha1.UpgradeBackup)
	}
	if result, passed := in.done.upgraded.passed[v2alpha1.UpgradePreflight]; passed {
		isNew := history.Pass(version, v2alpha1.UpgradePreflight, result.At, result.Warning())
		if isNew && result.Warning() != "" {
			events = append(events, upgradeWarning(v2alpha1.EventPreflightIncomplete, "before chart "+version+", "+result.Warning()))
		}
	}
	if result, passed := in.done.upgraded.passed[v2alpha1.UpgradeBackup]; passed {
		warning := result.Warning()
		if len(result.Missing) > 0 {
			warning = strings.TrimSuffix("not in the archive: "+strings.Join(result.Missing, ", ")+"; "+warning, "; ")
		}
		if isNew := history.Pass(version, v2alpha1.UpgradeBackup, result.At, warning); isNew {
			events = append(events, backupEvent(in.observed.inst.Core.Status.Version, result, warning))
		}
	}
	return history, events
}

// finishHistory returns status.upgradeHops, given status.upgrade.
func (in *reportInput) finishHistory(history upgrade.History, current *v2alpha1.UpgradeStatus) []v2alpha1.UpgradeHop {
	old := &in.core.Status
	notStarted := current == nil && old.Upgrade == nil && in.next.Version == old.Version
	if notStarted && len(in.observed.target.path) > 0 {
		return old.UpgradeHops
	}
	if in.done.upgraded.Kind == decision.NextStep {
		ended := in.observed.hop() // A step can begin and end in one reconcile, so no status may have it yet.
		history.Enter(ended.Version, ended.Step, ended.StepStartedAt.Time)
	}
	underWay := current != nil && current.Version != in.next.Version
	if underWay && (in.done.upgraded.Holds() || !current.Step.Prepares()) {
		history.Enter(current.Version, current.Step, current.StepStartedAt.Time)
	}
	history.Finish(in.next.Version, in.observed.inst.Now)
	return history
}

// progressingCondition is False while a suspension, a refusal or lost keys stop the upgrade.
func (in *reportInput) progressingCondition() *metav1.Condition {
	if in.next.Version == "" && in.begunHop() == nil {
		return nil
	}
	c := in.progress()
	moves := c.Status == metav1.ConditionTrue
	refusal, refused := in.done.Ending.Outcome.(outcome.Refuse)
	switch {
	case moves && in.core.Spec.Suspend:
		return condition.False(c.Type, v2alpha1.ReasonSuspended, c.Message)
	case refused && in.done.Ending.Stage == decision.Upgrading, moves && decision.ReportsClaim(string(refusal.Reason)):
		return condition.False(c.Type, string(refusal.Reason), in.secrets.Clean(refusal.Message)+decision.WaitingPatch(in.core, in.observed.target.path))
	case moves && decision.KeysLost(in.done.Keys):
		return condition.False(c.Type, v2alpha1.ReasonWaitingForSecrets, c.Message)
	}
	return c
}

// progress says whether the instance is on its way to another version: which hop of how many, which step since when, and the next step.
func (in *reportInput) progress() *metav1.Condition {
	const progressing = v2alpha1.ConditionProgressing
	applied := in.next.Version
	action := in.done.upgraded.Action
	hop := in.begunHop()
	switch why := (condition.Rule{}).From(action.Outcome); {
	case in.done.HeldValues != nil:
		return in.done.HeldValues
	case applied == in.next.TargetVersion:
		return condition.False(progressing, v2alpha1.ReasonUpgradeComplete, fmt.Sprintf("chart %s is applied", applied))
	case action.Holds() && decision.JobRuns(action.Outcome):
		return condition.True(progressing, string(action.Upgrade.Step), in.secrets.Clean(why.Message))
	case action.Holds():
		return condition.False(progressing, why.Reason, in.secrets.Clean(why.Message))
	case hop == nil || hop.Version == applied:
		return condition.True(progressing, v2alpha1.ReasonProgressing, fmt.Sprintf("chart %s is applied, upgrading to %s", applied, in.next.TargetVersion))
	}
	reason := string(hop.Step)
	if action.Retrying {
		reason = v2alpha1.ReasonRetryingPrefix + reason
	}
	next := "done"
	if step := upgrade.Next(hop.Step, upgradeSpec(in.core).SkipBatchedMigrationCheck); step != "" {
		next = upgrade.Describe(step)
	} else if hop.Hop < hop.Hops {
		next = "the next chart"
	}
	return condition.True(progressing, reason, fmt.Sprintf("upgrading %s (%d of %d): %s since %s; next: %s%s", decision.FromTo(applied, hop.Version),
		hop.Hop, hop.Hops, upgrade.Describe(hop.Step), hop.StepStartedAt.UTC().Format(time.RFC3339), next, decision.WaitingPatch(in.core, in.observed.target.path)))
}
