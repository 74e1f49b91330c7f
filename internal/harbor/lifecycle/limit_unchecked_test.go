package lifecycle_test

import (
	"fmt"
	"net/http"
	"testing"
	"testing/synctest"
	"time"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/testing/fakeharbor"
)

// The policy of these tests has spec.maxDeletions and an hourly schedule. All times count from its next run.
// To check the limit, the operator has to list the artifacts. If it cannot, it must not let the run delete any.

// Harbor is down when the run starts, and its artifacts stay unreadable afterwards.
func TestARunThatWasNotCheckedIsStopped(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		env := startHourBeforeRun(t, scenario{
			outages: []outage{
				{from: -time.Minute, to: 3 * time.Second, status: unavailable},
				{from: 0, to: forever, requests: "/artifacts", status: unavailable},
			},
		})

		// The simulator's own run would finish at once. Replace it by one that is still in progress.
		env.skipScheduledRun()
		env.reconcileUntil(timeOfRun)
		env.harbor.Add("executions", fakeharbor.Object{
			"policy":  "1",
			"dry_run": false,
			"status":  "Running",
			"trigger": "Schedule",
		})

		env.reconcileUntil(10 * time.Second)

		if got := env.harbor.Objects("executions")[0]["status"]; got != "Stopped" {
			t.Errorf("status of the run = %v, want Stopped", got)
		}
		env.expectHarborSchedule(noSchedule)
		env.expectEvent("stopped run 1, which could not be checked")
	})
}

func TestRemovingTheLimitRestoresAnUncheckedSchedule(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		env := startHourBeforeRun(t, scenario{
			outages: []outage{
				{from: -50 * time.Minute, to: forever, requests: "/artifacts", status: http.StatusForbidden},
			},
		})

		// Until 15 minutes before the run, unreadable artifacts change nothing.
		env.reconcileUntil(-16 * time.Minute)
		env.reconcileExpecting(env.policy, v1alpha1.ReasonReconciled)
		if writes := env.drainWrites(); len(writes) > 0 {
			t.Errorf("writes 16 minutes before the run = %q, want none", writes)
		}

		// From then on, the policy is held.
		env.reconcileUntil(-14 * time.Minute)
		env.reconcileExpecting(env.policy, v1alpha1.ReasonRetentionHeld)

		// Without a limit, there is nothing to check.
		env.patchSpec(env.policy, `"maxDeletions":null`)
		env.reconcileExpecting(env.policy, v1alpha1.ReasonReconciled)
		env.expectHarborSchedule(hourly)
		env.expectNoCondition(v1alpha1.ConditionLimitUnchecked)
	})
}

// The run would exceed the limit, but the policy is no longer the operator's. With the Project missing, an ordinary
// reconcile stops early, so the enforcement of the limit has to notice that by itself.
func TestLimitLeavesTheScheduleOfAForeignPolicyWithTheRecordedID(t *testing.T) {
	for _, adopted := range []bool{false, true} {
		t.Run(fmt.Sprint("adopted=", adopted), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				env := startHourBeforeRun(t, scenario{
					excessPushesAt: -time.Minute,
					adopted:        adopted,
					missing:        []missingReference{{from: -2 * time.Hour, to: forever, reference: "Project"}},
				})
				env.sleepUntil(-2 * time.Minute)

				// A restored Harbor has given the ids to another project and its policy.
				env.harbor.Change("projects", func(o fakeharbor.Object) { o["creation_time"] = "1999-01-01T00:00:00Z" })
				env.removeOwnershipMarker()

				env.reconcileUntil(-time.Second)

				env.expectHarborSchedule(hourly)
			})
		})
	}
}
