package harbor_test

import (
	"context"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/testing/fakeharbor"
)

// The other team uses the same Harbor from another cluster, so its objects are foreign to the operator under test.
// A foreign object is a Conflict until the resource asks to adopt it.
var _ = Describe("On any Harbor", func() {
	var env *stage

	BeforeEach(func(ctx context.Context) { env = open(ctx) })

	DescribeTable("spec.name selects the object to adopt", func(ctx context.Context, kind, name string) {
		named := `"name":` + asJSON(name)
		otherTeam := env.otherTeam(ctx)
		otherTeam.createReady(ctx, otherTeam.sampleWith(kind, named))

		By("reporting a conflict, whatever metadata.name is")
		resource := env.sampleWith(kind, named)
		resource.SetName("any--name")
		env.createExpectingReason(ctx, resource, v1alpha1.ReasonConflict)

		By("adopting the object on request")
		patchSpec(ctx, resource, adopting)
		env.reconcileWithoutWrites(ctx, resource)

		By("refusing a second resource for the same object")
		env.createExpectingReason(ctx, env.sampleWith(kind, adopting+","+named), v1alpha1.ReasonOwnedByAnother)

		By("refusing to change spec.name")
		err := w.Live.Update(ctx, withSpec(resource, `"name":""`))
		Expect(err).To(MatchError(ContainSubstring("cannot be changed")))
	},
		// Harbor allows these names, but metadata.name does not.
		Entry(nil, "Project", "team_a"),
		Entry(nil, "User", "Jane_Doe"),
		Entry(nil, "Registry", "Docker Hub"),
		Entry(nil, "Registry", "(old) a+b 100%"),
		Entry(nil, "Registry", "Quay, EU"),
		Entry(nil, "ScannerRegistration", "[EU] Scanner"),
	)

	It("the policy and quota that a proxy cache starts with need no adoption", func(ctx context.Context) {
		cache := env.alphaProjectWith(`"registryRef":{"name":"upstream"},"storage_limit":5000`)
		env.createReady(ctx, env.upstreamRegistry(), cache)
		Expect(env.harbor.Objects("retentions")).To(HaveLen(1), "the policy that Harbor gives a proxy cache")

		env.createReady(ctx, env.sampleResource("RetentionPolicy"), env.sampleResource("Quota"))
	})

	It("a setting that is added later needs adoption too", Label("guard"), func(ctx context.Context) {
		configuration := env.sampleResource("Configuration")
		env.createReady(ctx, configuration)

		By("adding a setting to the spec that a person has already changed in Harbor")
		env.harbor.Change("configurations", func(o fakeharbor.Object) { o["session_timeout"] = 90.0 })

		patchSpec(ctx, configuration, `"settings":{"session_timeout":{"value":120}}`)
		env.expectNoWrites(func() { env.reconcileExpecting(ctx, configuration, v1alpha1.ReasonConflict) })

		Expect(conditionOf(configuration, "Ready").Status).To(Equal(metav1.ConditionFalse))
		Expect(readyMessage(configuration)).To(ContainSubstring("for session_timeout;"))
	})

	It("an object that differs in an immutable field is not adopted", func(ctx context.Context) {
		otherTeam := env.otherTeam(ctx)
		otherTeam.createReady(ctx, otherTeam.alphaProject())
		env.createReady(ctx, env.upstreamRegistry())

		env.expectNoWrites(func() {
			By("asking for a proxy cache where Harbor has a plain project")
			cache := env.alphaProjectWith(adopting + `,"registryRef":{"name":"upstream"}`)
			env.createExpectingReason(ctx, cache, v1alpha1.ReasonConflict)
			env.deleteAndExpectGone(ctx, cache)

			By("asking for a registry of another type")
			registry := withSpec(otherTeam.upstreamRegistry(), adopting+`,"type":"harbor"`)
			otherTeam.createExpectingReason(ctx, registry, v1alpha1.ReasonConflict)
		})
	})

	It("an adopted registry follows the named fields, and keeps its credential", func(ctx context.Context) {
		By("adopting an insecure registry that has a description and a credential")
		otherTeam := env.otherTeam(ctx)
		theirs := withSpec(otherTeam.upstreamRegistry(), `"insecure":true`)
		registry := env.sampleWith("Registry", adopting)
		setOptionalFields(theirs)
		otherTeam.createReady(ctx, theirs)
		env.createReady(ctx, registry)

		By("setting two fields, and removing one again")
		for _, fields := range []string{`"insecure":false,"description":"ours"`, `"description":null`} {
			patchSpec(ctx, registry, fields)
			env.reconcileToReady(ctx, registry)
		}

		By("refusing a new URL for a credential that the spec lacks")
		patchSpec(ctx, registry, `"url":"`+outside+`/moved"`)
		env.reconcileExpecting(ctx, registry, v1alpha1.ReasonInvalidSpec)
		live := env.harbor.Objects("registries")[0]
		Expect(live["insecure"]).To(BeZero())
		Expect(live["description"]).To(BeZero())
		Expect(live["credential"]).To(HaveKeyWithValue("access_secret", Not(BeEmpty())))

		By("not recreating the registry from a partial spec")
		env.harbor.Remove("registries")
		env.reconcileExpecting(ctx, registry, v1alpha1.ReasonNotFound)
	})

	It("an adopted user keeps the password until the Secret changes", func(ctx context.Context) {
		otherTeam := env.otherTeam(ctx)
		secret := &corev1.Secret{
			ObjectMeta: env.at("bob"),
			StringData: map[string]string{"access_secret": "Secret-123"},
		}
		create(ctx, secret)
		otherTeam.createReady(ctx, otherTeam.user("bob"))

		By("adopting the user")
		user := env.sampleWith("User", adopting+`,"comment":"ours","passwordSecretRef":{"name":"bob"}`)
		env.createReady(ctx, user)
		Expect(env.asAdmin().Accepts(ctx, "bob", fakeharbor.Password)).To(BeTrue(), "the original password works")

		By("changing the Secret")
		patch(ctx, secret, `{"stringData":{"access_secret":"Secret-456"}}`)
		env.reconcileToReady(ctx, user)
		Expect(env.asAdmin().Accepts(ctx, "bob", "Secret-456")).To(BeTrue(), "the new password works")
	})
})
