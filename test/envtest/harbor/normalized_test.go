package harbor_test

import (
	"context"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
)

// Harbor normalizes some values when it stores them. Taking that for drift would cause a write in every reconcile.
var _ = Describe("On any Harbor, a value that Harbor rewrites", func() {
	var env *stage

	BeforeEach(func(ctx context.Context) { env = open(ctx) })

	It("is no drift in the DN of the administrators' group", func(ctx context.Context) {
		configuration := &v1alpha1.Configuration{ObjectMeta: env.at("settings"), Spec: v1alpha1.ConfigurationSpec{
			SettingsSpec: settings(),
			Settings: map[string]v1alpha1.ConfigurationValue{
				"ldap_group_admin_dn": value(`" CN=Harbor Admins,DC=example "`),
				"ldap_base_dn":        value(`"dc=example"`),
			},
		}}
		expectStoredWithoutDrift := func(name, stored string) {
			GinkgoHelper()
			Expect(env.harbor.Objects("configurations")).To(ConsistOf(HaveKeyWithValue(name, stored)))
			env.reconcileWithoutWrites(ctx, configuration)
		}

		By("writing a DN that Harbor trims and turns to lower case")
		env.createReady(ctx, configuration)
		expectStoredWithoutDrift("ldap_group_admin_dn", "cn=harbor admins,dc=example")

		By("writing another group")
		patchSpec(ctx, configuration, `"settings":{"ldap_group_admin_dn":{"value":"CN=Others,DC=example"}}`)
		env.reconcileToReady(ctx, configuration)
		expectStoredWithoutDrift("ldap_group_admin_dn", "cn=others,dc=example")

		By("writing another case of a setting that Harbor stores as sent")
		patchSpec(ctx, configuration, `"settings":{"ldap_base_dn":{"value":"DC=example"}}`)
		env.reconcileToReady(ctx, configuration)
		expectStoredWithoutDrift("ldap_base_dn", "DC=example")
	})

	It("is no drift in the URL of a registry or a scanner", func(ctx context.Context) {
		// Harbor decodes %7E, and drops the trailing slash and space.
		url := `"url":"` + outside + `/%7Eteam/ "`
		registry := withSpec(env.upstreamRegistry(), url)
		scanner := withSpec(env.firstScanner(), url)

		env.createReady(ctx, registry, scanner)

		hasStoredURL := ConsistOf(HaveKeyWithValue("url", outside+"/~team"))
		Expect(env.harbor.Objects("registries")).To(hasStoredURL)
		Expect(env.harbor.Objects("scanners")).To(hasStoredURL)
		env.reconcileWithoutWrites(ctx, registry, scanner)
	})
})
