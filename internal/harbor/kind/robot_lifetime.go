package kind

import (
	"cmp"
	"math"
	"time"
)

// days returns the duration to give the account in Harbor. Harbor counts it from the account's creation, and
// spec.duration counts from the start of the token. The first row that applies decides:
//
//	account and token                  spec.duration  expiry
//	adopted                            never set      unchanged
//	expired, waiting for a new token   any            unchanged
//	any                                -1 or removed  never
//	token of unknown age               D              creation + D, or unchanged if that is later
//	issued token                       D              start + D
//	supplied token                     D              start + D, or the floor if that is later
//
// The floor is now + D, or the last expiry if that is earlier. It keeps an edit from ending a supplied token at once,
// because the operator cannot replace that token. So reverting a longer duration can leave D days from the revert.
func (b robotBody) days(live robotBody) int64 {
	switch {
	case b.keepsExpiry, b.awaitsNewToken(live):
		return live.Duration
	case b.Duration < 0, b.made.IsZero() && live.Duration < 0:
		return -1
	case b.made.IsZero():
		return max(live.Duration, b.Duration)
	case b.givenToken == "":
		return b.daysFrom(b.made, live)
	default:
		return max(b.daysFrom(b.made, live), min(b.lastDays(live), b.daysFrom(b.now, live)))
	}
}

// afterReconcile returns the account as it is once its token is replaced and the spec is applied.
func (b robotBody) afterReconcile(live robotBody) *robots {
	b.replacesToken = false
	updated := live
	updated.Duration = b.days(live)
	updated.Disable = cmp.Or(b.Disable, live.Disable)
	return &robots{live: updated}
}

// awaitsNewToken reports whether an expired token has to be replaced before the expiry may change. The replacement
// can fail, and a longer duration would then revive the old token.
func (b robotBody) awaitsNewToken(live robotBody) bool {
	return b.replacesToken && (&robots{live: live}).expired(b.now)
}

// lastDays is the account's duration before this reconcile. The status comes first, because Harbor may have drifted.
func (b robotBody) lastDays(live robotBody) int64 {
	switch {
	case !b.recordedExpiry.IsZero():
		return live.ageAt(b.recordedExpiry)
	case live.Duration < 0:
		return math.MaxInt64
	default:
		return live.Duration
	}
}

// daysFrom is the duration in Harbor with which a token lasts for the resource's duration from start.
func (b robotBody) daysFrom(start time.Time, live robotBody) int64 {
	return min(b.Duration+live.ageAt(start), math.MaxInt32-1)
}

// ageAt is the age of a live account at some time, rounded to days.
func (b robotBody) ageAt(at time.Time) int64 {
	return max(int64(math.Round(at.Sub(b.Created).Hours()/24)), 0)
}

// lifetimeStart returns the time from which spec.duration counts, which is usually when the token was issued.
// Only adding a duration for a supplied token moves the start, so that reverting a shorter duration adds no days.
func (b robotBody) lifetimeStart(live robotBody) time.Time {
	if b.givenToken == "" || b.keepsExpiry || b.Duration < 0 || !b.recordedExpiry.IsZero() {
		return b.made
	}
	if live.Duration != b.days(live) {
		return b.made // Harbor has not accepted the duration yet.
	}
	return laterTime(b.made, b.issued(live, b.now))
}
