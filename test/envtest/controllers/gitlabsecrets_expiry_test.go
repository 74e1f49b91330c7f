package controllers_test

import (
	"context"
	"fmt"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	"github.com/prometheus/client_golang/prometheus"
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/testing/expect"
)

const day = 24 * time.Hour

// expiring expects the condition of the certificates and returns its message.
func expiring(resource *v2alpha1.GitLabSecrets, status metav1.ConditionStatus, reason string) string {
	GinkgoHelper()
	Expect(resource).To(expect.ObeyStatusLaws())
	c := apimeta.FindStatusCondition(resource.Status.Conditions, v2alpha1.ConditionCertificatesValid)
	Expect(c).NotTo(BeNil())
	Expect(string(c.Status)+"/"+c.Reason).To(Equal(string(status)+"/"+reason), c.Message)
	return c.Message
}

// metrics are the values of the metric, by Secret and key.
func (i *instance) metrics() map[string]time.Time {
	GinkgoHelper()
	registry := prometheus.NewPedanticRegistry()
	Expect(registry.Register(i.reconciler.Metrics())).To(Succeed())
	families, err := registry.Gather()
	Expect(err).NotTo(HaveOccurred())
	out := map[string]time.Time{}
	for _, family := range families {
		Expect(family.GetName()).To(Equal("portcullis_certificate_expiration_timestamp_seconds"))
		for _, m := range family.GetMetric() {
			labels := map[string]string{}
			for _, l := range m.GetLabel() {
				labels[l.GetName()] = l.GetValue()
			}
			Expect(labels).To(And(HaveKeyWithValue("namespace", i.namespace), HaveKeyWithValue("name", name)))
			out[labels["secret"]+"/"+labels["key"]] = time.Unix(int64(m.GetGauge().GetValue()), 0)
		}
	}
	return out
}

var _ = Describe("A certificate", func() {
	// begun is a resource at rest with a pair of 3650 days and, where asked, a set of 365.
	begun := func(ctx context.Context, withSet bool) (*instance, *v2alpha1.GitLabSecrets) {
		GinkgoHelper()
		i := create(ctx, entry("registry", x509Pair()))
		// Certificates are backdated by a few minutes, so that around midnight their date is not that of the clock.
		i.now = time.Date(2030, time.June, 1, 12, 0, 0, 0, time.UTC)
		if withSet {
			i.edit(ctx, func(s *v2alpha1.GitLabSecrets) { s.Spec.Certificates = []v2alpha1.CertificateSet{certificates()} })
		}
		i.reconciler.Names = server.Live
		i.settle(ctx)
		return i, i.pass(ctx)
	}

	It("is reported 30 days before it expires although nothing changed, and the resource stays ready", func(ctx context.Context) {
		i, resource := begun(ctx, true)
		end := i.now.Add(365 * day)
		Expect(expiring(resource, metav1.ConditionTrue, v2alpha1.ReasonCertificatesValid)).To(ContainSubstring(end.UTC().Format(time.DateOnly)))
		i.now = end.Add(-30*day - time.Hour)
		Expect(i.pass(ctx).ResourceVersion).To(Equal(resource.ResourceVersion))

		i.now = end.Add(-30 * day)
		resource = i.pass(ctx)
		Expect(expiring(resource, metav1.ConditionFalse, v2alpha1.ReasonCertificateExpiring)).To(Equal(fmt.Sprintf(
			"Secret tls: certificate tls.crt expires on %s. To renew it, delete the Secrets tls-ca, tls and tls-chain, then the GitLabSecrets",
			end.UTC().Format(time.DateOnly))))
		ready(resource)
		i.now = i.now.Add(day)
		Expect(i.pass(ctx).ResourceVersion).To(Equal(resource.ResourceVersion))
		i.restart()
		i.pass(ctx)
		Expect(i.told.all(v2alpha1.ReasonCertificateExpiring)).To(HaveLen(1), "a warning, once")

		i.now = end.Add(time.Second)
		expiring(i.pass(ctx), metav1.ConditionFalse, v2alpha1.ReasonCertificateExpired)
		Expect(i.told.all(v2alpha1.ReasonCertificateExpired)).To(HaveLen(1))
	})

	It("has a metric with the time it expires, until its resource goes", func(ctx context.Context) {
		i, resource := begun(ctx, true)
		near := func(days time.Duration) any { return BeTemporally("~", i.now.Add(days*day), time.Hour) }
		Expect(i.metrics()).To(And(HaveLen(3), HaveKeyWithValue("tls/tls.crt", near(365)),
			HaveKeyWithValue("tls-ca/cfssl_ca", near(1825)), HaveKeyWithValue("registry/registry-auth.crt", near(3650))))
		Expect(server.Live.Delete(ctx, resource)).To(Succeed())
		_, err := i.requeue(ctx)
		Expect(err).NotTo(HaveOccurred())
		Expect(i.metrics()).To(BeEmpty())
	})

	It("is renewed as the message says", func(ctx context.Context) {
		i, _ := begun(ctx, false)
		i.now = i.now.Add(3640 * day)
		Expect(expiring(i.pass(ctx), metav1.ConditionFalse, v2alpha1.ReasonCertificateExpiring)).To(HaveSuffix("To renew it, delete key registry-auth.crt of Secret registry"))
		key := i.secret(ctx, "registry").Data["registry-auth.key"]
		i.drop(ctx, "registry", "registry-auth.crt")
		expiring(i.settle(ctx), metav1.ConditionTrue, v2alpha1.ReasonCertificatesValid)
		Expect(i.secret(ctx, "registry").Data["registry-auth.key"]).To(Equal(key))

		i, _ = begun(ctx, true)
		i.now = i.now.Add(350 * day)
		before := i.pass(ctx)
		expiring(before, metav1.ConditionFalse, v2alpha1.ReasonCertificateExpiring)
		for _, secret := range []string{"tls-ca", "tls", "tls-chain"} {
			i.remove(ctx, secret)
		}
		Expect(server.Live.Delete(ctx, before)).To(Succeed())
		_, err := i.requeue(ctx)
		Expect(err).NotTo(HaveOccurred())
		Expect(server.Live.Create(ctx, &v2alpha1.GitLabSecrets{ObjectMeta: metav1.ObjectMeta{Namespace: i.namespace, Name: name}, Spec: before.Spec})).To(Succeed())
		expiring(i.settle(ctx), metav1.ConditionTrue, v2alpha1.ReasonCertificatesValid)
	})

	It("that is none, and a resource without certificates, have no condition", func(ctx context.Context) {
		i := create(ctx, entry("registry", x509Pair()), entry("token", random("token", 32)))
		i.store(ctx, "registry", map[string]string{"registry-auth.crt": "mine", "registry-auth.key": "mine"})
		resource := i.settle(ctx)
		ready(resource)
		Expect(apimeta.FindStatusCondition(resource.Status.Conditions, v2alpha1.ConditionCertificatesValid)).To(BeNil())
	})
})
