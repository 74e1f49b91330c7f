package flux

import "cmp"

// SkippedHooks returns the events whose hooks the HelmRelease disables.
func (r HelmRelease) SkippedHooks() []string {
	var out []string
	for _, action := range []struct{ field, event string }{{"install", "install"}, {"upgrade", "upgrade"}, {"rollback", "rollback"}, {"uninstall", "delete"}} {
		if r.spec(action.field, "disableHooks") == true {
			out = append(out, "pre-"+action.event, "post-"+action.event)
		}
	}
	return out
}

// UninstallsAfterFailure reports whether Flux uninstalls the release when an upgrade fails.
func (r HelmRelease) UninstallsAfterFailure() bool {
	if r.spec("upgrade", "remediation", "strategy") != "uninstall" ||
		r.spec("upgrade", "strategy", "name") == "RetryOnFailure" {
		return false
	}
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

// Storage is where Helm records a release. Two HelmReleases with the same one manage the same release.
type Storage struct {
	// APIServer is as in deploy.Destination.
	APIServer       string
	Namespace, Name string
}

// Storage returns where the release is recorded under its name.
func (r HelmRelease) Storage(name string) Storage {
	namespace, _ := r.spec("storageNamespace").(string)
	return Storage{
		APIServer: apiServerOf(r.Resource),
		Namespace: cmp.Or(namespace, r.Resource.GetNamespace()),
		Name:      name,
	}
}
