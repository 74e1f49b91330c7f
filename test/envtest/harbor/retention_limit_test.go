package harbor_test

import (
	"context"
	"net/http"
	"strings"
	"sync"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/testing/fakeharbor"
)

// The policy keeps the newest of two images and allows one deletion, so a third image exceeds its limit. Each spec
// starts at the operator's last forecast before the scheduled run.
var _ = Describe("The limit of a retention policy", func() {
	var (
		env    *stage
		policy *v1alpha1.RetentionPolicy
		now    time.Time
	)
	nextRun := time.Date(time.Now().Year()+2, 1, 1, 0, 0, 0, 0, time.UTC)

	// push adds an image that is newer than all others.
	push := func(ctx context.Context, tag string) {
		age := time.Hour - time.Duration(len(env.harbor.Objects("artifacts")))*time.Minute
		env.push(ctx, image{repository: "web", tags: tag, pushed: age})
	}

	// startRun lets Harbor report a run in progress.
	startRun := func(trigger string) {
		env.harbor.Add("executions", fakeharbor.Object{
			"policy":  "1",
			"dry_run": false,
			"status":  "Running",
			"trigger": trigger,
		})
	}

	// reconcileAndWait moves the clock to the next reconcile that the operator asks for.
	reconcileAndWait := func(ctx context.Context) {
		result, err := env.pass(ctx, "RetentionPolicy", policy)
		Expect(err).NotTo(HaveOccurred())
		now = now.Add(result.RequeueAfter)
	}

	BeforeEach(func(ctx context.Context) {
		if usesRealHarbor() {
			Skip("it needs a clock and runs that wait")
		}
		env = open(ctx)
		now = nextRun.Add(-8 * time.Minute)
		var clock sync.Mutex
		env.settings.Now = func() time.Time {
			clock.Lock()
			defer clock.Unlock()
			return now
		}
		env.restart()

		// Each listing of the artifacts takes 37 seconds.
		checkAgainstOpenAPI := env.harbor.Inspect
		env.harbor.Inspect = func(r *http.Request) {
			checkAgainstOpenAPI(r)
			if strings.HasSuffix(r.URL.Path, "/artifacts") {
				clock.Lock()
				defer clock.Unlock()
				now = now.Add(37 * time.Second)
			}
		}

		push(ctx, "b1")
		push(ctx, "b2")
		policy = env.retentionPolicy(`"maxDeletions":1,` + retentionSpec(yearly, keepNewest(1)))
		env.createReady(ctx, env.project().object, policy)
		reconcileAndWait(ctx)
	})

	It("removes the schedule in time although reading the project is slow", func(ctx context.Context) {
		push(ctx, "b3")

		env.expectReason(ctx, policy, v1alpha1.ReasonRetentionHeld)

		Expect(now).To(BeTemporally("<=", nextRun.Add(-30*time.Second)))
		Expect(policy.Status.Schedule).To(BeEmpty())
	})

	It("stops the scheduled run, and no other, after a push at the last moment", func(ctx context.Context) {
		reconcileAndWait(ctx)
		Expect(now).To(BeTemporally("~", nextRun, 5*time.Second))
		push(ctx, "b3")
		startRun("Schedule")
		startRun("Manual")

		env.expectReason(ctx, policy, v1alpha1.ReasonRetentionHeld)

		Expect(env.harbor.Objects("executions")).
			To(HaveExactElements(HaveKeyWithValue("status", "Stopped"), HaveKeyWithValue("status", "Running")))
		Expect(env.drainEvents()).
			To(ContainSubstring("Warning RunStopped stopped run 1, which would delete 2 of 3 artifacts"))
	})

	It("stops the run at a second attempt", func(ctx context.Context) {
		reconcileAndWait(ctx)
		push(ctx, "b3")
		startRun("Schedule")

		By("failing to reach the run")
		env.harbor.Fail(fakeharbor.Fault{Path: "/executions", Status: http.StatusBadGateway})
		env.expectReason(ctx, policy, v1alpha1.ReasonHarborUnavailable)

		By("stopping it once Harbor answers")
		env.harbor.Heal()
		env.expectReason(ctx, policy, v1alpha1.ReasonRetentionHeld)
		Expect(env.harbor.Objects("executions")).To(HaveExactElements(HaveKeyWithValue("status", "Stopped")))
	})

	It("leaves a run within the limit alone", func(ctx context.Context) {
		reconcileAndWait(ctx)
		startRun("Schedule")

		env.expectReadyWithoutWrites(ctx, policy)
	})
})
