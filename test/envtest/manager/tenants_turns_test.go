//go:build bridge

package manager_test

import (
	"context"
	"fmt"
	"sync"
	"sync/atomic"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/object"
)

// endless are values whose template never ends by itself. The number makes them differ from others.
func endless(number int) string {
	return fmt.Sprintf(`{"global": {"extraEnvTpl": "{{ range 1000000000000 }}{{ end }}", "extraEnv": {"NUMBER": "%d"}}}`, number)
}

// reviewSlowTemplates attacks the render processes through the webhooks until ctx ends: this many reviews at once, each of a
// template of its own that never ends. It counts the answers.
func (t tenant) reviewSlowTemplates(ctx context.Context, atOnce int, answers *atomic.Int64) {
	var all sync.WaitGroup
	for i := range atOnce {
		all.Go(func() {
			for number := i; ctx.Err() == nil; number += atOnce {
				_ = t.Create(ctx, t.instance(fmt.Sprint("review", i), endless(number)), client.DryRunAll)
				answers.Add(1)
			}
		})
	}
	all.Wait()
}

// storeSlowTemplates attacks the render processes through the reconciler: this many instances that pass the webhooks, since
// their template comes later, from a ConfigMap. It returns what changes the ConfigMap to another template that never ends.
func (t tenant) storeSlowTemplates(ctx context.Context, count int) (slower func(number int) error) {
	GinkgoHelper()
	const name = "slow"
	for i := range count {
		core := t.instance(fmt.Sprint(name, i), "{}")
		core.Spec.Chart.ValuesFrom = []v2alpha1.ValuesReference{{Kind: v2alpha1.ValuesReferenceConfigMap, Name: name}}
		Expect(t.create(ctx, core)).To(Succeed())
	}
	values := &corev1.ConfigMap{ObjectMeta: t.meta(name)}
	values.Labels = map[string]string{object.LabelConfigSource: "true"}
	return func(number int) error {
		values.Data = map[string]string{"values.yaml": endless(number)}
		if values.UID == "" {
			return w.Live.Create(ctx, values)
		}
		return w.Live.Update(ctx, values)
	}
}

// declareLargeKeys attacks key generation: a GitLabSecrets of 16 keys in each of up to 128 Secrets, every one of which takes
// a processor for half a minute. They are generated until it is deleted.
func (t tenant) declareLargeKeys(ctx context.Context, name string, secrets int) error {
	o := &v2alpha1.GitLabSecrets{ObjectMeta: t.meta(name)}
	for i := range secrets {
		entry := v2alpha1.SecretEntry{Name: fmt.Sprint(name, "-", i)}
		for j := range 16 {
			entry.Generators = append(entry.Generators, v2alpha1.Generator{Type: v2alpha1.GeneratorRSA, Key: fmt.Sprint("key", j), Bits: 8192})
		}
		o.Spec.Secrets = append(o.Spec.Secrets, entry)
	}
	return t.create(ctx, o)
}

// reconciled waits until an instance was looked at: its templates are rendered and its first objects applied.
func (t tenant) reconciled(ctx context.Context, name string) {
	GinkgoHelper()
	Eventually(ctx, func(g Gomega) {
		core := &v2alpha1.GitLabCore{}
		g.Expect(t.Get(ctx, client.ObjectKey{Namespace: t.namespace, Name: name}, core)).To(Succeed())
		g.Expect(core.Status.RenderedKinds).NotTo(BeEmpty(), "%v", core.Status.Conditions)
	}, patience, poll).Should(Succeed())
}

// ready waits until every key of a GitLabSecrets is generated.
func (t tenant) ready(ctx context.Context, name string) {
	GinkgoHelper()
	Eventually(ctx, func(g Gomega) {
		secrets := &v2alpha1.GitLabSecrets{}
		g.Expect(t.Get(ctx, client.ObjectKey{Namespace: t.namespace, Name: name}, secrets)).To(Succeed())
		g.Expect(apimeta.IsStatusConditionTrue(secrets.Status.Conditions, v2alpha1.ConditionReady)).To(BeTrue(), "%v", secrets.Status)
	}, patience, poll).Should(Succeed())
}

// generating returns what a GitLabSecrets says about its keys.
func (t tenant) generating(ctx context.Context, name string) string {
	secrets := &v2alpha1.GitLabSecrets{}
	if err := t.Get(ctx, client.ObjectKey{Namespace: t.namespace, Name: name}, secrets); err != nil {
		return err.Error()
	}
	if c := apimeta.FindStatusCondition(secrets.Status.Conditions, v2alpha1.ConditionReady); c != nil {
		return c.Message
	}
	return ""
}

// keys is a GitLabSecrets with a few keys as a GitLab has them.
func (t tenant) keys(name string) *v2alpha1.GitLabSecrets {
	return &v2alpha1.GitLabSecrets{ObjectMeta: t.meta(name), Spec: v2alpha1.GitLabSecretsSpec{Secrets: []v2alpha1.SecretEntry{
		{Name: name, Generators: []v2alpha1.Generator{{Type: v2alpha1.GeneratorRSA, Key: "rsa", Bits: 2048}}},
		{Name: name + "-token", Generators: []v2alpha1.Generator{{Type: v2alpha1.GeneratorRandom, Key: "token", Charset: v2alpha1.CharsetHex, Length: 32}}},
	}}}
}

// judged counts the instances of a tenant that were looked at and found wanting.
func (t tenant) judged(ctx context.Context) int {
	GinkgoHelper()
	cores := &v2alpha1.GitLabCoreList{}
	Expect(t.List(ctx, cores, client.InNamespace(t.namespace))).To(Succeed())
	count := 0
	for _, core := range cores.Items {
		c := apimeta.FindStatusCondition(core.Status.Conditions, v2alpha1.ConditionInitialized)
		if c != nil && (c.Reason == v2alpha1.ReasonRenderFailed || c.Reason == v2alpha1.ReasonRenderPending) { // On a busy machine a render times out first.
			count++
		}
	}
	return count
}

var _ = Describe("Slow work of one namespace", Label("slow"), func() {
	It("does not hold up the reconcile of another one", func(ctx SpecContext) {
		const count = 12
		hostile, neighbour := newTenant(ctx, "gitlabcores"), newTenant(ctx, "gitlabcores")
		slower := hostile.storeSlowTemplates(ctx, count)
		DeferCleanup(func(ctx SpecContext) { // The templates that still wait would keep a processor busy during the next specs.
			Expect(hostile.DeleteAllOf(ctx, &v2alpha1.GitLabCore{}, client.InNamespace(hostile.namespace))).To(Succeed())
		})
		Expect(slower(0)).To(Succeed())
		Eventually(hostile.judged, patience, poll).WithArguments(ctx).Should(BeNumerically(">", 0), "the attack is under way")
		Expect(neighbour.create(ctx, neighbour.instance("gitlab", "{}"))).To(Succeed())
		neighbour.reconciled(ctx, "gitlab")
		Expect(hostile.judged(ctx)).To(BeNumerically("<", count/2), "the neighbour came before most of what was there first")
	})

	It("does not keep the reviews of another one from seeing its templates", func(ctx SpecContext) {
		hostile, neighbour := newTenant(ctx, "gitlabcores"), newTenant(ctx, "gitlabcores")
		attacking, stop := context.WithCancel(ctx)
		var attack sync.WaitGroup
		var answers atomic.Int64
		attack.Go(func() { hostile.reviewSlowTemplates(attacking, 12, &answers) })
		defer attack.Wait()
		defer stop()
		Eventually(answers.Load, patience, poll).Should(BeNumerically(">", 0), "the attack is under way")
		for number := range 5 {
			// Without its render a review only says to try again.
			refused := neighbour.instance("gitlab", fmt.Sprintf(`{"global": {"extraEnvTpl": "{{ fail \"refused %d\" }}"}}`, number))
			tries := 0
			Eventually(func() error {
				tries++
				return neighbour.Create(ctx, refused.DeepCopy(), client.DryRunAll)
			}, patience, poll).Should(MatchError(ContainSubstring("refused %d", number)))
			Expect(tries).To(BeNumerically("<=", 3), "a busy machine may miss a review, not most of them")
		}
	})

	It("does not hold up the keys of another one", func(ctx SpecContext) {
		hostile, neighbour := newTenant(ctx, "gitlabsecrets"), newTenant(ctx, "gitlabsecrets")
		Expect(hostile.declareLargeKeys(ctx, "large", 8)).To(Succeed())
		DeferCleanup(func(ctx SpecContext) {
			Expect(hostile.Delete(ctx, &v2alpha1.GitLabSecrets{ObjectMeta: hostile.meta("large")})).To(Succeed())
		})
		Eventually(hostile.generating, patience, poll).WithArguments(ctx, "large").Should(ContainSubstring("of 128 keys"))
		Expect(neighbour.create(ctx, neighbour.keys("keys"))).To(Succeed())
		neighbour.ready(ctx, "keys")
		Expect(neighbour.create(ctx, neighbour.keys("more-keys"))).To(Succeed())
		neighbour.ready(ctx, "more-keys")
		Expect(hostile.generating(ctx, "large")).To(HavePrefix("12"), "it has most of its keys before it")
	})
})
