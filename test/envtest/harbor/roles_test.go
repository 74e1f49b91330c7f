package harbor_test

import (
	"context"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/testing/fakeharbor"
)

var _ = Describe("On any Harbor, a connection that logs in as a robot", func() {
	const advice = "log in as an administrator"

	var env *stage

	BeforeEach(func(ctx context.Context) {
		env = open(ctx)
		env.skipBefore("2.15.3", "the refusal of sysadmin")
		env.addRobotForUsers(ctx)
	})

	It("is told that only an administrator can grant sysadmin", func(ctx context.Context) {
		env.connectAs(ctx, fakeharbor.Robot)
		user := env.sampleWith("User", `"sysadmin":true`)

		env.createExpectingReason(ctx, user, v1alpha1.ReasonForbidden)
		Expect(readyMessage(user)).To(ContainSubstring(advice))

		env.connectAs(ctx, fakeharbor.Admin)
		env.reconcileToReady(ctx, user)
		Expect(env.harbor.Objects("users")).To(ConsistOf(HaveKeyWithValue("sysadmin_flag", true)))
	})

	It("is told the same when a deleted resource has to revoke the role", func(ctx context.Context) {
		original := env.sampleWith("User", `"deletionPolicy":"Orphan"`)
		env.createReady(ctx, original)
		env.deleteAndExpectGone(ctx, original)
		user := env.sampleWith("User", adopting+`,"sysadmin":true`)
		env.createReady(ctx, user)
		env.connectAs(ctx, fakeharbor.Robot)

		requestDeletion(ctx, user)
		env.reconcileExpecting(ctx, user, v1alpha1.ReasonDeletionBlocked)
		Expect(readyMessage(user)).To(ContainSubstring(advice))

		env.connectAs(ctx, fakeharbor.Admin)
		env.deleteAndExpectGone(ctx, user)
		Expect(env.harbor.Objects("users")).To(ConsistOf(HaveKeyWithValue("sysadmin_flag", false)))
	})
})

var _ = Describe("A member with a custom role", func() {
	It("is named by the import, which leaves it out", func(ctx context.Context) {
		env := openSimulated(ctx, fakeharbor.Development)
		env.createReady(ctx, env.samples()["Member"].withParents()...)
		env.harbor.Change("members", func(o fakeharbor.Object) { o["role_id"] = 6.0 })

		result, _, _ := env.runImport(ctx, noNamespace)

		Expect(result.Omitted).To(ContainElement(MatchRegexp("Member alpha-alice: .*custom role")))
	})
})

// addRobotForUsers gives a real Harbor the simulator's robot account, with every permission on users.
func (s *stage) addRobotForUsers(ctx context.Context) {
	GinkgoHelper()

	if !usesRealHarbor() {
		return
	}

	var access []fakeharbor.Object
	for _, action := range []string{"create", "read", "list", "update", "delete"} {
		access = append(access, fakeharbor.Object{"resource": "user", "action": action})
	}
	id, err := s.asAdmin().Post(ctx, "/robots", fakeharbor.Object{
		"name":        "all",
		"level":       "system",
		"duration":    -1,
		"permissions": []fakeharbor.Object{{"kind": "system", "namespace": "/", "access": access}},
	}, nil)
	Expect(err).NotTo(HaveOccurred())
	Expect(s.asAdmin().Patch(ctx, "/robots/"+id, fakeharbor.Object{"secret": fakeharbor.Password}, nil)).To(Succeed())
}
