package harbor_test

import (
	"context"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/harbor/lifecycle"
	"github.com/portcullis-operator/portcullis/internal/testing/fakeharbor"
)

// A setting that leaves the spec goes back to Harbor's default, if status.ownership.managed records that the spec had
// set it. The condition UnmanagedFields lists what stays.
var _ = Describe("On any Harbor, the system's", func() {
	var env *stage

	BeforeEach(func(ctx context.Context) { env = open(ctx) })

	It("CVE allowlist is applied, imported, and reset when it is removed", func(ctx context.Context) {
		configuration := env.configurationWith(`"cve_allowlist":{"items":[{"cve_id":"CVE-2026-1"}]}`)
		env.createReady(ctx, configuration)
		env.reconcileWithoutWrites(ctx, configuration)
		Expect(env.importAll(ctx)).To(ContainSubstring("CVE-2026-1"))

		By("removing the allowlist")
		patchSpec(ctx, configuration, `"cve_allowlist":null`)
		env.reconcileToReady(ctx, configuration)
		Expect(env.importAll(ctx)).NotTo(ContainSubstring("CVE-2026-1"))
	})

	It("settings are reset once when removed, unless logins depend on them", func(ctx context.Context) {
		configuration := env.configurationWith(`"creationPolicy":"CreateOrAdopt","settings":{
			"self_registration":{"value":true},
			"session_timeout":{"value":90},
			"banner_message":{"value":"{}"},
			"ldap_url":{"value":"ldap://127.0.0.1"}}`)
		env.createReady(ctx, configuration)

		By("resetting all but the LDAP address")
		patchSpec(ctx, configuration, `"settings":null`)
		env.reconcileToReady(ctx, configuration)
		Expect(env.harbor.Objects("configurations")).To(ConsistOf(And(
			HaveKeyWithValue("self_registration", false),
			HaveKeyWithValue("session_timeout", 60.0),
			HaveKeyWithValue("banner_message", ""),
			HaveKeyWithValue("ldap_url", "ldap://127.0.0.1"),
		)))

		By("leaving a later change in Harbor alone")
		env.harbor.Change("configurations", func(o fakeharbor.Object) { o["session_timeout"] = 30.0 })
		env.reconcileWithoutWrites(ctx, configuration)
		expectConditionMessage(configuration, v1alpha1.ConditionUnmanagedFields, ": settings.ldap_url;")
	})

	It("settings are only reported when removed, if they were never recorded", func(ctx context.Context) {
		configuration := env.sampleResource("Configuration") // Sets read_only.
		env.createReady(ctx, configuration)

		By("removing the settings, with the status of an earlier operator")
		patchSpec(ctx, configuration, `"settings":null`)
		patchStatus(ctx, configuration, `"ownership":{"managed":null}`)
		for range 2 { // The report must outlast the reconcile that records the managed fields anew.
			env.reconcileWithoutWrites(ctx, configuration)
		}
		expectConditionMessage(configuration, v1alpha1.ConditionUnmanagedFields, "settings.read_only")
	})

	It("default scanner changes when a second one sets spec.default", func(ctx SpecContext) {
		env.createReady(ctx, env.firstScanner())

		env.createReady(ctx, &v1alpha1.ScannerRegistration{
			ObjectMeta: env.at("second"),
			Spec:       v1alpha1.ScannerRegistrationSpec{OwnedSpec: owned(), URL: outside + "/second", Default: true},
		})

		Expect(env.harbor.Requests()).To(ContainElement(HavePrefix("PATCH /scanners/")))
		Expect(env.harbor.Objects("scanners")).
			To(ContainElement(And(HaveKeyWithValue("name", "second"), HaveKeyWithValue("is_default", true))))
	})
})

// configurationWith returns a Configuration with only the given spec fields.
func (s *stage) configurationWith(fields string) lifecycle.Managed {
	configuration := &v1alpha1.Configuration{ObjectMeta: s.at("all")}
	configuration.Spec.SettingsSpec = settings()
	return withSpec(configuration, fields)
}
