package gitlabcore_test

import (
	"context"
	"os"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	appsv1 "k8s.io/api/apps/v1"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
)

var _ = Describe("An upgrade that the previous release has paused", Label("slow"), func() {
	BeforeEach(func() {
		if os.Getenv("PREVIOUS_MANAGER") == "" {
			Skip("PREVIOUS_MANAGER is not set")
		}
	})

	It("gives the old pods a user that was corrected meanwhile, and ends", func(ctx context.Context) {
		gitlab := runningWithConnection(ctx, "10.5.0")

		By("moving the database with a mistyped user")
		edited := firstConnection()
		edited.databaseHost = "standby"
		edited.user = "gitlap"
		gitlab.setValues(ctx, edited.values("default"))
		gitlab.setVersion(ctx, "10.6.0")
		gitlab.pauseWithPreviousManager(ctx)
		Expect(gitlab.configMapData(ctx, "connection-default")).To(Equal(edited.files()))

		By("correcting the user, and updating the operator")
		edited.user = "gitlab"
		gitlab.setValues(ctx, edited.values("default"))
		gitlab.restartWithTwinCharts()
		gitlab.reconcile(ctx)
		Expect(gitlab.configMapData(ctx, "connection-default")).To(Equal(edited.files()))
		Expect(gitlab.reconcileUntilUpgraded(ctx).Status.Version).To(Equal("10.6.0"))
	})

	It("leads a new Service to the old pods, and ends", func(ctx context.Context) {
		gitlab := newInstance(ctx, "10.5.0")
		gitlab.setValues(ctx, railsLayout{webservice: []string{"default"}, sidekiq: []string{"all"}}.values())
		gitlab.install(ctx)

		gitlab.setValues(ctx, railsLayout{webservice: []string{"api"}, sidekiq: []string{"mail"}}.values())
		gitlab.setVersion(ctx, "10.6.0")
		gitlab.pauseWithPreviousManager(ctx)

		By("updating the operator")
		gitlab.restartWithTwinCharts()
		gitlab.reconcile(ctx)
		Expect(gitlab.endpoints(ctx, "webservice-api")).To(ConsistOf("webservice-default"))

		Expect(gitlab.reconcileUntilUpgraded(ctx).Status.Version).To(Equal("10.6.0"))
		Expect(gitlab.endpoints(ctx, "webservice-api")).To(ConsistOf("webservice-api"))
		gitlab.expectAbsent(ctx, &appsv1.Deployment{}, "webservice-default")
	})
})

// pauseWithPreviousManager runs PREVIOUS_MANAGER until it has applied the current spec in the step PreMigrations.
func (i *instance) pauseWithPreviousManager(ctx context.Context) {
	GinkgoHelper()
	admin := newAdmin(ctx)
	admin.namespace = i.namespace
	stop := (&twin{administrator: admin}).startPreviousManager(ctx, twinCharts())
	defer stop()

	for range 2 {
		request := time.Now().Format(time.RFC3339Nano)
		mustPatch(ctx, i.read(ctx), "metadata: {annotations: {"+v2alpha1.AnnotationReconcileRequest+": '"+request+"'}}")

		handled := func() string { return i.read(ctx).Status.LastHandledReconcileAt }
		Eventually(handled).WithTimeout(woken).WithPolling(200 * time.Millisecond).Should(Equal(request))
	}
	Expect(i.read(ctx).Status.Upgrade).To(HaveField("Step", v2alpha1.UpgradePreMigrations))
}

// restartWithTwinCharts restarts the operator with the charts that PREVIOUS_MANAGER has.
func (i *instance) restartWithTwinCharts() {
	i.restartOperator()
	i.reconciler.Reviewer = twinReleases().Reviewer(i.client)
}
