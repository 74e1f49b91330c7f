package version

import (
	"cmp"
	"fmt"
	"strings"
	"time"
	_ "time/tzdata" // The operator's image has no time zone database.

	"github.com/robfig/cron/v3"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
)

// Window is a recurring maintenance window in which upgrades may begin, such as four hours from "0 2 * * SAT".
// The zero value is always open.
type Window struct {
	// schedule gives the times at which the window opens.
	schedule cron.Schedule
	// duration is how long the window stays open.
	duration time.Duration
	// zone is the time zone of the schedule.
	zone *time.Location
}

// WindowProblem describes an invalid field of a maintenance window.
type WindowProblem struct {
	// Field is "schedule", "duration" or "timeZone".
	Field string
	// Message tells the user why the field is invalid.
	Message string
	// Remedy tells the user how to fix the field. It is empty if the Message already does.
	Remedy string
	// Key identifies the problem in stored digests, and stays the same when the Message is reworded.
	Key string
}

// ParseWindow parses a maintenance window and reports all its invalid fields. The Window is usable only if there are no
// problems. A nil spec gives a window that is always open.
func ParseWindow(spec *v2alpha1.MaintenanceWindow) (Window, []WindowProblem) {
	if spec == nil {
		return Window{}, nil
	}

	var problems []WindowProblem

	schedule, problem := parseSchedule(spec.Schedule)
	if problem != nil {
		problems = append(problems, *problem)
	}

	duration, err := time.ParseDuration(spec.Duration)
	if err != nil || duration < time.Minute {
		const format = "must be at least one minute, written in hours and minutes such as 4h or 1h30m; found %q"
		problems = append(problems, WindowProblem{
			Field:   "duration",
			Key:     fmt.Sprintf(keyDuration, spec.Duration),
			Message: fmt.Sprintf(format, spec.Duration),
		})
	}

	// Go accepts "Local", but its meaning would depend on the machine that reads the resource.
	zone, err := time.LoadLocation(cmp.Or(spec.TimeZone, v2alpha1.DefaultTimeZone))
	if err != nil || spec.TimeZone == "Local" {
		problems = append(problems, WindowProblem{
			Field:   "timeZone",
			Key:     fmt.Sprintf(keyTimeZone, spec.TimeZone),
			Message: fmt.Sprintf("unknown time zone %q", spec.TimeZone),
			Remedy:  "use an IANA name such as Europe/Berlin",
		})
	}

	return Window{schedule: schedule, duration: duration, zone: zone}, problems
}

// parseSchedule parses a window's cron expression. It refuses a date that never occurs, such as February 30.
func parseSchedule(expression string) (cron.Schedule, *WindowProblem) {
	// The cron library accepts the prefixes TZ= and CRON_TZ=, which would override the timeZone field.
	if strings.Contains(expression, "TZ=") {
		return nil, &WindowProblem{
			Field:   "schedule",
			Key:     keyZoneInSchedule,
			Message: "must not name a time zone",
			Remedy:  "set timeZone instead",
		}
	}

	schedule, err := parseCronWithPositions(expression)
	if err != nil {
		const format = `must be a cron expression of minute, hour, day, month and weekday, such as "0 2 * * SAT": %q`
		return nil, &WindowProblem{
			Field:   "schedule",
			Key:     fmt.Sprintf(keyNotCron, err.Error()),
			Message: fmt.Sprintf(format, err.Error()),
		}
	}

	// The library searches five years ahead, which includes a leap year, so it finds every date that exists.
	searchStart := time.Date(2000, time.January, 1, 0, 0, 0, 0, time.UTC)
	if schedule.Next(searchStart).IsZero() {
		return nil, &WindowProblem{
			Field:   "schedule",
			Key:     fmt.Sprintf(keyNoSuchDate, expression),
			Message: fmt.Sprintf("%q names a date that does not exist, so the window would never open", expression),
		}
	}

	return schedule, nil
}

// At reports whether the window is open at the given time. If it is closed, At also returns its next opening.
func (w Window) At(now time.Time) (open bool, nextOpening time.Time) {
	if w.schedule == nil {
		return true, time.Time{}
	}

	// Searching from one duration ago finds the first opening that has not closed yet.
	// The cron library evaluates a schedule in the time zone of its argument.
	searchStart := now.Add(-w.duration).In(w.zone)
	opening := w.schedule.Next(searchStart)
	if opening.IsZero() || opening.After(now) {
		return false, opening
	}
	return true, time.Time{}
}
