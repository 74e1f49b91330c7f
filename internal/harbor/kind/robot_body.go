package kind

import (
	"reflect"
	"time"
)

// robotBody is a robot account as Harbor has it.
type robotBody struct {
	stamped

	ID int64 `json:"id,omitempty"`
	// Name is that of the resource where it is wanted; Harbor's has a prefix, which is a setting, and that of the project.
	Name        string            `json:"name"`
	Description string            `json:"description"`
	Level       string            `json:"level"`
	Disable     *bool             `json:"disable,omitempty"`
	Permissions []robotPermission `json:"permissions"`
	// Duration is how many days after Created a token expires, whenever it was made.
	Duration int64 `json:"duration"`
	// Updated is the time of the last update or new token, by Harbor's clock.
	Updated time.Time `json:"update_time,omitzero"`

	// projectID and project are those of a robot of level project.
	projectID, project string
	// made is when the token was made that is in the Secret; zero for none.
	made time.Time
	// recordedExpiry is status.expiresAt. It is zero unless that expiry follows from a spec.duration.
	recordedExpiry time.Time
	// appliedDuration is status.appliedDuration, the last spec.duration that Harbor accepted. It is zero for none.
	appliedDuration int64
	// now is the time of the reconcile.
	now time.Time
	// keepsExpiry says that the account is adopted and its spec has never named a duration.
	keepsExpiry bool
	// givenToken is the value of spec.tokenFrom.
	givenToken string
}

type robotPermission struct {
	Kind      string        `json:"kind"`
	Namespace string        `json:"namespace"`
	Access    []robotAccess `json:"access"`
}

type robotAccess struct {
	Resource string `json:"resource"`
	Action   string `json:"action"`
	// Effect is never set from a spec. It is read so that an update which keeps Harbor's permissions turns no "deny" into "allow".
	Effect string `json:"effect,omitempty"`
}

// fullName is the name without Harbor's prefix.
func (b robotBody) fullName() string {
	if b.project == "" {
		return b.Name
	}
	return b.project + "+" + b.Name
}

// rights are the permissions of a robot. Harbor returns them in an order of its own.
func rights(permissions []robotPermission) map[string]bool {
	out := map[string]bool{}
	for _, p := range permissions {
		if reflect.DeepEqual(p, noPermission("")) || reflect.DeepEqual(p, noPermission(p.Namespace)) {
			continue
		}
		for _, a := range p.Access {
			out[p.Kind+" "+p.Namespace+" "+a.Resource+" "+a.Action] = true
		}
	}
	return out
}

// issued estimates when a working token was made whose status is lost, such that the account keeps its expiry where it can.
func (b robotBody) issued(live robotBody, now time.Time) time.Time {
	if b.keepsExpiry || b.Duration < 0 {
		return live.Created
	}
	made := live.Created.AddDate(0, 0, int(live.Duration-b.Duration))
	if live.Duration < 0 || made.After(now) {
		return now
	}
	return made
}
