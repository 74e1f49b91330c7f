package harbor_test

import (
	"context"
	"fmt"
	"strings"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/harbor/lifecycle"
	"github.com/portcullis-operator/portcullis/internal/testing/fakeharbor"
)

// The sample Robot is named puller, and keeps its token in the Secret puller-secret.
// A new token would lock out the users of the old one, so the operator keeps it as long as it can read it.
var _ = Describe("On any Harbor, a Robot", func() {
	It("carries its token to another Secret or key, until that Secret is deleted", func(ctx context.Context) {
		env, robot, token := openWithReadyRobot(ctx, `"tokenNonce":"1"`)

		for _, ref := range []v1alpha1.SecretReference{
			{Name: "other", Key: "secret"},
			{Name: "other", Key: "password"},
			{Name: "puller-secret", Key: "secret"},
		} {
			By("moving the token to " + ref.Name + "/" + ref.Key)
			patchSpec(ctx, robot, `"secretRef":`+asJSON(ref))
			for range 2 { // The first reconcile moves the token, and the second must find it there.
				env.reconcileWithoutWrites(ctx, robot)
			}
			Expect(string(env.secret(ctx, ref.Name).Data[ref.Key])).To(Equal(token))
		}
		events := env.drainEvents()
		Expect(events).To(ContainSubstring(v1alpha1.EventTokenMoved))
		Expect(events).NotTo(ContainSubstring(token))

		By("getting a new token when the current Secret is deleted")
		requestDeletion(ctx, env.secret(ctx, "puller-secret"))
		env.reconcileToReady(ctx, robot)
		Expect(env.expectValidToken(ctx)).NotTo(Equal(token))
	})

	It("follows a new address and a new prefix with its Secrets", func(ctx context.Context) {
		env, robot, token := openWithReadyRobot(ctx, `"pullSecret":"pull"`)
		queue := env.trackWakeUps(ctx, "Robot")
		env.reconcileToReady(ctx, robot) // Registers what the Robot depends on.

		By("changing the prefix of robot names")
		env.createReady(ctx, &v1alpha1.Configuration{ObjectMeta: env.at("settings"), Spec: v1alpha1.ConfigurationSpec{
			SettingsSpec: settings(),
			Settings:     map[string]v1alpha1.ConfigurationValue{"robot_name_prefix": value(`"bot-"`)},
		}})
		Expect(queue.Len()).To(Equal(1), "Robots woken by the new prefix")
		if !usesRealHarbor() { // A real Harbor shows the new prefix by itself.
			env.harbor.Change("robots", func(account fakeharbor.Object) { account["name"] = "bot-alpha+puller" })
		}

		By("rebinding to a connection with another host name")
		address := strings.Replace(env.harbor.URL, "127.0.0.1", "localhost", 1)
		moved := env.addConnection(ctx, "moved", address)
		rebind := fmt.Sprintf(`{
			"metadata": {"annotations": {%q: %q}},
			"spec": {"harborConnectionRef": {"name": "moved"}}
		}`, v1alpha1.AnnotationRebind, moved.UID)
		for _, resource := range []lifecycle.Managed{env.alphaProject(), robot} {
			patch(ctx, resource, rebind)
			env.reconcileWithoutWrites(ctx, resource)
		}

		By("keeping the token, with the new host and username in the pull Secret")
		Expect(env.expectValidToken(ctx)).To(Equal(token))
		host := strings.TrimPrefix(address, "http://")
		Expect(env.dockerConfig(ctx, "pull")).To(ContainSubstring(`%q:{"username":"bot-alpha+puller"`, host))
	})
})
