package decision

import (
	"time"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
)

// UpgradeResult is the last decision that a reconcile made about an upgrade. It is zero if there was no decision.
// It determines status.upgrade, which tracks the current hop: the upgrade to the next chart version.
type UpgradeResult struct {
	Action
}

// Status returns the new value of status.upgrade, which is nil once the target version is applied.
// The argument begun is the result of BegunHop.
func (r UpgradeResult) Status(
	oldStatus *v2alpha1.GitLabCoreStatus,
	newStatus *v2alpha1.ReleaseStatus,
	begun *v2alpha1.UpgradeStatus,
	now time.Time,
) *v2alpha1.UpgradeStatus {
	switch {
	case newStatus.Version == newStatus.TargetVersion:
		return nil
	case r.Holds():
		return &r.Upgrade
	case begun != nil:
		return begun
	default:
		return carryOver(oldStatus, now)
	}
}

// carryOver returns status.upgrade after a reconcile that neither postponed the hop nor began it,
// for example because its hooks are still running.
func carryOver(oldStatus *v2alpha1.GitLabCoreStatus, now time.Time) *v2alpha1.UpgradeStatus {
	if oldStatus.Upgrade == nil {
		return nil
	}

	hop := oldStatus.Upgrade.DeepCopy()
	if hop.NextWindow != nil && !hop.NextWindow.After(now) {
		hop.NextWindow = nil
	}

	return hop
}

// BegunHop returns the given hop if this or an earlier reconcile has applied one of its steps, and otherwise nil.
// The version floor is the lowest chart version that the instance may run after this reconcile.
func BegunHop(
	oldStatus *v2alpha1.GitLabCoreStatus,
	hop *v2alpha1.UpgradeStatus,
	reached Stage,
	versionFloor string,
) *v2alpha1.UpgradeStatus {
	if hop == nil || reached >= Upgrading {
		return hop
	}

	recorded := oldStatus.Upgrade
	if recorded == nil || recorded.Version != hop.Version {
		return nil
	}

	// The floor is stored before the step, so a raised floor shows that the hop has begun even if the step does not.
	if recorded.Step.Prepares() && versionFloor != hop.Version {
		return nil
	}

	return hop
}
