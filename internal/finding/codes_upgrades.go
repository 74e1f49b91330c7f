package finding

// WindowDayOrWeekday is a maintenance window whose schedule names both days and weekdays, so that it opens on either.
const WindowDayOrWeekday Code = "WindowDayOrWeekday"
