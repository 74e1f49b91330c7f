package version

import (
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/robfig/cron/v3"
)

// lastWeek is the position of SAT#L.
const lastWeek = -1

// nthWeekday is a schedule whose weekday counts only at one position in the month, as SAT#1 does.
// Position 0 is every one.
type nthWeekday struct {
	cron.Schedule
	position int
}

// Next returns the first opening after a time, or zero if the window does not open within 40 years:
// the longest gap, of a fifth weekday in February.
func (s nthWeekday) Next(after time.Time) time.Time {
	limit := after.AddDate(41, 0, 0)
	for next := s.Schedule.Next(after); !next.IsZero() && next.Before(limit); next = s.Schedule.Next(after) {
		last := next.AddDate(0, 0, 7).Month() != next.Month()
		if s.position == 0 || s.position == (next.Day()+6)/7 || (s.position == lastWeek && last) {
			return next
		}
		after = time.Date(next.Year(), next.Month(), next.Day(), 23, 59, 59, 0, next.Location())
		if after.Before(next) { // The hour was repeated at the end of daylight saving time.
			after = next
		}
	}
	return time.Time{}
}

// anyOf opens whenever one of its schedules does.
type anyOf []cron.Schedule

// Next returns the first opening after a time, zero for none.
func (all anyOf) Next(after time.Time) (first time.Time) {
	for _, s := range all {
		if next := s.Next(after); !next.IsZero() && (first.IsZero() || next.Before(first)) {
			first = next
		}
	}
	return first
}

func parseCron(text string) (cron.Schedule, error) {
	return cron.NewParser(cron.Minute | cron.Hour | cron.Dom | cron.Month | cron.Dow).
		Parse(text)
	//nolint:wrapcheck // the caller quotes it
}

// parseWeekdays reads a cron expression whose weekdays may have a position, as in Quartz and Spring.
func parseWeekdays(text string) (cron.Schedule, error) {
	fields := strings.Fields(text)
	if len(fields) != 5 || !strings.Contains(fields[4], "#") {
		return parseCron(text)
	}
	if fields[2] != "*" && fields[2] != "?" {
		return nil, fmt.Errorf("the day must be * with the weekday %s", fields[4])
	}

	var all anyOf
	for entry := range strings.SplitSeq(fields[4], ",") {
		weekday, written, positioned := strings.Cut(entry, "#")
		position, err := strconv.Atoi(written)
		switch {
		case strings.EqualFold(written, "L"):
			position = lastWeek
		case positioned && (err != nil || position < 1 || position > 5):
			return nil, fmt.Errorf("%s must end with #1 to #5, or #L for the last of the month", entry)
		}
		schedule, err := parseCron(strings.Join(fields[:4], " ") + " " + weekday)
		if err != nil {
			return nil, err
		}
		all = append(all, nthWeekday{schedule, position})
	}

	return all, nil
}

// DayOrWeekday reports whether a schedule restricts both the day and the weekday, so that cron
// opens on either. Meant is the schedule for both at once, or "" if no such schedule exists.
func DayOrWeekday(text string) (either bool, meant string) {
	const star = 1 << 63 // The library's mark of a field that is not restricted.
	schedule, _ := parseSchedule(text)
	if spec, plain := schedule.(*cron.SpecSchedule); !plain || spec.Dom&star != 0 || spec.Dow&star != 0 {
		return false, ""
	}
	fields := strings.Fields(text)
	position := map[string]string{"1-7": "#1", "8-14": "#2", "15-21": "#3", "22-28": "#4", "29-31": "#5"}[fields[2]]
	if position == "" {
		return true, ""
	}
	fields[2], fields[4] = "*", strings.ReplaceAll(fields[4], ",", position+",")+position
	return true, strings.Join(fields, " ")
}
