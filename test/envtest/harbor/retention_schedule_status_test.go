package harbor_test

import (
	"context"
	"fmt"
	"net/http"

	. "github.com/onsi/ginkgo/v2"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/testing/fakeharbor"
)

// People rely on status.schedule to know whether Harbor will delete images, so it must hold through any failure.
var _ = Describe("On any Harbor, through interleaved failures,", func() {
	const roundsPerSeed = 15

	seeds := (seedCount(4) + 3) / 4 // A quarter of the seeds, rounded up.
	for seed := range seeds {
		It(fmt.Sprintf("the status shows Harbor's retention schedule, seed %d", seed), func(ctx context.Context) {
			run := newInterleaving(ctx, seed)
			fixture := &run.ours[len(run.ours)-1] // The RetentionPolicy.

			for range roundsPerSeed {
				By("reconciling after a random disturbance")
				run.disturb(ctx, fixture) // Such as a failed write, a killed operator or a restored Harbor.
				policy := fixture.object.(*v1alpha1.RetentionPolicy)
				run.reconcile(ctx, policy)
				run.expectStatusShowsHarborSchedule(policy)

				By("editing the policy while updates time out, before or after they take effect")
				schedule := oneOf(run.random, noSchedule, yearly, midsummer)
				rule := keepNewest(1 + run.random.IntN(3))
				patchSpec(ctx, policy, retentionSpec(schedule, rule))
				run.harbor.Fail(fakeharbor.Fault{
					Method: http.MethodPut,
					Status: http.StatusGatewayTimeout,
					After:  run.random.IntN(2) == 0,
				})
				run.reconcile(ctx, policy)
				run.harbor.Heal()

				// The operator cannot know whether the update arrived, so status.pending may show the schedule instead.
				shownAsPending := policy.Status.Pending != nil &&
					policy.Status.Pending.Schedule == run.scheduleInHarbor()
				if !shownAsPending {
					run.expectStatusShowsHarborSchedule(policy)
				}
			}
		})
	}
})
