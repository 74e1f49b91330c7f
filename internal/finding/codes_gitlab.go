package finding

import "slices"

// Codes about how a GitLab instance is reached and what it runs on. docs/reference/codes/gitlab.md explains each.
const (
	// NoRoute is an address of an instance to which no route leads.
	NoRoute Code = "NoRoute"
	// RouteRemoved is an upgrade that removes the last route for HTTP or SSH, or a change that
	// deletes a Gateway which the routes name.
	RouteRemoved Code = "RouteRemoved"
	// NewerPatch is a fixed chart version whose minor has a newer patch.
	NewerPatch Code = "NewerPatch"
	// MinorUnmaintained is a chart version whose minor GitLab no longer patches.
	MinorUnmaintained Code = "MinorUnmaintained"
	// ImagesHeldBack is a value that keeps the chart's patches from GitLab's images.
	ImagesHeldBack Code = "ImagesHeldBack"
	// RouteTimeout is a route to the hostname that ends long transfers.
	RouteTimeout Code = "RouteTimeout"
	// BundledServer is an external server beside the one that the chart still installs.
	BundledServer Code = "BundledServer"
)

// Codes about what the pods of a GitLab instance need. docs/reference/codes/gitlab.md explains each.
const (
	// NotProvided is a Service, Secret, file or store that a pod is told to use and that nothing provides.
	NotProvided Code = "NotProvided"
	// ComponentOff is a setting for a component that the chart runs by default and the operator does not.
	ComponentOff Code = "ComponentOff"
)

// Codes about updates and upgrades of a running GitLab instance.
const (
	// DataDetached is an update that separates a GitLab instance from its keys, repositories, images, databases or buckets.
	DataDetached Code = "DataDetached"
	// ServerRemoved is a change that removes a server of a GitLab release while GitLab still uses it.
	ServerRemoved Code = "ServerRemoved"
	// ChangePostponed is an edit of a GitLabCore's values that the operator does not apply at once.
	ChangePostponed Code = "ChangePostponed"
	// WindowDayOrWeekday is a maintenance window whose schedule names both days and weekdays, so that it opens on either.
	WindowDayOrWeekday Code = "WindowDayOrWeekday"
	// ExternalGitalyNotUpgraded is an upgrade to a new minor of a GitLab whose Gitaly or Praefect runs outside the release.
	ExternalGitalyNotUpgraded Code = "ExternalGitalyNotUpgraded"
)

// Codes about the backup before an upgrade of GitLab.
const (
	// BackupUnusable is a backup that would leave no archive to restore from.
	BackupUnusable Code = "BackupUnusable"
	// BackupIncomplete is a database or a bucket that the archive leaves out.
	BackupIncomplete Code = "BackupIncomplete"
	// BackupThroughPooler is a backup that dumps the database through a connection pooler.
	BackupThroughPooler Code = "BackupThroughPooler"
)

// Codes about values that a chart accepts and its application does not. docs/reference/codes/gitlab.md explains each.
const (
	// SettingInvalid is a value that GitLab refuses when it starts, or that breaks sign-in, mail or jobs.
	SettingInvalid Code = "SettingInvalid"
	// SecretFormat is a key of a Secret that does not have the format that its reader needs.
	SecretFormat Code = "SecretFormat"
	// ValueDeprecated is a notice of the chart that something which the release uses will be removed.
	ValueDeprecated Code = "ValueDeprecated"
)

// StopsRender reports whether an error makes rendering pointless. One about a setting does not: the
// chart renders all the same, and an instance that runs with that setting is still repaired.
func StopsRender(faults []Fault) bool {
	return slices.ContainsFunc(faults, func(f Fault) bool {
		return f.Severity == Error && f.Code != SettingInvalid && f.Code != SecretFormat
	})
}
