package harbor_test

import (
	"context"
	"strings"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/harbor/connection"
	"github.com/portcullis-operator/portcullis/test/install"
)

// The chart grants Secrets through a RoleBinding in each watched namespace, which is deleted with the namespace. To
// let such a namespace go, the manager may patch Harbor resources everywhere, and an admission policy limits that to
// removing finalizers outside the watched namespaces.
var _ = Describe("With watchNamespaces, the manager", func() {
	var env *stage
	var manager client.Client

	readSecret := func(ctx context.Context, owner *stage) error {
		return manager.Get(ctx, client.ObjectKey{Namespace: owner.namespace, Name: "harbor"}, &corev1.Secret{})
	}

	BeforeEach(func(ctx context.Context) {
		env = open(ctx)
		manager = installWatching(ctx, env.namespace)
		Eventually(readSecret, time.Minute).WithArguments(ctx, env).Should(Succeed())
	})

	It("cleans up after a deleted namespace has lost its RoleBinding", func(ctx context.Context) {
		By("creating a Robot with the manager's rights")
		env.settings.Client = manager
		env.settings.Cached = scoped{Reader: manager, namespaces: []string{env.namespace}}
		env.settings.Connections = &connection.Resolver{Cached: manager, Secrets: manager, Timeout: time.Minute}
		env.restart()
		fixture := env.samples()["Robot"]
		env.createReady(ctx, fixture.withParents()...)

		By("deleting the namespace's Secrets and RoleBindings")
		env.deleteNamespace(ctx)
		Expect(w.Live.DeleteAllOf(ctx, &rbacv1.RoleBinding{}, client.InNamespace(env.namespace))).To(Succeed())
		Eventually(readSecret, time.Minute).WithArguments(ctx, env).Should(Satisfy(apierrors.IsForbidden))

		By("deleting the robot in Harbor with the remembered password")
		deleteAndExpectCleanup(ctx, env, fixture)

		By("reporting what stays after a restart, and letting the namespace go at once")
		env.settings.Connections = &connection.Resolver{Cached: manager, Secrets: manager, Timeout: time.Minute}
		env.restart()
		project := fixture.needs[0].object
		env.deleteAndExpectGone(ctx, project)
		Expect(env.drainEvents()).To(ContainSubstring(v1alpha1.EventLeftInHarbor))
	})

	It("reads no Secret of another namespace, and only removes finalizers there", func(ctx context.Context) {
		other := env.otherTeam(ctx)
		project := other.alphaProject()
		other.createReady(ctx, project)

		By("being refused the Secret")
		Expect(readSecret(ctx, other)).To(Satisfy(apierrors.IsForbidden))

		By("being refused every other edit")
		merge := func(text string) client.Patch { return client.RawPatch(types.MergePatchType, []byte(text)) }
		refused := MatchError(ContainSubstring("may only remove finalizers"))
		for _, change := range []string{
			`{"spec":{"public":true}}`,
			`{"metadata":{"annotations":{"a":"b"}}}`,
			`{"metadata":{"labels":{"a":"b"}}}`,
			`{"metadata":{"finalizers":["` + v1alpha1.Finalizer + `","example.com/more"]}}`,
			`{"metadata":{"ownerReferences":[{"apiVersion":"v1","kind":"ConfigMap","name":"gone","uid":"1"}]}}`,
		} {
			tryPatch := func() error {
				return manager.Patch(ctx, other.alphaProject(), merge(change), client.DryRunAll)
			}
			// A policy takes effect a moment after it is created.
			Eventually(tryPatch, time.Minute, 100*time.Millisecond).
				Should(Or(refused, MatchError(ContainSubstring("cannot set an ownerRef"))), change)
		}
		Expect(manager.Status().Patch(ctx, project, merge(`{"status":{"harborProjectID":99}}`))).To(refused)

		By("being allowed to remove the finalizer")
		Expect(manager.Patch(ctx, project, merge(`{"metadata":{"finalizers":null}}`))).To(Succeed())
	})
})

// installWatching installs the chart's Harbor roles and policy for one watched namespace, and returns its manager's
// client. The installation has names of its own, so that it grants nothing to the operator of the other specs.
func installWatching(ctx context.Context, namespace string) client.Client {
	GinkgoHelper()

	own := w.Namespace(ctx, GinkgoTB())
	rename := strings.NewReplacer(install.Namespace, own, "portcullis-harbor", own)
	values := map[string]any{"harbor": map[string]any{"enabled": true}, "watchNamespaces": []any{namespace}}
	for _, object := range install.Objects(GinkgoTB(), "../../..", values) {
		if strings.HasPrefix(object.GetName(), "portcullis-harbor") {
			text, err := object.MarshalJSON()
			Expect(err).NotTo(HaveOccurred())
			Expect(object.UnmarshalJSON([]byte(rename.Replace(string(text))))).To(Succeed())
			create(ctx, object)
		}
	}

	config := rest.CopyConfig(w.Config)
	config.Impersonate.UserName = "system:serviceaccount:" + own + ":portcullis-manager"
	return w.Connect(GinkgoTB(), config)
}
