package harbor_test

import (
	"context"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/portcullis-operator/portcullis/internal/testing/fakeharbor"
)

// A resource recognizes its object by id and creation time, so a rename in Harbor is only drift. Both are also
// recorded in a Secret, which outlives the status.
var _ = Describe("On any Harbor", func() {
	DescribeTable("a renamed object gets its name back", func(ctx context.Context, kind string) {
		env, fixture := begin(ctx, kind)
		env.createReady(ctx, fixture.object)
		renameInHarbor := func() {
			env.harbor.Change(fixture.sort, func(o fakeharbor.Object) { o["name"] = "renamed" })
		}

		By("renaming it while the resource has its status")
		renameInHarbor()
		env.reconcileToReady(ctx, fixture.object)
		Expect(env.objectsInHarbor(fixture)).To(ConsistOf(HaveKeyWithValue("name", fixture.object.GetName())))

		By("renaming it while the cluster is restored without status")
		renameInHarbor()
		deleteWithoutFinalizer(ctx, fixture.object)
		fixture = env.samples()[kind]
		env.createReady(ctx, fixture.object)
		Expect(env.objectsInHarbor(fixture)).To(ConsistOf(HaveKeyWithValue("name", fixture.object.GetName())))

		By("renaming it just before the resource is deleted")
		renameInHarbor()
		deleteAndExpectCleanup(ctx, env, fixture)
	},
		Entry(nil, "Label"),
		Entry(nil, "Registry"),
		Entry(nil, "ReplicationPolicy"),
		Entry(nil, "WebhookPolicy"),
		Entry(nil, "ScannerRegistration"),
	)

	Describe("a webhook policy without a creation time", func() {
		// Harbor erases the creation time if a client does not send it back with an update.
		renameAndEraseTime := func(env *stage, name string) {
			env.harbor.Change("webhooks", func(o fakeharbor.Object) {
				o["name"] = name
				o["creation_time"] = "0001-01-01T00:00:00.000Z"
			})
		}

		It("gets its name back", func(ctx context.Context) {
			env, fixture := begin(ctx, "WebhookPolicy")
			env.createReady(ctx, fixture.object)

			for range 2 { // The second time, no creation time is on record either.
				renameAndEraseTime(env, "renamed")
				env.reconcileToReady(ctx, fixture.object)
				Expect(env.objectsInHarbor(fixture)).To(ConsistOf(HaveKeyWithValue("name", fixture.object.GetName())))
			}

			By("deleting it under another name")
			renameAndEraseTime(env, "renamed")
			deleteAndExpectCleanup(ctx, env, fixture)
		})

		It("is left alone if it only has the recorded id", func(ctx context.Context) {
			env, fixture := begin(ctx, "WebhookPolicy")
			restore := env.backUpHarbor(ctx)
			env.createReady(ctx, fixture.object)

			By("restoring Harbor, so that another team's policy gets the same id")
			restore()
			otherTeam := env.otherTeam(ctx)
			theirs := otherTeam.sampleWith("WebhookPolicy",
				`"name":"theirs","targets":[{"address":"https://theirs.example.com"}]`)
			otherTeam.createReady(ctx, otherTeam.alphaProjectWith(adopting), theirs)
			Expect(theirs.GetRemoteID()).To(Equal(fixture.object.GetRemoteID()))
			renameAndEraseTime(env, "theirs")

			By("creating and deleting a policy of our own")
			env.reconcileToReady(ctx, fixture.object)
			deleteAndExpectCleanup(ctx, env, fixture)
			otherTeam.reconcileWithoutWrites(ctx, theirs)
		})
	})
})
