//go:build bridge

package manager_test

import (
	"context"
	"fmt"
	"runtime"
	"strings"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/object"
)

// unknownKeys are values that no chart knows, others for each number. 12,000 keys are 300 KiB.
func unknownKeys(number, count int) string {
	var b strings.Builder
	for i := range count {
		fmt.Fprintf(&b, `,"unknown-%d-%d":%d`, number, i, i)
	}
	return "{" + b.String()[1:] + "}"
}

// aliasBomb is a ConfigMap of 132 KiB whose values stand for more than a GiB: one long text, repeated by aliases. The
// parser itself gives up only where aliases multiply maps and lists.
func (t tenant) aliasBomb() *corev1.ConfigMap {
	text := "a: &a " + strings.Repeat("x", 60_000) + "\nb: [" + strings.Repeat("*a,", 25_000) + "]\n"
	bomb := &corev1.ConfigMap{ObjectMeta: t.meta("aliases"), Data: map[string]string{"values.yaml": text}}
	bomb.Labels = map[string]string{object.LabelConfigSource: "true"}
	return bomb
}

// referring is an instance with values from a ConfigMap.
func (t tenant) referring(name, to string) *v2alpha1.GitLabCore {
	core := t.instance(name, "{}")
	core.Spec.Chart.ValuesFrom = []v2alpha1.ValuesReference{{Kind: v2alpha1.ValuesReferenceConfigMap, Name: to}}
	return core
}

var _ = Describe("Values that cost more than they weigh", func() {
	It("are refused before they grow: a ConfigMap of aliases, there before the instance or after it", func(ctx context.Context) {
		t := newTenant(ctx, "gitlabcores")
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		Expect(t.create(ctx, t.referring("late", "aliases"))).To(Succeed())
		Expect(w.Live.Create(ctx, t.aliasBomb())).To(Succeed())
		Expect(t.create(ctx, t.referring("early", "aliases"))).To(MatchError(ContainSubstring(string(finding.ValuesReferenceInvalid))))
		message := t.becomes(ctx, "late", v2alpha1.ConditionInitialized, metav1.ConditionFalse, v2alpha1.ReasonValuesReferenceInvalid)
		Expect(message).To(ContainSubstring("aliases"))
		runtime.ReadMemStats(&after) // The manager runs in this process.
		// Sys can also fall, and the difference of two unsigned numbers would then wrap around.
		Expect(after.Sys>>20).To(BeNumerically("<", before.Sys>>20+512), "MiB the manager has from the machine")
	})

	It("are left alone in a secrets.yml that takes minutes to read", func(ctx context.Context) {
		t := newTenant(ctx, "gitlabsecrets")
		file := &corev1.Secret{ObjectMeta: t.meta("rails"), StringData: map[string]string{
			"secrets.yml": "production:\n  a: '" + strings.Repeat("# ", 400_000) + "'\n",
		}}
		Expect(w.Live.Create(ctx, file)).To(Succeed())
		Expect(t.create(ctx, &v2alpha1.GitLabSecrets{ObjectMeta: t.meta("rails"), Spec: v2alpha1.GitLabSecretsSpec{Secrets: []v2alpha1.SecretEntry{{
			Name: file.Name, Generators: []v2alpha1.Generator{{
				Type: v2alpha1.GeneratorRailsSecrets, Key: "secrets.yml", Env: "production",
				Fields: []v2alpha1.RailsField{{Path: "secret_key_base", Shape: v2alpha1.ShapeScalar, Length: 64, Charset: v2alpha1.CharsetHex}},
			}},
		}}}})).To(Succeed())
		Eventually(t.generating, patience, poll).WithArguments(ctx, "rails").Should(ContainSubstring("more than 64 KiB"))
	})

	// The work of such a review is counted by TestThousandsOfUnknownKeysTakeLinearWork in webhooks, and timed by BenchmarkUnknownKeys.
	It("are refused on create and on update: thousands of keys that no chart knows", func(ctx context.Context) {
		const keys = 2000
		t := newTenant(ctx, "gitlabcores")
		Expect(t.create(ctx, t.instance("first", "{}"))).To(Succeed())
		violation := MatchError(ContainSubstring(string(finding.SchemaViolation)))
		// A review that a busy machine ends too late gives another answer, and is sent again.
		Eventually(func() error {
			return t.Create(ctx, t.instance("unknown", unknownKeys(0, keys)), client.DryRunAll)
		}, patience, poll).Should(And(Satisfy(apierrors.IsInvalid), violation))
		core := t.instance("first", "{}")
		Expect(t.Get(ctx, client.ObjectKeyFromObject(core), core)).To(Succeed())
		patch := client.MergeFrom(core.DeepCopy())
		core.Spec = t.instance("first", unknownKeys(1, keys)).Spec
		Eventually(func() error {
			return t.Patch(ctx, core.DeepCopy(), patch, client.DryRunAll)
		}, patience, poll).Should(And(Satisfy(apierrors.IsForbidden), violation))
	})
})
