// Package kind has an adapter for each kind of Harbor resource, which maps its spec to Harbor's API, and the table of those kinds.
// The files of a kind begin with its name: retention_*.go also forecast and limit the deletions of a retention run.
//
// Package lifecycle decides when an adapter creates, adopts, updates or deletes an object.
package kind

import (
	"github.com/portcullis-operator/portcullis/internal/harbor/lifecycle"
)

// All returns the table of the kinds with an object in Harbor.
func All() []lifecycle.Registrable {
	return []lifecycle.Registrable{
		project(),
		label(),
		member(),
		userGroupClaim(),
		user(),
		quota(),
		immutableTagRule(),
		webhookPolicy(),
		retentionPolicy(),
		robot(),
		registry(),
		configuration(),
		gcSchedule(),
		purgeAuditSchedule(),
		scanAllSchedule(),
		replicationPolicy(),
		scannerRegistration(),
	}
}
