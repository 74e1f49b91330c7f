package lifecycle_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
)

// A run deletes no more than spec.maxDeletions, whatever fails before it, and a policy within its limit gets its
// schedule back by itself. All times count from the scheduled run.
// The policy runs hourly, and deletes exactly maxDeletions images unless the scenario has excess pushes.
func TestTheLimitHoldsThroughOutagesAndMissingReferences(t *testing.T) {
	for seed := range 2 * *seeds {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				given := randomScenario(rand.New(rand.NewPCG(seed, 5)))
				t.Logf("%+v", given)
				env := startHourBeforeRun(t, given)

				env.reconcileUntil(3 * time.Minute)
				if env.deletedByRun > maxDeletions {
					t.Fatalf("the run deleted %d artifacts, want at most %d", env.deletedByRun, maxDeletions)
				}

				// All failures are over. Let the operator recover before the next run.
				env.missing = nil
				project := sampleOf("Project", oldNamespace)
				if env.readyCondition(project).Reason != v1alpha1.ReasonReconciled {
					env.reconcileExpecting(project, v1alpha1.ReasonReconciled)
				}
				env.reconcileUntil(50 * time.Minute)

				wantReason, wantSchedule := v1alpha1.ReasonReconciled, hourly
				if given.excessPushesAt != 0 { // The burst of pushes still exceeds the limit.
					wantReason, wantSchedule = v1alpha1.ReasonRetentionHeld, noSchedule
				}
				if ready := env.readyCondition(env.policy); ready.Reason != wantReason {
					t.Errorf("Ready reason = %s, want %s: %s", ready.Reason, wantReason, ready.Message)
				}
				env.expectHarborSchedule(wantSchedule)
				env.expectStatusSchedule(wantSchedule)
				env.expectNoCondition(v1alpha1.ConditionLimitUnchecked)
				env.expectNoCondition(v1alpha1.ConditionDeletesMore)
			})
		})
	}
}

// randomScenario has outages and missing references at any time. It leaves the operator the one chance that it needs:
// the policy itself can be reached in the last 8 seconds before the run.
func randomScenario(random *rand.Rand) scenario {
	const (
		timeToNoticePushes   = 31 * time.Second // The operator forecasts about 30 seconds before a run.
		timeToRemoveSchedule = 8 * time.Second
		allRequests          = ""
	)

	given := scenario{adopted: random.IntN(4) == 0}
	if random.IntN(3) > 0 {
		given.excessPushesAt = -randomDuration(random) - timeToNoticePushes
	}

	// A repeated choice is more likely.
	statuses := []int{noAnswer, 403, 500, 503, 503, 504}
	requests := []string{
		allRequests, allRequests, "PUT", "/retentions",
		"/projects", "/repositories", "/artifacts", "/immutabletagrules", "/executions",
	}
	for range random.IntN(4) {
		failure := outage{
			from:     -randomDuration(random),
			status:   statuses[random.IntN(len(statuses))],
			requests: requests[random.IntN(len(requests))],
		}
		failure.to = min(failure.from+randomDuration(random), time.Minute)

		// An adopted policy has no ownership marker, so the operator needs its project to recognize it.
		hidesPolicy := slices.Contains([]string{allRequests, "PUT", "/retentions"}, failure.requests)
		hidesOwnership := given.adopted && failure.requests == "/projects"
		if hidesPolicy || hidesOwnership {
			failure.to = min(failure.to, -timeToRemoveSchedule)
		}
		given.outages = append(given.outages, failure)
	}

	for _, reference := range []string{"Project", "Secret", "connection"} {
		if random.IntN(4) == 0 {
			given.missing = append(
				given.missing,
				missingReference{from: -randomDuration(random), to: 2 * time.Minute, reference: reference},
			)
		}
	}
	return given
}

// randomDuration returns up to 20 minutes, and favours short times.
func randomDuration(random *rand.Rand) time.Duration {
	scales := []time.Duration{40 * time.Second, 3 * time.Minute, 20 * time.Minute}
	scale := scales[random.IntN(len(scales))]
	return time.Duration(1 + random.Int64N(int64(scale)))
}
