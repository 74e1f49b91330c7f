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

// A Member may name a person by username, in another case than Harbor stores. With an identity provider, Harbor knows
// the person only after the first login. The other team manages the same Harbor from another cluster.
var _ = Describe("On any Harbor, a Member", func() {
	var env *stage

	BeforeEach(func(ctx context.Context) { env = open(ctx) })

	It("with a username in upper case waits for the person's first login", func(ctx context.Context) {
		member := env.memberNamed("ALICE")
		env.createReady(ctx, env.alphaProject())
		env.createExpectingReason(ctx, member, v1alpha1.ReasonNotFound)
		Expect(readyMessage(member)).To(ContainSubstring("must log in to Harbor once"))

		By("becoming Ready once the user exists in lower case")
		env.createReady(ctx, env.user("alice"))
		env.reconcileToReady(ctx, member)
		env.reconcileWithoutWrites(ctx, member)

		By("being adopted from another cluster")
		otherTeam := env.otherTeam(ctx)
		env.expectNoWrites(func() {
			otherTeam.createReady(ctx, otherTeam.alphaProjectWith(adopting))
			otherTeam.createReady(ctx, withSpec(otherTeam.memberNamed("ALICE"), adopting))
		})
	})

	type harborUser struct {
		name     string
		isMember bool
	}

	DescribeTable("finds ALICE without the right to list users", func(ctx context.Context, stored harborUser) {
		const createOrAdopt = `"creationPolicy":"CreateOrAdopt"`
		env.createReady(ctx, env.alphaProject(), withSpec(env.user("alice"), `"name":`+asJSON(stored.name)))
		if stored.isMember {
			env.createReady(ctx, withSpec(env.memberNamed(stored.name), createOrAdopt))
		}

		By("applying a Member for ALICE while the list of users is forbidden")
		otherTeam := env.otherTeam(ctx)
		env.harbor.Fail(fakeharbor.Fault{Method: http.MethodGet, Path: "/users", Status: http.StatusForbidden})

		otherTeam.createReady(ctx, otherTeam.alphaProjectWith(adopting))
		otherTeam.createReady(ctx, withSpec(otherTeam.memberNamed("ALICE"), createOrAdopt))

		Expect(env.harbor.Objects("members")).To(ContainElement(HaveKeyWithValue("entity_name", stored.name)))
	},
		Entry("in lower case", harborUser{name: "alice"}),
		Entry("among the project's members", harborUser{name: "Alice", isMember: true}),
	)

	It("needs no User resource, and is the only manager of its membership", func(ctx context.Context) {
		otherTeam := env.otherTeam(ctx)
		otherTeam.createReady(ctx, otherTeam.user("alice"))

		By("naming the person by username")
		member := env.memberNamed("alice")
		member.SetName("by-name")
		env.createReady(ctx, env.alphaProject(), member, withSpec(env.user("alice"), adopting))
		Expect(env.harbor.Objects("members")).To(ContainElement(HaveKeyWithValue("entity_name", "alice")))

		By("refusing a second Member that refers to the same person through a User")
		env.createExpectingReason(ctx, env.sampleWith("Member", adopting), v1alpha1.ReasonOwnedByAnother)
	})
})

// memberNamed returns the sample Member with a username in place of its reference to a User.
func (s *stage) memberNamed(username string) lifecycle.Managed {
	return s.sampleWith("Member", `"memberUser":{"userRef":{"name":""},"username":`+asJSON(username)+`}`)
}
