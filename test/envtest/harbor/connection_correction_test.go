package harbor_test

import (
	"context"
	"net/http"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/config/crd"
	"github.com/portcullis-operator/portcullis/internal/harbor/connection"
	"github.com/portcullis-operator/portcullis/internal/kube/definition"
	"github.com/portcullis-operator/portcullis/internal/testing/fakeharbor"
)

// The ids that resources record are valid in one Harbor only. So spec.baseURL may be corrected only while a connection
// is known never to have logged in. Each spec starts with a correct connection named harbor.
var _ = Describe("Correcting a connection", func() {
	var (
		env              *stage
		harborConnection *v1alpha1.HarborConnection
		wrongAddress     string
	)
	proxyAnswers404 := fakeharbor.Fault{Status: http.StatusNotFound, Proxy: true}
	beRefused := MatchError(ContainSubstring("cannot be changed"))

	BeforeEach(func(ctx context.Context) {
		env = open(ctx)
		harborConnection = &v1alpha1.HarborConnection{ObjectMeta: env.at("harbor")}

		notHarbor := fakeharbor.Start(GinkgoTB())
		notHarbor.Fail(proxyAnswers404)
		wrongAddress = notHarbor.URL
	})

	It("takes one edit for the address of a connection that never logged in", func(ctx context.Context) {
		mistyped := env.addNewConnection(ctx, "mistyped", wrongAddress)
		env.reconcileConnection(ctx, mistyped)
		env.reconcileConnection(ctx, mistyped) // A repeated failure must not lock the address either.
		project := env.alphaProjectWith(`"harborConnectionRef":{"name":"mistyped"}`)
		env.createExpectingReason(ctx, project, v1alpha1.ReasonHarborUnavailable)

		By("correcting the address")
		Expect(setAddress(ctx, mistyped, env.harbor.URL)).To(Succeed())
		env.reconcileConnection(ctx, mistyped)
		env.reconcileToReady(ctx, project)
		Expect(env.harbor.Objects("projects")).To(HaveLen(1))

		By("keeping the address from then on")
		Expect(setAddress(ctx, mistyped, wrongAddress)).To(beRefused)
	})

	It("takes one edit for the address of a shared connection", func(ctx context.Context) {
		shared := &v1alpha1.ClusterHarborConnection{Name: env.namespace}
		shared.Spec.BaseURL = wrongAddress
		shared.Spec.Credentials = &v1alpha1.Credentials{
			Username:          fakeharbor.Admin,
			PasswordSecretRef: v1alpha1.SecretReference{Name: "harbor", Namespace: env.namespace},
		}
		create(ctx, shared)
		env.reconcileConnection(ctx, shared)

		Expect(setAddress(ctx, shared, env.harbor.URL)).To(Succeed())
		env.reconcileConnection(ctx, shared)

		Expect(shared.Status.Authenticated).To(BeTrue(), "status.authenticated")
		Expect(setAddress(ctx, shared, wrongAddress)).To(beRefused)
	})

	It("keeps the address of a connection that has logged in, also without its status", func(ctx context.Context) {
		By("logging in once before an outage")
		env.reconcileConnection(ctx, harborConnection)
		env.harbor.Fail(proxyAnswers404)
		env.reconcileConnection(ctx, harborConnection)
		Expect(setAddress(ctx, harborConnection, wrongAddress)).To(beRefused)

		By("losing the status")
		eraseStatus(ctx, harborConnection)
		Expect(setAddress(ctx, harborConnection, wrongAddress)).To(beRefused)

		By("checking the connection again during the outage")
		env.reconcileConnection(ctx, harborConnection)
		Expect(setAddress(ctx, harborConnection, wrongAddress)).To(beRefused)
	})

	It("keeps the address of a connection that is restored from Git during an outage", func(ctx context.Context) {
		env.createReady(ctx, env.alphaProject())
		requestDeletion(ctx, harborConnection)
		env.harbor.Fail(proxyAnswers404)

		restored := env.addNewConnection(ctx, "harbor", env.harbor.URL)
		env.reconcileConnection(ctx, restored)

		Expect(setAddress(ctx, restored, wrongAddress)).To(beRefused)
	})

	It("lets a resource with nothing in Harbor follow another connection", func(ctx context.Context) {
		mistyped := env.addNewConnection(ctx, "mistyped", wrongAddress)
		env.reconcileConnection(ctx, mistyped)
		project := env.alphaProjectWith(`"harborConnectionRef":{"name":"mistyped"}`)
		env.createAndReconcile(ctx, project)

		By("deleting the mistyped connection, which advises to name another")
		requestDeletion(ctx, mistyped)
		env.reconcileConnection(ctx, mistyped)
		Expect(mistyped.Status.Conditions).To(
			ContainElement(HaveField("Message", ContainSubstring("name another connection"))))

		env.patchToReady(ctx, project, `"harborConnectionRef":{"name":"harbor"}`)
	})

	It("keeps a resource with its connection if it lost its status during an outage", func(ctx context.Context) {
		project := env.alphaProject()
		env.createReady(ctx, project)
		env.harbor.Fail(proxyAnswers404)
		eraseStatus(ctx, project)
		env.reconcile(ctx, project)

		env.addConnection(ctx, "other", fakeharbor.Start(GinkgoTB()).URL)
		patchSpec(ctx, project, `"harborConnectionRef":{"name":"other"}`)

		env.reconcileExpecting(ctx, project, v1alpha1.ReasonHarborConnectionChanged)
	})

	It("names the username as a cause of a 401", func(ctx context.Context) {
		patchSpec(ctx, harborConnection, `"credentials":{"username":"admni"}`)
		registry := env.upstreamRegistry()
		env.createAndReconcile(ctx, registry)
		expectAdvice(registry, v1alpha1.ReasonUnauthorized, "check the username")

		patchSpec(ctx, harborConnection, `"credentials":{"username":"admin"}`)
		env.reconcileToReady(ctx, registry)
	})
})

// reconcileConnection reconciles a connection once, and reads it again.
func (s *stage) reconcileConnection(ctx context.Context, resource client.Object) {
	GinkgoHelper()

	key := client.ObjectKeyFromObject(resource)
	reconciler := &connection.Reconciler{Client: operator, Resolver: s.settings.Connections, Now: time.Now}
	Expect(reconciler.Reconcile(ctx, ctrl.Request{NamespacedName: key})).Error().NotTo(HaveOccurred())
	Expect(w.Live.Get(ctx, key, resource)).To(Succeed())
}

// setAddress returns the API server's answer to an edit of baseURL. It expects the webhook's CRD check to agree.
func setAddress(ctx context.Context, resource client.Object, address string) error {
	GinkgoHelper()

	kind, err := w.Live.GroupVersionKindFor(resource)
	Expect(err).NotTo(HaveOccurred())
	stored := &unstructured.Unstructured{}
	stored.SetGroupVersionKind(kind)
	Expect(w.Live.Get(ctx, client.ObjectKeyFromObject(resource), stored)).To(Succeed())

	edited := stored.DeepCopy()
	Expect(unstructured.SetNestedField(edited.Object, address, "spec", "baseURL")).To(Succeed())

	crds, err := definition.Load(crd.Harbor)
	Expect(err).NotTo(HaveOccurred())
	findings := crds.Check(ctx, edited, stored)

	if err := w.Live.Update(ctx, edited); err != nil {
		Expect(findings).To(ConsistOf(HaveField("Field", "spec.baseURL")))
		return err
	}
	Expect(findings).To(BeEmpty())
	return nil
}

// eraseStatus removes the whole status, as a restore from Git does.
func eraseStatus(ctx context.Context, resource client.Object) {
	GinkgoHelper()

	erase := client.RawPatch(types.MergePatchType, []byte(`{"status":null}`))
	Expect(w.Live.Status().Patch(ctx, resource, erase)).To(Succeed())
}
