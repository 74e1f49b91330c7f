package manager_test

import (
	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/object"
)

var _ = Describe("A ConfigMap that a GitLabCore reads its version from", func() {
	It("takes later versions, and no downgrade", func(ctx SpecContext) {
		namespace := webhookSuite.namespace(ctx, "versions")
		versions := &corev1.ConfigMap{
			ObjectMeta: metav1.ObjectMeta{Name: "versions", Namespace: namespace, Labels: map[string]string{object.LabelConfigSource: "true"}},
			Data:       map[string]string{"gitlab": "10.4.1"},
		}
		Expect(webhookSuite.Live.Create(ctx, versions)).To(Succeed())
		core := good(namespace)
		core.Spec.Version = v2alpha1.VersionSpec{Type: v2alpha1.VersionStatic, VersionRef: &v2alpha1.VersionReference{
			Kind: v2alpha1.VersionReferenceConfigMap, Name: versions.Name, Key: "gitlab",
		}}
		Expect(webhookSuite.Live.Create(ctx, core)).To(Succeed())
		core.Status.Version = "10.4.1"
		Expect(webhookSuite.Live.Status().Update(ctx, core)).To(Succeed())

		change := func(version string) error {
			next := versions.DeepCopy()
			next.ResourceVersion, next.Data["gitlab"] = "", version
			return webhookSuite.Live.Update(ctx, next)
		}
		Expect(change("10.5.0")).To(Succeed())
		err := change("10.3.0")
		Expect(apierrors.IsForbidden(err)).To(BeTrue(), "%v", err)
		Expect(err).To(MatchError(ContainSubstring(
			"data.gitlab [VersionDowngrade]\n  GitLabCore " + core.Name + ": cannot downgrade GitLab from chart 10.4.1 to 10.3.0")))
		Expect(change("newest")).To(MatchError(ContainSubstring("must hold a semantic version")))

		By("leaving labels, other ConfigMaps and deletions alone")
		webhookSuite.warned.take()
		unlabelled := versions.DeepCopy()
		unlabelled.ObjectMeta = metav1.ObjectMeta{Name: "unlabelled", Namespace: namespace}
		Expect(webhookSuite.Live.Create(ctx, unlabelled)).To(Succeed())
		Expect(webhookSuite.Live.Delete(ctx, versions)).To(Succeed())
		again := versions.DeepCopy()
		again.ObjectMeta = metav1.ObjectMeta{Name: versions.Name, Namespace: namespace, Labels: versions.Labels}
		again.Data["gitlab"] = "10.3.0"
		Expect(apierrors.IsInvalid(webhookSuite.Live.Create(ctx, again))).To(BeTrue(), "a new ConfigMap holds a downgrade")
	})
})
