package harbor_test

import (
	"context"
	"fmt"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/harbor/lifecycle"
)

// A rename in Git deletes one resource and creates a successor with the same spec.name, which inherits the account.
var _ = Describe("On any Harbor, a Robot", func() {
	It("keeps its token through a rename with a killed operator", Label("slow"), func(ctx context.Context) {
		const killPoints = 14 // The operator dies at each of its first calls to the API server in turn.
		env, robot, token := openWithReadyRobot(ctx, `"pullSecret":"pull"`)

		env.expectNoWrites(func() {
			for call := range int64(killPoints) {
				By(fmt.Sprintf("renaming the Robot, and killing the operator at API call %d", call))
				successor := env.successorRobot(`"pullSecret":"pull"`)
				successor.Name = fmt.Sprint("renamed", call)
				create(ctx, successor)
				requestDeletion(ctx, robot)

				for _, resource := range []lifecycle.Managed{robot, successor} {
					lastCallArrives := call%2 == 1
					env.settings.Client = killed(call, lastCallArrives)
					env.restart()
					_, _ = env.pass(ctx, "Robot", resource) // A killed operator has no result.

					// A healthy operator takes over.
					env.settings.Client = operator
					env.restart()
					env.reconcile(ctx, resource)
				}

				env.reconcileToReady(ctx, successor)
				Expect(string(env.secret(ctx, successor.Name+"-secret").Data["secret"])).To(Equal(token))
				robot = successor
			}
		})
	})

	// Argo CD prunes the old resource before it creates the new one, so a deleted resource waits for a while.
	It("is deleted in Harbor once the grace period ends without a successor", func(ctx context.Context) {
		env, robot, _ := openWithReadyRobot(ctx, "")
		env.setRenameGrace(time.Minute)

		By("waiting during the grace period")
		requestDeletion(ctx, robot)
		env.expectNoWrites(func() { env.reconcileExpecting(ctx, robot, v1alpha1.ReasonAwaitingSuccessor) })

		By("deleting the account afterwards")
		env.later(2 * time.Minute)
		env.deleteAndExpectGone(ctx, robot)
		Expect(env.harbor.Objects("robots")).To(BeEmpty())
	})

	// By default, a successor has deletionPolicy Delete and does not adopt. It could delete what was meant to stay.
	It("is not handed from an Orphan to a resource that deletes and may not adopt", func(ctx context.Context) {
		env, robot, token := openWithReadyRobot(ctx, `"deletionPolicy":"Orphan"`)
		successor := env.successorRobot("")
		env.createAndReconcile(ctx, successor)

		env.deleteAndExpectGone(ctx, robot)
		env.reconcileExpecting(ctx, successor, v1alpha1.ReasonConflict)

		env.deleteAndExpectGone(ctx, successor)
		Expect(env.expectValidToken(ctx)).To(Equal(token))
	})

	Describe("whose successor is deleted before it has taken the account", func() {
		It("is deleted", func(ctx context.Context) {
			env, successor, _ := handOverToStuckSuccessor(ctx, "")

			env.deleteAndExpectGone(ctx, successor)

			Expect(env.harbor.Objects("robots")).To(BeEmpty())
		})

		It("is reported if the successor is suspended", func(ctx context.Context) {
			env, successor, _ := handOverToStuckSuccessor(ctx, `"suspend":true`)

			env.expectNoWrites(func() { env.deleteAndExpectGone(ctx, successor) })

			Expect(env.drainEvents()).To(ContainSubstring(v1alpha1.EventLeftInHarbor))
		})

		It("is handed on to a third Robot", func(ctx context.Context) {
			env, successor, token := handOverToStuckSuccessor(ctx, "")
			third := withSpec(env.robot("third"), `"name":"puller","secretRef":{"name":"puller-secret"}`)
			env.createAndReconcile(ctx, third)

			env.deleteAndExpectGone(ctx, successor)

			env.reconcileToReady(ctx, third)
			Expect(env.expectValidToken(ctx)).To(Equal(token))
		})

		It("stays with a resource that has adopted it", func(ctx context.Context) {
			env, successor, _ := handOverToStuckSuccessor(ctx, "")
			env.createReady(ctx, withSpec(env.robot("third"), `"name":"puller","creationPolicy":"Adopt"`))

			env.expectNoWrites(func() { env.deleteAndExpectGone(ctx, successor) })
		})
	})
})

// openWithReadyRobot returns a stage, its Ready sample Robot with further spec fields, and the Robot's token.
func openWithReadyRobot(ctx context.Context, fields string) (*stage, lifecycle.Managed, string) {
	GinkgoHelper()

	env, fixture := begin(ctx, "Robot")
	env.createReady(ctx, withSpec(fixture.object, fields))
	return env, fixture.object, env.expectValidToken(ctx)
}

// handOverToStuckSuccessor is like openWithReadyRobot, but returns a successor that cannot resolve its project.
func handOverToStuckSuccessor(ctx context.Context, fields string) (*stage, lifecycle.Managed, string) {
	GinkgoHelper()

	env, robot, token := openWithReadyRobot(ctx, "")
	successor := env.successorRobot(fields)
	successor.Spec.Permissions[0].ProjectRef.Namespace = "elsewhere"
	create(ctx, successor)
	env.reconcile(ctx, successor)

	env.deleteAndExpectGone(ctx, robot)
	Expect(env.drainEvents()).To(ContainSubstring(v1alpha1.EventHandedOver))
	return env, successor, token
}

// successorRobot returns a Robot named renamed that asks for the account of the sample Robot, puller.
func (s *stage) successorRobot(fields string) *v1alpha1.Robot {
	robot := s.robot("renamed")
	robot.Spec.Name = "puller"
	withSpec(robot, fields)
	return robot
}

// setRenameGrace restarts the operator with the time for which a deleted resource waits for a successor.
func (s *stage) setRenameGrace(grace time.Duration) {
	s.settings.RenameGrace = grace
	s.restart()
}
