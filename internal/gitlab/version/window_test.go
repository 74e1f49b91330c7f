package version_test

import (
	"strings"
	"testing"
	"time"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/version"
)

func TestAWindowIsOpenFromItsScheduleForItsDuration(t *testing.T) {
	window, problems := version.ParseWindow(&v2alpha1.MaintenanceWindow{Schedule: "0 23 * * SAT", Duration: "4h", TimeZone: "Europe/Berlin"})
	if len(problems) > 0 {
		t.Fatal(problems)
	}
	for now, want := range map[string]string{
		"2027-01-02T21:59:59Z": "2027-01-02T22:00:00Z",
		"2027-01-02T22:00:00Z": "open",
		"2027-01-03T01:59:59Z": "open",
		"2027-01-03T02:00:00Z": "2027-01-09T22:00:00Z",
		"2027-07-01T00:00:00Z": "2027-07-03T21:00:00Z", // Summer time.
	} {
		at, _ := time.Parse(time.RFC3339, now)
		got := "open"
		if open, next := window.At(at); !open {
			got = next.UTC().Format(time.RFC3339)
		}
		if got != want {
			t.Errorf("at %s: got %s, want %s", now, got, want)
		}
	}
}

func TestAWindowThatCannotBeUsed(t *testing.T) {
	for spec, want := range map[v2alpha1.MaintenanceWindow]string{
		{Schedule: "0 0 2 * * *", Duration: "1h"}:                        "schedule: must be a cron expression",
		{Schedule: "@every 1h", Duration: "1h"}:                          "schedule: must be a cron expression",
		{Schedule: "0 25 * * *", Duration: "1h"}:                         "schedule: must be a cron expression",
		{Schedule: "TZ=UTC", Duration: "1h"}:                             "schedule: must not name a time zone",
		{Schedule: "0 2 30 2 *", Duration: "1h"}:                         `schedule: "0 2 30 2 *" names a date that does not exist`,
		{Schedule: "0 2 * * SAT#6", Duration: "1h"}:                      "schedule: must be a cron expression",
		{Schedule: "0 2 1-7 * SAT#1", Duration: "1h"}:                    "schedule: must be a cron expression",
		{Schedule: ", 2 * * *", Duration: "1h"}:                          "schedule: ",
		{Schedule: "0 2 * * *", Duration: "2d"}:                          "duration: must be at least one minute",
		{Schedule: "0 2 * * *", Duration: "-1h"}:                         "duration: must be at least one minute",
		{Schedule: "0 2 * * *", Duration: "1h", TimeZone: "Local"}:       "timeZone: unknown time zone",
		{Schedule: "0 2 * * *", Duration: "1h", TimeZone: "../../hosts"}: "timeZone: unknown time zone",
	} {
		if _, problems := version.ParseWindow(&spec); len(problems) != 1 || !strings.HasPrefix(problems[0].Field+": "+problems[0].Message, want) {
			t.Errorf("%+v: got %v, want %s", spec, problems, want)
		}
	}
}

func TestAWeekdayWithAPositionOpensOnThoseDaysAlone(t *testing.T) {
	berlin, _ := time.LoadLocation("Europe/Berlin")
	for weekdays, opens := range map[string]func(time.Time) bool{
		"SAT#1": func(d time.Time) bool { return d.Weekday() == time.Saturday && d.Day() <= 7 },
		"6#5":   func(d time.Time) bool { return d.Weekday() == time.Saturday && d.Day() >= 29 },
		"sun#l": func(d time.Time) bool { return d.Weekday() == time.Sunday && d.AddDate(0, 0, 7).Day() <= 7 },
		"TUE#2,FRI": func(d time.Time) bool {
			return d.Weekday() == time.Friday || d.Weekday() == time.Tuesday && d.Day() >= 8 && d.Day() <= 14
		},
	} {
		window, problems := version.ParseWindow(&v2alpha1.MaintenanceWindow{Schedule: "0 11 * * " + weekdays, Duration: "2h", TimeZone: "Europe/Berlin"})
		if len(problems) > 0 {
			t.Fatal(problems)
		}
		for day := time.Date(2027, time.January, 1, 12, 0, 0, 0, berlin); day.Year() < 2029; day = day.AddDate(0, 0, 1) {
			if open, next := window.At(day); open != opens(day) || !open && !opens(next) {
				t.Fatalf("%s on %s: open is %t, next is %s", weekdays, day, open, next)
			}
		}
	}
}

func TestADayBesideAWeekday(t *testing.T) {
	for schedule, want := range map[string]string{
		"0 1 1-7 * SAT":      "0 1 * * SAT#1",
		"0 1 8-14 * SAT,SUN": "0 1 * * SAT#2,SUN#2",
		"0 1 1,15 * SAT":     "",
		"0 1 */2 * SAT":      "",
		"0 1 1,15 * *":       "quiet",
		"0 1 ? * SAT":        "quiet",
		"0 1 * * SAT#1":      "quiet",
		"0 1 1-7":            "quiet",
	} {
		either, got := version.DayOrWeekday(schedule)
		if !either {
			got = "quiet"
		}
		if got != want {
			t.Errorf("%s: got %q, want %q", schedule, got, want)
		}
	}
}
