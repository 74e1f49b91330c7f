package harbor_test

import (
	"context"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/testing/fakeharbor"
)

// A deleted resource hands its object in Harbor to a successor that names the same object, instead of deleting it.
var _ = Describe("A deleted resource", func() {
	It("hands nothing to another namespace, or to a connection that may not have it", func(ctx context.Context) {
		env := open(ctx)
		tenant := w.Namespace(ctx, GinkgoTB())
		env.settings.Cached = scoped{Reader: operator, namespaces: []string{env.namespace, tenant}}
		env.settings.CrossNamespace = true
		env.restart()
		shared := env.share(ctx, func(spec *v1alpha1.ClusterHarborConnectionSpec) {
			spec.AllowedNamespaces = []string{env.namespace, tenant}
		})

		By("creating a Robot and a User")
		project := env.alphaProject()
		robot := env.robot("puller")
		user := env.user("bob")
		*project.GetPolicy().Harbor.HarborConnectionRef = *shared
		robot.Spec.HarborConnectionRef = shared
		env.createReady(ctx, project, robot, user)

		By("applying a successor of the Robot in another namespace")
		elsewhere := env.successorRobot(adopting)
		elsewhere.Namespace = tenant
		elsewhere.Spec.HarborConnectionRef = shared
		elsewhere.Spec.Permissions[0].ProjectRef.Namespace = env.namespace
		env.createExpectingReason(ctx, elsewhere, v1alpha1.ReasonOwnedByAnother)

		By("applying a successor of the User through a connection that may not manage users")
		// A shared connection allows system-wide kinds only in its administrativeNamespaces, and this one has none.
		restricted := env.user("bob-again")
		restricted.Spec.Name = "bob"
		restricted.Spec.HarborConnectionRef = shared
		env.createExpectingReason(ctx, restricted, v1alpha1.ReasonConnectionRefused)

		By("deleting both objects, and giving the tenant no token")
		env.deleteAndExpectGone(ctx, robot, user)
		Expect(env.harbor.Objects("robots")).To(BeEmpty())
		Expect(env.harbor.Objects("users")).To(BeEmpty())
		env.reconcileExpecting(ctx, elsewhere, v1alpha1.ReasonNotFound)
		var secrets corev1.SecretList
		Expect(w.Live.List(ctx, &secrets, client.InNamespace(tenant))).To(Succeed())
		Expect(secrets.Items).To(BeEmpty())
	})

	// The successor has the same spec.name, but one field makes it mean another object. The original Label is in the
	// project alpha, and the original Registry has the type docker-registry.
	DescribeTable("deletes its object if the successor's is", func(ctx context.Context, kind, fields string) {
		env, fixture := begin(ctx, kind)
		env.createReady(ctx, fixture.object, env.sampleResource("Project"))
		env.addConnection(ctx, "other", fakeharbor.Start(GinkgoTB()).URL)

		successor := env.sampleWith(kind, `"name":"`+fixture.object.GetName()+`",`+fields)
		successor.SetName("next")
		create(ctx, successor)

		deleteAndExpectCleanup(ctx, env, fixture)
	},
		Entry("in another project", "Label", `"projectRef":{"name":"beta"}`),
		Entry("in another Harbor", "User", `"harborConnectionRef":{"name":"other"}`),
		Entry("of another type", "Registry", `"type":"harbor"`),
	)

	It("hands over a project that Harbor refuses to delete", func(ctx context.Context) {
		env, fixture := begin(ctx, "Project")
		env.createReady(ctx, fixture.object)

		By("deleting a project that has a repository")
		env.harbor.Change("projects", func(o fakeharbor.Object) { o["repo_count"] = 1.0 })
		requestDeletion(ctx, fixture.object)
		env.reconcileExpecting(ctx, fixture.object, v1alpha1.ReasonDeletionBlocked)

		By("applying a successor")
		successor := env.sampleWith("Project", `"name":"beta"`) // The name of the deleted Project.
		successor.SetName("next")
		env.createExpectingReason(ctx, successor, v1alpha1.ReasonOwnedByAnother)

		By("finishing the deletion with a handover")
		env.deleteAndExpectGone(ctx, fixture.object)
		env.reconcileWithoutWrites(ctx, successor)
	})

	It("that is a connection passes its resources to one with the same address", func(ctx context.Context) {
		env, fixture := begin(ctx, "Project")
		env.createReady(ctx, fixture.object)

		By("refusing the new connection while the original exists")
		env.addConnection(ctx, "renamed", env.harbor.URL)
		patchSpec(ctx, fixture.object, `"harborConnectionRef":{"name":"renamed"}`)
		env.reconcileExpecting(ctx, fixture.object, v1alpha1.ReasonHarborConnectionChanged)

		By("accepting it once the original is being deleted")
		original := &v1alpha1.HarborConnection{ObjectMeta: env.at("harbor")}
		addFinalizer(ctx, original)
		requestDeletion(ctx, original)
		env.reconcileWithoutWrites(ctx, fixture.object)
	})
})
