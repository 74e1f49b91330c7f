//go:build bridge

package manager_test

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	eventsv1 "k8s.io/api/events/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/testing/build"
	"github.com/portcullis-operator/portcullis/internal/testing/expect"
	"github.com/portcullis-operator/portcullis/test/envtest/world"
)

// siphon is a Siphon of the tenant's instance whose tables come from an image.
func (t tenant) siphon(name, image string) *v2alpha1.Siphon {
	return build.Siphon(func(s *v2alpha1.Siphon) {
		s.Namespace, s.Name, s.Spec.Tables = t.namespace, name, &v2alpha1.SiphonTables{Image: image}
	})
}

// running brings up the instance that Siphons of a tenant build on.
func (t tenant) running(ctx context.Context) {
	GinkgoHelper()
	core := t.instance("gitlab", build.MinimalValues)
	build.WithClickHouse(core)
	Expect(t.create(ctx, core)).To(Succeed())
	Eventually(func(g Gomega) {
		g.Expect(world.RunPods(ctx, w.Live, t.namespace)).To(Succeed())
		g.Expect(t.Get(ctx, client.ObjectKeyFromObject(core), core)).To(Succeed())
		g.Expect(core).To(expect.HaveCondition(v2alpha1.ConditionReady, metav1.ConditionTrue, v2alpha1.ReasonReconcileSucceeded))
	}, patience, poll).Should(Succeed())
}

// silent is the address of a server that takes connections and says nothing until ctx ends.
func silent(ctx context.Context) string {
	GinkgoHelper()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	Expect(err).NotTo(HaveOccurred())
	context.AfterFunc(ctx, func() { _ = listener.Close() })
	return listener.Addr().String()
}

// stall attacks the reading of images: this many Siphons, each with the tables of an image whose registry says nothing.
func (t tenant) stall(ctx context.Context, count int) {
	GinkgoHelper()
	registry := silent(ctx)
	for i := range count {
		Expect(t.create(ctx, t.siphon(fmt.Sprint("stalls-", i), fmt.Sprint(registry, "/a:", i)))).To(Succeed())
	}
}

var _ = Describe("The image of a Siphon's tables", func() {
	It("does not tell whoever names it what answers in the network of the cluster", func(ctx context.Context) {
		attacker := newTenant(ctx, "gitlabcores", "siphons")
		attacker.running(ctx)
		answering := httptest.NewServer(http.NotFoundHandler())
		DeferCleanup(answering.Close)
		encrypted := httptest.NewTLSServer(http.NotFoundHandler())
		DeferCleanup(encrypted.Close)
		port := answering.URL[strings.LastIndex(answering.URL, ":"):]
		images := map[string]string{
			"closed": "127.0.0.1:1", "silent": silent(ctx), "plain": "127.0.0.1" + port, "encrypted": strings.TrimPrefix(encrypted.URL, "https://"),
			"refused": "localhost" + port, "unresolved": "nothing.invalid:5000", "apiserver": strings.TrimPrefix(w.Config.Host, "https://"),
		}
		for name, host := range images {
			Expect(attacker.create(ctx, attacker.siphon(name, host+"/a:b"))).To(Succeed())
		}
		told := map[string][]string{}
		for name, host := range images {
			s := &v2alpha1.Siphon{}
			Eventually(func(g Gomega) {
				g.Expect(attacker.Get(ctx, client.ObjectKey{Namespace: attacker.namespace, Name: name}, s)).To(Succeed())
				g.Expect(s).To(expect.HaveCondition(v2alpha1.ConditionTablesResolved, metav1.ConditionFalse, v2alpha1.ReasonTablesFetchFailed))
			}, 2*patience, poll).Should(Succeed(), name)
			var said strings.Builder
			for _, c := range s.Status.Conditions {
				fmt.Fprintln(&said, c.Type, c.Status, c.Reason, strings.ReplaceAll(c.Message, host, "HOST"))
			}
			told[said.String()] = append(told[said.String()], name)
		}
		Expect(told).To(HaveLen(1), "what answers can be told apart")
		var events eventsv1.EventList
		Expect(w.Live.List(ctx, &events, client.InNamespace(attacker.namespace))).To(Succeed())
		for _, e := range events.Items {
			tells := e.Regarding.Kind == v2alpha1.KindSiphon && e.Type == corev1.EventTypeWarning && e.Reason != v2alpha1.ReasonReferenceNotFound
			Expect(tells).To(BeFalse(), e.Note)
		}
	})

	It("holds up no Siphon of a neighbour when its registry says nothing", func(ctx context.Context) {
		attacker, neighbour := newTenant(ctx, "gitlabcores", "siphons"), newTenant(ctx, "gitlabcores", "siphons")
		attacker.running(ctx)
		neighbour.running(ctx)
		attacker.stall(ctx, 12)
		Eventually(func(g Gomega) {
			last := &v2alpha1.Siphon{}
			g.Expect(attacker.Get(ctx, client.ObjectKey{Namespace: attacker.namespace, Name: "stalls-11"}, last)).To(Succeed())
			g.Expect(last).To(expect.HaveCondition(v2alpha1.ConditionTablesResolved, metav1.ConditionUnknown, v2alpha1.ReasonTablesPending))
		}, patience, poll).Should(Succeed(), "none of them waits for the registry of another")
		s := neighbour.siphon("events", "")
		s.Spec.Tables = &v2alpha1.SiphonTables{Source: v2alpha1.TablesSourceImageVolume}
		Expect(neighbour.create(ctx, s)).To(Succeed())
		Eventually(func(g Gomega) {
			g.Expect(neighbour.Get(ctx, client.ObjectKeyFromObject(s), s)).To(Succeed())
			g.Expect(s).To(expect.HaveCondition(v2alpha1.ConditionTablesResolved, metav1.ConditionTrue, v2alpha1.ReasonTablesMounted))
		}, patience, poll).Should(Succeed())
		stalled := &v2alpha1.SiphonList{}
		Expect(attacker.List(ctx, stalled, client.InNamespace(attacker.namespace))).To(Succeed())
		Expect(stalled.Items).To(ContainElement(HaveField("Status.Conditions", ContainElement(HaveField("Reason", v2alpha1.ReasonTablesPending)))),
			"the neighbour did not wait until every read had timed out")
	})
})
