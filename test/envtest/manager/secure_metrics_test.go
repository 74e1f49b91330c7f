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
	g, s := NewWithT(t), world.Start(t)
	namespace, address := s.Namespace(t.Context(), t), fmt.Sprintf("127.0.0.1:%d", servers.FreePort(t))
	token := func(name string) string {
		account, request := &corev1.ServiceAccount{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: name}}, &authenticationv1.TokenRequest{}
		g.Expect(s.Live.Create(t.Context(), account)).To(Succeed())
		g.Expect(s.Live.SubResource("token").Create(t.Context(), account, request)).To(Succeed())
		return request.Status.Token
	}
	reader := metav1.ObjectMeta{Name: "metrics-reader"}
	g.Expect(s.Live.Create(t.Context(), &rbacv1.ClusterRole{
		ObjectMeta: reader, Rules: []rbacv1.PolicyRule{{NonResourceURLs: []string{"/metrics"}, Verbs: []string{"get"}}},
	})).To(Succeed())
	g.Expect(s.Live.Create(t.Context(), &rbacv1.ClusterRoleBinding{
		ObjectMeta: reader, RoleRef: rbacv1.RoleRef{Kind: "ClusterRole", Name: reader.Name},
		Subjects: []rbacv1.Subject{{Kind: "ServiceAccount", Namespace: namespace, Name: "prometheus"}},
	})).To(Succeed())

	running, stop := context.WithCancel(context.Background())
	ended := make(chan error, 1)
	go func() {
		ended <- operator.Run(running, s.Config, operator.Options{
			Concurrency: 1, HealthAddress: "0", MetricsAddress: address, MetricsSecure: true, Namespace: namespace, Now: time.Now,
		})
	}()
	t.Cleanup(func() {
		stop()
		g.Expect(<-ended).To(Succeed())
	})

	unverified := &tls.Config{InsecureSkipVerify: true} // The certificate is self-signed.
	scraper := &http.Client{Transport: &http.Transport{TLSClientConfig: unverified, DisableKeepAlives: true}}
	scrape := func(token string) (int, error) {
		request, err := http.NewRequestWithContext(t.Context(), http.MethodGet, "https://"+address+"/metrics", http.NoBody)
		g.Expect(err).NotTo(HaveOccurred())
		request.Header.Set("Authorization", "Bearer "+token)
		response, err := scraper.Do(request)
		if err != nil {
			return 0, err
		}
		return response.StatusCode, response.Body.Close()
	}
	g.Eventually(scrape).WithArguments(token("prometheus")).WithTimeout(time.Minute).WithPolling(200 * time.Millisecond).Should(Equal(http.StatusOK))
	g.Expect(scrape(token("other"))).To(Equal(http.StatusForbidden))
	g.Expect(scrape("")).To(Equal(http.StatusUnauthorized))
}
