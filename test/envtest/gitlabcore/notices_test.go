package gitlabcore_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/testing/credentials"
	"github.com/portcullis-operator/portcullis/test/envtest/world"
)

// noticeInterval is the longest time for which a condition about a backup, a certificate or a route is outdated.
const noticeInterval = 10 * time.Minute

var _ = Describe("An instance with a failure beside its workloads", func() {
	It("reports its Ingress and certificate once, stays Ready, and sees the repair", func(ctx context.Context) {
		gitlab := runningWithIngress(ctx)
		core := gitlab.reconcile(ctx)
		expectReady(core)
		Expect(core.Status.Phase).To(Equal(v2alpha1.PhaseRunning))
		expectTrue(core, v2alpha1.ConditionRouteNotServed, v2alpha1.ReasonIngressClassMissing)
		message := expectTrue(core, v2alpha1.ConditionCertificateUnusable, v2alpha1.ReasonCertificateMissing)
		Expect(message).To(ContainSubstring(`"front-door"`))
		gitlab.expectEvents(v2alpha1.ConditionCertificateUnusable, HaveExactElements(HavePrefix("Warning")))

		By("writing no status while nothing changes, also after a restart")
		gitlab.expectReconcileToWriteNothing(ctx)
		gitlab.advanceClock(noticeInterval)
		Expect(gitlab.reconcile(ctx).ResourceVersion).To(Equal(core.ResourceVersion))
		gitlab.restartOperator()
		Expect(gitlab.reconcile(ctx).ResourceVersion).To(Equal(core.ResourceVersion))
		gitlab.expectEvents(v2alpha1.ConditionCertificateUnusable, BeEmpty())

		By("reporting a Secret that is no certificate, without its content")
		gitlab.createTLSSecret(ctx, "hunter2", "hunter2")
		gitlab.annotate(ctx, v2alpha1.AnnotationReconcileRequest, "now")
		core = gitlab.reconcile(ctx)
		expectTrue(core, v2alpha1.ConditionCertificateUnusable, v2alpha1.ReasonCertificateInvalid)
		Expect(json.Marshal(core.Status)).NotTo(ContainSubstring("hunter2"))

		By("following the advice")
		createIngressClass(ctx, gitlab.namespace)
		gitlab.deleteSecret(ctx, "front-door")
		certificate, key := validKeyPair("*.example.com")
		gitlab.createTLSSecret(ctx, certificate, key)
		gitlab.advanceClock(noticeInterval)
		expectNoNotices(gitlab.reconcile(ctx))
	})

	DescribeTable("keeps its conditions up to date", func(ctx context.Context, patch string) {
		gitlab := runningWithIngress(ctx)
		mustPatch(ctx, gitlab.read(ctx), patch)
		core := gitlab.reconcileTwice(ctx)
		message := expectTrue(core, v2alpha1.ConditionCertificateUnusable, v2alpha1.ReasonCertificateMissing)

		By("keeping the message after a restart")
		gitlab.restartOperator()
		core = gitlab.reconcile(ctx)
		Expect(expectTrue(core, v2alpha1.ConditionCertificateUnusable, v2alpha1.ReasonCertificateMissing)).
			To(Equal(message))

		By("seeing a certificate that has expired")
		lastYear := time.Now().AddDate(-1, 0, 0)
		certificate, key := credentials.KeyPair(GinkgoTB(), lastYear, lastYear, "*.example.com")
		gitlab.createTLSSecret(ctx, certificate, key)
		gitlab.advanceClock(noticeInterval)
		core = gitlab.reconcile(ctx)
		expectTrue(core, v2alpha1.ConditionCertificateUnusable, v2alpha1.ReasonCertificateExpired)
	},
		Entry("while a downgrade is refused", "spec: {version: {version: 10.3.0}}"),
		Entry("while a change waits for its values", "spec: {chart: {valuesFrom: [{kind: ConfigMap, name: later}]}}"),
		Entry("while it is suspended", "spec: {suspend: true}"),
	)

	It("stays quiet about an IngressClass that the operator may not read", func(ctx context.Context) {
		gitlab := runningWithIngress(ctx)
		gitlab.client = world.Through(gitlab.client, func(_ context.Context, call world.Call, send func() error) error {
			if obj, ok := call.Object.(*unstructured.Unstructured); ok && obj.GetKind() == "IngressClass" {
				return apierrors.NewForbidden(networkingv1.Resource("ingressclasses"), call.Name, errors.New("no role"))
			}
			return send()
		})
		gitlab.restartOperator()

		core := gitlab.reconcile(ctx)
		expectReady(core)
		expectNoCondition(core, v2alpha1.ConditionRouteNotServed)
	})

	It("names no object if its values come from a Secret, even once that is removed", func(ctx context.Context) {
		gitlab := runningInstance(ctx, "10.4.0")
		values := "global: {ingress: {enabled: true, class: classified, tls: {secretName: classified}}}"
		source := &corev1.Secret{
			ObjectMeta: objectMeta(gitlab.namespace, "values"),
			StringData: map[string]string{"values.yaml": values},
		}
		source.Annotations = map[string]string{object.AnnotationConfigSource: "true"}
		mustCreate(ctx, source)
		mustPatch(ctx, gitlab.read(ctx), "spec: {chart: {valuesFrom: [{kind: Secret, name: values}]}}")
		core := gitlab.reconcileTwice(ctx)
		expectTrue(core, v2alpha1.ConditionCertificateUnusable, v2alpha1.ReasonCertificateMissing)
		Expect(json.Marshal(core.Status)).NotTo(ContainSubstring("classified"))

		By("removing the Secret in a change that is refused")
		mustPatch(ctx, gitlab.read(ctx), "spec: {version: {version: 10.3.0}, chart: {valuesFrom: null}}")
		gitlab.advanceClock(noticeInterval)
		core = gitlab.reconcile(ctx)
		expectTrue(core, v2alpha1.ConditionCertificateUnusable, v2alpha1.ReasonCertificateMissing)
		Expect(json.Marshal(core.Status)).NotTo(ContainSubstring("classified"))
	})

	It("reports a route that a shared Gateway rejects, until it is accepted", func(ctx context.Context) {
		gitlab := newInstance(ctx, "10.4.0")
		mustPatch(ctx, gitlab.read(ctx), "spec: {networking: {gateway: {name: shared, namespace: edge}}}")
		gitlab.install(ctx)
		expectNoNotices(gitlab.reconcile(ctx))

		By("having no status after ten minutes")
		gitlab.advanceClock(noticeInterval + time.Minute)
		expectTrue(gitlab.reconcile(ctx), v2alpha1.ConditionRouteNotServed, v2alpha1.ReasonRouteNotAttached)

		By("being rejected")
		gitlab.annotate(ctx, "operator.gitlab.com/external-routes", "ssh")
		gitlab.reportOnHTTPRoutes(ctx, "False", "NotAllowedByListeners")
		message := expectTrue(gitlab.reconcile(ctx), v2alpha1.ConditionRouteNotServed, v2alpha1.ReasonRouteRejected)
		Expect(message).To(ContainSubstring("NotAllowedByListeners"))

		By("being accepted")
		gitlab.reportOnHTTPRoutes(ctx, "True", "Accepted")
		gitlab.advanceClock(noticeInterval)
		expectNoNotices(gitlab.reconcile(ctx))
	})

	It("reports a misspelled Gateway after ten minutes, although its routes look new", func(ctx context.Context) {
		gitlab := newInstance(ctx, "10.4.0")
		gitlab.annotate(ctx, "operator.gitlab.com/external-routes", "ssh")
		mustPatch(ctx, gitlab.read(ctx), "spec: {networking: {gateway: {name: shared, namespace: edge}}}")
		gitlab.install(ctx)
		gitlab.reportOnHTTPRoutes(ctx, "True", "Accepted")
		gitlab.advanceClock(noticeInterval + time.Minute)
		gitlab.renewTimesOfRoutes()

		mustPatch(ctx, gitlab.read(ctx), "spec: {networking: {gateway: {name: shraed}}}")
		expectNoNotices(gitlab.reconcileTwice(ctx))

		gitlab.advanceClock(noticeInterval)
		expectTrue(gitlab.reconcile(ctx), v2alpha1.ConditionRouteNotServed, v2alpha1.ReasonRouteNotAttached)
	})
})

func expectNoNotices(core *v2alpha1.GitLabCore) {
	GinkgoHelper()
	expectNoCondition(core, v2alpha1.ConditionBackupOverdue)
	expectNoCondition(core, v2alpha1.ConditionCertificateUnusable)
	expectNoCondition(core, v2alpha1.ConditionRouteNotServed)
}

// runningWithIngress installs an instance whose TLS Secret and IngressClass do not exist. The class is named after
// the namespace.
func runningWithIngress(ctx context.Context) *instance {
	GinkgoHelper()
	gitlab := newInstance(ctx, "10.4.0")
	const values = "global: {ingress: {enabled: true, class: %s, tls: {secretName: front-door}}}"
	gitlab.setValues(ctx, fmt.Sprintf(values, gitlab.namespace))
	gitlab.install(ctx)
	return gitlab
}

func (i *instance) createTLSSecret(ctx context.Context, certificate, key string) {
	GinkgoHelper()
	mustCreate(ctx, &corev1.Secret{
		ObjectMeta: objectMeta(i.namespace, "front-door"),
		StringData: map[string]string{"tls.crt": certificate, "tls.key": key},
	})
}

func validKeyPair(hostnames ...string) (certificate, key string) {
	return credentials.KeyPair(GinkgoTB(), time.Now(), time.Now().AddDate(1, 0, 0), hostnames...)
}

// writeTLSSecret puts a certificate for exactly the hostnames into a Secret.
func (c *simulatedCluster) writeTLSSecret(ctx context.Context, name string, hostnames ...string) {
	GinkgoHelper()
	certificate, key := validKeyPair(hostnames...)
	c.writeSecret(ctx, name, "tls.crt", certificate)
	c.writeSecret(ctx, name, "tls.key", key)
}

// createIngressClass creates a class unless it exists.
func createIngressClass(ctx context.Context, name string) {
	GinkgoHelper()
	class := &networkingv1.IngressClass{
		ObjectMeta: objectMeta("", name),
		Spec:       networkingv1.IngressClassSpec{Controller: "example.com/ingress"},
	}
	Expect(client.IgnoreAlreadyExists(w.Live.Create(ctx, class))).To(Succeed())
}

// renewTimesOfRoutes shows the operator each HTTPRoute as if it had just been applied. A real API server does so for
// the routes of the published charts.
func (i *instance) renewTimesOfRoutes() {
	i.client = world.Through(i.client, func(_ context.Context, call world.Call, send func() error) error {
		err := send()
		if answer, ok := call.Object.(runtime.Unstructured); ok && err == nil {
			obj := unstructured.Unstructured{Object: answer.UnstructuredContent()}
			if entries := obj.GetManagedFields(); obj.GetKind() == "HTTPRoute" {
				for n := range entries {
					entries[n].Time = &metav1.Time{Time: i.now}
				}
				obj.SetManagedFields(entries)
			}
		}
		return err
	})
	i.restartOperator()
}

// reportOnHTTPRoutes plays the controller of a Gateway, which sets the condition Accepted for each parent.
func (i *instance) reportOnHTTPRoutes(ctx context.Context, status, reason string) {
	GinkgoHelper()
	routes := &unstructured.UnstructuredList{}
	routes.SetAPIVersion("gateway.networking.k8s.io/v1")
	routes.SetKind("HTTPRouteList")
	i.mustList(ctx, routes)
	Expect(routes.Items).NotTo(BeEmpty())

	for _, route := range routes.Items {
		reportOnRoute(ctx, &route, status, reason)
	}
}

// reportOnRoute sets the condition Accepted for each parent of a route.
func reportOnRoute(ctx context.Context, route *unstructured.Unstructured, status, reason string) {
	GinkgoHelper()
	accepted := map[string]any{
		"type":               "Accepted",
		"status":             status,
		"reason":             reason,
		"message":            "",
		"observedGeneration": route.GetGeneration(),
		"lastTransitionTime": time.Now().UTC().Format(time.RFC3339),
	}

	refs, _, err := unstructured.NestedSlice(route.Object, "spec", "parentRefs")
	Expect(err).NotTo(HaveOccurred())
	parents := make([]any, len(refs))
	for n, ref := range refs {
		parents[n] = map[string]any{
			"parentRef":      ref,
			"controllerName": "example.com/gateway",
			"conditions":     []any{accepted},
		}
	}

	route.Object["status"] = map[string]any{"parents": parents}
	mustUpdateStatus(ctx, route)
}
