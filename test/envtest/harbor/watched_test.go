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

// watching installs the chart's Harbor roles and policy for one watched namespace, and returns a client of that installation's manager. The
// installation gets names and a namespace of its own, so that it grants nothing to the operator of the other specs.
func watching(ctx context.Context, namespace string) client.Client {
	GinkgoHelper()
	own := w.Namespace(ctx, GinkgoTB())
	apart := strings.NewReplacer(install.Namespace, own, "portcullis-harbor", own)
	values := map[string]any{"harbor": map[string]any{"enabled": true}, "watchNamespaces": []any{namespace}}
	for _, o := range install.Objects(GinkgoTB(), "../../..", values) {
		if strings.HasPrefix(o.GetName(), "portcullis-harbor") {
			text, err := o.MarshalJSON()
			Expect(err).NotTo(HaveOccurred())
			Expect(o.UnmarshalJSON([]byte(apart.Replace(string(text))))).To(Succeed())
			Expect(w.Live.Create(ctx, o)).To(Succeed())
		}
	}
	config := rest.CopyConfig(w.Config)
	config.Impersonate.UserName = "system:serviceaccount:" + own + ":portcullis-manager"
	return w.Connect(GinkgoTB(), config)
}

var _ = Describe("With watchNamespaces, the manager", func() {
	var s *stage
	var manager client.Client
	readSecret := func(ctx context.Context, of *stage) error {
		return manager.Get(ctx, client.ObjectKey{Namespace: of.namespace, Name: "harbor"}, &corev1.Secret{})
	}
	BeforeEach(func(ctx context.Context) {
		s = open(ctx)
		manager = watching(ctx, s.namespace)
		Eventually(readSecret, time.Minute).WithArguments(ctx, s).Should(Succeed())
	})

	It("cleans up after a deleted namespace has lost its RoleBinding", func(ctx context.Context) {
		s.settings.Client, s.settings.Cached = manager, scoped{manager, []string{s.namespace}}
		s.settings.Connections = &connection.Resolver{Cached: manager, Secrets: manager, Timeout: time.Minute}
		s.restart()
		it := s.samples()["Robot"]
		s.establish(ctx, it.all()...)
		s.terminate(ctx)
		Expect(w.Live.DeleteAllOf(ctx, &rbacv1.RoleBinding{}, client.InNamespace(s.namespace))).To(Succeed())
		Eventually(readSecret, time.Minute).WithArguments(ctx, s).Should(Satisfy(apierrors.IsForbidden))
		deletesItsObject(ctx, s, it)

		By("reporting what stays after a restart, and letting the namespace go at once")
		s.settings.Connections = &connection.Resolver{Cached: manager, Secrets: manager, Timeout: time.Minute}
		s.restart()
		s.discard(ctx, it.needs[0].object)
		Expect(s.drainEvents()).To(ContainSubstring(v1alpha1.EventLeftInHarbor))
	})

	It("reads no Secret of another namespace, and only removes finalizers there", func(ctx context.Context) {
		other := s.otherTeam(ctx)
		project := other.project().object
		other.establish(ctx, project)
		Expect(readSecret(ctx, other)).To(Satisfy(apierrors.IsForbidden))
		merge := func(text string) client.Patch { return client.RawPatch(types.MergePatchType, []byte(text)) }
		refused := MatchError(ContainSubstring("may only remove finalizers"))
		for _, change := range []string{
			`{"spec":{"public":true}}`, `{"metadata":{"annotations":{"a":"b"}}}`, `{"metadata":{"labels":{"a":"b"}}}`,
			`{"metadata":{"finalizers":["` + v1alpha1.Finalizer + `","example.com/more"]}}`,
			`{"metadata":{"ownerReferences":[{"apiVersion":"v1","kind":"ConfigMap","name":"gone","uid":"1"}]}}`,
		} {
			// A policy takes effect a moment after it is created.
			Eventually(func() error { return manager.Patch(ctx, other.project().object, merge(change), client.DryRunAll) }, time.Minute, 100*time.Millisecond).
				Should(Or(refused, MatchError(ContainSubstring("cannot set an ownerRef"))), change)
		}
		Expect(manager.Status().Patch(ctx, project, merge(`{"status":{"harborProjectID":99}}`))).To(refused)
		Expect(manager.Patch(ctx, project, merge(`{"metadata":{"finalizers":null}}`))).To(Succeed())
	})
})
