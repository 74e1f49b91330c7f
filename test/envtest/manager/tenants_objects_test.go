//go:build bridge

package manager_test

import (
	"context"
	"fmt"
	"strings"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/testing/build"
)

// manyObjects are values that add this many small ConfigMaps to a release.
func manyObjects(name string, count int) string {
	var b strings.Builder
	for i := range count {
		fmt.Fprintf(&b, `,{"apiVersion":"v1","kind":"ConfigMap","metadata":{"name":"%s-%d"}}`, name, i)
	}
	return strings.TrimSuffix(build.MinimalValues, "}") + `,"extraResources":[` + b.String()[1:] + "]}"
}

// applyManyObjects attacks the limit of requests: this many releases of this many small objects.
func (t tenant) applyManyObjects(ctx context.Context, releases, objects int) {
	GinkgoHelper()
	for i := range releases {
		name := fmt.Sprint("many", i)
		Expect(t.create(ctx, t.instance(name, manyObjects(name, objects)))).To(Succeed())
	}
}

// applied counts the ConfigMaps of a tenant's namespace.
func (t tenant) applied(ctx context.Context) int {
	GinkgoHelper()
	there := &metav1.PartialObjectMetadataList{}
	there.SetGroupVersionKind(schema.GroupVersionKind{Version: "v1", Kind: "ConfigMapList"})
	Expect(w.Live.List(ctx, there, client.InNamespace(t.namespace))).To(Succeed())
	return len(there.Items)
}

var _ = Describe("Releases of thousands of objects in one namespace", Label("slow"), func() {
	It("do not hold up the reconcile of another one", func(ctx SpecContext) {
		const releases, objects = 4, 2000
		hostile, neighbour := newTenant(ctx, "gitlabcores"), newTenant(ctx, "gitlabcores")
		hostile.applyManyObjects(ctx, releases, objects)
		Eventually(hostile.applied, patience, poll).WithArguments(ctx).Should(BeNumerically(">", 100), "the attack is under way")
		Expect(neighbour.create(ctx, neighbour.instance("gitlab", build.MinimalValues))).To(Succeed())
		neighbour.becomes(ctx, "gitlab", v2alpha1.ConditionReady, metav1.ConditionTrue, v2alpha1.ReasonReconcileSucceeded)
		Expect(hostile.applied(ctx)).To(BeNumerically("<", releases*objects/2), "the neighbour came before most of what was there first")
		Expect(hostile.DeleteAllOf(ctx, &v2alpha1.GitLabCore{}, client.InNamespace(hostile.namespace))).To(Succeed())
	})
})
