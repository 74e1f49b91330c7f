// Package kind has one file for each kind of Harbor resource: an adapter, which speaks with Harbor about one sort of object, and its row in
// the table.
//
// A file uses packages lifecycle and harborclient, and nothing of another kind's file but its types.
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
