package harbor_test

import (
	"context"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/harbor/lifecycle"
	"github.com/portcullis-operator/portcullis/internal/testing/fakeharbor"
)

// A setting that leaves the spec goes back to Harbor's default. After a write, a second reconcile must write nothing,
// which shows that the operator recognizes what Harbor has stored.
var _ = Describe("On any Harbor, a project's", func() {
	const allowlist = `"cve_allowlist":{"items":[{"cve_id":"CVE-2026-1"}]}`
	var env *stage

	BeforeEach(func(ctx context.Context) { env = open(ctx) })

	It("settings are applied, imported, and reset when they are removed", func(ctx context.Context) {
		By("waiting for the scanner that the Project names")
		project := env.alphaProjectWith(
			allowlist + `,"scanner":"second","metadata":{"auto_scan":"true","severity":"critical"}`,
		)
		env.createReady(ctx, env.firstScanner())
		env.createExpectingReason(ctx, project, v1alpha1.ReasonNotFound)

		By("applying and importing the settings once it exists")
		env.createReady(ctx, &v1alpha1.ScannerRegistration{
			ObjectMeta: env.at("second"),
			Spec:       v1alpha1.ScannerRegistrationSpec{OwnedSpec: owned(), URL: outside + "/second"},
		})
		env.reconcileToReady(ctx, project)
		env.reconcileWithoutWrites(ctx, project)
		imported := env.importAll(ctx)
		Expect(imported).To(ContainSubstring("scanner: second"))
		Expect(imported).To(ContainSubstring("CVE-2026-1"))

		By("resetting the removed settings to Harbor's defaults")
		patchSpec(ctx, project, `"cve_allowlist":null,"metadata":null`)
		env.reconcileToReady(ctx, project)
		env.reconcileWithoutWrites(ctx, project)
		projects := env.harbor.Objects("projects")
		Expect(projects).To(HaveLen(1))
		Expect(projects[0]["cve_allowlist"]).To(HaveKeyWithValue("items", BeEmpty()))
		Expect(projects[0]["metadata"]).To(HaveKeyWithValue("severity", "low"))
		Expect(projects[0]["metadata"]).To(HaveKeyWithValue("reuse_sys_cve_allowlist", "true"))
		Expect(projects[0]["metadata"]).To(HaveKeyWithValue("auto_scan", "false"))
	})

	// Harbor ignores a project's allowlist while reuse_sys_cve_allowlist is true.
	It("CVE allowlist turns off the system's, so that it takes effect", func(ctx context.Context) {
		env.createReady(ctx, env.sampleWith("Project", `"cve_allowlist":{"items":[{"cve_id":"CVE-2024-1"}]}`))

		Expect(env.harbor.Objects("projects")[0]["metadata"]).To(HaveKeyWithValue("reuse_sys_cve_allowlist", "false"))
	})

	It("proxy settings are applied, imported, and reset when they are removed", func(ctx context.Context) {
		env.skipBefore(fakeharbor.Development, "proxy_cache_filter_pattern")

		By("applying and importing the settings of a proxy cache")
		registry := &v1alpha1.Registry{
			ObjectMeta: env.at("upstream"),
			Spec:       v1alpha1.RegistrySpec{OwnedSpec: owned(), Type: "docker-registry", URL: outside},
		}
		project := env.alphaProjectWith(`"registryRef":{"name":"upstream"},"metadata":{
			"max_upstream_conn":"4",
			"proxy_cache_filter_pattern":"library/**",
			"proxy_cache_local_on_not_found":"true",
			"proxy_referrer_api":"true"}`)
		env.createReady(ctx, registry, project)
		env.reconcileWithoutWrites(ctx, project)

		imported := env.importAll(ctx)
		Expect(imported).To(ContainSubstring(`max_upstream_conn: "4"`))
		Expect(imported).To(ContainSubstring("library/**"))
		Expect(imported).To(ContainSubstring("proxy_referrer_api"))

		By("removing the settings")
		patchSpec(ctx, project, `"metadata":null`)
		env.reconcileToReady(ctx, project)
		env.reconcileWithoutWrites(ctx, project)
		Expect(env.importAll(ctx)).NotTo(ContainSubstring("library/**"))
	})

	It("proxy settings may have their defaults, even if Harbor does not know them", func(ctx context.Context) {
		project := env.alphaProjectWith(`"registryRef":{"name":"upstream"},"metadata":` + defaultProxySettings)
		env.createReady(ctx, env.upstreamRegistry(), project)
		env.reconcileWithoutWrites(ctx, project)
	})

	It("storage limit follows an edit, unless a Quota has set another", func(ctx context.Context) {
		haveStorageLimit := func(bytes float64) OmegaMatcher {
			return ConsistOf(HaveKeyWithValue("hard", HaveKeyWithValue("storage", bytes)))
		}
		project := env.alphaProjectWith(`"storage_limit":1000`)
		env.createReady(ctx, project)

		By("editing the limit")
		patchSpec(ctx, project, `"storage_limit":2000`)
		env.reconcileToReady(ctx, project)
		Expect(env.harbor.Objects("quotas")).To(haveStorageLimit(2000))

		By("editing it after a Quota has taken over")
		env.createReady(ctx, env.sampleWith("Quota", `"hard":{"storage":5000}`))
		patchSpec(ctx, project, `"storage_limit":3000`)
		env.reconcileWithoutWrites(ctx, project)
		expectConditionMessage(project, v1alpha1.ConditionStorageLimitIgnored, "5000 bytes")
	})
})

// alphaProjectWith returns the Project alpha with the given spec fields.
func (s *stage) alphaProjectWith(fields string) lifecycle.Managed {
	return withSpec(s.alphaProject(), fields)
}

// importAll returns the manifests that an import of the whole Harbor writes.
func (s *stage) importAll(ctx context.Context) string {
	GinkgoHelper()

	_, manifests, _ := s.runImport(ctx, noNamespace)
	return manifests
}
