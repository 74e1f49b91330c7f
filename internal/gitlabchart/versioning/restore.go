package versioning

import "github.com/portcullis-operator/portcullis/internal/finding"

// RestoreFix returns the advice for a downgrade that the operator refuses. An older GitLab cannot use a database that
// a newer one has migrated, so the advice points to the guide for restoring a backup.
func RestoreFix() finding.Fix {
	return finding.Fix{
		When: "to go back with an older database",
		Do:   "follow the restore guide that this command names:",
		Copy: "portcullis explain VersionDowngrade",
	}
}
