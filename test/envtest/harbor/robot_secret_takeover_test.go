package harbor_test

import (
	"context"
	"fmt"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
)

// In each spec, a first Robot has written its token to the Secret puller-secret, and a later Robot asks for the same
// Secret. The later one may overwrite only a token that is known to be revoked: the operator marks the Secret when
// it deletes the account. The first Robot and its account are named puller.
var _ = Describe("On any Harbor, a Robot", func() {
	const sameSecret = `"secretRef":{"name":"puller-secret"}`

	It("gets the Secret of another account only when that one is deleted", func(ctx context.Context) {
		env, first, token := openWithReadyRobot(ctx, "")

		By("being refused while the account exists")
		second := withSpec(env.robot("another"), sameSecret)
		env.createExpectingReason(ctx, second, v1alpha1.ReasonConflict)

		By("taking the Secret once the account is deleted")
		env.deleteAndExpectGone(ctx, first)
		env.reconcileToReady(ctx, second)
		Expect(env.expectValidToken(ctx)).NotTo(Equal(token))

		By("being refused if the account is only orphaned")
		patchSpec(ctx, second, `"deletionPolicy":"Orphan"`)
		token = env.expectValidToken(ctx)
		third := withSpec(env.robot("third"), sameSecret)
		env.createAndReconcile(ctx, third)
		env.deleteAndExpectGone(ctx, second)
		env.reconcileExpecting(ctx, third, v1alpha1.ReasonConflict)
		Expect(env.expectValidToken(ctx)).To(Equal(token))
	})

	DescribeTable("takes over the Secrets of a deleted Robot", func(ctx context.Context, fields string) {
		env, first, token := openWithReadyRobot(ctx, `"pullSecret":"pull"`)
		env.deleteAndExpectGone(ctx, first)

		second := withSpec(env.robot("late"), sameSecret+`,"pullSecret":"pull"`)
		env.createReady(ctx, withSpec(second, fields))
		patchSpec(ctx, second, `"disable":false`) // Only an enabled account can show that its token works.
		env.reconcileToReady(ctx, second)

		renewed := env.expectValidToken(ctx)
		Expect(renewed).NotTo(Equal(token))
		Expect(env.dockerConfig(ctx, "pull")).To(ContainSubstring(renewed))
		env.reconcileWithoutWrites(ctx, second)
	},
		Entry("with the same account name", `"name":"puller"`),
		Entry("with another account name", ""),
		Entry("with a disabled account", `"disable":true`),
	)

	DescribeTable("takes over the Secrets of one whose account went with its Project",
		func(ctx context.Context, reconciledInBetween bool) {
			env, first, token := openWithReadyRobot(ctx, `"pullSecret":"pull"`)
			project := env.alphaProject()
			env.deleteAndExpectGone(ctx, project)
			if reconciledInBetween {
				env.reconcile(ctx, first)
			}
			env.deleteAndExpectGone(ctx, first)

			env.createReady(ctx, env.alphaProject())
			env.createReady(ctx, withSpec(env.robot("late"), sameSecret+`,"pullSecret":"pull"`))

			renewed := env.expectValidToken(ctx)
			Expect(renewed).NotTo(Equal(token))
			Expect(env.dockerConfig(ctx, "pull")).To(ContainSubstring(renewed))
		},
		Entry("when both are deleted together", false),
		Entry("when it was reconciled in between", true),
	)

	It("takes over a Secret that an earlier version left for its account name", func(ctx context.Context) {
		env, first, token := openWithReadyRobot(ctx, "")
		env.deleteAndExpectGone(ctx, first)

		// An earlier version did not mark revoked tokens.
		removeMark := fmt.Sprintf(`{"metadata":{"annotations":{%q:null}}}`, v1alpha1.AnnotationTokenRevoked)
		patch(ctx, env.secret(ctx, "puller-secret"), removeMark)

		env.createReady(ctx, env.successorRobot(sameSecret))

		Expect(env.expectValidToken(ctx)).NotTo(Equal(token))
	})

	It("leaves the Secret of a disabled orphan, although it was once revoked", func(ctx context.Context) {
		env, first, _ := openWithReadyRobot(ctx, "")
		env.deleteAndExpectGone(ctx, first)

		By("reusing the Secret for a disabled account, and orphaning that")
		again := withSpec(env.robot("puller"), `"deletionPolicy":"Orphan","disable":true`)
		env.createReady(ctx, again)
		kept := env.secret(ctx, "puller-secret").Data
		env.deleteAndExpectGone(ctx, again)

		By("refusing the Secret to another Robot")
		env.createExpectingReason(ctx, withSpec(env.robot("another"), sameSecret), v1alpha1.ReasonConflict)
		Expect(env.secret(ctx, "puller-secret").Data).To(Equal(kept))
	})

	It("takes no Secret that a person wrote", func(ctx context.Context) {
		env, first, token := openWithReadyRobot(ctx, "")
		env.deleteAndExpectGone(ctx, first)

		// Without the operator's labels, the Secret looks like a person's.
		patch(ctx, env.secret(ctx, "puller-secret"), `{"metadata":{"labels":null}}`)

		env.createExpectingReason(ctx, env.successorRobot(sameSecret), v1alpha1.ReasonConflict)
		Expect(string(env.secret(ctx, "puller-secret").Data["secret"])).To(Equal(token))
	})
})
