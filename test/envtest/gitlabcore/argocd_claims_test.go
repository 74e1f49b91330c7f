package gitlabcore_test

import (
	"context"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// Argo CD takes an object with the label app.kubernetes.io/instance for its own, and prunes it if it is not in Git.
var _ = Describe("A claim that a StatefulSet creates with an instance label", func() {
	It("is protected from Argo CD's pruning without a change of the StatefulSet", func(ctx context.Context) {
		gitlab := newInstance(ctx, "10.4.0")
		gitlab.setValues(ctx, `
extraResources:
  - apiVersion: apps/v1
    kind: StatefulSet
    metadata: {name: store}
    spec:
      selector: {matchLabels: {app.kubernetes.io/instance: app}}
      template:
        metadata: {labels: {app.kubernetes.io/instance: app}}
        spec: {containers: [{name: a, image: a}]}
      volumeClaimTemplates:
        - metadata: {name: data}
          spec:
            accessModes: [ReadWriteOnce]
            resources: {requests: {storage: 1Gi}}
`)
		gitlab.reconcile(ctx)

		By("creating a claim of the StatefulSet, and one that only has a similar name")
		set := &appsv1.StatefulSet{}
		claim := &corev1.PersistentVolumeClaim{}
		gitlab.mustGet(ctx, set, "store")
		for _, name := range []string{"data-store-0", "data-store-other-0"} {
			meta := metav1.ObjectMeta{Namespace: gitlab.namespace, Name: name, Labels: set.Spec.Selector.MatchLabels}
			mustCreate(ctx, &corev1.PersistentVolumeClaim{
				ObjectMeta: meta,
				Spec:       set.Spec.VolumeClaimTemplates[0].Spec,
			})
		}

		By("annotating the StatefulSet's claim")
		gitlab.reconcile(ctx)
		gitlab.mustGet(ctx, claim, "data-store-0")
		Expect(claim.Annotations).To(HaveKeyWithValue("argocd.argoproj.io/sync-options", "Prune=false,Delete=false"))

		By("leaving the other claim and the StatefulSet alone")
		gitlab.mustGet(ctx, claim, "data-store-other-0")
		Expect(claim.Annotations).To(BeEmpty())
		gitlab.mustGet(ctx, set, "store")
		Expect(set.Generation).To(BeEquivalentTo(1))
	})
})
