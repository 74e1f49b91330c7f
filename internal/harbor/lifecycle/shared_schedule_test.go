package lifecycle_test

import (
	"flag"
	"fmt"
	"testing"
	"testing/synctest"
	"time"
)

var benchmarkPolicies = flag.Int("policies", 8, "number of policies in TestGapBeforeASharedRun")

// Policies with one cron are all due for a read at once, and a namespace has only a few workers.
// All times count from the run.
func TestPoliciesThatShareAScheduleKeepTheirLimitsAndRuns(t *testing.T) {
	tests := []struct {
		name      string
		given     sharedSchedule
		wantArmed int
	}{
		{
			name:      "12 healthy policies run although a read takes ten seconds",
			given:     sharedSchedule{policies: 12, appliedAt: -3 * time.Minute, readTime: 10 * time.Second},
			wantArmed: 12,
		},
		{
			name: "none of 60 policies runs after a burst in the last minute",
			given: sharedSchedule{
				policies: 60, appliedAt: -3 * time.Minute, readTime: 2 * time.Second, excessPushesAt: -time.Minute,
			},
		},
		{
			name: "healthy policies run if their reads take twice as long as before",
			given: sharedSchedule{
				policies: 24, appliedAt: -10 * time.Minute, readTime: 10 * time.Second,
				slowAt: -8 * time.Minute, slowReadTime: 20 * time.Second,
			},
			wantArmed: 24,
		},
		{
			name: "healthy policies of many namespaces run",
			given: sharedSchedule{
				policies: 40, namespaces: 10, appliedAt: -10 * time.Minute, readTime: 15 * time.Second,
			},
			wantArmed: 40,
		},
		{
			name: "every policy loses its schedule if the reads hang",
			given: sharedSchedule{
				policies: 60, appliedAt: -10 * time.Minute, readTime: time.Second,
				slowAt: -5 * time.Minute, slowReadTime: forever,
			},
		},
		{
			name: "no policy runs after a burst that makes the reads far slower",
			given: sharedSchedule{
				policies: 60, appliedAt: -10 * time.Minute, readTime: time.Second,
				slowAt: -5 * time.Minute, slowReadTime: 20 * time.Second, excessPushesAt: -5 * time.Minute,
			},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				got := runSharedSchedule(t, tt.given)

				if got.armed != tt.wantArmed {
					t.Errorf("Harbor runs %d policies, want %d", got.armed, tt.wantArmed)
				}
				if got.unexplained > 0 {
					t.Errorf("%d policies lost their run and do not report RetentionHeld", got.unexplained)
				}
			})
		})
	}
}

// This is the benchmark of docs/project/measurements.md. It is a test because only a test can use a simulated clock.
//
// With -policies 200, these policies keep their run. The gap is the time from the last read of a project to the run.
//
//	One read  Policies  Longest gap
//	0.2 s     200       30 s
//	2 s       200       2 min 31 s
//	9 s       200       10 min 46 s
//	20 s      120       10 min 59 s
func TestGapBeforeASharedRun(t *testing.T) {
	const (
		// A read approves a run for at most this long, plus twice its own duration.
		longestApproval = 10*time.Minute + 30*time.Second
		// The manual promises every run while the reads of a namespace add up to no more than this.
		capacity = 30 * time.Minute
	)

	readTimes := []time.Duration{200 * time.Millisecond, 2 * time.Second, 9 * time.Second, 20 * time.Second}
	for _, readTime := range readTimes {
		t.Run(fmt.Sprint("a read takes ", readTime), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				given := sharedSchedule{policies: *benchmarkPolicies, appliedAt: -50 * time.Minute, readTime: readTime}

				got := runSharedSchedule(t, given)

				t.Logf("%d of %d policies run; longest gap: %s", got.armed, given.policies, got.longestGap)
				if time.Duration(given.policies)*readTime <= capacity && got.armed != given.policies {
					t.Errorf("Harbor runs %d policies, want all %d", got.armed, given.policies)
				}
				if want := longestApproval + 2*readTime; got.longestGap > want {
					t.Errorf("longest gap = %s, want at most %s", got.longestGap, want)
				}
				if got.unexplained > 0 {
					t.Errorf("%d policies lost their run and do not report RetentionHeld", got.unexplained)
				}
			})
		})
	}
}
