package harbor_test

import (
	"context"
	"encoding/base64"
	"strings"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/harbor/lifecycle"
	"github.com/portcullis-operator/portcullis/internal/testing/fakeharbor"
)

var _ = Describe("On any Harbor, an address", func() {
	var env *stage

	BeforeEach(func(ctx context.Context) {
		env = open(ctx)
		env.harbor.SetVersion(fakeharbor.Patched215)
		env.createReady(ctx, env.alphaProject())
	})

	DescribeTable("differs by the case of its path, but not of its host", func(ctx context.Context, kind string) {
		fieldsWith := func(host, path string) string {
			address := strings.Replace(outside, "127.0.0.1", host, 1) + path
			return `"url":"` + address + `"`
		}
		resource := env.sampleWith(kind, fieldsWith("LocalHost", "/team"))
		if kind == "WebhookPolicy" {
			fieldsWith = func(host, path string) string { return targetAt("https://" + host + path + "/a b") }
			resource = env.webhookWith(fieldsWith("LocalHost", "/team"))
		}

		env.createReady(ctx, resource)
		env.reconcileWithoutWrites(ctx, resource)
		Expect(env.planOf(ctx, resource)[0].Action).To(Equal(lifecycle.Unchanged))

		patchSpec(ctx, resource, fieldsWith("LOCALHOST", "/team"))
		env.reconcileWithoutWrites(ctx, resource)

		patchSpec(ctx, resource, fieldsWith("LOCALHOST", "/Team"))
		env.reconcileToReady(ctx, resource)
		Expect(asJSON(env.objectsInHarbor(env.samples()[kind]))).To(ContainSubstring("/Team"))
	},
		Entry(nil, "Registry"),
		Entry(nil, "ScannerRegistration"),
		Entry(nil, "WebhookPolicy"),
	)

	It("keeps the header of an adopted webhook until the spec has named it", func(ctx context.Context) {
		env.addWebhookWithHeader(ctx, "https://localhost/hooks")
		webhook := env.webhookWith(adopting + "," + targetAt("https://LocalHost/hooks"))

		env.createReady(ctx, webhook)
		Expect(env.webhookTarget()).To(HaveKeyWithValue("auth_header", "Bearer theirs"))

		By("naming a header, and removing it together with a change of the host's case")
		patchSpec(ctx, webhook, `"targets":[{"type":"http","address":"https://LocalHost/hooks","authHeader":"ours"}]`)
		env.reconcileToReady(ctx, webhook)
		patchSpec(ctx, webhook, targetAt("https://localhost/hooks"))
		env.reconcileToReady(ctx, webhook)
		Expect(env.webhookTarget()).NotTo(HaveKey("auth_header"))
	})

	Describe("that Harbor 2.15.5 shortens", func() {
		const (
			login     = "someone:not-a-real-one"
			withLogin = "https://" + login + "@LocalHost/hooks"
		)

		BeforeEach(func() {
			if usesRealHarbor() && (env.harbor.Predates(fakeharbor.Patched215) || !env.harbor.Predates("2.16.0")) {
				Skip("only Harbor 2.15.5 rewrites the address of a webhook")
			}
		})

		It("by its login is reported until a header replaces the login", func(ctx context.Context) {
			now := time.Now()
			env.settings.Now = func() time.Time { return now }
			env.restart()
			webhook := env.webhookWith(targetAt(withLogin))
			create(ctx, webhook)

			message := env.reconcileExpectingNotStored(ctx, webhook)
			Expect(message).To(MatchRegexp(`login .*spec.targets\[0\].*authHeaderSecretRef`))

			By("not writing it again, even days later")
			now = now.Add(3 * day)
			env.expectNoWrites(func() { env.reconcileExpectingNotStored(ctx, webhook) })

			By("saying so in a plan, and printing the login nowhere")
			planned := env.planOf(ctx, webhook)[0]
			Expect(planned.Warnings).To(ContainElement(ContainSubstring("authHeaderSecretRef")))
			Expect(planned.Changes[0].New).NotTo(Equal(planned.Changes[0].Old))
			Expect(asJSON(planned) + asJSON(webhook.GetHarborStatus()) + env.drainEvents()).
				NotTo(MatchRegexp("someone|not-a-real-one"))

			By("following the advice")
			header := "Basic " + base64.StdEncoding.EncodeToString([]byte(login))
			create(ctx, &corev1.Secret{ObjectMeta: env.at("hook"), StringData: map[string]string{"authHeader": header}})
			patchSpec(ctx, webhook,
				`"targets":[{"type":"http","address":"https://LocalHost/hooks","authHeaderSecretRef":{"name":"hook"}}]`)
			env.reconcileToReady(ctx, webhook)
			Expect(env.webhookTarget()).To(HaveKeyWithValue("auth_header", header))
		})

		It("by its login still gets a new header from a Secret", func(ctx context.Context) {
			secret := &corev1.Secret{ObjectMeta: env.at("hook"), StringData: map[string]string{"authHeader": "old"}}
			webhook := env.webhookWith(
				`"targets":[{"type":"http","address":"` + withLogin + `","authHeaderSecretRef":{"name":"hook"}}]`)
			create(ctx, secret)
			env.createExpectingReason(ctx, webhook, v1alpha1.ReasonFieldsNotStored)

			patch(ctx, secret, `{"stringData":{"authHeader":"new"}}`)
			env.reconcileExpectingNotStored(ctx, webhook)

			Expect(env.webhookTarget()).To(HaveKeyWithValue("auth_header", "new"))
		})

		It("by its login keeps the header of an adopted webhook", func(ctx context.Context) {
			env.addWebhookWithHeader(ctx, withLogin)
			webhook := env.webhookWith(adopting + "," + targetAt(withLogin))

			env.createExpectingReason(ctx, webhook, v1alpha1.ReasonFieldsNotStored)

			Expect(env.webhookTarget()).To(HaveKeyWithValue("auth_header", "Bearer theirs"))
		})

		It("by its login still identifies a renamed webhook without a creation time", func(ctx context.Context) {
			webhook := env.webhookWith(targetAt(withLogin))
			env.createExpectingReason(ctx, webhook, v1alpha1.ReasonFieldsNotStored)
			env.harbor.Change("webhooks", func(o fakeharbor.Object) {
				o["name"] = "renamed"
				o["creation_time"] = "0001-01-01T00:00:00.000Z"
			})

			env.reconcileExpectingNotStored(ctx, webhook)

			Expect(env.harbor.Objects("webhooks")).To(ConsistOf(HaveKeyWithValue("name", webhook.GetName())))
		})

		It("by its trailing slash is reported until the slash is removed", func(ctx context.Context) {
			webhook := env.webhookWith(targetAt("https://localhost/hooks/"))
			create(ctx, webhook)
			Expect(env.reconcileExpectingNotStored(ctx, webhook)).To(ContainSubstring("trailing slash"))

			patchSpec(ctx, webhook, targetAt("https://localhost/hooks"))
			env.reconcileWithoutWrites(ctx, webhook)
		})

		It("is reported if an edit loses a login that only Harbor had", func(ctx context.Context) {
			if usesRealHarbor() {
				Skip("only the simulator can be upgraded")
			}
			env.harbor.SetVersion(fakeharbor.Release215)
			env.addWebhookWithHeader(ctx, withLogin)
			env.harbor.SetVersion(fakeharbor.Patched215)

			env.createExpectingReason(ctx, env.webhookWith(adopting), v1alpha1.ReasonFieldsNotStored)

			Expect(env.drainEvents()).To(MatchRegexp("Warning .*drops the login"))
		})

		It("gets its login after an upgrade to 2.16", func(ctx context.Context) {
			if usesRealHarbor() {
				Skip("only the simulator can be upgraded")
			}
			webhook := env.webhookWith(targetAt(withLogin))
			env.createExpectingReason(ctx, webhook, v1alpha1.ReasonFieldsNotStored)

			env.harbor.SetVersion(fakeharbor.Development)

			env.reconcileToReady(ctx, webhook)
			Expect(env.webhookTarget()).To(HaveKeyWithValue("address", withLogin))
		})
	})
})

// targetAt returns the field targets of a WebhookPolicy with one address.
func targetAt(address string) string {
	return `"targets":[{"type":"http","address":"` + address + `"}]`
}

// webhookWith returns the sample WebhookPolicy with further spec fields, and without the sample's targets.
func (s *stage) webhookWith(fields string) lifecycle.Managed {
	return withSpec(s.sampleWith("WebhookPolicy", `"targets":null`), fields)
}

// addWebhookWithHeader creates the policy of the sample WebhookPolicy as a person would, with an auth header.
func (s *stage) addWebhookWithHeader(ctx context.Context, address string) {
	GinkgoHelper()

	_, err := s.asAdmin().Post(ctx, "/projects/alpha/webhook/policies", fakeharbor.Object{
		"name":        "chat",
		"enabled":     true,
		"event_types": []string{"PUSH_ARTIFACT"},
		"targets":     []fakeharbor.Object{{"type": "http", "address": address, "auth_header": "Bearer theirs"}},
	}, nil)
	Expect(err).NotTo(HaveOccurred())
}

// webhookTarget returns the first target of the first webhook policy in Harbor.
func (s *stage) webhookTarget() fakeharbor.Object {
	return s.harbor.Objects("webhooks")[0]["targets"].([]any)[0].(fakeharbor.Object)
}
