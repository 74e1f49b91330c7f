package harbor_test

import (
	"context"
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/internal/harbor/connection"
	"github.com/portcullis-operator/portcullis/internal/harbor/importer"
	"github.com/portcullis-operator/portcullis/internal/testing/fakeharbor"
)

var _ = Describe("An http address", func() {
	var env *stage

	// redirecting returns the address of a server that only redirects, and the number of logins that it has seen.
	redirecting := func(target func(*http.Request) string) (string, *atomic.Int32) {
		logins := &atomic.Int32{}
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if r.Header.Get("Authorization") != "" {
				logins.Add(1)
			}
			http.Redirect(w, r, target(r), http.StatusPermanentRedirect)
		}))
		DeferCleanup(server.Close)
		return server.URL, logins
	}
	samePath := func(r *http.Request) string { return "https://harbor.example.com" + r.URL.Path }
	root := func(*http.Request) string { return "https://harbor.example.com" }
	fixedPage := func(*http.Request) string { return "https://harbor.example.com/harbor/sign-in" }

	// check reconciles a new connection, and returns the message of Ready.
	check := func(ctx context.Context, address, credentials string) string {
		added := env.addNewConnection(ctx, "plain", address)
		patchSpec(ctx, added, `"credentials":{`+credentials+`}`)
		key := client.ObjectKeyFromObject(added)

		reconciler := &connection.Reconciler{Client: operator, Resolver: env.settings.Connections, Now: time.Now}
		for range 2 {
			Expect(reconciler.Reconcile(ctx, ctrl.Request{NamespacedName: key})).Error().NotTo(HaveOccurred())
		}

		Expect(w.Live.Get(ctx, key, added)).To(Succeed())
		return asJSON(added.Status.Conditions)
	}

	BeforeEach(func(ctx context.Context) { env = open(ctx) })

	DescribeTable("that only redirects gets no credentials",
		func(ctx context.Context, target func(*http.Request) string, credentials string) {
			address, logins := redirecting(target)

			Expect(check(ctx, address, credentials)).To(ContainSubstring("redirects to https://harbor.example.com"))

			Expect(logins.Load()).To(BeZero())
		},
		Entry("of an account", Label("guard"), samePath, ""),
		Entry("if it drops the path", root, ""),
		Entry("if it names a fixed page for good", fixedPage, ""),
		Entry("of a bearer token", samePath, `"type":"bearer","username":null`),
	)

	It("that redirects to a fixed page with TLS gets no credentials", func(ctx context.Context) {
		address, logins := redirecting(func(*http.Request) string { return "https://127.0.0.1/harbor/sign-in" })

		Expect(check(ctx, address, "")).To(ContainSubstring("redirects to https://127.0.0.1"))

		Expect(logins.Load()).To(BeZero())
	})

	It("that only redirects is named as the likely cause if the answer is concealed", func(ctx context.Context) {
		address, logins := redirecting(samePath)
		env.settings.Connections.Guard = func(transport *http.Transport) http.RoundTripper { return transport }

		Expect(check(ctx, address, "")).To(ContainSubstring("baseURL must begin with https://"))

		Expect(logins.Load()).To(BeZero())
	})

	It("that only redirects gets no password from the CLI", func(ctx context.Context) {
		address, logins := redirecting(samePath)

		options := importer.Options{URL: address, Username: fakeharbor.Admin, Password: fakeharbor.Password}
		_, err := importer.Connect(ctx, options)

		Expect(err).To(MatchError(ContainSubstring("redirects to https://harbor.example.com")))
		Expect(logins.Load()).To(BeZero())
	})

	It("works behind a proxy that sends anonymous requests to its login page", func(ctx context.Context) {
		proxy := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if r.Header.Get("Authorization") == "" {
				http.Redirect(w, r, "https://login.example.com/start", http.StatusFound)
				return
			}
			env.harbor.ServeHTTP(w, r)
		}))
		DeferCleanup(proxy.Close)

		Expect(check(ctx, proxy.URL, "")).To(ContainSubstring("accepts the credentials"))
	})
})
