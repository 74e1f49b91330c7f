package harbor_test

import (
	"context"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/harbor/connection"
	"github.com/portcullis-operator/portcullis/internal/harbor/lifecycle"
	"github.com/portcullis-operator/portcullis/internal/harbor/ownership"
)

var _ = Describe("A connection that several namespaces share", func() {
	var env *stage

	BeforeEach(func(ctx context.Context) { env = open(ctx) })

	// A resource without a status recovers its object from an ownership record. Only the records beside the
	// connection's password count, because a tenant can write any Secret in its own namespace.
	It("gives a project back only to the namespace that created it", Label("guard"), func(ctx context.Context) {
		shared := env.share(ctx, func(*v1alpha1.ClusterHarborConnectionSpec) {})
		owner := w.Namespace(ctx, GinkgoTB())
		other := w.Namespace(ctx, GinkgoTB())

		By("creating a Project, and losing the resource")
		project := asTenant(shared, owner, env.alphaProject())
		env.createReady(ctx, project)
		deleteWithoutFinalizer(ctx, project)

		By("forging ownership records in the other namespace")
		record := ownership.Record{Ownership: *project.GetHarborStatus().Ownership, ID: project.GetRemoteID()}
		for _, namespace := range []string{owner, other} {
			forged := ownership.Store{
				Client:          w.Live,
				SecretNamespace: other,
				Harbor:          connection.Normal(env.harbor.URL),
				Kind:            "Project",
				Namespace:       namespace,
			}
			Expect(forged.Save(ctx, "alpha", record)).To(Succeed())
		}

		By("refusing the other namespace")
		env.createExpectingReason(ctx, asTenant(shared, other, env.alphaProject()), v1alpha1.ReasonConflict)

		By("recovering the project for its owner")
		env.expectNoWrites(func() { env.createReady(ctx, asTenant(shared, owner, env.alphaProject())) })
	})

	// Harbor has one object of each of these kinds. The tenant's resource is the older one, but must not claim it.
	DescribeTable("lets no refused tenant block the administrator", func(ctx context.Context, kind string) {
		platform := w.Namespace(ctx, GinkgoTB())
		shared := env.share(ctx, func(spec *v1alpha1.ClusterHarborConnectionSpec) {
			spec.AdministrativeNamespaces = []string{platform}
		})

		By("refusing a system-wide resource of a tenant")
		ofTenant := asTenant(shared, env.namespace, env.sampleResource(kind))
		env.createExpectingReason(ctx, ofTenant, v1alpha1.ReasonConnectionRefused)

		By("accepting the same resource in the administrative namespace")
		env.createReady(ctx, asTenant(shared, platform, env.sampleResource(kind)))
	},
		Entry(nil, "Configuration"),
		Entry(nil, "GCSchedule"),
	)
})

// asTenant puts a resource into a namespace, and points it to the shared connection.
func asTenant(
	shared *v1alpha1.HarborConnectionReference,
	namespace string,
	resource lifecycle.Managed,
) lifecycle.Managed {
	*resource.GetPolicy().Harbor.HarborConnectionRef = *shared
	resource.SetNamespace(namespace)
	return resource
}
