package harbor_test

import (
	"context"
	"net/http"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/testing/fakeharbor"
)

var _ = Describe("On any Harbor, a Robot", func() {
	It("takes its token from the Secret in spec.tokenFrom", func(ctx context.Context) {
		env, fixture := begin(ctx, "Robot")
		given := &corev1.Secret{ObjectMeta: env.at("given"), StringData: map[string]string{"secret": "Given-token-1"}}
		create(ctx, given)

		env.createReady(ctx, withSpec(fixture.object, `"tokenFrom":{"name":"given"}`))
		Expect(env.expectValidToken(ctx)).To(Equal("Given-token-1"))
		env.expectReadyWithoutWrites(ctx, fixture.object)

		By("keeping the token if the new one is too weak")
		patch(ctx, given, `{"stringData":{"secret":"weak"}}`)
		env.expectReason(ctx, fixture.object, v1alpha1.ReasonInvalidSpec)
		Expect(env.expectValidToken(ctx)).To(Equal("Given-token-1"))

		By("following a valid new token, without revealing it")
		patch(ctx, given, `{"stringData":{"secret":"Given-token-2"}}`)
		env.expectReady(ctx, fixture.object)
		Expect(env.expectValidToken(ctx)).To(Equal("Given-token-2"))
		Expect(env.drainEvents()).NotTo(ContainSubstring("Given-token"))
	})

	It("that is adopted gets a new token only on request", func(ctx context.Context) {
		env := open(ctx)
		otherTeam := env.otherTeam(ctx)
		robot := env.sampleWith("Robot", adopting+`,"duration":1,"pullSecret":"pull"`)
		otherTeam.createReady(ctx, otherTeam.samples()["Robot"].withParents()...)

		By("adopting the account without knowing its token")
		env.expectNoWrites(func() { env.createReady(ctx, withSpec(env.project().object, adopting), robot) })
		expectConditionMessage(robot, v1alpha1.ConditionTokenUnavailable, "spec.tokenNonce")

		By("using a token that a person supplies")
		token := otherTeam.expectValidToken(ctx)
		given := &corev1.Secret{ObjectMeta: env.at("puller-secret"), StringData: map[string]string{"secret": token}}
		create(ctx, given)
		env.expectReadyWithoutWrites(ctx, robot)
		Expect(env.dockerConfig(ctx, "pull")).To(ContainSubstring(token))

		By("keeping the token when that Secret is deleted")
		requestDeletion(ctx, given)
		env.expectReadyWithoutWrites(ctx, robot)

		By("rotating it for a new tokenNonce")
		patchSpec(ctx, robot, `"tokenNonce":"1"`)
		env.expectReady(ctx, robot)
		Expect(env.expectValidToken(ctx)).NotTo(Equal(token))
		expectNoCondition(robot, v1alpha1.ConditionTokenUnavailable)
		env.expectReadyWithoutWrites(ctx, robot)
	})

	It("replaces a refused token within ten minutes, unless it is disabled", func(ctx context.Context) {
		env := open(ctx)
		robot := env.robot("puller")
		env.createReady(ctx, env.project().object, robot)

		By("replacing a token that someone refreshed in Harbor")
		Expect(env.asAdmin().Patch(ctx, "/robots/"+robot.GetRemoteID(), struct{}{}, nil)).To(Succeed())
		Expect(env.pass(ctx, "Robot", robot)).To(HaveField("RequeueAfter", 10*time.Minute))
		token := env.expectValidToken(ctx)

		By("keeping the token while the account is disabled and enabled again")
		for _, disable := range []string{"true", "false"} {
			patchSpec(ctx, robot, `"disable":`+disable)
			env.expectReady(ctx, robot)
		}
		Expect(env.expectValidToken(ctx)).To(Equal(token))
	})

	It("keeps its token if the new Secret cannot be written", func(ctx context.Context) {
		env := open(ctx)
		robot := env.robot("puller")
		env.createReady(ctx, env.project().object, robot)

		patchSpec(ctx, robot, `"secretRef":{"name":"Not_A_Name"}`)
		_, err := env.pass(ctx, "Robot", robot)

		Expect(err).To(HaveOccurred())
		env.expectValidToken(ctx)
	})
})

var _ = Describe("A Robot", func() {
	It("replaces its token only once if Harbor refuses every token", func(ctx context.Context) {
		env := open(ctx)
		robot := env.robot("puller")
		env.createReady(ctx, env.project().object, robot)
		env.harbor.Fail(fakeharbor.Fault{Path: "/permissions", Status: http.StatusUnauthorized})

		env.expectReason(ctx, robot, v1alpha1.ReasonTokenRefused)
		env.expectNoWrites(func() { env.expectReason(ctx, robot, v1alpha1.ReasonTokenRefused) })

		By("becoming Ready with that token once Harbor recovers")
		env.harbor.Heal()
		env.expectReadyWithoutWrites(ctx, robot)
	})
})
