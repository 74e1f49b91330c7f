package harbor_test

import (
	"context"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
)

var _ = Describe("On any Harbor, a value that Harbor rewrites", func() {
	var s *stage
	BeforeEach(func(ctx context.Context) { s = open(ctx) })

	It("is no drift in the DN of the administrators' group", func(ctx context.Context) {
		configuration := &v1alpha1.Configuration{ObjectMeta: s.at("settings"), Spec: v1alpha1.ConfigurationSpec{
			SettingsSpec: settings(),
			Settings: map[string]v1alpha1.ConfigurationValue{
				"ldap_group_admin_dn": value(`" CN=Harbor Admins,DC=example "`),
				"ldap_base_dn":        value(`"dc=example"`),
			},
		}}
		expectStored := func(name, stored string) {
			GinkgoHelper()
			Expect(s.harbor.Objects("configurations")).To(ConsistOf(HaveKeyWithValue(name, stored)))
			s.untouched(ctx, configuration)
		}

		s.establish(ctx, configuration)
		expectStored("ldap_group_admin_dn", "cn=harbor admins,dc=example")

		By("writing another group")
		patch(ctx, configuration, `{"spec":{"settings":{"ldap_group_admin_dn":{"value":"CN=Others,DC=example"}}}}`)
		s.ready(ctx, "Configuration", configuration)
		expectStored("ldap_group_admin_dn", "cn=others,dc=example")

		By("writing another case of a setting that Harbor stores as sent")
		patch(ctx, configuration, `{"spec":{"settings":{"ldap_base_dn":{"value":"DC=example"}}}}`)
		s.ready(ctx, "Configuration", configuration)
		expectStored("ldap_base_dn", "DC=example")
	})

	It("is no drift in the URL of a registry or a scanner", func(ctx context.Context) {
		url := `"url":"` + outside + `/%7Eteam/ "`
		registry := withSpec(s.registry().object, url)
		scanner := withSpec(s.scanner().object, url)

		s.establish(ctx, registry, scanner)

		hasStoredURL := ConsistOf(HaveKeyWithValue("url", outside+"/~team"))
		Expect(s.harbor.Objects("registries")).To(hasStoredURL)
		Expect(s.harbor.Objects("scanners")).To(hasStoredURL)
		s.untouched(ctx, registry, scanner)
	})
})
