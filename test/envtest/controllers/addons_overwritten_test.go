package controllers_test

import (
	"context"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/portcullis-operator/portcullis/internal/object"
)

var _ = DescribeTable("A ConfigMap that kubectl replace has overwritten is restored by deleting it, as advised",
	func(ctx context.Context, kind, name string) {
		addons := whole(ctx)
		rendered := &corev1.ConfigMapList{}
		ofRelease := client.MatchingLabels{object.LabelReleaseKind: kind}
		Expect(releases.Live.List(ctx, rendered, client.InNamespace(addons.namespace), ofRelease)).To(Succeed())
		Expect(rendered.Items).NotTo(BeEmpty())
		original := rendered.Items[0]

		replaced := &corev1.ConfigMap{
			Namespace: addons.namespace, Name: original.Name,
			Data: map[string]string{"other": "by hand"},
		}
		Expect(releases.Live.Update(ctx, replaced, client.FieldOwner("kubectl-replace"))).To(Succeed())
		reconciler := map[string]reconcile.Reconciler{"siphon": addons.siphons, "orbit": addons.orbits}[kind]

		_, err := addons.reconcile(ctx, reconciler, name)
		Expect(err).To(MatchError(ContainSubstring("delete it, and the operator creates it again")))

		Expect(releases.Live.Delete(ctx, replaced)).To(Succeed())
		Expect(addons.reconcile(ctx, reconciler, name)).Error().NotTo(HaveOccurred())
		Expect(addons.get(ctx, &corev1.ConfigMap{}, original.Name)).To(HaveField("Data", original.Data))
	},
	Entry("of a Siphon", "siphon", siphonName),
	Entry("of an Orbit", "orbit", orbitName),
)
