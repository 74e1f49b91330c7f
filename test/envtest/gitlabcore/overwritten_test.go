package gitlabcore_test

import (
	"context"
	"regexp"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

var _ = Describe("An object that kubectl replace has overwritten", func() {
	const (
		adviceToDelete = "delete it, and the operator creates it again"
		ownObjects     = `
extraResources:
  - {apiVersion: v1, kind: ConfigMap, metadata: {name: motto}, data: {text: rendered}}
  - {apiVersion: v1, kind: Secret, metadata: {name: token}, stringData: {rendered: value}}`
	)

	It("is restored by deleting it, if it is a ConfigMap", func(ctx context.Context) {
		gitlab := runningInstance(ctx, "10.3.0")
		gitlab.reconcileWithOnlyValues(ctx, ownObjects)
		replaced := &corev1.ConfigMap{
			ObjectMeta: objectMeta(gitlab.namespace, "motto"),
			Data:       map[string]string{"other": "by hand"},
		}
		replaceAsKubectl(ctx, replaced)

		_, message := gitlab.fails(ctx)
		Expect(message).To(ContainSubstring(adviceToDelete))
		Expect(gitlab.configMapData(ctx, "motto")).To(Equal(replaced.Data))

		mustDelete(ctx, replaced)
		expectReady(gitlab.reconcile(ctx))
		Expect(gitlab.configMapData(ctx, "motto")).To(Equal(map[string]string{"text": "rendered"}))
	})

	It("is restored by labels and keeps its keys, if it is a Secret", Label("guard"), func(ctx context.Context) {
		gitlab := runningInstance(ctx, "10.3.0")
		gitlab.reconcileWithOnlyValues(ctx, ownObjects)
		secret := &corev1.Secret{
			ObjectMeta: objectMeta(gitlab.namespace, "token"),
			StringData: map[string]string{"key": "the only copy"},
		}
		replaceAsKubectl(ctx, secret)

		_, message := gitlab.fails(ctx)
		Expect(message).NotTo(ContainSubstring(adviceToDelete))

		for _, label := range regexp.MustCompile(`(\S+)=([\w-]+)`).FindAllStringSubmatch(message, -1) {
			metav1.SetMetaDataLabel(&secret.ObjectMeta, label[1], label[2])
		}
		mustUpdate(ctx, secret)
		expectReady(gitlab.reconcile(ctx))
		gitlab.mustGet(ctx, secret, "token")
		Expect(secret.Data).To(Equal(map[string][]byte{"key": []byte("the only copy"), "rendered": []byte("value")}))
	})

	It("is not suspected if another tool claims the object", func(ctx context.Context) {
		gitlab := runningInstance(ctx, "10.3.0")
		gitlab.reconcileWithOnlyValues(ctx, ownObjects)
		replaced := &corev1.ConfigMap{ObjectMeta: objectMeta(gitlab.namespace, "motto")}
		replaced.Annotations = map[string]string{"meta.helm.sh/release-name": "other"}
		replaceAsKubectl(ctx, replaced)

		_, message := gitlab.fails(ctx)

		Expect(message).To(And(ContainSubstring("Rename one of the two"), Not(ContainSubstring("delete"))))
	})

	It("is not suspected if the object is there before the first installation", func(ctx context.Context) {
		gitlab := newInstance(ctx, "10.3.0")
		gitlab.createServerSecrets(ctx)
		mustCreate(ctx, &corev1.ConfigMap{ObjectMeta: objectMeta(gitlab.namespace, webserviceConfig)})

		gitlab.fails(ctx)
		_, message := gitlab.fails(ctx)

		Expect(message).To(And(ContainSubstring("Rename one of the two"), Not(ContainSubstring("delete"))))
	})
})

// replaceAsKubectl overwrites an object with a manifest that has none of its labels and owners.
func replaceAsKubectl(ctx context.Context, obj client.Object) {
	GinkgoHelper()
	Expect(w.Live.Update(ctx, obj, client.FieldOwner("kubectl-replace"))).To(Succeed())
}
