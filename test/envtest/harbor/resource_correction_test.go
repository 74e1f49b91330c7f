package harbor_test

import (
	"context"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
)

// Each spec applies a resource with a mistake, and shows the shortest way from there to Ready.
// A mistake in an immutable field takes a new resource, and any other takes one edit.
var _ = Describe("Correcting a resource", func() {
	var env *stage

	BeforeEach(func(ctx context.Context) { env = open(ctx) })

	It("replaces a Member with a mistyped name", func(ctx context.Context) {
		env.createReady(ctx, env.alphaProject(), env.user("alice"))
		member := func(username string) *v1alpha1.Member {
			resource := env.sampleResource("Member").(*v1alpha1.Member)
			resource.Spec.MemberUser = &v1alpha1.MemberUser{Username: username}
			return resource
		}

		mistyped := member("alcie")
		env.createAndReconcile(ctx, mistyped)
		expectAdvice(mistyped, v1alpha1.ReasonNotFound, "delete this Member and apply it again")

		env.deleteAndExpectGone(ctx, mistyped)
		env.createReady(ctx, member("alice"))
	})

	It("replaces a UserGroupClaim that lacks its distinguished name", func(ctx context.Context) {
		const ldapGroup = `"groupType":1`
		const dn = `"ldapGroupDN":"cn=devs,dc=example,dc=com"`
		claim := env.sampleWith("UserGroupClaim", ldapGroup)
		env.createAndReconcile(ctx, claim)

		err := w.Live.Update(ctx, withSpec(claim, dn))
		Expect(err).To(MatchError(ContainSubstring("ldapGroupDN: delete this UserGroupClaim and apply it again")))

		env.deleteAndExpectGone(ctx, claim)
		env.createReady(ctx, env.sampleWith("UserGroupClaim", ldapGroup+","+dn))
	})

	It("replaces a Registry whose type allows no proxy cache", func(ctx context.Context) {
		registry := withSpec(env.upstreamRegistry(), `"type":"gitlab"`)
		env.createReady(ctx, registry)

		err := w.Live.Update(ctx, withSpec(registry, `"type":"docker-registry"`))
		Expect(err).To(MatchError(ContainSubstring("cannot be changed")))

		By("replacing it by a docker-registry, which a proxy cache can use")
		env.deleteAndExpectGone(ctx, registry)
		env.createReady(ctx, env.upstreamRegistry(), env.alphaProjectWith(`"registryRef":{"name":"upstream"}`))

		Expect(env.harbor.Objects("registries")).To(ConsistOf(HaveKeyWithValue("type", "docker-registry")))
	})

	It("creates an object that was not there to adopt", func(ctx context.Context) {
		project := env.alphaProjectWith(adopting)
		env.createAndReconcile(ctx, project)
		Expect(readyMessage(project)).To(ContainSubstring("set creationPolicy to CreateOrAdopt"))

		env.patchToReady(ctx, project, `"creationPolicy":"CreateOrAdopt"`)
	})

	It("removes a setting that Harbor has locked", func(ctx context.Context) {
		// Harbor locks auth_mode as soon as it has a user.
		env.createReady(ctx, env.user("alice"))
		configuration := env.sampleWith("Configuration", `"settings":{"auth_mode":{"value":"ldap_auth"}}`)
		env.createAndReconcile(ctx, configuration)
		expectAdvice(configuration, v1alpha1.ReasonConflict, "remove auth_mode from spec.settings")

		env.patchToReady(ctx, configuration, `"settings":{"auth_mode":null}`)
	})

	It("replicates into another project than a proxy cache", func(ctx context.Context) {
		cache := env.alphaProjectWith(`"registryRef":{"name":"upstream"}`)
		policy := env.sampleWith("ReplicationPolicy", `"destNamespace":`+asJSON(cache.GetName()))
		env.createReady(ctx, env.upstreamRegistry(), cache, policy)
		expectConditionMessage(policy, v1alpha1.ConditionSpecWarning, "is a proxy cache")

		env.patchToReady(ctx, policy, `"destNamespace":"shop"`)
		expectNoCondition(policy, v1alpha1.ConditionSpecWarning)
	})
})
