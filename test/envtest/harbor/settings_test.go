package harbor_test

import (
	"context"
	"net/http"
	"net/http/httptest"
	"strings"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/harbor/importer"
	"github.com/portcullis-operator/portcullis/internal/testing/fakeharbor"
)

var _ = Describe("On any Harbor, a setting", func() {
	const allowlist = `"cve_allowlist":{"items":[{"cve_id":"CVE-2026-1"}]}`
	var s *stage
	project := func(fields string) *v1alpha1.Project {
		return withSpec(&v1alpha1.Project{ObjectMeta: s.at("alpha"), Spec: v1alpha1.ProjectSpec{OwnedSpec: owned()}}, fields).(*v1alpha1.Project)
	}
	imported := func(ctx context.Context, options importer.Options) string {
		result, err := importer.Import(ctx, options)
		Expect(err).NotTo(HaveOccurred())
		var text strings.Builder
		Expect(result.WriteYAML(&text)).To(Succeed())
		return text.String()
	}
	everything := func(ctx context.Context) string {
		return imported(ctx, importer.Options{URL: s.harbor.URL, Username: fakeharbor.Admin, Password: fakeharbor.Password})
	}
	BeforeEach(func(ctx context.Context) { s = open(ctx) })

	It("of a project is applied, imported, and reset when it is removed", func(ctx context.Context) {
		o := project(allowlist + `,"scanner":"second","metadata":{"auto_scan":"true","severity":"critical"}`)
		s.establish(ctx, s.scanner().object)
		Expect(s.attempt(ctx, o)).To(Equal(v1alpha1.ReasonNotFound))
		s.establish(ctx, &v1alpha1.ScannerRegistration{
			ObjectMeta: s.at("second"), Spec: v1alpha1.ScannerRegistrationSpec{OwnedSpec: owned(), URL: outside + "/second"},
		})
		s.ready(ctx, "Project", o)
		s.untouched(ctx, o)
		Expect(everything(ctx)).To(And(ContainSubstring("scanner: second"), ContainSubstring("CVE-2026-1")))
		patch(ctx, o, `{"spec":{"cve_allowlist":null,"metadata":null}}`)
		s.ready(ctx, "Project", o)
		s.untouched(ctx, o)
		Expect(s.harbor.Objects("projects")).To(ConsistOf(And(
			HaveKeyWithValue("cve_allowlist", HaveKeyWithValue("items", BeEmpty())),
			HaveKeyWithValue("metadata", HaveKeyWithValue("severity", "low")),
			HaveKeyWithValue("metadata", And(HaveKeyWithValue("reuse_sys_cve_allowlist", "true"), HaveKeyWithValue("auto_scan", "false"))),
		)))
	})

	It("of a proxy cache is applied and imported", func(ctx context.Context) {
		s.skipBefore(fakeharbor.Development, "proxy_cache_filter_pattern")

		registry := &v1alpha1.Registry{ObjectMeta: s.at("upstream"), Spec: v1alpha1.RegistrySpec{OwnedSpec: owned(), Type: "docker-registry", URL: outside}}
		o := project(`"registryRef":{"name":"upstream"},"metadata":{"max_upstream_conn":"4","proxy_cache_filter_pattern":"library/**",` +
			`"proxy_cache_local_on_not_found":"true","proxy_referrer_api":"true"}`)
		s.establish(ctx, registry, o)
		s.untouched(ctx, o)
		Expect(everything(ctx)).To(And(ContainSubstring(`max_upstream_conn: "4"`), ContainSubstring("library/**"), ContainSubstring("proxy_referrer_api")))
		patch(ctx, o, `{"spec":{"metadata":null}}`)
		s.ready(ctx, "Project", o)
		s.untouched(ctx, o)
		Expect(everything(ctx)).NotTo(ContainSubstring("library/**"))
	})

	It("of a proxy cache may be at its default, even if Harbor does not know it", func(ctx context.Context) {
		o := project(`"registryRef":{"name":"upstream"},"metadata":` + defaultProxySettings)
		s.establish(ctx, s.registry().object, o)
		s.untouched(ctx, o)
	})

	It("in the system CVE allowlist is applied, imported, and reset when it is removed", func(ctx context.Context) {
		o := withSpec(&v1alpha1.Configuration{ObjectMeta: s.at("all"), Spec: v1alpha1.ConfigurationSpec{SettingsSpec: settings()}}, allowlist)
		s.establish(ctx, o)
		s.untouched(ctx, o)
		Expect(everything(ctx)).To(ContainSubstring("CVE-2026-1"))
		patch(ctx, o, `{"spec":{"cve_allowlist":null}}`)
		s.ready(ctx, "Configuration", o)
		Expect(everything(ctx)).NotTo(ContainSubstring("CVE-2026-1"))
	})

	It("of the system is reset once when it is removed, unless logins depend on it", func(ctx context.Context) {
		o := withSpec(&v1alpha1.Configuration{ObjectMeta: s.at("all"), Spec: v1alpha1.ConfigurationSpec{SettingsSpec: settings()}},
			`"creationPolicy":"CreateOrAdopt","settings":{"self_registration":{"value":true},"session_timeout":{"value":90},`+
				`"banner_message":{"value":"{}"},"ldap_url":{"value":"ldap://127.0.0.1"}}`)
		s.establish(ctx, o)
		patch(ctx, o, `{"spec":{"settings":null}}`)
		s.ready(ctx, "Configuration", o)
		Expect(s.harbor.Objects("configurations")).To(ConsistOf(And(
			HaveKeyWithValue("self_registration", false), HaveKeyWithValue("session_timeout", 60.0), HaveKeyWithValue("banner_message", ""),
			HaveKeyWithValue("ldap_url", "ldap://127.0.0.1"),
		)))
		s.harbor.Change("configurations", func(o fakeharbor.Object) { o["session_timeout"] = 30.0 })
		s.untouched(ctx, o)
		Expect(conditionOf(o, v1alpha1.ConditionUnmanagedFields).Message).To(ContainSubstring(": settings.ldap_url;"))
	})

	It("of the system that was removed before removals were recorded is only reported", func(ctx context.Context) {
		o := s.samples()["Configuration"].object
		s.establish(ctx, o)
		patch(ctx, o, `{"spec":{"settings":null}}`)
		patchStatus(ctx, o, `"ownership":{"managed":null}`)
		s.untouched(ctx, o, o)
		Expect(conditionOf(o, v1alpha1.ConditionUnmanagedFields).Message).To(ContainSubstring("settings.read_only"))
	})

	It("of the storage limit follows an edit, unless a Quota has set another", func(ctx context.Context) {
		limit := func(bytes float64) OmegaMatcher {
			return ConsistOf(HaveKeyWithValue("hard", HaveKeyWithValue("storage", bytes)))
		}
		o := project(`"storage_limit":1000`)
		s.establish(ctx, o)
		patch(ctx, o, `{"spec":{"storage_limit":2000}}`)
		s.ready(ctx, "Project", o)
		Expect(s.harbor.Objects("quotas")).To(limit(2000))
		s.establish(ctx, withSpec(&v1alpha1.Quota{ObjectMeta: s.at("alpha"), Spec: v1alpha1.QuotaSpec{SettingsSpec: settings()}},
			`"projectRef":{"name":"alpha"},"hard":{"storage":5000}`))
		patch(ctx, o, `{"spec":{"storage_limit":3000}}`)
		s.untouched(ctx, o)
		Expect(conditionOf(o, v1alpha1.ConditionStorageLimitIgnored).Message).To(ContainSubstring("5000 bytes"))
	})

	It("of a bearer token and headers gets through a proxy, also in an import", func(ctx context.Context) {
		proxy := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if r.Header.Get("Authorization") != "Bearer t0ken" || r.Header.Get("X-Access") != "s3cret" {
				w.WriteHeader(http.StatusUnauthorized)
				return
			}
			r.SetBasicAuth(fakeharbor.Admin, fakeharbor.Password)
			s.harbor.ServeHTTP(w, r)
		}))
		DeferCleanup(proxy.Close)
		Expect(w.Live.Create(ctx, &corev1.Secret{
			ObjectMeta: s.at("access"), StringData: map[string]string{"access_secret": "t0ken\n", "headers": "x-access: s3cret\n"},
		})).To(Succeed())
		access := v1alpha1.SecretReference{Name: "access"}
		Expect(w.Live.Create(ctx, &v1alpha1.HarborConnection{ObjectMeta: s.at("proxy"), Spec: v1alpha1.HarborConnectionSpec{
			BaseURL: proxy.URL, HeadersSecretRef: &access, Credentials: &v1alpha1.Credentials{Type: v1alpha1.CredentialsBearer, PasswordSecretRef: access},
		}})).To(Succeed())
		s.establish(ctx, project(`"harborConnectionRef":{"name":"proxy"}`))
		Expect(imported(ctx, importer.Options{URL: proxy.URL, Bearer: true, Password: "t0ken", Headers: "X-Access: s3cret"})).To(And(
			ContainSubstring("type: bearer"), ContainSubstring("headersSecretRef"), Not(ContainSubstring("t0ken")), Not(ContainSubstring("s3cret"))))
	})
})
