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

// expectAdvice expects advice in the Ready condition. Neither the condition nor the fix that "portcullis status"
// adds for its reason may point elsewhere.
func expectAdvice(resource lifecycle.Managed, reason, advice string) {
	GinkgoHelper()

	ready := conditionOf(resource, "Ready")
	Expect(ready.Reason).To(Equal(reason), ready.Message)
	Expect(ready.Message).To(ContainSubstring(advice))
	Expect(ready.Message + docs.HarborRemedy(reason)).NotTo(MatchRegexp(`baseURL|caBundle|adopt|upgrade`))
}

// followAdvice sets fields of the spec, and expects the resource to become Ready.
func (s *stage) followAdvice(ctx context.Context, resource lifecycle.Managed, fields string) {
	GinkgoHelper()

	patch(ctx, resource, `{"spec":{`+fields+`}}`)
	s.ready(ctx, kindNameOf(resource), resource)
}

// namedScanner returns a scanner with a URL of its own.
func (s *stage) namedScanner(name string) lifecycle.Managed {
	scanner := s.scanner().object
	scanner.SetName(name)
	return withSpec(scanner, `"url":`+asJSON(outside+"/"+name))
}

var _ = Describe("On any Harbor, the advice works", func() {
	var s *stage

	BeforeEach(func(ctx context.Context) { s = open(ctx) })

	It("for a registry with its CA and a wrong password", func(ctx context.Context) {
		s.skipBefore("2.15.0", "caCertificate")
		address, ca := fakeharbor.Guarded(GinkgoTB())
		login := &corev1.Secret{
			ObjectMeta: s.at("login"),
			StringData: map[string]string{"access_key": "sync", "access_secret": "wrong", "ca.crt": ca},
		}
		Expect(w.Live.Create(ctx, login)).To(Succeed())

		registry := withSpec(s.registry().object, `"url":`+asJSON(address)+`,"caCertificateRef":{"name":"login"},
			"credential":{"type":"basic","accessKeySecretRef":{"name":"login"},"accessSecretSecretRef":{"name":"login"}}`)
		s.attempt(ctx, registry)
		expectAdvice(registry, v1alpha1.ReasonHarborUnavailable, "check the login in spec.credential")

		patch(ctx, login, `{"stringData":{"access_secret":"`+fakeharbor.Password+`"}}`)
		s.ready(ctx, "Registry", registry)

		By("naming the path when the login is right")
		patch(ctx, registry, `{"spec":{"url":`+asJSON(address+"/team")+`}}`)
		s.step(ctx, registry)
		expectAdvice(registry, v1alpha1.ReasonHarborUnavailable, "give spec.url an address without a path")
		s.followAdvice(ctx, registry, `"url":`+asJSON(address))
	})

	It("for a registry without its CA", func(ctx context.Context) {
		s.skipBefore("2.15.0", "caCertificate")
		address, ca := fakeharbor.Guarded(GinkgoTB())

		registry := withSpec(s.registry().object, `"url":`+asJSON(address))
		s.attempt(ctx, registry)
		expectAdvice(registry, v1alpha1.ReasonHarborUnavailable, "set spec.caCertificate")

		s.followAdvice(ctx, registry, `"caCertificate":`+asJSON(ca))
	})

	It("for a scanner with a wrong token", func(ctx context.Context) {
		address, _ := fakeharbor.Guarded(GinkgoTB())

		scanner := withSpec(s.scanner().object,
			`"url":`+asJSON(address)+`,"skipCertVerify":true,"auth":"Bearer","accessCredential":"wrong"`)
		s.attempt(ctx, scanner)
		expectAdvice(scanner, v1alpha1.ReasonHarborUnavailable, "spec.accessCredential")

		s.followAdvice(ctx, scanner, `"accessCredential":`+asJSON(fakeharbor.Password))
	})

	It("for the bare 500 that a schedule gets while the job service is down", func(ctx context.Context) {
		s.establish(ctx, s.project().object)
		s.harbor.Fail(fakeharbor.Fault{Method: http.MethodPost, Path: "/retentions", Status: http.StatusInternalServerError})

		policy := withSpec(s.samples()["RetentionPolicy"].object, `"trigger":{"settings":{"cron":"0 0 0 1 1 *"}}`)
		s.attempt(ctx, policy)
		expectAdvice(policy, v1alpha1.ReasonHarborUnavailable, "job service and other components at /api/v2.0/health")

		s.harbor.Heal()
		s.ready(ctx, "RetentionPolicy", policy)
	})

	It("for a taken e-mail address", func(ctx context.Context) {
		const taken = `"email":"first@example.com"`
		s.establish(ctx, s.user("first"))

		second := withSpec(s.user("second"), taken)
		s.attempt(ctx, second)
		expectAdvice(second, v1alpha1.ReasonConflict, "change spec.email")
		s.followAdvice(ctx, second, `"email":"second@example.com"`)

		patch(ctx, second, `{"spec":{`+taken+`}}`)
		s.step(ctx, second)
		expectAdvice(second, v1alpha1.ReasonHarborUnavailable, "change spec.email")
		s.followAdvice(ctx, second, `"email":"third@example.com"`)
	})

	It("for a taken scanner URL", func(ctx context.Context) {
		taken := `"url":` + asJSON(outside+"/first")
		s.establish(ctx, s.namedScanner("first"))

		second := withSpec(s.namedScanner("second"), taken)
		s.attempt(ctx, second)
		expectAdvice(second, v1alpha1.ReasonConflict, "change spec.url")
		s.followAdvice(ctx, second, `"url":`+asJSON(outside+"/second"))

		patch(ctx, second, `{"spec":{`+taken+`}}`)
		s.step(ctx, second)
		expectAdvice(second, v1alpha1.ReasonHarborUnavailable, "change spec.url")
		s.followAdvice(ctx, second, `"url":`+asJSON(outside+"/third"))
	})

	It("for an account that is no administrator", func(ctx context.Context) {
		account := s.user("dev")
		s.establish(ctx, account)
		team := s.otherTeam(ctx)
		patch(ctx, &v1alpha1.HarborConnection{ObjectMeta: team.at("harbor")}, `{"spec":{"credentials":{"username":"dev"}}}`)

		registry := team.registry().object
		team.attempt(ctx, registry)
		expectAdvice(registry, v1alpha1.ReasonForbidden, "make it a Harbor administrator")

		s.followAdvice(ctx, account, `"sysadmin":true`)
		team.ready(ctx, "Registry", registry)
	})

	It("after the default scanner is deleted", func(ctx context.Context) {
		trial := withSpec(s.namedScanner("trial"), `"default":true`)
		spare, next := s.namedScanner("spare"), s.namedScanner("next")
		nightly := s.samples()["ScanAllSchedule"].object
		s.establish(ctx, trial, spare, next, nightly)

		s.discard(ctx, spare)
		Expect(s.drainEvents()).NotTo(ContainSubstring("Warning"))

		s.discard(ctx, trial)
		Expect(s.drainEvents()).To(MatchRegexp(`Warning DefaultScannerDeleted .*set spec\.default`))
		s.step(ctx, nightly)
		expectAdvice(nightly, v1alpha1.ReasonConflict, "no default scanner: set spec.default")

		promoted := withSpec(s.namedScanner("next"), `"default":true,`+adopting)
		planned, err := plan.Make(ctx, plan.Options{
			Harbor: s.asAdmin(), URL: s.harbor.URL, Now: time.Now,
			Resources: []*unstructured.Unstructured{asManifest(promoted), asManifest(s.samples()["ScanAllSchedule"].object)},
		})
		Expect(err).NotTo(HaveOccurred())
		Expect(planned.Entries).To(HaveEach(HaveField("Reason", BeEmpty())), "the plan accepts the fix")

		s.followAdvice(ctx, next, `"default":true`)
		s.untouched(ctx, nightly)
	})
})
