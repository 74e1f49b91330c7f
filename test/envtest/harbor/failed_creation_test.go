package harbor_test

import (
	"context"
	"net/http"
	"time"

	. "github.com/onsi/ginkgo/v2"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/harbor/lifecycle"
	"github.com/portcullis-operator/portcullis/internal/testing/fakeharbor"
)

// After a request to create an object has failed, an object of that name may be the operator's or someone else's. The
// operator takes it only with evidence that its own request created it.
var _ = Describe("Every kind", func() {
	for _, name := range names() {
		if !isDeletableKind(name) {
			continue // Harbor itself creates and keeps the objects of this kind.
		}

		It(name+" leaves alone what was created after its own request failed", func(ctx context.Context) {
			env, fixture := begin(ctx, name)

			By("failing our request at a proxy, so that its outcome is unknown")
			env.harbor.Fail(fakeharbor.Fault{
				Method: http.MethodPost,
				Status: http.StatusBadGateway,
				Proxy:  true,
				Times:  1,
			})
			env.createExpectingReason(ctx, fixture.object, v1alpha1.ReasonHarborUnavailable)

			// Tag rules with other selectors do not collide, so only the time can differ.
			canDiffer := name != "ImmutableTagRule"
			if !canDiffer {
				requested := fixture.object.GetHarborStatus().Ownership.CreationRequested.Add(-time.Hour)
				patchStatus(ctx, fixture.object, `"ownership":{"creationRequested":`+asJSON(requested)+`}`)
			}

			By("letting another team create an object of the same name")
			otherTeam, theirs := createByOtherTeam(ctx, env, name, canDiffer)

			By("reporting a conflict, and deleting nothing")
			env.expectNoWrites(func() {
				env.reconcileExpecting(ctx, fixture.object, v1alpha1.ReasonConflict)
				env.deleteAndExpectGone(ctx, fixture.object)
			})
			otherTeam.reconcileWithoutWrites(ctx, theirs)
		})
	}
})

// The evidence is a request whose outcome is unknown, and an equal object that Harbor created within a minute of it.
// An object without a creation time must be found within five minutes.
var _ = Describe("After a failed creation,", Label("guard"), func() {
	type failure struct {
		kind   string
		status int
		// delay is the time until another team creates an equal object.
		delay time.Duration
	}

	DescribeTable("another team's equal object is not deleted", func(ctx context.Context, failed failure) {
		env, fixture := begin(ctx, failed.kind)
		env.harbor.Fail(fakeharbor.Fault{Method: http.MethodPost, Status: failed.status, Times: 1})
		env.createAndReconcile(ctx, fixture.object)
		env.harbor.Advance(failed.delay)
		otherTeam, theirs := createByOtherTeam(ctx, env, failed.kind, equalObject)

		env.expectNoWrites(func() { env.deleteAndExpectGone(ctx, fixture.object) })

		otherTeam.reconcileWithoutWrites(ctx, theirs)
	},
		Entry("if Harbor itself refused the request", failure{kind: "Project", status: http.StatusInternalServerError}),
		Entry("if it is younger than the request",
			failure{kind: "Project", status: http.StatusGatewayTimeout, delay: 2 * time.Minute}),
		Entry("if it has no creation time and is seen late",
			failure{kind: "Member", status: http.StatusGatewayTimeout, delay: time.Hour}),
	)

	It("Harbor's clock proves ownership, however long the operator was down", func(ctx context.Context) {
		env, fixture := begin(ctx, "WebhookPolicy")
		env.harbor.Advance(time.Hour) // Harbor's clock is now ahead of the operator's.

		By("losing the answer to a request that took effect")
		env.harbor.Fail(fakeharbor.Fault{Method: http.MethodPost, After: true, Times: 1})
		env.createAndReconcile(ctx, fixture.object)

		By("deleting the object an hour later")
		env.harbor.Advance(time.Hour)
		deleteAndExpectCleanup(ctx, env, fixture)
	})

	DescribeTable("a project with the requested fields is a conflict",
		func(ctx context.Context, collection string, change func(fakeharbor.Object)) {
			env, fixture := begin(ctx, "Project")
			env.harbor.Fail(fakeharbor.Fault{Method: http.MethodPost, Status: http.StatusGatewayTimeout, Times: 1})
			env.createAndReconcile(ctx, fixture.object)
			createByOtherTeam(ctx, env, "Project", equalObject)
			env.harbor.Change(collection, change)

			env.expectNoWrites(func() {
				env.reconcileExpecting(ctx, fixture.object, v1alpha1.ReasonConflict)
				env.deleteAndExpectGone(ctx, fixture.object)
			})
		},
		Entry("with another creator", "projects", func(o fakeharbor.Object) { o["owner_id"] = 7.0 }),
		Entry("with a further setting", "projects", func(o fakeharbor.Object) {
			o["metadata"].(fakeharbor.Object)["prevent_vul"] = "true"
		}),
		Entry("that is a proxy cache", "projects", func(o fakeharbor.Object) { o["registry_id"] = 3.0 }),
		Entry("with another quota", "quotas", func(o fakeharbor.Object) {
			o["hard"] = fakeharbor.Object{"storage": 5.0}
		}),
	)
})

// equalObject tells createByOtherTeam to create exactly what our resource asks for.
const equalObject = false

// createByOtherTeam lets another team create the object of a sample, as it is or with a difference.
func createByOtherTeam(ctx context.Context, env *stage, kind string, different bool) (*stage, lifecycle.Managed) {
	GinkgoHelper()

	otherTeam := env.otherTeam(ctx)
	theirs := otherTeam.samples()[kind]
	for _, parent := range theirs.needs {
		otherTeam.createReady(ctx, withSpec(parent.object, adopting))
	}
	if different {
		theirs.change(theirs.object)
	}
	otherTeam.createReady(ctx, theirs.object)
	return otherTeam, theirs.object
}
