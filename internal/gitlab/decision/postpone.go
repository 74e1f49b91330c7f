package decision

import (
	"fmt"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
)

// postpone returns the action that keeps a hop, the upgrade to the next chart version, waiting in the given step.
// The wait can last for months, so the action also says whether the running version gets the current values meanwhile.
func (p preparation) postpone(step v2alpha1.UpgradeStep, cause outcome.Outcome) Action {
	action := Action{
		Kind:    Hold,
		Upgrade: p.waitingStatus(step),
		Outcome: WithIntro(p.describePostponement(), cause),
	}

	// The release is not changed during a preflight or a backup, unless GitLab is down and has to be started.
	waitsForJob := JobRuns(cause) && !p.needsFirstStart()
	if p.canApplyValues() && !waitsForJob {
		action.Kind = HoldAndApplyValues
	}

	if refusal, refused := cause.(outcome.Refuse); refused {
		action.Failure = &Failure{Finding: refusal.Message}
	}

	return action
}

// waitingStatus returns status.upgrade for a hop that waits in the given step.
func (p preparation) waitingStatus(step v2alpha1.UpgradeStep) v2alpha1.UpgradeStatus {
	hop := p.hop
	hop.Step = step
	hop.ValuesHeld = p.mustPostponeValues()

	previous := p.Core.Status.Upgrade
	if previous != nil && previous.Version == hop.Version && previous.Step == step {
		hop.StepStartedAt = previous.StepStartedAt
	}
	if !p.nextWindow.IsZero() {
		hop.NextWindow = new(metav1.NewTime(p.nextWindow))
	}

	return hop
}

// describePostponement returns the start of the status message, which tells the user how the wait affects GitLab.
func (p preparation) describePostponement() string {
	runningVersion := p.Core.Status.Version

	message := fmt.Sprintf("the upgrade %s has changed nothing yet", FromTo(runningVersion, p.hop.Version))
	if p.mustPostponeValues() {
		message += ", and the changed values are postponed (" + p.Comparison.explainPostponement(p.Core) + ")"
	}
	if p.RunningChartMissing {
		message += fmt.Sprintf(", and edits are not applied until chart %s is available "+
			"(unless it is being pulled, put its archive into the folder of HELM_CHARTS)", runningVersion)
	}
	if p.needsFirstStart() {
		message += fmt.Sprintf(
			" (chart %s starts first; if it does not start, set spec.version to it, with values that suit it)",
			runningVersion)
	}

	return message
}

// JobRuns reports whether a hop is postponed only because its preflight or backup is under way.
func JobRuns(cause outcome.Outcome) bool {
	wait, isWait := cause.(outcome.Wait)
	return isWait && wait.Reason == v2alpha1.ReasonUpgrading
}

// canApplyValues reports whether the running version can be applied with the current values.
func (d decider) canApplyValues() bool { return !d.mustPostponeValues() && !d.RunningChartMissing }

// mustPostponeValues reports whether the values were changed together with the version, or the upgrade would undo their
// effect. Such values may suit only the new chart, so they are not applied to the running chart.
//
// A new default of the operator waits only while the user's own values wait.
func (d decider) mustPostponeValues() bool {
	if !d.ValuesChanged {
		return false
	}

	status := &d.Core.Status
	cameWithRequest := d.Request.IsNew(status, d.targetVersion())
	if !cameWithRequest && !d.Comparison.postponesValues(status) {
		return false
	}

	// A restored instance has no other values. It starts with these, instead of staying down until the hop.
	if d.needsFirstStart() {
		return false
	}

	hasAppliedValues := status.EffectiveValuesDigest != ""
	return hasAppliedValues || d.Core.Spec.Version.Type == v2alpha1.VersionStatic
}

// needsFirstStart reports whether the recorded version has to be started before the upgrade, as after a restore:
// GitLab is down, and this resource has never completed its hooks.
func (d decider) needsFirstStart() bool {
	return d.WorkloadsMissing && d.NoWebservice && d.Core.Status.HooksVersion == ""
}
