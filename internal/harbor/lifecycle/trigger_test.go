package lifecycle_test

import (
	"testing"
	"testing/synctest"
	"time"
)

// Without its Project, a policy cannot apply its spec, so Harbor keeps the schedule that the spec has dropped. The
// operator must still enforce spec.maxDeletions. All times count from the scheduled run.
func TestRemovingTheTriggerDoesNotSwitchTheLimitOff(t *testing.T) {
	noProject := []removal{{from: -2 * time.Hour, to: forever, of: "Project"}}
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
				env := newScheduler(t, scenario{
					burstAt:  -130 * time.Second, // These pushes exceed the limit.
					removals: noProject,
					adopted:  tt.adopted,
					outages:  tt.outages,
				})

				env.patchSpec(env.policy, `"trigger":null`)
				time.Sleep(time.Minute)
				env.operateUntil(0)

				if env.deleted != 0 {
					t.Errorf("the run deleted %d artifacts, want none", env.deleted)
				}
				env.expectHarborSchedule(noSchedule)
				env.expectStatusSchedule(noSchedule)
			})
		})
	}
}

func TestTheLimitLeavesAScheduleThatTheSpecNeverHad(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		env := newScheduler(t, scenario{
			removals: []removal{{from: -2 * time.Hour, to: forever, of: "Project"}},
		})

		// Orphan the hourly policy, and adopt it with a resource that has a limit but no trigger.
		env.delete(env.policy)
		env.reconcileExpecting(env.policy, gone)
		env.createReady("RetentionPolicy", oldNamespace, adopting, "maxDeletions: 5")

		env.operateUntil(-time.Second)

		env.expectHarborSchedule(hourly)
	})
}
