package harbor_test

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/events"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	metricsserver "sigs.k8s.io/controller-runtime/pkg/metrics/server"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/harbor/lifecycle"
	"github.com/portcullis-operator/portcullis/internal/harbor/wake"
	"github.com/portcullis-operator/portcullis/internal/testing/fakeharbor"
	"github.com/portcullis-operator/portcullis/test/envtest/world"
)

var _ = Describe("Deleting Robots while Secrets are watched", func() {
	It("receives bytes of Secrets in proportion to their number", func(ctx context.Context) {
		few := open(ctx).deleteRobots(ctx, GinkgoTB(), 3)
		many := open(ctx).deleteRobots(ctx, GinkgoTB(), 15)

		Expect(many).To(BeNumerically("<", 5.5*few))
	})

	It("marks a Secret that the spec no longer names, before the watch has seen it", func(ctx context.Context) {
		env := open(ctx)
		var isLagging atomic.Bool
		env.watchSecrets(ctx, GinkgoTB(), func(int) {
			for isLagging.Load() {
				time.Sleep(10 * time.Millisecond)
			}
		})
		isLagging.Store(true)
		defer isLagging.Store(false)

		robot := env.robot("ci")
		robot.Spec.PullSecret = "former"
		env.createReady(ctx, env.alphaProject(), robot)
		env.patchToReady(ctx, robot, `"pullSecret": "current"`)
		env.deleteAndExpectGone(ctx, robot)

		Expect(env.secret(ctx, "former").Annotations).To(HaveKey(v1alpha1.AnnotationTokenRevoked))
	})

	It("lets a Robot go whose spec names an impossible Secret", func(ctx context.Context) {
		env := open(ctx)
		env.watchSecrets(ctx, GinkgoTB(), func(int) {})
		robot := env.robot("ci")
		env.createReady(ctx, env.alphaProject(), robot)

		robot.Spec.SecretRef = &v1alpha1.SecretReference{Name: "team/token"}
		Expect(w.Live.Update(ctx, robot)).To(Succeed())

		env.deleteAndExpectGone(ctx, robot)
	})

	It("marks a Secret that an earlier manager wrote and the spec no longer names", func(ctx context.Context) {
		env := open(ctx)
		robot := env.robot("ci")
		robot.Spec.PullSecret = "former"
		env.createReady(ctx, env.alphaProject(), robot)
		env.patchToReady(ctx, robot, `"pullSecret": "current"`)

		env.watchSecrets(ctx, GinkgoTB(), func(int) {})
		env.deleteAndExpectGone(ctx, robot)

		Expect(env.secret(ctx, "former").Annotations).To(HaveKey(v1alpha1.AnnotationTokenRevoked))
	})
})

// BenchmarkDeletionBytes compares the bytes of Secrets for deleting 100 and 10 Robots. Linear growth gives 10.
func BenchmarkDeletionBytes(b *testing.B) {
	RegisterTestingT(b)
	ctx := b.Context()
	w = world.Start(b, world.Harbor(b))
	operator, outside = restricted(b), fakeharbor.Outside(b)

	few := openFor(ctx, b, fakeharbor.Start(b)).deleteRobots(ctx, b, 10)
	many := openFor(ctx, b, fakeharbor.Start(b)).deleteRobots(ctx, b, 100)

	b.ReportMetric(0, "ns/op") // Hide the default metric.
	b.ReportMetric(many/(1<<20), "MiB")
	b.ReportMetric(many/few, "of-10")
}

// deleteRobots creates and deletes Robots. It returns the bytes of Secrets that the deletions receive.
func (s *stage) deleteRobots(ctx context.Context, tb testing.TB, count int) float64 {
	tb.Helper()

	var received atomic.Int64
	countBytes := func(length int) { received.Add(int64(length)) }
	s.settings.Events = &events.FakeRecorder{}
	s.settings.Client = w.Connect(tb, observeSecrets(countBytes))
	s.createReady(ctx, s.alphaProject())
	s.settings.Cached = s.watchSecrets(ctx, tb, countBytes)
	s.restart()

	robots := make([]lifecycle.Managed, count)
	for i := range robots {
		robots[i] = s.robot(fmt.Sprintf("ci-%03d", i))
	}
	s.createReady(ctx, robots...)

	received.Store(0)
	s.deleteAndExpectGone(ctx, robots...)
	return float64(received.Load())
}

// watchSecrets restarts the reconcilers with the operator's watch of Secrets. It calls onRead for the watch's bytes.
// It returns a cache of the stage's resources.
func (s *stage) watchSecrets(ctx context.Context, tb testing.TB, onRead func(length int)) cache.Cache {
	tb.Helper()

	namespaces := map[string]cache.Config{s.namespace: {}}
	mgr, err := ctrl.NewManager(observeSecrets(onRead), ctrl.Options{
		Scheme:  w.Live.Scheme(),
		Cache:   cache.Options{DefaultNamespaces: namespaces},
		Metrics: metricsserver.Options{BindAddress: "0"},
	})
	Expect(err).NotTo(HaveOccurred())

	s.settings.Wake = wake.NewTracker()
	Expect(s.settings.Wake.WatchSecrets(ctx, mgr, namespaces)).To(Succeed())
	s.restart()

	untilCleanup, stop := context.WithCancel(context.WithoutCancel(ctx))
	tb.Cleanup(stop)
	go func() { _ = mgr.Start(untilCleanup) }() // A failure keeps the cache from being filled.

	probe := wake.Key{Kind: "Robot", Namespace: s.namespace, Name: "probe"}
	Eventually(func() bool {
		_, isFilled := wake.SecretsOf(s.settings.Wake.Begin(ctx, probe), probe)
		return isFilled
	}, time.Minute, 10*time.Millisecond).Should(BeTrue())

	return mgr.GetCache()
}

// observeSecrets returns a configuration that calls onRead for each piece of a response about Secrets.
func observeSecrets(onRead func(length int)) *rest.Config {
	config := rest.CopyConfig(w.Config)
	config.DisableCompression = true
	config.Wrap(func(next http.RoundTripper) http.RoundTripper { return secretObserver{next: next, onRead: onRead} })
	return config
}

type secretObserver struct {
	next   http.RoundTripper
	onRead func(length int)
}

func (o secretObserver) RoundTrip(request *http.Request) (*http.Response, error) {
	response, err := o.next.RoundTrip(request)
	if err == nil && strings.Contains(request.URL.Path, "/"+string(corev1.ResourceSecrets)) {
		response.Body = observedBody{ReadCloser: response.Body, onRead: o.onRead}
	}
	return response, err
}

type observedBody struct {
	io.ReadCloser

	onRead func(length int)
}

func (b observedBody) Read(buffer []byte) (int, error) {
	length, err := b.ReadCloser.Read(buffer)
	b.onRead(length)
	return length, err
}
