package decision

import "github.com/portcullis-operator/portcullis/api/apps/v2alpha1"

// Upkeep is what is done for the running version after a reconcile that applied nothing.
type Upkeep int

// The kinds of upkeep.
const (
	// Repair puts back what was applied last.
	Repair Upkeep = iota
	// RepairUpdatable leaves out what a change that only waits for its hooks could not update. A
	// person has deleted it to make room. While the change is not rendered yet, that may be any
	// StatefulSet.
	RepairUpdatable
	// RepairWithoutPods leaves out the workloads and Jobs, whose pods may have the last copy of lost keys.
	RepairWithoutPods
	// ReportMissing only names the objects that are gone.
	ReportMissing
	// LeaveAlone is for a release that the reconcile has applied, or that Helm has taken back.
	LeaveAlone
)

// UpkeepAfter chooses the upkeep by the end of the reconcile. Nothing is applied while a
// GitLabSecrets is not ready, or after a call that the cluster refused or did not answer. A hook
// that is stuck says nothing about either, and may last for days.
func UpkeepAfter(e Ending, keysLost bool) Upkeep {
	switch {
	case e.Stage >= Upgrading || e.Reason() == v2alpha1.ReasonHelmReleaseExists:
		return LeaveAlone
	case e.callFailed():
		return ReportMissing
	case keysLost:
		return RepairWithoutPods
	case e.Stage == Preparing && e.Reason() == v2alpha1.ReasonWaitingForSecrets:
		return ReportMissing
	case e.Stage == Preparing && (e.Reason() == v2alpha1.ReasonHooksRunning || e.hookStuck()):
		return RepairUpdatable
	case e.waitsBriefly():
		return RepairUpdatable
	}

	return Repair
}
