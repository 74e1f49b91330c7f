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
// starts when the last forecast is due that can still remove the schedule. One more follows as the run starts, and
// can only stop it. Time passes only in reconcileAndAdvanceClock, and while Harbor lists the artifacts.
var _ = Describe("The limit of a retention policy", func() {
	const (
		listingTime  = 37 * time.Second
		safetyMargin = 30 * time.Second // How long before the run the schedule must be gone.
	)
	var (
		env    *stage
		policy *v1alpha1.RetentionPolicy
		now    time.Time
	)
	nextRun := time.Date(time.Now().Year()+2, 1, 1, 0, 0, 0, 0, time.UTC)

	// push adds an image that is newer than all others.
	push := func(ctx context.Context, tag string) {
		age := time.Hour - time.Duration(len(env.harbor.Objects("artifacts")))*time.Minute
		env.pushImages(ctx, image{repository: "web", tags: tag, pushedAgo: age})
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

	// reconcileAndAdvanceClock moves the clock to the next reconcile that the operator asks for.
	reconcileAndAdvanceClock := func(ctx context.Context) {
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

		// A listing takes longer than the margin, so the operator has to allow for it.
		checkAgainstOpenAPI := env.harbor.Inspect
		env.harbor.Inspect = func(r *http.Request) {
			checkAgainstOpenAPI(r)
			if strings.HasSuffix(r.URL.Path, "/artifacts") {
				clock.Lock()
				defer clock.Unlock()
				now = now.Add(listingTime)
			}
		}

		push(ctx, "b1")
		push(ctx, "b2")
		policy = env.retentionPolicy(`"maxDeletions":1,` + retentionSpec(yearly, keepNewest(1)))
		env.createReady(ctx, env.alphaProject(), policy)
		reconcileAndAdvanceClock(ctx)
	})

	It("removes the schedule in time although reading the project is slow", func(ctx context.Context) {
		push(ctx, "b3")

		env.reconcileExpecting(ctx, policy, v1alpha1.ReasonRetentionHeld)

		Expect(now).To(BeTemporally("<=", nextRun.Add(-safetyMargin)))
		Expect(policy.Status.Schedule).To(BeEmpty())
	})

	It("stops the scheduled run, and no other, after a push at the last moment", func(ctx context.Context) {
		reconcileAndAdvanceClock(ctx) // To the start of the run.
		Expect(now).To(BeTemporally("~", nextRun, 5*time.Second))
		push(ctx, "b3")
		startRun("Schedule")
		startRun("Manual")

		env.reconcileExpecting(ctx, policy, v1alpha1.ReasonRetentionHeld)

		Expect(env.harbor.Objects("executions")).
			To(HaveExactElements(HaveKeyWithValue("status", "Stopped"), HaveKeyWithValue("status", "Running")))
		Expect(env.drainEvents()).
			To(ContainSubstring("Warning RunStopped stopped run 1, which would delete 2 of 3 artifacts"))
	})

	It("stops the run at a second attempt", func(ctx context.Context) {
		reconcileAndAdvanceClock(ctx) // To the start of the run.
		push(ctx, "b3")
		startRun("Schedule")

		By("failing to reach the run")
		env.harbor.Fail(fakeharbor.Fault{Path: "/executions", Status: http.StatusBadGateway})
		env.reconcileExpecting(ctx, policy, v1alpha1.ReasonHarborUnavailable)

		By("stopping it once Harbor answers")
		env.harbor.Heal()
		env.reconcileExpecting(ctx, policy, v1alpha1.ReasonRetentionHeld)
		Expect(env.harbor.Objects("executions")).To(HaveExactElements(HaveKeyWithValue("status", "Stopped")))
	})

	It("leaves a run within the limit alone", func(ctx context.Context) {
		reconcileAndAdvanceClock(ctx) // To the start of the run.
		startRun("Schedule")

		env.reconcileWithoutWrites(ctx, policy)
	})
})
