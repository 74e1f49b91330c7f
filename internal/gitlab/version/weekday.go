package version

import (
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/robfig/cron/v3"
)

// The layout of a cron expression: minute, hour, day, month and weekday.
const (
	dayField       = 2
	weekdayField   = 4
	cronFieldCount = 5
)

// A weekday's position in the month is 1 to maxPosition, or one of two special values.
const (
	lastPosition = -1 // SAT#L
	anyPosition  = 0  // SAT
	maxPosition  = 5  // SAT#5
)

// parseCronWithPositions parses a cron expression whose weekdays may have a position in the month, as in Quartz and
// Spring. For example, "0 1 * * SAT#1" is 01:00 on the first Saturday, and SAT#L is the last Saturday.
func parseCronWithPositions(expression string) (cron.Schedule, error) {
	fields := strings.Fields(expression)
	if len(fields) != cronFieldCount || !strings.Contains(fields[weekdayField], "#") {
		return parseStandardCron(expression)
	}
	if day := fields[dayField]; day != "*" && day != "?" {
		return nil, fmt.Errorf("the day must be * with the weekday %s", fields[weekdayField])
	}

	// The cron library has no positions, so each weekday gets a weekly schedule that is filtered by its position.
	otherFields := strings.Join(fields[:weekdayField], " ")
	var union unionSchedule
	for entry := range strings.SplitSeq(fields[weekdayField], ",") {
		weekday, position, err := parseWeekday(entry)
		if err != nil {
			return nil, err
		}

		weekly, err := parseStandardCron(otherFields + " " + weekday)
		if err != nil {
			return nil, err
		}
		union = append(union, nthWeekdaySchedule{weekly: weekly, position: position})
	}
	return union, nil
}

func parseStandardCron(expression string) (cron.Schedule, error) {
	parser := cron.NewParser(cron.Minute | cron.Hour | cron.Dom | cron.Month | cron.Dow)
	return parser.Parse(expression) //nolint:wrapcheck // parseSchedule quotes the error
}

// parseWeekday splits an entry such as "SAT#2" into its weekday and position.
func parseWeekday(entry string) (weekday string, position int, err error) {
	weekday, suffix, hasPosition := strings.Cut(entry, "#")
	if !hasPosition {
		return weekday, anyPosition, nil
	}
	if strings.EqualFold(suffix, "L") {
		return weekday, lastPosition, nil
	}

	position, err = strconv.Atoi(suffix)
	if err != nil || position < 1 || position > maxPosition {
		return "", 0, fmt.Errorf("%s must end with #1 to #5, or #L for the last of the month", entry)
	}
	return weekday, position, nil
}

// nthWeekdaySchedule restricts a weekly schedule to one position in the month.
type nthWeekdaySchedule struct {
	weekly   cron.Schedule
	position int
}

// Next returns the first activation after the given time, or the zero time if there is none.
func (s nthWeekdaySchedule) Next(after time.Time) time.Time {
	// The rarest date is a fifth weekday in February, which can take 40 years to recur.
	const searchYears = 41
	limit := after.AddDate(searchYears, 0, 0)

	candidate := s.weekly.Next(after)
	for !candidate.IsZero() && candidate.Before(limit) {
		if s.matchesPosition(candidate) {
			return candidate
		}
		candidate = s.weekly.Next(endOfDay(candidate))
	}
	return time.Time{}
}

func (s nthWeekdaySchedule) matchesPosition(date time.Time) bool {
	const daysPerWeek = 7

	switch s.position {
	case anyPosition:
		return true
	case lastPosition:
		return date.AddDate(0, 0, daysPerWeek).Month() != date.Month()
	default:
		return s.position == (date.Day()-1)/daysPerWeek+1
	}
}

// endOfDay returns the last second of the day, but never a time before t.
func endOfDay(t time.Time) time.Time {
	end := time.Date(t.Year(), t.Month(), t.Day(), 23, 59, 59, 0, t.Location())
	if end.Before(t) {
		return t // The last hour is being repeated at the end of daylight saving time.
	}
	return end
}

// unionSchedule activates whenever any of its schedules does.
type unionSchedule []cron.Schedule

// Next returns the first activation after the given time, or the zero time if there is none.
func (u unionSchedule) Next(after time.Time) time.Time {
	var earliest time.Time
	for _, schedule := range u {
		next := schedule.Next(after)
		if next.IsZero() {
			continue
		}
		if earliest.IsZero() || next.Before(earliest) {
			earliest = next
		}
	}
	return earliest
}

// DayOrWeekday detects a common cron mistake. If an expression restricts both the day and the weekday, cron activates
// when either matches: "0 1 1-7 * SAT" means the first seven days and also every Saturday.
//
// The suggestion requires both, such as "0 1 * * SAT#1". It is empty if the days are not one week of the month.
func DayOrWeekday(expression string) (matchesEither bool, suggestion string) {
	if !restrictsDayAndWeekday(expression) {
		return false, ""
	}

	positionByDays := map[string]string{"1-7": "#1", "8-14": "#2", "15-21": "#3", "22-28": "#4", "29-31": "#5"}
	fields := strings.Fields(expression)
	position, isOneWeek := positionByDays[fields[dayField]]
	if !isOneWeek {
		return true, ""
	}

	// Each weekday in the list gets the position: SAT,SUN becomes SAT#2,SUN#2.
	fields[weekdayField] = strings.ReplaceAll(fields[weekdayField], ",", position+",") + position
	fields[dayField] = "*"
	return true, strings.Join(fields, " ")
}

func restrictsDayAndWeekday(expression string) bool {
	// The cron library sets this bit in a field that is not restricted.
	const starBit = 1 << 63

	schedule, _ := parseSchedule(expression) // ParseWindow reports an invalid expression.
	spec, isStandard := schedule.(*cron.SpecSchedule)
	return isStandard && spec.Dom&starBit == 0 && spec.Dow&starBit == 0
}
