package harbor_test

import (
	"context"
	"net/http"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/docs"
	"github.com/portcullis-operator/portcullis/internal/harbor/lifecycle"
	"github.com/portcullis-operator/portcullis/internal/harbor/plan"
	"github.com/portcullis-operator/portcullis/internal/testing/fakeharbor"
)

// Each spec makes a mistake, reads the advice in the Ready condition, follows it, and expects to become Ready.
// fakeharbor.Guarded starts a remote registry or scanner that has a private CA and accepts only fakeharbor.Password.
var _ = Describe("On any Harbor, the advice works", func() {
	var env *stage

	BeforeEach(func(ctx context.Context) { env = open(ctx) })

	It("for a registry with its CA and a wrong password", func(ctx context.Context) {
		env.skipBefore("2.15.0", "caCertificate")
		address, ca := fakeharbor.Guarded(GinkgoTB())
		login := &corev1.Secret{
			ObjectMeta: env.at("login"),
			StringData: map[string]string{"access_key": "sync", "access_secret": "wrong", "ca.crt": ca},
		}
		create(ctx, login)

		By("naming the login while the password is wrong")
		registry := withSpec(env.upstreamRegistry(), `"url":`+asJSON(address)+`,"caCertificateRef":{"name":"login"},
			"credential":{"type":"basic",
				"accessKeySecretRef":{"name":"login"},
				"accessSecretSecretRef":{"name":"login"}}`)
		env.createAndReconcile(ctx, registry)
		expectAdvice(registry, v1alpha1.ReasonHarborUnavailable, "check the login in spec.credential")

		patch(ctx, login, `{"stringData":{"access_secret":"`+fakeharbor.Password+`"}}`)
		env.reconcileToReady(ctx, registry)

		By("naming the path when the login is right")
		patchSpec(ctx, registry, `"url":`+asJSON(address+"/team"))
		env.reconcile(ctx, registry)
		expectAdvice(registry, v1alpha1.ReasonHarborUnavailable, "give spec.url an address without a path")
		env.patchToReady(ctx, registry, `"url":`+asJSON(address))
	})

	It("for a registry without its CA", func(ctx context.Context) {
		env.skipBefore("2.15.0", "caCertificate")
		address, ca := fakeharbor.Guarded(GinkgoTB())

		registry := withSpec(env.upstreamRegistry(), `"url":`+asJSON(address))
		env.createAndReconcile(ctx, registry)
		expectAdvice(registry, v1alpha1.ReasonHarborUnavailable, "set spec.caCertificate")

		env.patchToReady(ctx, registry, `"caCertificate":`+asJSON(ca))
	})

	It("for a scanner with a wrong token", func(ctx context.Context) {
		address, _ := fakeharbor.Guarded(GinkgoTB())

		scanner := withSpec(env.firstScanner(),
			`"url":`+asJSON(address)+`,"skipCertVerify":true,"auth":"Bearer","accessCredential":"wrong"`)
		env.createAndReconcile(ctx, scanner)
		expectAdvice(scanner, v1alpha1.ReasonHarborUnavailable, "spec.accessCredential")

		env.patchToReady(ctx, scanner, `"accessCredential":`+asJSON(fakeharbor.Password))
	})

	It("for the bare 500 that a schedule gets while the job service is down", func(ctx context.Context) {
		env.createReady(ctx, env.alphaProject())
		env.harbor.Fail(fakeharbor.Fault{
			Method: http.MethodPost,
			Path:   "/retentions",
			Status: http.StatusInternalServerError,
		})

		policy := env.sampleWith("RetentionPolicy", `"trigger":{"settings":{"cron":"0 0 0 1 1 *"}}`)
		env.createAndReconcile(ctx, policy)
		expectAdvice(policy, v1alpha1.ReasonHarborUnavailable, "job service and other components at /api/v2.0/health")

		env.harbor.Heal()
		env.reconcileToReady(ctx, policy)
	})

	It("for a taken e-mail address", func(ctx context.Context) {
		const taken = `"email":"first@example.com"`
		env.createReady(ctx, env.user("first"))

		By("creating a user with the address")
		second := withSpec(env.user("second"), taken)
		env.createAndReconcile(ctx, second)
		expectAdvice(second, v1alpha1.ReasonConflict, "change spec.email")
		env.patchToReady(ctx, second, `"email":"second@example.com"`)

		By("changing a user to the address")
		patchSpec(ctx, second, taken)
		env.reconcile(ctx, second)
		expectAdvice(second, v1alpha1.ReasonHarborUnavailable, "change spec.email")
		env.patchToReady(ctx, second, `"email":"third@example.com"`)
	})

	It("for a taken scanner URL", func(ctx context.Context) {
		taken := `"url":` + asJSON(outside+"/first")
		env.createReady(ctx, env.namedScanner("first"))

		By("creating a scanner with the URL")
		second := withSpec(env.namedScanner("second"), taken)
		env.createAndReconcile(ctx, second)
		expectAdvice(second, v1alpha1.ReasonConflict, "change spec.url")
		env.patchToReady(ctx, second, `"url":`+asJSON(outside+"/second"))

		By("changing a scanner to the URL")
		patchSpec(ctx, second, taken)
		env.reconcile(ctx, second)
		expectAdvice(second, v1alpha1.ReasonHarborUnavailable, "change spec.url")
		env.patchToReady(ctx, second, `"url":`+asJSON(outside+"/third"))
	})

	It("for an account that is no administrator", func(ctx context.Context) {
		account := env.user("dev")
		env.createReady(ctx, account)
		otherTeam := env.otherTeam(ctx)
		otherTeam.connectAs(ctx, "dev")

		registry := otherTeam.upstreamRegistry()
		otherTeam.createAndReconcile(ctx, registry)
		expectAdvice(registry, v1alpha1.ReasonForbidden, "make it a Harbor administrator")

		env.patchToReady(ctx, account, `"sysadmin":true`)
		otherTeam.reconcileToReady(ctx, registry)
	})

	It("after the default scanner is deleted", func(ctx context.Context) {
		trial := withSpec(env.namedScanner("trial"), `"default":true`)
		spare, next := env.namedScanner("spare"), env.namedScanner("next")
		scanSchedule := env.sampleResource("ScanAllSchedule")
		env.createReady(ctx, trial, spare, next, scanSchedule)

		By("deleting a scanner that is not the default")
		env.deleteAndExpectGone(ctx, spare)
		Expect(env.drainEvents()).NotTo(ContainSubstring("Warning"))

		By("deleting the default scanner")
		env.deleteAndExpectGone(ctx, trial)
		Expect(env.drainEvents()).To(MatchRegexp(`Warning DefaultScannerDeleted .*set spec\.default`))
		env.reconcile(ctx, scanSchedule)
		expectAdvice(scanSchedule, v1alpha1.ReasonConflict, "no default scanner: set spec.default")

		By("planning and applying a new default")
		promoted := withSpec(env.namedScanner("next"), `"default":true,`+adopting)
		planned, err := plan.Make(ctx, plan.Options{
			Harbor: env.asAdmin(), URL: env.harbor.URL, Now: time.Now,
			Resources: []*unstructured.Unstructured{
				asManifest(promoted),
				asManifest(env.sampleResource("ScanAllSchedule")),
			},
		})
		Expect(err).NotTo(HaveOccurred())
		Expect(planned.Entries).To(HaveEach(HaveField("Reason", BeEmpty())), "the plan accepts the fix")

		env.patchToReady(ctx, next, `"default":true`)
		env.reconcileWithoutWrites(ctx, scanSchedule)
	})
})

// expectAdvice expects advice in the Ready condition. Neither the condition nor the fix that "portcullis status"
// adds for its reason may point elsewhere.
func expectAdvice(resource lifecycle.Managed, reason, advice string) {
	GinkgoHelper()

	const unrelatedAdvice = `baseURL|caBundle|adopt|upgrade`
	ready := conditionOf(resource, "Ready")
	Expect(ready.Reason).To(Equal(reason), ready.Message)
	Expect(ready.Message).To(ContainSubstring(advice))
	Expect(ready.Message + docs.HarborRemedy(reason)).NotTo(MatchRegexp(unrelatedAdvice))
}

// patchToReady sets fields of the spec, and expects the resource to become Ready.
func (s *stage) patchToReady(ctx context.Context, resource lifecycle.Managed, fields string) {
	GinkgoHelper()

	patchSpec(ctx, resource, fields)
	s.reconcileToReady(ctx, resource)
}

// namedScanner returns a scanner with a URL of its own.
func (s *stage) namedScanner(name string) lifecycle.Managed {
	scanner := s.firstScanner()
	scanner.SetName(name)
	return withSpec(scanner, `"url":`+asJSON(outside+"/"+name))
}
