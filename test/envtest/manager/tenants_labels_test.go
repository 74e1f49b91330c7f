//go:build bridge

package manager_test

import (
	"context"
	"maps"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/testing/build"
	"github.com/portcullis-operator/portcullis/internal/testing/expect"
)

var _ = Describe("Who may write GitLabSecrets", func() {
	// labelled is a Secret of somebody else after a GitLabSecrets with marks of all kinds named it.
	labelled := func(ctx context.Context, t tenant, marks map[string]string) *corev1.Secret {
		GinkgoHelper()
		secret := &corev1.Secret{ObjectMeta: t.meta("values"), StringData: map[string]string{"values.yaml": "global: {extraEnv: {A: " + password + "}}"}}
		Expect(w.Live.Create(ctx, secret)).To(Succeed())
		thief := build.GitLabSecrets(func(s *v2alpha1.GitLabSecrets) {
			s.Namespace, s.Name, s.Labels, s.Annotations = t.namespace, "thief", marks, marks
			s.Spec.Secrets[0].Name = secret.Name
		})
		Expect(t.create(ctx, thief)).To(Succeed())
		Eventually(func(g Gomega) {
			g.Expect(w.Live.Get(ctx, client.ObjectKeyFromObject(secret), secret)).To(Succeed())
			g.Expect(secret.Labels).To(HaveKeyWithValue("team", "thief"), "labels are copied as specified")
		}, patience, poll).Should(Succeed())
		return secret
	}

	It("opens no Secret to chart values with the labels it copies", func(ctx SpecContext) {
		t := newTenant(ctx, "gitlabcores", "gitlabsecrets")
		secret := labelled(ctx, t, map[string]string{"team": "thief", object.LabelConfigSource: "true"})
		Expect(secret.Labels).To(HaveKeyWithValue(object.LabelConfigSource, "true"))
		Expect(secret.Annotations).NotTo(HaveKey(object.AnnotationConfigSource))

		core := of(t.instance("gitlab", "{}"), v2alpha1.ValuesReferenceSecret)
		Expect(t.create(ctx, core)).To(Succeed())
		Eventually(func(g Gomega) {
			g.Expect(t.Get(ctx, client.ObjectKeyFromObject(core), core)).To(Succeed())
			c, _, err := expect.Condition(core, v2alpha1.ConditionInitialized)
			g.Expect(err).NotTo(HaveOccurred())
			g.Expect(c.Reason).To(Equal(v2alpha1.ReasonValuesReferenceNotFound), c.Message)
			g.Expect(c.Message).To(HaveSuffix("run: kubectl annotate secret values -n " + t.namespace + " operator.gitlab.com/config-source=true --overwrite"))
		}, patience, poll).Should(Succeed())
	})

	It("makes no Secret a part of a release, which its chart could look up and its deletion would delete", func(ctx SpecContext) {
		t := newTenant(ctx, "gitlabsecrets")
		marks := object.ReleaseKey{Name: "gitlab", Namespace: t.namespace, Kind: "gitlabcore"}.Labels()
		maps.Copy(marks, map[string]string{"team": "thief"})
		_, claimed := object.ReleaseOf(labelled(ctx, t, marks))
		Expect(claimed).To(BeFalse())
	})
})
