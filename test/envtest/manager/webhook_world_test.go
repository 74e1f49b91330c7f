package manager_test

import (
	"context"
	"fmt"
	"maps"
	"os"
	"sync"
	"testing"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/gitlab/admit"
	"github.com/portcullis-operator/portcullis/internal/gitlab/kinds"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/render/sandbox"
	"github.com/portcullis-operator/portcullis/internal/testing/build"
	"github.com/portcullis-operator/portcullis/internal/testing/servers"
	"github.com/portcullis-operator/portcullis/test/charts"
	"github.com/portcullis-operator/portcullis/test/envtest/world"
	"github.com/portcullis-operator/portcullis/webhooks"
)

// chartVersions are the charts at hand, for every door.
var chartVersions = []string{"10.3.0", "10.4.0", "10.4.1", "10.5.0"}

// The charts of the add-ons at hand, for every door.
const (
	siphonVersion = "1.18.0"
	orbitVersion  = "4.1.0"
)

// suite is the API server, and what the doors share.
type suite struct {
	*world.Server
	warned    *warned
	url       string
	port      int
	catalogue *chart.Catalogue
	// offline is the check of someone without a cluster.
	offline  *admit.Reviewer
	operator *webhookServer
}

// start starts it. Its client hears the warnings the API server sends along.
func start(tb testing.TB) *suite {
	tb.Helper()
	archives := build.Archives(tb, charts.GitLab(), chartVersions...)
	maps.Copy(archives, build.Archives(tb, charts.Siphon(), siphonVersion))
	maps.Copy(archives, build.Archives(tb, charts.Orbit(), orbitVersion))
	w := &suite{
		Server: world.Start(tb, world.Own(tb), world.Routing(tb)), warned: &warned{},
		catalogue: build.Catalogue(tb, archives), port: servers.FreePort(tb),
	}
	listening := rest.CopyConfig(w.Config)
	listening.WarningHandler = w.warned
	w.Live = w.Connect(tb, listening)
	self, err := os.Executable()
	if err != nil {
		tb.Fatal(err)
	}
	pool := sandbox.New(sandbox.Config{Command: []string{self, world.RenderWorker}, Workers: 2, Now: time.Now})
	tb.Cleanup(pool.Close)
	w.offline = build.Reviewer(tb, build.Facts{Offline: true, Charts: w.catalogue}, pool.Render)
	w.url = fmt.Sprintf("https://localhost:%d", w.port)
	return w
}

// reviewer is the check, with the given facts and the same everything else.
func (w *suite) reviewer(facts plan.Facts) *admit.Reviewer {
	reviewer := *w.offline
	reviewer.Facts = facts
	return &reviewer
}

// install writes both webhook configurations, as the manifest does, with the optional entry for ConfigMaps.
func (w *suite) install(ctx context.Context) {
	GinkgoHelper()
	target := webhooks.Target{URL: w.url}
	mutating, validating := webhooks.Configurations(target, kinds.Checked()...)
	validating.Webhooks = append(validating.Webhooks, webhooks.ConfigMapConfiguration(target).Webhooks...)
	Expect(w.Live.Create(ctx, mutating)).To(Succeed())
	Expect(w.Live.Create(ctx, validating)).To(Succeed())
}

// refusesNonsense waits until the API server asks the webhooks and trusts them.
func (w *suite) refusesNonsense(ctx context.Context) {
	GinkgoHelper()
	nonsense := good(metav1.NamespaceDefault)
	nonsense.Spec.Version.Version = "0.0.0"
	Eventually(func() bool {
		return apierrors.IsInvalid(w.Live.Create(ctx, nonsense.DeepCopy(), client.DryRunAll))
	}).WithTimeout(time.Minute).WithPolling(200*time.Millisecond).Should(BeTrue(), "the webhooks never came up")
	w.warned.take()
}

// namespace makes one.
func (w *suite) namespace(ctx context.Context, name string) string {
	GinkgoHelper()
	Expect(w.Live.Create(ctx, &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: name}})).To(Succeed())
	return name
}

// warned collects the warnings the API server sends along.
type warned struct {
	mu    sync.Mutex
	texts []string
}

// HandleWarningHeader takes one warning.
func (c *warned) HandleWarningHeader(_ int, _, text string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.texts = append(c.texts, text)
}

// take returns what came in since it was last asked.
func (c *warned) take() []string {
	c.mu.Lock()
	defer c.mu.Unlock()
	out := c.texts
	c.texts = nil
	return out
}

// good is a GitLabCore nothing is wrong with.
func good(namespace string) *v2alpha1.GitLabCore {
	return build.GitLabCore(func(c *v2alpha1.GitLabCore) { c.Namespace = namespace })
}

// with gives a GitLabCore free-form values, written as YAML.
func with(core *v2alpha1.GitLabCore, values string) *v2alpha1.GitLabCore {
	GinkgoHelper()
	raw, err := yaml.YAMLToJSON([]byte(values))
	Expect(err).NotTo(HaveOccurred())
	core = core.DeepCopy()
	core.Spec.Chart = &v2alpha1.Chart{Values: rawValues(raw)}
	return core
}

// untyped is a typed object as it is written.
func untyped(core *v2alpha1.GitLabCore) *unstructured.Unstructured {
	GinkgoHelper()
	content, err := runtime.DefaultUnstructuredConverter.ToUnstructured(core)
	Expect(err).NotTo(HaveOccurred())
	u := &unstructured.Unstructured{Object: content}
	u.SetGroupVersionKind(v2alpha1.GroupVersion.WithKind(v2alpha1.KindGitLabCore))
	delete(content, "status")
	return u
}
