package harbor_test

import (
	"context"
	"net/http"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/client-go/rest"

	"github.com/portcullis-operator/portcullis/internal/harbor/ownership"
)

var _ = Describe("Removing ownership records", func() {
	var store ownership.Store
	var requests *requestLog

	BeforeEach(func(ctx context.Context) {
		config := rest.CopyConfig(w.Config)
		requests = &requestLog{}
		config.Wrap(requests.wrap)

		namespace := w.Namespace(ctx, GinkgoTB())
		store = ownership.Store{
			Client:          w.Connect(GinkgoTB(), config),
			SecretNamespace: namespace,
			Harbor:          "https://harbor.example.com",
			Kind:            "Project",
			Namespace:       namespace,
		}
		for _, name := range []string{"alpha", "beta"} {
			Expect(store.Save(ctx, name, ownership.Record{ID: name})).To(Succeed())
		}
		requests.entries = nil
	})

	It("takes one request while other records remain", func(ctx context.Context) {
		Expect(store.Remove(ctx, "alpha")).To(Succeed())

		Expect(requests.entries).To(Equal([]string{"PATCH 200 OK"}))
		Expect(store.Load(ctx, "alpha")).To(BeZero())
		Expect(store.Load(ctx, "beta")).To(Equal(ownership.Record{ID: "beta"}))
	})

	It("deletes the Secret with the last record, and sends no request that fails", func(ctx context.Context) {
		for _, name := range []string{"alpha", "never-saved", "beta"} {
			Expect(store.Remove(ctx, name)).To(Succeed())
		}

		Expect(requests.entries).To(HaveEach(HaveSuffix("200 OK")))
		Expect(w.Live.Get(ctx, store.Key(), &corev1.Secret{})).To(MatchError(apierrors.IsNotFound, "IsNotFound"))
	})
})

// requestLog records the method and the status of each request. It is not safe for concurrent use.
type requestLog struct {
	next    http.RoundTripper
	entries []string
}

func (l *requestLog) wrap(next http.RoundTripper) http.RoundTripper {
	l.next = next
	return l
}

func (l *requestLog) RoundTrip(request *http.Request) (*http.Response, error) {
	response, err := l.next.RoundTrip(request)
	if err == nil {
		l.entries = append(l.entries, request.Method+" "+response.Status)
	}
	return response, err
}
