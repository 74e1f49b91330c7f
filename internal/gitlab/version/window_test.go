package version_test

import (
	"strings"
	"testing"
	"time"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/version"
)

func TestWindowIsOpenFromItsScheduleForItsDuration(t *testing.T) {
	// 23:00 in Berlin is 22:00 UTC in winter. 2027-01-02 is a Saturday.
	window, problems := version.ParseWindow(inBerlin("0 23 * * SAT", "4h"))
	if len(problems) > 0 {
		t.Fatalf("ParseWindow() problems = %v", problems)
	}

	tests := []struct {
		name     string
		now      string
		wantOpen bool
		wantNext string
	}{
		{name: "a second before it opens", now: "2027-01-02T21:59:59Z", wantNext: "2027-01-02T22:00:00Z"},
		{name: "its first second", now: "2027-01-02T22:00:00Z", wantOpen: true},
		{name: "its last second", now: "2027-01-03T01:59:59Z", wantOpen: true},
		{name: "when it closes", now: "2027-01-03T02:00:00Z", wantNext: "2027-01-09T22:00:00Z"},
		{name: "in summer time", now: "2027-07-01T00:00:00Z", wantNext: "2027-07-03T21:00:00Z"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			now, err := time.Parse(time.RFC3339, tt.now)
			if err != nil {
				t.Fatalf("parsing the time: %v", err)
			}

			open, next := window.At(now)

			if open != tt.wantOpen {
				t.Fatalf("open at %s = %t, want %t", tt.now, open, tt.wantOpen)
			}
			if got := next.UTC().Format(time.RFC3339); !open && got != tt.wantNext {
				t.Errorf("next opening after %s = %s, want %s", tt.now, got, tt.wantNext)
			}
		})
	}
}

func TestParseWindowNamesTheInvalidField(t *testing.T) {
	const notCron = "schedule: must be a cron expression"

	tests := []struct {
		name       string
		spec       v2alpha1.MaintenanceWindow
		wantPrefix string
	}{
		{
			name:       "six fields",
			spec:       v2alpha1.MaintenanceWindow{Schedule: "0 0 2 * * *", Duration: "1h"},
			wantPrefix: notCron,
		},
		{
			name:       "an interval",
			spec:       v2alpha1.MaintenanceWindow{Schedule: "@every 1h", Duration: "1h"},
			wantPrefix: notCron,
		},
		{
			name:       "hour 25",
			spec:       v2alpha1.MaintenanceWindow{Schedule: "0 25 * * *", Duration: "1h"},
			wantPrefix: notCron,
		},
		{
			name:       "a time zone in the schedule",
			spec:       v2alpha1.MaintenanceWindow{Schedule: "TZ=UTC", Duration: "1h"},
			wantPrefix: "schedule: must not name a time zone",
		},
		{
			name:       "February 30",
			spec:       v2alpha1.MaintenanceWindow{Schedule: "0 2 30 2 *", Duration: "1h"},
			wantPrefix: `schedule: "0 2 30 2 *" names a date that does not exist`,
		},
		{
			name:       "a sixth Saturday",
			spec:       v2alpha1.MaintenanceWindow{Schedule: "0 2 * * SAT#6", Duration: "1h"},
			wantPrefix: notCron,
		},
		{
			name:       "days beside a numbered weekday",
			spec:       v2alpha1.MaintenanceWindow{Schedule: "0 2 1-7 * SAT#1", Duration: "1h"},
			wantPrefix: notCron,
		},
		{
			name:       "an empty list of minutes",
			spec:       v2alpha1.MaintenanceWindow{Schedule: ", 2 * * *", Duration: "1h"},
			wantPrefix: "schedule: ",
		},
		{
			name:       "a duration in days",
			spec:       v2alpha1.MaintenanceWindow{Schedule: "0 2 * * *", Duration: "2d"},
			wantPrefix: "duration: must be at least one minute",
		},
		{
			name:       "a negative duration",
			spec:       v2alpha1.MaintenanceWindow{Schedule: "0 2 * * *", Duration: "-1h"},
			wantPrefix: "duration: must be at least one minute",
		},
		{
			name:       "the machine's own time zone",
			spec:       v2alpha1.MaintenanceWindow{Schedule: "0 2 * * *", Duration: "1h", TimeZone: "Local"},
			wantPrefix: "timeZone: unknown time zone",
		},
		{
			name:       "a path as the time zone",
			spec:       v2alpha1.MaintenanceWindow{Schedule: "0 2 * * *", Duration: "1h", TimeZone: "../../hosts"},
			wantPrefix: "timeZone: unknown time zone",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			_, problems := version.ParseWindow(&tt.spec)

			if len(problems) != 1 {
				t.Fatalf("problems = %v, want one", problems)
			}
			if got := problems[0].Field + ": " + problems[0].Message; !strings.HasPrefix(got, tt.wantPrefix) {
				t.Errorf("problem = %q, want it to start with %q", got, tt.wantPrefix)
			}
		})
	}
}

func TestWindowWithANumberedWeekdayOpensOnlyOnThoseDays(t *testing.T) {
	berlin, err := time.LoadLocation("Europe/Berlin")
	if err != nil {
		t.Fatalf("LoadLocation() error = %v", err)
	}
	firstNoon := time.Date(2027, time.January, 1, 12, 0, 0, 0, berlin)

	tests := []struct {
		name     string
		weekdays string
		wantOpen func(day time.Time) bool
	}{
		{
			name:     "the first Saturday",
			weekdays: "SAT#1",
			wantOpen: func(day time.Time) bool { return day.Weekday() == time.Saturday && day.Day() <= 7 },
		},
		{
			name:     "the fifth Saturday",
			weekdays: "6#5",
			wantOpen: func(day time.Time) bool { return day.Weekday() == time.Saturday && day.Day() >= 29 },
		},
		{
			name:     "the last Sunday",
			weekdays: "sun#l",
			wantOpen: func(day time.Time) bool {
				return day.Weekday() == time.Sunday && day.AddDate(0, 0, 7).Month() != day.Month()
			},
		},
		{
			name:     "the second Tuesday and every Friday",
			weekdays: "TUE#2,FRI",
			wantOpen: func(day time.Time) bool {
				isSecondTuesday := day.Weekday() == time.Tuesday && day.Day() >= 8 && day.Day() <= 14
				return isSecondTuesday || day.Weekday() == time.Friday
			},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			window, problems := version.ParseWindow(inBerlin("0 11 * * "+tt.weekdays, "2h"))
			if len(problems) > 0 {
				t.Fatalf("ParseWindow() problems = %v", problems)
			}

			for noon := firstNoon; noon.Year() < 2029; noon = noon.AddDate(0, 0, 1) {
				open, next := window.At(noon)

				if want := tt.wantOpen(noon); open != want {
					t.Fatalf("open at %s = %t, want %t", noon, open, want)
				}
				if !open && !tt.wantOpen(next) {
					t.Fatalf("next opening after %s = %s, want %s", noon, next, tt.name)
				}
			}
		})
	}
}

// If a schedule restricts both the day and the weekday, cron runs when either matches. Users rarely mean that.
func TestDayOrWeekdayDetectsAScheduleThatRestrictsBoth(t *testing.T) {
	tests := []struct {
		schedule       string
		wantEither     bool
		wantSuggestion string
	}{
		{schedule: "0 1 1-7 * SAT", wantEither: true, wantSuggestion: "0 1 * * SAT#1"},
		{schedule: "0 1 8-14 * SAT,SUN", wantEither: true, wantSuggestion: "0 1 * * SAT#2,SUN#2"},
		{schedule: "0 1 1,15 * SAT", wantEither: true},
		{schedule: "0 1 */2 * SAT", wantEither: true},
		{schedule: "0 1 1,15 * *"},
		{schedule: "0 1 ? * SAT"},
		{schedule: "0 1 * * SAT#1"},
		{schedule: "0 1 1-7"},
	}
	for _, tt := range tests {
		t.Run(tt.schedule, func(t *testing.T) {
			either, suggestion := version.DayOrWeekday(tt.schedule)

			if either != tt.wantEither {
				t.Errorf("matches either = %t, want %t", either, tt.wantEither)
			}
			if suggestion != tt.wantSuggestion {
				t.Errorf("suggestion = %q, want %q", suggestion, tt.wantSuggestion)
			}
		})
	}
}

// inBerlin returns a window in the time zone of Berlin.
func inBerlin(schedule, duration string) *v2alpha1.MaintenanceWindow {
	return &v2alpha1.MaintenanceWindow{Schedule: schedule, Duration: duration, TimeZone: "Europe/Berlin"}
}
