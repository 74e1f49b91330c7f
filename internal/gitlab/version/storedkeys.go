package version

// These strings identify the errors of a maintenance window in stored data. They look like messages, but are never
// printed, so the real messages in window.go can be reworded freely.
//
// A running instance stores a digest of each error that it tolerates. Do not edit a string: the error would count as
// new, and would block the next change of every instance that has it.
const (
	keyDuration = "must be at least one minute, written in hours and minutes such as 4h " +
		"or 1h30m; found %q"
	keyTimeZone       = "unknown time zone %q; use an IANA name such as Europe/Berlin"
	keyZoneInSchedule = "must not name a time zone; set timeZone instead"
	keyNotCron        = "must be a cron expression of minute, hour, day, month and weekday, " +
		`such as "0 2 * * SAT": %q`
	keyNoSuchDate = "%q names a date that does not exist, so the window would never open"
)
