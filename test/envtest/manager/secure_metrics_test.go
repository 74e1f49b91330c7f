//go:build bridge

package manager_test

import (
	"context"
	"crypto/tls"
	"fmt"
	"net/http"
	"testing"
	"time"

	. "github.com/onsi/gomega"
	authenticationv1 "k8s.io/api/authentication/v1"
	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/portcullis-operator/portcullis/internal/operator"
	"github.com/portcullis-operator/portcullis/internal/testing/servers"
	"github.com/portcullis-operator/portcullis/test/envtest/world"
)

func TestSecureMetricsAreServedToAuthorizedAccountsOnly(t *testing.T) {
	if !world.InOwnProcess(t) {
		return
	}
	g := NewWithT(t)
	server := world.Start(t)
	namespace := server.Namespace(t.Context(), t)
	authorized := newAccountToken(t, server, namespace, "prometheus")
	unauthorized := newAccountToken(t, server, namespace, "other")
	allowReadingMetrics(t, server, namespace, "prometheus")

	address := fmt.Sprintf("127.0.0.1:%d", servers.FreePort(t))
	runOperatorInProcess(t, server, operator.Options{
		MetricsSecure:  true,
		MetricsAddress: address,
		HealthAddress:  "0",
		Concurrency:    1,
		Namespace:      namespace,
		Now:            time.Now,
	})
	scrape := func(token string) (int, error) { return metricsStatusCode(t.Context(), address, token) }

	g.Eventually(scrape, time.Minute, 200*time.Millisecond).WithArguments(authorized).
		Should(Equal(http.StatusOK), "an account with the role")
	g.Expect(scrape(unauthorized)).To(Equal(http.StatusForbidden), "an account without the role")
	g.Expect(scrape("")).To(Equal(http.StatusUnauthorized), "no token")
}

// newAccountToken creates a ServiceAccount and returns a token for it.
func newAccountToken(t *testing.T, server *world.Server, namespace, name string) string {
	t.Helper()
	account := &corev1.ServiceAccount{Namespace: namespace, Name: name}
	must(t, server.Live.Create(t.Context(), account))

	request := &authenticationv1.TokenRequest{}
	must(t, server.Live.SubResource("token").Create(t.Context(), account, request))
	return request.Status.Token
}

// allowReadingMetrics lets a ServiceAccount get /metrics.
func allowReadingMetrics(t *testing.T, server *world.Server, namespace, account string) {
	t.Helper()
	reader := metav1.ObjectMeta{Name: "metrics-reader"}
	must(t, server.Live.Create(t.Context(), &rbacv1.ClusterRole{
		ObjectMeta: reader,
		Rules:      []rbacv1.PolicyRule{{NonResourceURLs: []string{"/metrics"}, Verbs: []string{"get"}}},
	}))
	must(t, server.Live.Create(t.Context(), &rbacv1.ClusterRoleBinding{
		ObjectMeta: reader,
		RoleRef:    rbacv1.RoleRef{Kind: "ClusterRole", Name: reader.Name},
		Subjects:   []rbacv1.Subject{{Kind: "ServiceAccount", Namespace: namespace, Name: account}},
	}))
}

// runOperatorInProcess runs the operator until the test ends, and requires that it stops without an error.
func runOperatorInProcess(t *testing.T, server *world.Server, options operator.Options) {
	t.Helper()
	running, stop := context.WithCancel(context.Background())
	ended := make(chan error, 1)
	go func() { ended <- operator.Run(running, server.Config, options) }()
	t.Cleanup(func() {
		stop()
		must(t, <-ended)
	})
}

// metricsStatusCode requests /metrics over TLS with a bearer token.
func metricsStatusCode(ctx context.Context, address, token string) (int, error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, "https://"+address+"/metrics", http.NoBody)
	if err != nil {
		return 0, err
	}
	request.Header.Set("Authorization", "Bearer "+token)

	unverified := &tls.Config{InsecureSkipVerify: true} // The certificate is self-signed.
	scraper := &http.Client{Transport: &http.Transport{TLSClientConfig: unverified, DisableKeepAlives: true}}
	response, err := scraper.Do(request)
	if err != nil {
		return 0, err
	}
	return response.StatusCode, response.Body.Close()
}
