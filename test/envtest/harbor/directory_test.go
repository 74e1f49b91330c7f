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

var _ = Describe("An LDAP group", func() {
	const normal, spaced = "cn=sec,ou=groups,dc=example", "CN=sec, OU=groups, DC=example"
	var s *stage
	BeforeEach(func(ctx context.Context) { s = open(ctx) })
	claim := func(name, dn string) lifecycle.Managed {
		return &v1alpha1.UserGroupClaim{ObjectMeta: s.at(name), Spec: v1alpha1.UserGroupClaimSpec{
			HarborSpec: harborSpec(), GroupName: "sec", GroupType: 1, LDAPGroupDN: dn,
		}}
	}

	It("is the one that logins use, in every spelling", func(ctx context.Context) {
		s.establish(ctx, claim("spaced", spaced), claim("normal", normal), claim("equals", "cn = sec,ou=Groups,dc=example"))
		Expect(s.harbor.Objects("groups")).To(ConsistOf(HaveKeyWithValue("ldap_group_dn", normal)))
	})

	It("that was stored with spaces stays Ready, and is reported", func(ctx context.Context) {
		o := claim("old", spaced)
		s.establish(ctx, o)
		s.harbor.Change("groups", func(o fakeharbor.Object) { o["ldap_group_dn"] = "cn=sec, ou=groups, dc=example" })
		s.untouched(ctx, o)
		Expect(conditionOf(o, v1alpha1.ConditionGroupMismatch).Message).To(ContainSubstring("grants nothing"))
		s.establish(ctx, claim("new", spaced))
		Expect(s.harbor.Objects("groups")).To(ContainElement(HaveKeyWithValue("ldap_group_dn", normal)))
	})

	It("that the directory lacks is reported as missing, unless Harbor has it", func(ctx context.Context) {
		s.establish(ctx, claim("early", normal))
		s.harbor.Fail(fakeharbor.Fault{Path: "/ldap/groups/search", Status: http.StatusInternalServerError})
		s.establish(ctx, claim("late", spaced))
		o := claim("absent", "cn=absent,dc=example")
		s.readsOnly(func() { Expect(s.attempt(ctx, o)).To(Equal(v1alpha1.ReasonNotFound)) })
		Expect(conditionOf(o, "Ready").Message).To(ContainSubstring("cannot find the group in the directory"))
		s.harbor.Heal()
		s.ready(ctx, "UserGroupClaim", o)
	})

	It("loses its membership after it was renamed", func(ctx context.Context) {
		group := claim("sec", spaced)
		member := withSpec(s.samples()["Member"].object, `"memberUser":null,"memberGroup":{"groupClaimRef":{"name":"sec"}}`)
		s.establish(ctx, s.project().object, group, member)
		s.harbor.Change("groups", func(o fakeharbor.Object) { o["group_name"] = "security" })
		s.harbor.Change("members", func(o fakeharbor.Object) { o["entity_name"] = "security" })
		s.discard(ctx, group, member)
		Expect(s.harbor.Objects("members")).NotTo(ContainElement(HaveKeyWithValue("entity_type", "g")))
	})
})

var _ = Describe("On any Harbor", func() {
	It("a group with a percent sign is found", func(ctx context.Context) {
		s := open(ctx)
		for _, of := range []*stage{s, s.otherTeam(ctx)} {
			of.establish(ctx, withSpec(of.samples()["UserGroupClaim"].object, `"groupName":"100%"`))
		}
		Expect(s.harbor.Objects("groups")).To(HaveLen(1))
	})

	DescribeTable("a member is found in another case by an account that may not list users", func(ctx context.Context, stored string, present bool) {
		s := open(ctx)
		member := func(of *stage, name string) lifecycle.Managed {
			return withSpec(of.samples()["Member"].object, `"creationPolicy":"CreateOrAdopt","memberUser":{"userRef":{"name":""},"username":"`+name+`"}`)
		}
		s.establish(ctx, s.project().object, withSpec(s.user("alice"), `"name":"`+stored+`"`))
		if present {
			s.establish(ctx, member(s, stored))
		}
		team := s.otherTeam(ctx)
		s.harbor.Fail(fakeharbor.Fault{Method: http.MethodGet, Path: "/users", Status: http.StatusForbidden})
		team.establish(ctx, withSpec(team.project().object, adopting), member(team, "ALICE"))
		Expect(s.harbor.Objects("members")).To(ContainElement(HaveKeyWithValue("entity_name", stored)))
	}, Entry("in lower case", "alice", false), Entry("among the members", "Alice", true))

	It("a member is named in any case, and waits for a person who never logged in", func(ctx context.Context) {
		s := open(ctx)
		member := func(of *stage, fields string) lifecycle.Managed {
			return withSpec(of.samples()["Member"].object, fields+`"memberUser":{"userRef":{"name":""},"username":"ALICE"}`)
		}
		o, team := member(s, ""), s.otherTeam(ctx)
		s.establish(ctx, s.project().object)
		Expect(s.attempt(ctx, o)).To(Equal(v1alpha1.ReasonNotFound))
		Expect(conditionOf(o, "Ready").Message).To(ContainSubstring("must log in to Harbor once"))
		s.establish(ctx, s.user("alice"))
		s.ready(ctx, "Member", o)
		s.untouched(ctx, o)
		s.readsOnly(func() { team.establish(ctx, withSpec(team.project().object, adopting), member(team, adopting+",")) })
	})
})
