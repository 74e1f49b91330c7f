package lifecycle_test

import (
	"testing"
	"testing/synctest"
	"time"
)

// Without its Project, a policy cannot apply its spec, so Harbor keeps the schedule that the spec has dropped. The
// operator must still enforce spec.maxDeletions. All times count from the scheduled run.
func TestRemovingTheTriggerDoesNotSwitchTheLimitOff(t *testing.T) {
	noProject := []missingReference{{from: -2 * time.Hour, to: forever, reference: "Project"}}
	tests := []struct {
		name    string
		adopted bool
		outages []outage
	}{
		{name: "a created policy"},
		{name: "an adopted policy", adopted: true},
		{
			name:    "during an outage",
			outages: []outage{{from: -59 * time.Minute, to: -8 * time.Second, status: unavailable}},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				env := startHourBeforeRun(t, scenario{
					excessPushesAt: -130 * time.Second,
					missing:        noProject,
					adopted:        tt.adopted,
					outages:        tt.outages,
				})

				env.patchSpec(env.policy, `"trigger":null`)
				time.Sleep(time.Minute) // The test starts an hour before the run. Let the outage begin first.
				env.reconcileUntil(timeOfRun)

				if env.deletedByRun != 0 {
					t.Errorf("the run deleted %d artifacts, want none", env.deletedByRun)
				}
				env.expectHarborSchedule(noSchedule)
				env.expectStatusSchedule(noSchedule)
			})
		})
	}
}

// The operator removes only a schedule that it manages. This one was in Harbor before the adoption.
func TestTheLimitLeavesAScheduleThatTheSpecNeverHad(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		env := startHourBeforeRun(t, scenario{
			missing: []missingReference{{from: -2 * time.Hour, to: forever, reference: "Project"}},
		})

		// Orphan the hourly policy, and adopt it with a resource that has a limit but no trigger.
		env.delete(env.policy)
		env.reconcileExpecting(env.policy, gone)
		env.createReady("RetentionPolicy", oldNamespace, adopting, "maxDeletions: 5")

		env.reconcileUntil(-time.Second)

		env.expectHarborSchedule(hourly)
	})
}
