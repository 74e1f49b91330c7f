package harbor_test

import (
	"context"
	"net/http"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/harbor/lifecycle"
	"github.com/portcullis-operator/portcullis/internal/testing/fakeharbor"
)

// A distinguished name (DN) has many spellings, but a group grants its roles only if Harbor stores the normal one.
var _ = Describe("An LDAP group", func() {
	const (
		ldapGroup = 1                             // Harbor's group type.
		normalDN  = "cn=sec,ou=groups,dc=example" // The spelling that Harbor compares at a login.
		spacedDN  = "CN=sec, OU=groups, DC=example"
	)

	var env *stage

	BeforeEach(func(ctx context.Context) { env = open(ctx) })

	// claim returns a UserGroupClaim for the LDAP group with a distinguished name.
	claim := func(name, dn string) lifecycle.Managed {
		return &v1alpha1.UserGroupClaim{ObjectMeta: env.at(name), Spec: v1alpha1.UserGroupClaimSpec{
			HarborSpec: harborSpec(), GroupName: "sec", GroupType: ldapGroup, LDAPGroupDN: dn,
		}}
	}

	It("is stored once, in the normal spelling, however its claims spell it", func(ctx context.Context) {
		env.createReady(ctx, claim("spaced", spacedDN))
		env.createReady(ctx, claim("normal", normalDN))
		env.createReady(ctx, claim("equals", "cn = sec,ou=Groups,dc=example"))

		Expect(env.harbor.Objects("groups")).To(ConsistOf(HaveKeyWithValue("ldap_group_dn", normalDN)))
	})

	It("that was stored with spaces stays Ready, and is reported", func(ctx context.Context) {
		group := claim("old", spacedDN)
		env.createReady(ctx, group)
		env.harbor.Change("groups", func(o fakeharbor.Object) { o["ldap_group_dn"] = "cn=sec, ou=groups, dc=example" })

		env.reconcileWithoutWrites(ctx, group)
		expectConditionMessage(group, v1alpha1.ConditionGroupMismatch, "grants nothing")

		By("creating the normal spelling for a new claim")
		env.createReady(ctx, claim("new", spacedDN))
		Expect(env.harbor.Objects("groups")).To(ContainElement(HaveKeyWithValue("ldap_group_dn", normalDN)))
	})

	It("that the directory lacks is reported as missing, unless Harbor has it", func(ctx context.Context) {
		env.createReady(ctx, claim("early", normalDN))

		// Harbor answers 500 for a group that the directory lacks.
		env.harbor.Fail(fakeharbor.Fault{Path: "/ldap/groups/search", Status: http.StatusInternalServerError})

		By("accepting a group that Harbor already has")
		env.createReady(ctx, claim("late", spacedDN))

		By("reporting a group that Harbor lacks too")
		group := claim("absent", "cn=absent,dc=example")
		env.expectNoWrites(func() { env.createExpectingReason(ctx, group, v1alpha1.ReasonNotFound) })
		Expect(readyMessage(group)).To(ContainSubstring("cannot find the group in the directory"))

		By("becoming Ready once the directory has it")
		env.harbor.Heal()
		env.reconcileToReady(ctx, group)
	})

	It("loses its membership with the Member, although it was renamed in Harbor", func(ctx context.Context) {
		group := claim("sec", spacedDN)
		member := withSpec(env.sampleResource("Member"),
			`"memberUser":null,"memberGroup":{"groupClaimRef":{"name":"sec"}}`)
		env.createReady(ctx, env.alphaProject(), group, member)
		env.harbor.Change("groups", func(o fakeharbor.Object) { o["group_name"] = "security" })
		env.harbor.Change("members", func(o fakeharbor.Object) { o["entity_name"] = "security" })

		env.deleteAndExpectGone(ctx, group, member)

		groupMember := HaveKeyWithValue("entity_type", "g")
		Expect(env.harbor.Objects("members")).NotTo(ContainElement(groupMember))
	})
})
