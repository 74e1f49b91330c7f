package status

import (
	"regexp"
	"slices"
	"strings"

	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
)

// safeVersion matches a version such as 10.1.2 that is safe to copy into advice and shell commands.
var safeVersion = regexp.MustCompile(`^[0-9][0-9A-Za-z.+-]*$`)

// describeUpgrade returns the progress of an instance's current or last upgrade, or nil if it was never upgraded.
// An upgrade has one hop for each chart version on its way, and each hop has steps such as Backup and Migrations.
func describeUpgrade(core *v2alpha1.GitLabCore) *Upgrade {
	hops := recordedHops(&core.Status)
	if len(hops) == 0 {
		return nil
	}

	lastHop := hops[len(hops)-1]
	upgrade := &Upgrade{State: upgradeState(&core.Status, lastHop), HopCount: len(hops)}

	current := core.Status.Upgrade
	if current != nil {
		upgrade.Hop = current.Hop
		upgrade.HopCount = int(current.Hops)
		upgrade.Step = string(current.Step)
		upgrade.NextWindow = current.NextWindow
	}

	for _, hop := range hops {
		upgrade.Hops = append(upgrade.Hops, describeHop(hop, current, upgrade.State))
	}
	return upgrade
}

// recordedHops returns the history of the upgrade. Earlier versions of the operator kept no history, so only the
// current step is known of an upgrade that they started.
func recordedHops(status *v2alpha1.GitLabCoreStatus) []v2alpha1.UpgradeHop {
	current := status.Upgrade
	if current == nil {
		return status.UpgradeHops
	}

	isCurrent := func(hop v2alpha1.UpgradeHop) bool { return hop.Version == current.Version }
	if slices.ContainsFunc(status.UpgradeHops, isCurrent) {
		return status.UpgradeHops
	}

	return []v2alpha1.UpgradeHop{{
		From:    status.Version,
		Version: current.Version,
		Steps:   []v2alpha1.UpgradeStepRecord{{Step: current.Step, StartedAt: current.StepStartedAt}},
	}}
}

// describeHop converts a recorded hop, and gives each step a state. current is nil if no hop is in progress.
func describeHop(recorded v2alpha1.UpgradeHop, current *v2alpha1.UpgradeStatus, currentState State) Hop {
	hop := Hop{From: recorded.From, Version: recorded.Version}
	isCurrentHop := current != nil && current.Version == recorded.Version

	for _, record := range recorded.Steps {
		step := Step{
			Name:       string(record.Step),
			StartedAt:  record.StartedAt,
			FinishedAt: record.FinishedAt,
			Warning:    record.Warning,
		}

		switch {
		case record.FinishedAt != nil:
			step.State = Complete
		case isCurrentHop && current.Step == record.Step:
			step.State = currentState
		default:
			step.State = Stopped
		}
		hop.Steps = append(hop.Steps, step)
	}

	return hop
}

// upgradeState returns the state of the upgrade as a whole.
func upgradeState(status *v2alpha1.GitLabCoreStatus, lastHop v2alpha1.UpgradeHop) State {
	if status.Upgrade == nil {
		if isHopFinished(lastHop) || status.Version == lastHop.Version {
			return Complete
		}
		if status.Version == status.TargetVersion {
			return Stopped // The spec no longer asks for the remaining hops.
		}
	}

	progressReason := conditionReason(status.Conditions, v2alpha1.ConditionProgressing)
	switch {
	case apimeta.IsStatusConditionTrue(status.Conditions, v2alpha1.ConditionSuspended):
		return Suspended
	case strings.HasSuffix(progressReason, "Failed"): // For example, MigrationsFailed.
		return Failed
	case strings.HasPrefix(progressReason, v2alpha1.ReasonRetryingPrefix):
		return Retrying
	case status.BegunHop() != nil && progressReason == string(status.Upgrade.Step):
		return Running // A hop that has begun continues, even if the next hop is refused.
	case progressReason == v2alpha1.ReasonWaitingForApproval:
		return Waiting
	case isUpgradeBlocked(status.Conditions):
		return Blocked
	case status.Upgrade != nil && status.Upgrade.Step == v2alpha1.UpgradeWindow:
		return Waiting
	default:
		return Running
	}
}

// isHopFinished reports whether the last recorded step of a hop has finished. A preparing step, such as Backup,
// does not count, because the hop can still be canceled after it.
func isHopFinished(hop v2alpha1.UpgradeHop) bool {
	if len(hop.Steps) == 0 {
		return false
	}

	last := hop.Steps[len(hop.Steps)-1]
	return last.FinishedAt != nil && !last.Step.Prepares()
}

// isUpgradeBlocked reports whether the instance is Stalled, or the operator refuses to upgrade it.
func isUpgradeBlocked(conditions []metav1.Condition) bool {
	if apimeta.IsStatusConditionTrue(conditions, v2alpha1.ConditionStalled) {
		return true
	}

	upgradeable := apimeta.FindStatusCondition(conditions, v2alpha1.ConditionUpgradeable)
	return upgradeable != nil && upgradeable.Status == metav1.ConditionFalse && !isNormalWait(upgradeable.Reason)
}

// addApprovalCommand suggests the command that approves a waiting upgrade. The command is built from the status
// fields, because the message of a condition can quote untrusted text.
func (r *reader) addApprovalCommand(instance *Instance, core *v2alpha1.GitLabCore) {
	problem := findProblem(instance.Problems, v2alpha1.ReasonWaitingForApproval)
	upgrade := core.Status.Upgrade
	if problem == nil || upgrade == nil || !safeVersion.MatchString(upgrade.Version) {
		return
	}

	annotation := v2alpha1.AnnotationApproveUpgrade + "=" + upgrade.Version
	approve := r.kubectl("annotate", "gitlabcore", "-n", core.Namespace, core.Name,
		"--overwrite", "--field-manager=flux-client-side-apply", annotation)
	problem.Commands = []string{approve}
}

// addPostponedValuesWarning warns that changed values are not applied until a waiting upgrade begins.
// The conditions mention this only in passing, in the message about the wait.
func (r *reader) addPostponedValuesWarning(instance *Instance, core *v2alpha1.GitLabCore) {
	upgrade := core.Status.Upgrade
	if upgrade == nil || upgrade.Step != v2alpha1.UpgradeWindow || !upgrade.ValuesHeld {
		return
	}

	runningVersion := core.Status.Version
	alreadyReported := findProblem(instance.Problems, v2alpha1.ReasonValuesHeld) != nil
	if alreadyReported || !safeVersion.MatchString(runningVersion) {
		return
	}

	cause := "your changes to the values are not applied until the upgrade to chart " + upgrade.Version + " begins"
	remedy := "Wait. To apply them now, set spec.version to " + runningVersion +
		" (the running version) with type Static, and revert any values that need the newer chart"
	instance.Problems = append(instance.Problems, Problem{
		Severity: severityWarning,
		Kind:     instance.Kind,
		Name:     instance.Name,
		Reason:   v2alpha1.ReasonValuesHeld,
		Cause:    cause,
		Remedy:   remedy,
		Commands: []string{r.kubectl("edit", "gitlabcore", "-n", core.Namespace, core.Name)},
	})
}
