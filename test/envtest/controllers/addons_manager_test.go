package controllers_test

import (
	"context"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller"
	"sigs.k8s.io/controller-runtime/pkg/manager"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/controller/gitlabcore"
	"github.com/portcullis-operator/portcullis/internal/gitlab/release"
	"github.com/portcullis-operator/portcullis/internal/gitlab/tables"
	"github.com/portcullis-operator/portcullis/internal/testing/expect"
	"github.com/portcullis-operator/portcullis/test/envtest/world"
	"github.com/portcullis-operator/portcullis/test/polling"
)

// woken bounds the wait for the effect of a watch. It only catches a hang, because polling is disabled.
const woken = 2 * time.Minute

// managed starts a manager over the namespace, with the reconcilers of the two add-ons and, where asked, of the instance.
func (p *addonPlace) managed(ctx context.Context, withCores bool) {
	GinkgoHelper()
	mgr := releases.Manager(GinkgoTB(), p.namespace)
	p.now = time.Now()
	c := p.siphons.Engine.Client
	cores := &gitlabcore.Reconciler{Reviewer: releases.Reviewer(c), Engine: releases.Engine(c, gitlabcore.Manager, p.events), Now: time.Now, Cached: mgr.GetClient()}
	p.siphons.Cached, p.orbits.Cached, p.siphons.Now, p.orbits.Now = mgr.GetClient(), mgr.GetClient(), time.Now, time.Now
	metadata := mgr.Cache(GinkgoTB(), nil)
	add := func(kind string, e *release.Engine, setup func(manager.Manager, int) (controller.Controller, error)) {
		GinkgoHelper()
		c, err := setup(polling.Disable(mgr), 1)
		Expect(err).NotTo(HaveOccurred())
		e.Metadata = metadata
		e.Drift = &release.Drift{Cache: metadata, Controller: c, Mapper: mgr.GetRESTMapper(), Memory: e.Memory, Kind: kind, Now: time.Now}
	}
	add("siphon", p.siphons.Engine, p.siphons.Setup)
	add("orbit", p.orbits.Engine, p.orbits.Setup)
	if withCores {
		add("gitlabcore", cores.Engine, cores.Setup)
	}
	mgr.Run(ctx, GinkgoTB())
}

// becomes waits until a condition says this.
func (p *addonPlace) becomes(ctx context.Context, o client.Object, name, conditionType string, status metav1.ConditionStatus, reason string) {
	GinkgoHelper()
	Eventually(func(g Gomega) {
		g.Expect(releases.Live.Get(ctx, key(p.namespace, name), o)).To(Succeed())
		c, found, err := expect.Condition(o, conditionType)
		g.Expect(err).NotTo(HaveOccurred())
		g.Expect(found).To(BeTrue())
		g.Expect(string(c.Status)+"/"+c.Reason).To(Equal(string(status)+"/"+reason), c.Message)
	}, woken, 100*time.Millisecond).Should(Succeed())
}

// comesUp rolls workloads out until a resource is ready.
func (p *addonPlace) comesUp(ctx context.Context, o client.Object, name string) {
	GinkgoHelper()
	Eventually(func(g Gomega) {
		g.Expect(releases.Live.Get(ctx, key(p.namespace, name), o)).To(Succeed())
		g.Expect(world.RunPods(ctx, releases.Live, p.namespace)).To(Succeed())
	}, woken, 200*time.Millisecond).Should(Succeed())
	p.becomes(ctx, o, name, v2alpha1.ConditionReady, metav1.ConditionTrue, v2alpha1.ReasonReconcileSucceeded)
}

// slow is a registry that answers once it is closed.
type slow chan struct{}

func (s slow) Digest(context.Context, string, []byte) (string, error) { return "sha256:one", nil }

func (s slow) Read(context.Context, string, []byte) (tables.Content, error) {
	<-s
	return tables.Content{Digest: "sha256:one", Files: map[string][]byte{"a.yaml": []byte("table: a\n")}}, nil
}

var _ = Describe("A running manager", func() {
	It("wakes an add-on when the ConfigMap of its version appears and changes, and an Orbit when its Siphon changes", func(ctx context.Context) {
		p := newAddonPlace(ctx)
		store(ctx, newCore(p.namespace), serving)
		s, o := newSiphon(p.namespace), newOrbit(p.namespace)
		s.Spec.Version, o.Spec.Version = referenced("of-siphons"), referenced("of-orbits")
		store(ctx, s, nil)
		store(ctx, o, nil)
		p.managed(ctx, false)
		p.becomes(ctx, s, siphonName, v2alpha1.ConditionInitialized, metav1.ConditionFalse, v2alpha1.ReasonVersionUnresolved)
		p.becomes(ctx, o, orbitName, v2alpha1.ConditionInitialized, metav1.ConditionFalse, v2alpha1.ReasonSiphonNotReady)

		store(ctx, versions(p.namespace, "of-siphons", "1.18.0"), nil)
		p.becomes(ctx, s, siphonName, v2alpha1.ConditionInitialized, metav1.ConditionTrue, v2alpha1.ReasonChartRendered)
		p.comesUp(ctx, s, siphonName)
		p.becomes(ctx, o, orbitName, v2alpha1.ConditionInitialized, metav1.ConditionFalse, v2alpha1.ReasonVersionUnresolved)
		store(ctx, versions(p.namespace, "of-orbits", "4.0.0"), nil)
		p.becomes(ctx, o, orbitName, v2alpha1.ConditionInitialized, metav1.ConditionTrue, v2alpha1.ReasonChartRendered)
		p.comesUp(ctx, o, orbitName)

		edit(ctx, p, &corev1.ConfigMap{}, "of-orbits", func(c *corev1.ConfigMap) { c.Data["chart"] = "4.1.0" })
		Eventually(func() string {
			return p.get(ctx, &v2alpha1.Orbit{}, orbitName).(*v2alpha1.Orbit).Status.Version
		}, woken, 100*time.Millisecond).Should(Equal("4.1.0"))
		p.siphon(ctx, func(s *v2alpha1.Siphon) { s.Spec.Queue.URL = "nats://moved:4222" })
		Eventually(func(g Gomega) {
			g.Expect(world.RollOut(ctx, releases.Live, p.namespace, producer, consumer)).To(Succeed())
			g.Expect(p.config(ctx, sdlc+"-config")).To(ContainSubstring("nats://moved:4222"))
		}, woken, 200*time.Millisecond).Should(Succeed(), "the pods of the Siphon roll, and the Orbit waits for them")
	})

	It("publishes the tables as soon as their image is read", func(ctx context.Context) {
		p := newAddonPlace(ctx)
		store(ctx, newCore(p.namespace), serving)
		s := newSiphon(p.namespace)
		store(ctx, s, nil)
		registry := make(slow)
		p.siphons.Tables = tables.NewReader(registry, 1, time.Now)
		p.managed(ctx, false)
		p.becomes(ctx, s, siphonName, v2alpha1.ConditionTablesResolved, metav1.ConditionUnknown, v2alpha1.ReasonTablesPending)
		close(registry)
		// The reason is left open: it is TablesPublished only until the next full pass, which a cache that lags can cause at once.
		Eventually(func(g Gomega) {
			g.Expect(releases.Live.Get(ctx, key(p.namespace, siphonName), s)).To(Succeed())
			g.Expect(apimeta.IsStatusConditionTrue(s.Status.Conditions, v2alpha1.ConditionTablesResolved)).To(BeTrue())
			g.Expect(s.Status.TablesDigest).To(Equal("sha256:one"))
		}, woken, 100*time.Millisecond).Should(Succeed())
		Expect(p.published(ctx).Data).To(Equal(map[string]string{"a.yaml": "table: a\n"}))
	})

	It("restores at once what somebody deletes", func(ctx context.Context) {
		p := whole(ctx)
		p.restart()
		p.managed(ctx, false)
		time.Sleep(2 * time.Second)
		// The Orbit first: it waits for its Siphon, which is not available without a producer.
		for _, name := range []string{webserver, producer} {
			Expect(releases.Live.Delete(ctx, &appsv1.Deployment{ObjectMeta: objectMeta(p.namespace, name)})).To(Succeed())
			Eventually(func() bool { return p.exists(ctx, &appsv1.Deployment{}, name) }, woken, 100*time.Millisecond).Should(BeTrue(), name)
		}
	})

	It("resolves the whole chain by itself: the instance, its Siphon, its Orbit, and the instance again on chart 10.4 and not below", func(ctx context.Context) {
		p := newAddonPlace(ctx)
		p.secrets.open.Store(true)
		store(ctx, &corev1.Secret{ObjectMeta: objectMeta(p.namespace, "orbit-jwt"), StringData: map[string]string{"key": "x"}}, nil)
		p.managed(ctx, true)
		o, s := newOrbit(p.namespace), newSiphon(p.namespace)
		store(ctx, o, nil)
		store(ctx, s, nil)
		p.becomes(ctx, o, orbitName, v2alpha1.ConditionInitialized, metav1.ConditionFalse, v2alpha1.ReasonGitLabNotFound)
		p.becomes(ctx, s, siphonName, v2alpha1.ConditionInitialized, metav1.ConditionFalse, v2alpha1.ReasonGitLabNotFound)
		core, older := newCore(p.namespace), newCore(p.namespace)
		core.Spec.OrbitRef = &v2alpha1.OrbitReference{Name: orbitName}
		older.Name, older.Spec.OrbitRef, older.Spec.Version.Version = "older", core.Spec.OrbitRef, "10.3.0"
		older.Spec.PostgreSQL.Host = "older"
		store(ctx, core, nil)
		store(ctx, older, nil)
		// Neither instance waits for the Orbit.
		p.becomes(ctx, core, instanceName, v2alpha1.ConditionInitialized, metav1.ConditionTrue, v2alpha1.ReasonChartRendered)
		p.becomes(ctx, older, "older", v2alpha1.ConditionInitialized, metav1.ConditionTrue, v2alpha1.ReasonChartRendered)
		p.becomes(ctx, o, orbitName, v2alpha1.ConditionInitialized, metav1.ConditionFalse, v2alpha1.ReasonGitLabNotReady)
		p.comesUp(ctx, core, instanceName)
		p.becomes(ctx, s, siphonName, v2alpha1.ConditionInitialized, metav1.ConditionTrue, v2alpha1.ReasonChartRendered)
		p.becomes(ctx, o, orbitName, v2alpha1.ConditionInitialized, metav1.ConditionFalse, v2alpha1.ReasonSiphonNotReady)
		p.comesUp(ctx, s, siphonName)
		p.becomes(ctx, o, orbitName, v2alpha1.ConditionInitialized, metav1.ConditionTrue, v2alpha1.ReasonChartRendered)
		p.rolledOut(ctx, webserver)
		endpoint := "tls://" + webserver + "." + p.namespace + ".svc:50054"
		Eventually(func() string { return p.config(ctx, "gitlab-webservice") }, woken, 100*time.Millisecond).Should(ContainSubstring(endpoint))
		Expect(p.config(ctx, "older-webservice")).NotTo(ContainSubstring(endpoint))

		// The endpoint rolls the pods of the instance, and the Orbit waits until they are up again.
		p.orbit(ctx, func(o *v2alpha1.Orbit) { o.Spec.TLS = nil })
		Eventually(func(g Gomega) {
			g.Expect(world.RunPods(ctx, releases.Live, p.namespace)).To(Succeed())
			g.Expect(p.config(ctx, "gitlab-webservice")).NotTo(ContainSubstring(endpoint))
		}, woken, 200*time.Millisecond).Should(Succeed())
	})
})
