package harbor_test

import (
	"context"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/testing/fakeharbor"
)

// Harbor refuses to delete a project that has repositories. The operator keeps a deleted namespace waiting for two
// minutes, and then leaves the project in Harbor.
var _ = Describe("Deletion", func() {
	var env *stage

	BeforeEach(func(ctx context.Context) { env = open(ctx) })

	It("lets a namespace go whose project still has images, and reports it", func(ctx context.Context) {
		project := env.alphaProject()
		env.createReady(ctx, project)
		env.harbor.Change("projects", func(o fakeharbor.Object) { o["repo_count"] = 1.0 })

		By("waiting at first")
		env.deleteNamespace(ctx)
		requestDeletion(ctx, project)
		env.reconcileExpecting(ctx, project, v1alpha1.ReasonDeletionBlocked)

		By("giving up after three minutes")
		env.later(3 * time.Minute)
		env.deleteAndExpectGone(ctx, project)
		Expect(env.drainEvents()).To(MatchRegexp("LeftInHarbor .* contains repositories"))
	})

	DescribeTable("finishes through a robot account after the project is gone", func(ctx context.Context, kind string) {
		env.connectAs(ctx, fakeharbor.Robot)
		resources := env.samples()[kind].withParents()
		env.createReady(ctx, resources...)

		// The project is the first of the resources, so it is deleted before its contents.
		env.deleteAndExpectGone(ctx, resources...)
	},
		Entry(nil, "Member"),
		Entry(nil, "Label"),
		Entry(nil, "Robot"),
		Entry(nil, "ImmutableTagRule"),
		Entry(nil, "WebhookPolicy"),
		Entry(nil, "RetentionPolicy"),
	)
})

// The operator remembers the last password in memory only. Without it, it gives up a deletion after five minutes.
var _ = Describe("Deletion without the connection's Secret", Label("guard"), func() {
	It("cleans up with the remembered password, until the operator restarts", func(ctx context.Context) {
		env, fixture := begin(ctx, "Robot")
		env.createReady(ctx, fixture.object)

		By("deleting a Robot after the Secret")
		requestDeletion(ctx, &corev1.Secret{ObjectMeta: env.at("harbor")})
		deleteAndExpectCleanup(ctx, env, fixture)

		By("deleting the Project and the connection, and restarting")
		project := fixture.needs[0].object
		harborConnection := &v1alpha1.HarborConnection{ObjectMeta: env.at("harbor")}
		addFinalizer(ctx, harborConnection)
		requestDeletion(ctx, harborConnection)
		requestDeletion(ctx, project)
		env.restartForgettingPasswords()
		env.reconcileExpecting(ctx, project, v1alpha1.ReasonDeletionBlocked)

		By("giving up after six minutes, and reporting what stays")
		env.later(6 * time.Minute)
		env.deleteAndExpectGone(ctx, project)
		Expect(env.drainEvents()).To(ContainSubstring(v1alpha1.EventLeftInHarbor))
	})
})
