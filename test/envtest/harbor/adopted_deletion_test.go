package harbor_test

import (
	"context"
	"net/http"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/harbor/lifecycle"
	"github.com/portcullis-operator/portcullis/internal/harbor/plan"
	"github.com/portcullis-operator/portcullis/internal/testing/fakeharbor"
)

var _ = Describe("On any Harbor, deleting a resource that adopted its object", func() {
	for _, kindName := range names() {
		if !isDeletableKind(kindName) || kindName == "Robot" || kindName == "Member" {
			continue
		}

		It("leaves the object without a deletionPolicy: "+kindName, func(ctx context.Context) {
			env, fixture := openAdopted(ctx, kindName, "")

			env.expectNoWrites(func() { env.deleteAndExpectGone(ctx, fixture.object) })

			Expect(env.drainEvents()).To(MatchRegexp("Normal LeftInHarbor .* stays in Harbor"))
		})
	}

	DescribeTable("deletes the object", func(ctx context.Context, kindName, fields string) {
		env, fixture := openAdopted(ctx, kindName, fields)

		deleteAndExpectCleanup(ctx, env, fixture)
	},
		Entry("of a User with deletionPolicy Delete", "User", `,"deletionPolicy":"Delete"`),
		Entry("of a Robot with deletionPolicy Delete", "Robot", `,"deletionPolicy":"Delete"`),
		Entry("of a Member, which revokes its access", Label("guard"), "Member", ""),
	)

	It("leaves a user when the namespace is deleted", Label("guard"), func(ctx context.Context) {
		env, fixture := openAdopted(ctx, "User", "")
		env.deleteNamespace(ctx)

		env.expectNoWrites(func() { env.deleteAndExpectGone(ctx, fixture.object) })

		Expect(env.drainEvents()).To(ContainSubstring("Normal LeftInHarbor"))
	})

	It("leaves a user, but not its role as an administrator", func(ctx context.Context) {
		env, fixture := openAdopted(ctx, "User", `,"sysadmin":true`)

		env.deleteAndExpectGone(ctx, fixture.object)

		Expect(env.harbor.Objects("users")).To(ConsistOf(HaveKeyWithValue("sysadmin_flag", false)))
	})

	It("leaves that role to the account of the connection", func(ctx context.Context) {
		env, fixture := openAdopted(ctx, "User", `,"sysadmin":true`)
		env.connectAs(ctx, fixture.object.GetName())

		env.expectNoWrites(func() { env.deleteAndExpectGone(ctx, fixture.object) })

		Expect(env.harbor.Objects("users")).To(ConsistOf(HaveKeyWithValue("sysadmin_flag", true)))
	})

	It("leaves a label after a rename", func(ctx context.Context) {
		env, fixture := openAdopted(ctx, "Label", "")
		renamed := env.sampleWith("Label", `"name":"`+fixture.object.GetName()+`"`)
		renamed.SetName("renamed")
		create(ctx, renamed)
		env.deleteAndExpectGone(ctx, fixture.object)
		env.reconcileToReady(ctx, renamed)

		env.expectNoWrites(func() { env.deleteAndExpectGone(ctx, renamed) })
	})

	Context("as a Robot", func() {
		var (
			env   *robotStage
			token string
		)

		BeforeEach(func(ctx context.Context) { env, token = openAgedRobot(ctx, agedRobot{days: 90}) })

		It("disables the account, until the event's advice is followed", Label("guard"), func(ctx context.Context) {
			planned := env.planWithOptions(ctx, plan.Options{Prune: true, AllNamespaces: true},
				[]lifecycle.Managed{env.namedProject("other")})
			Expect(planned[0].Action).To(Equal(lifecycle.Disable))

			env.deleteAndExpectGone(ctx, env.ci)
			env.expectRefused(ctx, token)
			Expect(env.drainEvents()).To(MatchRegexp("Normal LeftInHarbor .* needs disable: false"))

			Expect(env.createRobot(ctx, adopting)).To(Equal(v1alpha1.ReasonConflict))
			Expect(readyMessage(env.ci)).To(ContainSubstring("set spec.disable to false"))
			patchSpec(ctx, env.ci, `"disable":false`)
			env.reconcileToReady(ctx, env.ci)
			env.expectAccepted(ctx, token)
			Expect(env.daysLeft()).To(Equal(90))
		})

		It("deletes the account if the connection may not disable it", func(ctx context.Context) {
			env.harbor.Fail(fakeharbor.Fault{Method: http.MethodPut, Status: http.StatusForbidden})

			env.deleteAndExpectGone(ctx, env.ci)

			Expect(env.harbor.Objects("robots")).To(BeEmpty())
			Expect(env.drainEvents()).To(MatchRegexp("Warning Deleted .*could not be disabled"))
		})

		It("waits for a Harbor that is unavailable", func(ctx context.Context) {
			refuseUpdates(ctx, env)
			requestDeletion(ctx, env.ci)

			env.reconcileExpecting(ctx, env.ci, v1alpha1.ReasonDeletionBlocked)

			Expect(env.harbor.Objects("robots")).To(HaveLen(1))
		})
	})
})

// openAdopted returns a stage in which the sample of a kind has adopted its object, with further spec fields.
func openAdopted(ctx context.Context, kindName, fields string) (*stage, sample) {
	GinkgoHelper()

	env, fixture := begin(ctx, kindName)
	env.createReady(ctx, withSpec(fixture.object, `"deletionPolicy":"Orphan"`))
	env.deleteAndExpectGone(ctx, fixture.object)

	fixture.object = env.sampleWith(kindName, adopting+fields)
	env.createReady(ctx, fixture.object)
	env.drainEvents()
	return env, fixture
}
