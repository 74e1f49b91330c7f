package harbor_test

import (
	"context"
	"net/http"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/testing/fakeharbor"
)

var _ = Describe("On any Harbor, a user group", func() {
	var env *stage

	BeforeEach(func(ctx context.Context) { env = open(ctx) })

	// A claim looks its group up by name, and creates it only if Harbor has none.
	It("with a percent sign in its name is found by a second claim", func(ctx context.Context) {
		const name = `"groupName":"100%"`
		otherTeam := env.otherTeam(ctx)
		env.createReady(ctx, env.sampleWith("UserGroupClaim", name))

		otherTeam.createReady(ctx, otherTeam.sampleWith("UserGroupClaim", name))

		Expect(env.harbor.Objects("groups")).To(HaveLen(1), "both claims share one group")
	})

	// Before it writes a membership, the operator verifies that the recorded id still belongs to the group.
	It("that the account may not read is verified by a search", func(ctx SpecContext) {
		const oidcGroup = 3
		group := &v1alpha1.UserGroupClaim{
			ObjectMeta: env.at("team"),
			Spec:       v1alpha1.UserGroupClaimSpec{HarborSpec: harborSpec(), GroupName: "team", GroupType: oidcGroup},
		}
		env.createReady(ctx, env.alphaProject(), group)
		env.harbor.Fail(fakeharbor.Fault{Path: "/usergroups/" + group.GetRemoteID(), Status: http.StatusForbidden})

		By("making the group a member of a project")
		env.createReady(ctx, &v1alpha1.Member{ObjectMeta: env.at("team"), Spec: v1alpha1.MemberSpec{
			OwnedSpec: owned(), ProjectRef: v1alpha1.ResourceReference{Name: "alpha"}, Role: "guest",
			MemberGroup: &v1alpha1.MemberGroup{GroupClaimRef: v1alpha1.ResourceReference{Name: group.Name}},
		}})

		Expect(env.harbor.Requests()).To(ContainElement("GET /usergroups/search"))
	})
})
