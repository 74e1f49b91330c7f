package controllers_test

import (
	"context"
	"crypto/rand"
	"crypto/rsa"
	"io"
	"sync"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/controller/gitlabsecrets"
	"github.com/portcullis-operator/portcullis/internal/testing/build"
	"github.com/portcullis-operator/portcullis/test/polling"
)

// managed starts a manager with one worker over the namespace of an instance, as the operator puts it together.
func (i *instance) managed(ctx context.Context) {
	GinkgoHelper()
	mgr := server.Manager(GinkgoTB(), i.namespace)
	names := mgr.Cache(GinkgoTB(), nil)
	i.reconciler.Cached, i.reconciler.Names, i.reconciler.Now = mgr.GetClient(), names, time.Now
	Expect(i.reconciler.Setup(polling.Disable(mgr), names, 1)).To(Succeed())
	mgr.Run(ctx, GinkgoTB())
}

// becomes waits until Ready says this at the resource's generation.
func (i *instance) becomes(ctx context.Context, resource string, status metav1.ConditionStatus, reason string) {
	GinkgoHelper()
	Eventually(func(g Gomega) {
		s := &v2alpha1.GitLabSecrets{}
		g.Expect(server.Live.Get(ctx, client.ObjectKey{Namespace: i.namespace, Name: resource}, s)).To(Succeed())
		c := apimeta.FindStatusCondition(s.Status.Conditions, v2alpha1.ConditionReady)
		g.Expect(c).NotTo(BeNil())
		g.Expect(c.ObservedGeneration).To(Equal(s.Generation))
		g.Expect(string(c.Status)+"/"+c.Reason).To(Equal(string(status)+"/"+reason), c.Message)
	}, woken, 50*time.Millisecond).Should(Succeed())
}

// stalledRSA generates no RSA key until resume is closed, so that generation is in progress for as long as a spec needs.
type stalledRSA struct {
	io.Reader

	resume chan struct{}
}

func (s stalledRSA) RSA(bits int) (*rsa.PrivateKey, error) {
	<-s.resume
	return rsa.GenerateKey(s.Reader, bits)
}

var _ = Describe("A running manager", func() {
	It("sees a deleted Secret at once: a token is made again, a data-bearing value is reported, and what is put back is ready", func(ctx context.Context) {
		i := create(ctx, entry("token", random("token", 32)), entry("password", persistent(random("password", 64))))
		i.managed(ctx)
		i.becomes(ctx, name, metav1.ConditionTrue, v2alpha1.ReasonSecretsReady)
		backup := i.secret(ctx, "password").Data
		i.remove(ctx, "token")
		Eventually(func() *corev1.Secret { return i.secret(ctx, "token") }, woken, 50*time.Millisecond).ShouldNot(BeNil())
		i.remove(ctx, "password")
		i.becomes(ctx, name, metav1.ConditionFalse, v2alpha1.ReasonUnitsReported)
		Expect(i.secret(ctx, "password")).To(BeNil())
		i.store(ctx, "password", map[string]string{"password": string(backup["password"])})
		i.becomes(ctx, name, metav1.ConditionTrue, v2alpha1.ReasonSecretsReady)
	})

	It("looks after another resource while keys are being made, and comes back as soon as they are", func(ctx context.Context) {
		var large []v2alpha1.Generator
		for _, key := range []string{"a", "b", "c", "d", "e", "f"} {
			large = append(large, v2alpha1.Generator{Type: v2alpha1.GeneratorRSA, Key: key, Bits: 4096})
		}
		i := create(ctx, entry("keys", large...))
		source := stalledRSA{Reader: rand.Reader, resume: make(chan struct{})}
		resume := sync.OnceFunc(func() { close(source.resume) })
		DeferCleanup(resume)
		i.reconciler.Keys = gitlabsecrets.NewKeyGenerator(keysAtOnce, source, time.Now)
		i.managed(ctx)
		i.becomes(ctx, name, metav1.ConditionUnknown, v2alpha1.ReasonProgressing)
		second := build.GitLabSecrets(func(s *v2alpha1.GitLabSecrets) { s.Namespace, s.Name = i.namespace, "second" })
		Expect(server.Live.Create(ctx, second)).To(Succeed())
		i.becomes(ctx, "second", metav1.ConditionTrue, v2alpha1.ReasonSecretsReady)
		Expect(i.secret(ctx, "keys")).To(BeNil(), "the keys take longer than the token of the other resource")
		// They are not needed any more: what is being made is thrown away, and the next one comes by its wake.
		i.edit(ctx, func(s *v2alpha1.GitLabSecrets) {
			s.Spec.Secrets = []v2alpha1.SecretEntry{entry("small", rsaKey("key"))}
		})
		resume()
		i.becomes(ctx, name, metav1.ConditionTrue, v2alpha1.ReasonSecretsReady)
		Expect(i.secret(ctx, "small")).NotTo(BeNil())
	})

	It("asks the API server for nothing while nothing changes", func(ctx context.Context) {
		i := create(ctx, entry("token", random("token", 32)), entry("password", persistent(random("password", 64))))
		i.managed(ctx)
		i.becomes(ctx, name, metav1.ConditionTrue, v2alpha1.ReasonSecretsReady)
		Eventually(func(g Gomega) {
			before := i.counts.Total()
			_, err := i.requeue(ctx)
			g.Expect(err).NotTo(HaveOccurred())
			g.Expect(i.counts.Total()).To(Equal(before))
		}, woken, 100*time.Millisecond).Should(Succeed())
		i.drop(ctx, "token", "token")
		Eventually(func() []string { return keys(i.secret(ctx, "token")) }, woken, 50*time.Millisecond).Should(Equal([]string{"token"}))
	})
})
