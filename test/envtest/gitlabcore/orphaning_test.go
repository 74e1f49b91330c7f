package gitlabcore_test

import (
	"context"
	"sync"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/test/envtest/world"
)

// With --cascade=orphan, the garbage collector removes the owner references so that the objects stay. It races with the
// operator's finalizer, which cleans up after an ordinary deletion.
var _ = Describe("A GitLabCore that is deleted with --cascade=orphan", func() {
	type installation struct{ hasInventory bool }

	DescribeTable("keeps its objects if the garbage collector is faster", func(ctx context.Context, tt installation) {
		gitlab := create(ctx, routed) // It also has a GatewayClass, which is cluster-scoped.
		core := gitlab.reconcile(ctx)
		if !tt.hasInventory {
			gitlab.deleteConfigMap(ctx, "instance-gitlabcore-inventory")
			gitlab.deleteConfigMap(ctx, versionRecord)
		}
		before := inventory(ctx, gitlab.namespace, core.Status.RenderedKinds)

		By("removing the owner references before the operator sees the deletion")
		gitlab.deleteAndOrphan(ctx)
		gitlab.reconcileAndExpectFinalizerRemoved(ctx)
		Expect(inventory(ctx, gitlab.namespace, core.Status.RenderedKinds)).To(Equal(before))
		Expect(gitlab.gatewayClass(ctx)).NotTo(BeNil())
		gitlab.expectPresent(ctx, &corev1.ConfigMap{}, versionRecord)
	},
		Entry("installed by this operator", installation{hasInventory: true}),
		Entry("installed by an earlier operator", installation{hasInventory: false}),
	)

	It("keeps its objects if a running reconcile puts the owner references back", func(ctx context.Context) {
		gitlab := newInstance(ctx, "10.4.0")
		gitlab.reconcile(ctx)

		By("deleting the resource just before the first apply of a reconcile")
		var once sync.Once
		gitlab.through(func(_ context.Context, call world.Call, send func() error) error {
			if call.Verb == "apply" {
				once.Do(func() { gitlab.deleteAndOrphan(ctx) })
			}
			return send()
		})
		gitlab.reconcile(ctx)
		Expect(gitlab.webservice(ctx).OwnerReferences).To(HaveLen(1))

		By("removing the references again in the next reconcile")
		gitlab.reconcileAndExpectFinalizerRemoved(ctx)
		Expect(gitlab.webservice(ctx).OwnerReferences).To(BeEmpty())
	})
})

// deleteAndOrphan deletes the GitLabCore and removes all owner references, as the garbage collector does.
func (i *instance) deleteAndOrphan(ctx context.Context) {
	GinkgoHelper()
	core := i.read(ctx)
	mustDelete(ctx, core)
	for _, kind := range core.Status.RenderedKinds {
		list := &unstructured.UnstructuredList{}
		list.SetGroupVersionKind(listKind(kind))
		i.mustList(ctx, list)
		for _, obj := range list.Items {
			mustPatch(ctx, &obj, "metadata: {ownerReferences: null}")
		}
	}
}
