package flux

import "cmp"

// SkippedHooks returns the hook events that the HelmRelease disables. For example, spec.uninstall.disableHooks
// disables pre-delete and post-delete.
func (r HelmRelease) SkippedHooks() []string {
	actions := []struct{ field, event string }{
		{field: "install", event: "install"},
		{field: "upgrade", event: "upgrade"},
		{field: "rollback", event: "rollback"},
		{field: "uninstall", event: "delete"},
	}

	var skipped []string
	for _, action := range actions {
		if r.spec(action.field, "disableHooks") == true {
			skipped = append(skipped, "pre-"+action.event, "post-"+action.event)
		}
	}
	return skipped
}

// UninstallsAfterFailure reports whether Flux uninstalls the release when an upgrade fails.
func (r HelmRelease) UninstallsAfterFailure() bool {
	remediatesByUninstall := r.spec("upgrade", "remediation", "strategy") == "uninstall"
	skipsRemediation := r.spec("upgrade", "strategy", "name") == "RetryOnFailure"
	if !remediatesByUninstall || skipsRemediation {
		return false
	}

	// Without retries, Flux remediates only if it is told to.
	return r.ReinstallsAfterFailure() || r.spec("upgrade", "remediation", "remediateLastFailure") == true
}

// ReinstallsAfterFailure reports whether the HelmRelease has retries left after its first failed upgrade.
func (r HelmRelease) ReinstallsAfterFailure() bool {
	switch retries := r.spec("upgrade", "remediation", "retries").(type) {
	case int64:
		return retries != 0
	case float64:
		return retries != 0
	}
	return false
}

// Storage identifies Helm's record of a release. Two HelmReleases with the same Storage manage the same release.
type Storage struct {
	// APIServer names a remote cluster. It is empty for the HelmRelease's own cluster.
	APIServer string
	Namespace string
	Name      string
}

// Storage returns where Helm records the release with the given name.
func (r HelmRelease) Storage(name string) Storage {
	namespace, _ := r.spec("storageNamespace").(string)
	return Storage{
		APIServer: apiServerOf(r.Resource),
		Namespace: cmp.Or(namespace, r.Resource.GetNamespace()),
		Name:      name,
	}
}
