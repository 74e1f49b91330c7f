package version

// Running instances store digests of these keys to remember the errors that they tolerate. The keys are never printed.
// Do not edit one: the error would count as new, and block the next change of every instance that has it.
const (
	keyDuration = "must be at least one minute, written in hours and minutes such as 4h " +
		"or 1h30m; found %q"
	keyTimeZone       = "unknown time zone %q; use an IANA name such as Europe/Berlin"
	keyZoneInSchedule = "must not name a time zone; set timeZone instead"
	keyNotCron        = "must be a cron expression of minute, hour, day, month and weekday, " +
		`such as "0 2 * * SAT": %q`
	keyNoSuchDate = "%q names a date that does not exist, so the window would never open"
)
