package decision

import "github.com/portcullis-operator/portcullis/api/apps/v2alpha1"

// Upkeep selects how much drift is corrected after a reconcile that applied nothing.
// A change can be postponed or blocked for a long time, and the running version still needs maintenance meanwhile.
type Upkeep int

const (
	// Repair restores all objects to their last applied state.
	Repair Upkeep = iota
	// RepairUpdatable is like Repair, but skips the objects that an imminent change could not update in place.
	// The user has deleted such an object to make room for the change. Until the change is rendered, any StatefulSet
	// may be such an object.
	RepairUpdatable
	// RepairWithoutPods is like Repair, but skips workloads and Jobs. Their pods may hold the last copy of lost keys.
	RepairWithoutPods
	// ReportMissing changes nothing, and only reports the objects that are missing.
	ReportMissing
	// LeaveAlone neither corrects nor reports drift.
	LeaveAlone
)

// UpkeepAfter chooses the drift correction that is safe, given how the reconcile has ended.
func UpkeepAfter(end Ending, keysLost bool) Upkeep {
	reachedApply := end.Stage >= Upgrading
	managedByHelm := end.Reason() == v2alpha1.ReasonHelmReleaseExists
	if reachedApply || managedByHelm {
		return LeaveAlone
	}

	// Nothing is applied after a call that the cluster refused or did not answer.
	if end.isFailedCall() {
		return ReportMissing
	}
	if keysLost {
		return RepairWithoutPods
	}

	if end.Stage == Preparing {
		// Nothing is applied until the GitLabSecrets resource is ready.
		if end.Reason() == v2alpha1.ReasonWaitingForSecrets {
			return ReportMissing
		}
		// A hook may be stuck for days, so it must not stop drift correction.
		if end.Reason() == v2alpha1.ReasonHooksRunning || end.isStuckHook() {
			return RepairUpdatable
		}
	}

	if end.isWaitingForChart() {
		return RepairUpdatable
	}
	return Repair
}
