package decision

import (
	"fmt"
	"slices"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/upgrade"
)

// missingMountAdvice follows the description of the Secrets and ConfigMaps that webservice or Sidekiq waits for.
const missingMountAdvice = ". Until then, webservice or Sidekiq cannot get the new version. To begin anyway: "

// hasPostponedRails reports whether the update of webservice or Sidekiq waits for a Secret or a ConfigMap.
func (d decider) hasPostponedRails() bool {
	// Values that came with the version may no longer need the mount. CheckMountsBeforeHop sees those values.
	if d.mustPostponeValues() {
		return false
	}

	return slices.ContainsFunc(d.unhealthyAmong(upgrade.Components()), func(c Component) bool { return c.Postponed })
}

// CheckMountsBeforeHop stops a hop that would migrate the database without being able to update webservice or
// Sidekiq. The health gate is not enough: it sees the running version, and not the mounts that come with the hop.
//
// describeMissing names the missing Secrets and ConfigMaps, or returns "". It is called only while the hop can
// still be canceled.
func CheckMountsBeforeHop(
	core *v2alpha1.GitLabCore, hop v2alpha1.UpgradeStatus, describeMissing func() (string, error),
) Ending {
	d := decider{Core: core, hop: hop}
	if !Cancelable(&core.Status) || d.ignoresHealth(v2alpha1.UpgradePreflight) {
		return Ending{}
	}

	missing, err := describeMissing()
	if err != nil {
		return Preparing.Fail(v2alpha1.ReasonDiscoveryFailed, err)
	}
	if missing == "" {
		return Ending{}
	}

	message := fmt.Sprintf("%s. The upgrade %s has not begun%s%s", missing, FromTo(core.Status.Version, hop.Version),
		missingMountAdvice, d.ignoreHealthCommand(v2alpha1.UpgradePreflight))
	return Preparing.End(Wait(v2alpha1.ReasonMountedSecretMissing, message))
}
