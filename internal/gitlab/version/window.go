package version

import (
	"fmt"
	"strings"
	"time"
	_ "time/tzdata" // The operator's image has no time zone database.

	"github.com/robfig/cron/v3"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
)

// Window is a maintenance window. The zero value is always open.
type Window struct {
	schedule cron.Schedule
	duration time.Duration
	zone     *time.Location
}

// WindowProblem is what is wrong with one field of a maintenance window.
type WindowProblem struct {
	// Field is schedule, duration or timeZone.
	Field   string
	Message string
	// Remedy is empty where the Message says what is expected.
	Remedy string
	// Key identifies the problem in stored digests, whatever its wording.
	Key string
}

// ParseWindow reads a maintenance window, which may be nil. The Window is usable only without problems.
func ParseWindow(spec *v2alpha1.MaintenanceWindow) (Window, []WindowProblem) {
	if spec == nil {
		return Window{}, nil
	}

	var w Window
	var problems []WindowProblem
	var problem *WindowProblem
	w.schedule, problem = parseSchedule(spec.Schedule)
	if problem != nil {
		problems = append(problems, *problem)
	}

	var err error
	if w.duration, err = time.ParseDuration(spec.Duration); err != nil || w.duration < time.Minute {
		problems = append(problems, WindowProblem{
			Field: "duration",
			Key:   fmt.Sprintf(keyDuration, spec.Duration),
			Message: fmt.Sprintf(
				"must be at least one minute, written in hours and minutes such as 4h or 1h30m; found %q",
				spec.Duration,
			),
		})
	}
	// Local would be the zone of whichever machine reads it.
	if w.zone, err = time.LoadLocation(spec.TimeZone); err != nil || spec.TimeZone == "Local" {
		problems = append(problems, WindowProblem{
			Field:   "timeZone",
			Key:     fmt.Sprintf(keyTimeZone, spec.TimeZone),
			Message: fmt.Sprintf("unknown time zone %q", spec.TimeZone),
			Remedy:  "use an IANA name such as Europe/Berlin",
		})
	}

	return w, problems
}

func parseSchedule(text string) (cron.Schedule, *WindowProblem) {
	if strings.Contains(text, "TZ=") {
		return nil, &WindowProblem{
			Field:   "schedule",
			Key:     keyZoneInSchedule,
			Message: "must not name a time zone",
			Remedy:  "set timeZone instead",
		}
	}

	schedule, err := parseWeekdays(text)
	if err != nil {
		return nil, &WindowProblem{
			Field: "schedule",
			Key:   fmt.Sprintf(keyNotCron, err.Error()),
			Message: fmt.Sprintf(
				`must be a cron expression of minute, hour, day, month and weekday, such as "0 2 * * SAT": %q`,
				err.Error(),
			),
		}
	}
	// The library searches five years, so every date that exists is found.
	if schedule.Next(time.Date(2000, time.January, 1, 0, 0, 0, 0, time.UTC)).IsZero() {
		return nil, &WindowProblem{
			Field:   "schedule",
			Key:     fmt.Sprintf(keyNoSuchDate, text),
			Message: fmt.Sprintf("%q names a date that does not exist, so the window would never open", text),
		}
	}

	return schedule, nil
}

// At reports whether the window is open, and otherwise when it opens next.
func (w Window) At(now time.Time) (open bool, next time.Time) {
	if w.schedule == nil {
		return true, time.Time{}
	}
	// The first opening that has not closed yet. The library reads a schedule in the zone of the time it is given.
	next = w.schedule.Next(now.Add(-w.duration).In(w.zone))
	if !next.IsZero() && !next.After(now) {
		return true, time.Time{}
	}
	return false, next
}
