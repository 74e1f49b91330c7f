package controllers_test

import (
	"context"
	"errors"
	"fmt"
	"maps"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/runtime/apply"
)

// sprintf is fmt.Sprintf under a name that reads as «fill in the manifest».
func sprintf(format string, args ...any) string { return fmt.Sprintf(format, args...) }

var _ = Describe("whose an object is", Label("guard"), func() {
	var ctx context.Context
	var r appliedRelease
	BeforeEach(func() {
		ctx = context.Background()
		r = newRelease(ctx, live)
	})

	DescribeTable("an object that was there before",
		func(change func(*corev1.ConfigMap), want apply.Action, named string) {
			there := &corev1.ConfigMap{
				ObjectMeta: metav1.ObjectMeta{Namespace: r.namespace(), Name: "shared"},
				Data:       map[string]string{"key": "theirs"},
			}
			change(there)
			Expect(live.Create(ctx, there)).To(Succeed())
			changes := r.apply(ctx, configMap("shared", "ours"), configMap("next", "ours"))
			Expect(changes[0].Action).To(Equal(want))
			Expect(changes[1].Action).To(Equal(apply.Created), "one foreign object stops no other")

			var stored corev1.ConfigMap
			Expect(live.Get(ctx, client.ObjectKeyFromObject(there), &stored)).To(Succeed())
			if want != apply.Foreign {
				Expect(stored.Data["key"]).To(Equal("ours"))
				return
			}
			Expect(stored.ResourceVersion).To(Equal(there.ResourceVersion), "not touched at all")
			var other *apply.ForeignError
			Expect(errors.As(changes[0].Err, &other)).To(BeTrue())
			Expect(other.Owner).To(ContainSubstring("acme"))
			Expect(other.Other).To(ContainSubstring(named))
			Expect(changes.Failed()).To(HaveLen(1))
		},
		Entry("made by hand is not", func(*corev1.ConfigMap) {}, apply.Foreign, "no release (written by controllers.test)"),
		Entry("with the labels of the release, which is how a person hands it over, is", func(c *corev1.ConfigMap) {
			c.Labels = object.ReleaseKey{Name: "acme", Namespace: c.Namespace, Kind: "gitlabcore"}.Labels()
		}, apply.Configured, ""),
		Entry("of another release is not", func(c *corev1.ConfigMap) {
			c.Labels = object.ReleaseKey{Name: "other", Namespace: c.Namespace, Kind: "gitlabcore"}.Labels()
		}, apply.Foreign, "other"),
		Entry("of a release of the same name and another kind is not", func(c *corev1.ConfigMap) {
			c.Labels = object.ReleaseKey{Name: "acme", Namespace: c.Namespace, Kind: "siphon"}.Labels()
		}, apply.Foreign, "siphon"),
		Entry("labelled as ours before the kind label existed is adopted", func(c *corev1.ConfigMap) {
			c.Labels = map[string]string{object.LabelReleaseName: "acme", object.LabelReleaseNamespace: c.Namespace}
		}, apply.Configured, ""),
		Entry("with another controller is not, whatever its labels say", func(c *corev1.ConfigMap) {
			c.Labels = object.ReleaseKey{Name: "acme", Namespace: c.Namespace, Kind: "gitlabcore"}.Labels()
			c.OwnerReferences = []metav1.OwnerReference{controllerReference("Deployment", "web", "4711")}
		}, apply.Foreign, "Deployment web"),
		Entry("of an earlier owner of this name waits for the garbage collector", func(c *corev1.ConfigMap) {
			owner := controllerReference("ConfigMap", "gitlabcore-acme", "4711")
			owner.APIVersion = "v1"
			c.OwnerReferences = []metav1.OwnerReference{owner}
		}, apply.Foreign, "earlier"),
		Entry("with an owner that is no controller is not", func(c *corev1.ConfigMap) {
			owner := controllerReference("Deployment", "web", "4711")
			owner.Controller = nil
			c.OwnerReferences = []metav1.OwnerReference{owner}
		}, apply.Foreign, "no release"),
		Entry("of another Helm release is not", func(c *corev1.ConfigMap) { helm(c, "other", c.Namespace) }, apply.Foreign, "Helm release"),
		Entry("of a Helm release of this name in another namespace is not", func(c *corev1.ConfigMap) { helm(c, "acme", "other") }, apply.Foreign, "other/acme"),
		Entry("of the Helm release of this name and namespace is not either", func(c *corev1.ConfigMap) { helm(c, "acme", c.Namespace) }, apply.Foreign, "Helm release"),
		Entry("of a Helm release that a person handed over is", func(c *corev1.ConfigMap) {
			helm(c, "acme", c.Namespace)
			maps.Copy(c.Labels, object.ReleaseKey{Name: "acme", Namespace: c.Namespace, Kind: "gitlabcore"}.Labels())
		}, apply.Configured, ""),
		Entry("of a Flux Kustomization is not", func(c *corev1.ConfigMap) {
			c.Labels = map[string]string{"kustomize.toolkit.fluxcd.io/name": "infra", "kustomize.toolkit.fluxcd.io/namespace": "flux-system"}
		}, apply.Foreign, "flux-system/infra"),
		Entry("of an Argo CD application is not", func(c *corev1.ConfigMap) {
			c.Annotations = map[string]string{"argocd.argoproj.io/tracking-id": "infra:/ConfigMap:ns/shared"}
		}, apply.Foreign, "infra"),
	)

	It("an object of the release whose labels and owner somebody removed is restored", func() {
		r.mustApply(ctx, configMap("a", "1"))
		var stored corev1.ConfigMap
		Expect(live.Get(ctx, client.ObjectKey{Namespace: r.namespace(), Name: "a"}, &stored)).To(Succeed())
		stored.Labels, stored.OwnerReferences = nil, nil
		Expect(live.Update(ctx, &stored)).To(Succeed())
		Expect(r.mustApply(ctx, configMap("a", "1"))[0].Live.GetLabels()).To(Equal(r.owner.Release.Labels()))
	})
})

func controllerReference(kind, name string, uid types.UID) metav1.OwnerReference {
	yes := true
	return metav1.OwnerReference{APIVersion: "apps/v1", Kind: kind, Name: name, UID: uid, Controller: &yes}
}

// helm marks an object as Helm does on install.
func helm(c *corev1.ConfigMap, release, namespace string) {
	c.Labels = map[string]string{"app.kubernetes.io/managed-by": "Helm"}
	c.Annotations = map[string]string{"meta.helm.sh/release-name": release, "meta.helm.sh/release-namespace": namespace}
}
