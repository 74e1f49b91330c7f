package harbor_test

import (
	"context"
	"net/http"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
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

var _ = Describe("Correcting a mistake", func() {
	var (
		s            *stage
		harbor       *v1alpha1.HarborConnection
		wrongAddress string
	)
	outage := fakeharbor.Fault{Status: http.StatusNotFound, Proxy: true}
	beRefused := MatchError(ContainSubstring("cannot be changed"))

	BeforeEach(func(ctx context.Context) {
		s = open(ctx)
		harbor = &v1alpha1.HarborConnection{ObjectMeta: s.at("harbor")}

		notHarbor := fakeharbor.Start(GinkgoTB())
		notHarbor.Fail(outage)
		wrongAddress = notHarbor.URL
	})

	It("takes one edit for the address of a connection that never logged in", func(ctx context.Context) {
		mistyped := s.connectAgain(ctx, "mistyped", wrongAddress)
		s.checkConnection(ctx, mistyped)
		s.checkConnection(ctx, mistyped)
		project := withSpec(s.project().object, `"harborConnectionRef":{"name":"mistyped"}`)
		Expect(s.attempt(ctx, project)).To(Equal(v1alpha1.ReasonHarborUnavailable))

		Expect(setAddress(ctx, mistyped, s.harbor.URL)).To(Succeed())
		s.ready(ctx, "Project", project)
		Expect(s.harbor.Objects("projects")).To(HaveLen(1))

		By("keeping the address from then on, although the connection has not been checked again")
		Expect(setAddress(ctx, mistyped, wrongAddress)).To(beRefused)
	})

	It("takes one edit for the address of a shared connection", func(ctx context.Context) {
		shared := &v1alpha1.ClusterHarborConnection{ObjectMeta: metav1.ObjectMeta{Name: s.namespace}}
		shared.Spec.BaseURL = wrongAddress
		shared.Spec.Credentials = &v1alpha1.Credentials{
			Username:          fakeharbor.Admin,
			PasswordSecretRef: v1alpha1.SecretReference{Name: "harbor", Namespace: s.namespace},
		}
		Expect(w.Live.Create(ctx, shared)).To(Succeed())
		s.checkConnection(ctx, shared)

		Expect(setAddress(ctx, shared, s.harbor.URL)).To(Succeed())
		s.checkConnection(ctx, shared)

		Expect(shared.Status.Authenticated).To(BeTrue())
		Expect(setAddress(ctx, shared, wrongAddress)).To(beRefused)
	})

	It("keeps the address of a connection that has logged in, also without its status", func(ctx context.Context) {
		s.checkConnection(ctx, harbor)
		s.harbor.Fail(outage)
		s.checkConnection(ctx, harbor)
		Expect(setAddress(ctx, harbor, wrongAddress)).To(beRefused)

		eraseStatus(ctx, harbor)
		Expect(setAddress(ctx, harbor, wrongAddress)).To(beRefused)

		s.checkConnection(ctx, harbor)
		Expect(setAddress(ctx, harbor, wrongAddress)).To(beRefused)
	})

	It("keeps the address of a connection that is restored from Git during an outage", func(ctx context.Context) {
		s.establish(ctx, s.project().object)
		Expect(w.Live.Delete(ctx, harbor)).To(Succeed())
		s.harbor.Fail(outage)

		restored := s.connectAgain(ctx, "harbor", s.harbor.URL)
		s.checkConnection(ctx, restored)

		Expect(setAddress(ctx, restored, wrongAddress)).To(beRefused)
	})

	It("lets a resource with nothing in Harbor follow another connection", func(ctx context.Context) {
		mistyped := s.connectAgain(ctx, "mistyped", wrongAddress)
		s.checkConnection(ctx, mistyped)
		project := withSpec(s.project().object, `"harborConnectionRef":{"name":"mistyped"}`)
		s.attempt(ctx, project)

		Expect(w.Live.Delete(ctx, mistyped)).To(Succeed())
		s.checkConnection(ctx, mistyped)
		Expect(mistyped.Status.Conditions).To(
			ContainElement(HaveField("Message", ContainSubstring("name another connection"))))

		s.followAdvice(ctx, project, `"harborConnectionRef":{"name":"harbor"}`)
	})

	It("keeps a resource with its connection if it lost its status during an outage", func(ctx context.Context) {
		project := s.project().object
		s.establish(ctx, project)
		s.harbor.Fail(outage)
		eraseStatus(ctx, project)
		s.step(ctx, project)

		s.connectAgain(ctx, "other", fakeharbor.Start(GinkgoTB()).URL)
		patch(ctx, project, `{"spec":{"harborConnectionRef":{"name":"other"}}}`)

		Expect(s.step(ctx, project)).To(Equal(v1alpha1.ReasonHarborConnectionChanged))
	})

	It("names the username as a cause of a 401", func(ctx context.Context) {
		patch(ctx, harbor, `{"spec":{"credentials":{"username":"admni"}}}`)
		registry := s.registry().object
		s.attempt(ctx, registry)
		expectAdvice(registry, v1alpha1.ReasonUnauthorized, "check the username")

		patch(ctx, harbor, `{"spec":{"credentials":{"username":"admin"}}}`)
		s.ready(ctx, "Registry", registry)
	})

	It("replaces a Member with a mistyped name", func(ctx context.Context) {
		s.establish(ctx, s.project().object, s.user("alice"))
		member := func(username string) *v1alpha1.Member {
			resource := s.samples()["Member"].object.(*v1alpha1.Member)
			resource.Spec.MemberUser = &v1alpha1.MemberUser{Username: username}
			return resource
		}

		mistyped := member("alcie")
		s.attempt(ctx, mistyped)
		expectAdvice(mistyped, v1alpha1.ReasonNotFound, "delete this Member and apply it again")

		s.discard(ctx, mistyped)
		s.establish(ctx, member("alice"))
	})

	It("replaces a UserGroupClaim that lacks its distinguished name", func(ctx context.Context) {
		const dn = `"ldapGroupDN":"cn=devs,dc=example,dc=com"`
		claim := withSpec(s.samples()["UserGroupClaim"].object, `"groupType":1`)
		s.attempt(ctx, claim)

		err := w.Live.Update(ctx, withSpec(claim, dn))
		Expect(err).To(MatchError(ContainSubstring("ldapGroupDN: delete this UserGroupClaim and apply it again")))

		s.discard(ctx, claim)
		s.establish(ctx, withSpec(s.samples()["UserGroupClaim"].object, `"groupType":1,`+dn))
	})

	It("replaces a Registry whose type allows no proxy cache", func(ctx context.Context) {
		registry := withSpec(s.registry().object, `"type":"gitlab"`)
		s.establish(ctx, registry)
		Expect(w.Live.Update(ctx, withSpec(registry, `"type":"docker-registry"`))).To(beRefused)

		s.discard(ctx, registry)
		s.establish(ctx, s.registry().object, withSpec(s.project().object, `"registryRef":{"name":"upstream"}`))

		Expect(s.harbor.Objects("registries")).To(ConsistOf(HaveKeyWithValue("type", "docker-registry")))
	})

	It("creates an object that was not there to adopt", func(ctx context.Context) {
		project := withSpec(s.project().object, adopting)
		s.attempt(ctx, project)
		Expect(conditionOf(project, "Ready").Message).To(ContainSubstring("set creationPolicy to CreateOrAdopt"))

		s.followAdvice(ctx, project, `"creationPolicy":"CreateOrAdopt"`)
	})

	It("removes a setting that Harbor has locked", func(ctx context.Context) {
		s.establish(ctx, s.user("alice"))
		configuration := withSpec(s.samples()["Configuration"].object, `"settings":{"auth_mode":{"value":"ldap_auth"}}`)
		s.attempt(ctx, configuration)
		expectAdvice(configuration, v1alpha1.ReasonConflict, "remove auth_mode from spec.settings")

		s.followAdvice(ctx, configuration, `"settings":{"auth_mode":null}`)
	})

	It("replicates into another project than a proxy cache", func(ctx context.Context) {
		cache := withSpec(s.project().object, `"registryRef":{"name":"upstream"}`)
		policy := withSpec(s.samples()["ReplicationPolicy"].object, `"destNamespace":`+asJSON(cache.GetName()))
		s.establish(ctx, s.registry().object, cache, policy)
		Expect(conditionOf(policy, v1alpha1.ConditionSpecWarning).Message).To(ContainSubstring("is a proxy cache"))

		s.followAdvice(ctx, policy, `"destNamespace":"shop"`)
		Expect(conditionOf(policy, v1alpha1.ConditionSpecWarning)).To(BeZero())
	})
})

// checkConnection reconciles a connection once, and reads it again.
func (s *stage) checkConnection(ctx context.Context, resource client.Object) {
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

func eraseStatus(ctx context.Context, resource client.Object) {
	GinkgoHelper()

	erase := client.RawPatch(types.MergePatchType, []byte(`{"status":null}`))
	Expect(w.Live.Status().Patch(ctx, resource, erase)).To(Succeed())
}
