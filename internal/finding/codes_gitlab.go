package finding

import "slices"

// Codes about the routes, version and servers of a GitLab instance.
// docs/reference/codes/gitlab.md explains each code.
const (
	// NoRoute reports an address of the instance that no route serves.
	NoRoute Code = "NoRoute"
	// RouteRemoved reports an upgrade that removes the last route for HTTP or SSH, or a change that deletes a
	// Gateway which the routes name.
	RouteRemoved Code = "RouteRemoved"
	// NewerPatch reports a pinned chart version for which a newer patch release exists.
	NewerPatch Code = "NewerPatch"
	// MinorUnmaintained reports a chart version from a minor release that GitLab no longer patches.
	MinorUnmaintained Code = "MinorUnmaintained"
	// ImagesHeldBack reports a value that keeps GitLab's images from following the chart's patch releases.
	ImagesHeldBack Code = "ImagesHeldBack"
	// RouteTimeout reports a route to GitLab's hostname whose timeout aborts long transfers.
	RouteTimeout Code = "RouteTimeout"
	// BundledServer reports an external server that is configured while the chart still installs its bundled server.
	BundledServer Code = "BundledServer"
)

// Codes about the dependencies of GitLab's pods.
const (
	// NotProvided reports a Service, Secret, file or store that a pod is configured to use, but that nothing
	// provides.
	NotProvided Code = "NotProvided"
	// ComponentOff reports a setting for a component that the chart runs by default and the operator does not.
	ComponentOff Code = "ComponentOff"
)

// Codes about updates and upgrades of a running GitLab instance.
const (
	// DataDetached reports an update that separates a GitLab instance from its keys, repositories, images, databases
	// or buckets.
	DataDetached Code = "DataDetached"
	// ServerRemoved reports a change that removes a server of a GitLab release while GitLab still uses it.
	ServerRemoved Code = "ServerRemoved"
	// GitLabRemoved reports a change that prunes a GitLabCore, or another release of GitLab's chart.
	GitLabRemoved Code = "GitLabRemoved"
	// ChangePostponed reports an edit of a GitLabCore's values that the operator does not apply at once.
	ChangePostponed Code = "ChangePostponed"
	// WindowDayOrWeekday reports a maintenance window whose schedule names both days and weekdays, so that it opens
	// on either.
	WindowDayOrWeekday Code = "WindowDayOrWeekday"
	// ExternalGitalyNotUpgraded reports an upgrade to a new minor version while Gitaly or Praefect runs outside the
	// release.
	ExternalGitalyNotUpgraded Code = "ExternalGitalyNotUpgraded"
)

// Codes about the backup before an upgrade of GitLab.
const (
	// BackupUnusable reports a backup that would leave no archive to restore from.
	BackupUnusable Code = "BackupUnusable"
	// BackupIncomplete reports a database or a bucket that the archive leaves out.
	BackupIncomplete Code = "BackupIncomplete"
	// BackupThroughPooler reports a backup that dumps the database through a connection pooler.
	BackupThroughPooler Code = "BackupThroughPooler"
)

// Codes about values that a chart accepts and its application does not.
const (
	// SettingInvalid reports a value that GitLab refuses when it starts, or that breaks sign-in, mail or jobs.
	SettingInvalid Code = "SettingInvalid"
	// SecretFormat reports a Secret key whose content has the wrong format for the component that reads it.
	SecretFormat Code = "SecretFormat"
	// ValueDeprecated reports the chart's own notice that a feature which the release uses will be removed.
	ValueDeprecated Code = "ValueDeprecated"
)

// StopsRender reports whether the faults include an error that makes rendering the chart pointless.
// An invalid setting or Secret, or a preventive error, is not such an error: the chart still renders, and the
// operator must keep correcting drift in an instance that already runs with it.
func StopsRender(faults []Fault) bool {
	return slices.ContainsFunc(faults, func(f Fault) bool {
		return f.Severity == Error && !f.Preventive && f.Code != SettingInvalid && f.Code != SecretFormat
	})
}
