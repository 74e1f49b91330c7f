package manager_test

import (
	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
)

var _ = Describe("A GitLabCore is accepted with a warning", func() {
	// gated is one that takes its Gateway from a class, and its certificates from an issuer of the cluster.
	gated := func(namespace, class string) *v2alpha1.GitLabCore {
		core := good(namespace)
		core.Spec.Networking = &v2alpha1.Networking{GatewayClass: &v2alpha1.GatewayClass{Name: class, CertManager: &v2alpha1.CertManager{
			IssuerRef: v2alpha1.IssuerRef{Name: "letsencrypt", Kind: v2alpha1.IssuerKindClusterIssuer},
		}}}
		return core
	}

	It("where its GatewayClass or its issuer does not exist", func(ctx SpecContext) {
		namespace := webhookSuite.namespace(ctx, "gated")
		class := &unstructured.Unstructured{Object: map[string]any{"spec": map[string]any{"controllerName": "example.com/envoy"}}}
		class.SetAPIVersion("gateway.networking.k8s.io/v1")
		class.SetKind("GatewayClass")
		class.SetName("envoy")
		Expect(webhookSuite.Live.Create(ctx, class)).To(Succeed())
		const (
			noClass  = "spec.networking.gatewayClass.name: GatewayClass envoi does not exist; create it, or correct the name [ReferenceMissing]"
			noIssuer = "spec.networking.gatewayClass.certManager.issuerRef.name: ClusterIssuer letsencrypt does not exist; create it, or correct the name [ReferenceMissing]"
		)
		webhookSuite.warned.take()
		Expect(webhookSuite.Live.Create(ctx, gated(namespace, "envoi"), client.DryRunAll)).To(Succeed())
		Expect(webhookSuite.warned.take()).To(ContainElements(noClass, noIssuer))
		Expect(webhookSuite.Live.Create(ctx, gated(namespace, "envoy"), client.DryRunAll)).To(Succeed())
		Expect(webhookSuite.warned.take()).To(And(ContainElement(noIssuer), Not(ContainElement(ContainSubstring("GatewayClass")))))
	})

	It("where another one of its namespace has its hostname, and without one where that is in another namespace", func(ctx SpecContext) {
		first := good(webhookSuite.namespace(ctx, "shared-hostname"))
		Expect(webhookSuite.Live.Create(ctx, first)).To(Succeed())
		second := good(first.Namespace)
		second.Name = "second"
		webhookSuite.warned.take()
		Expect(webhookSuite.Live.Create(ctx, second, client.DryRunAll)).To(Succeed())
		Expect(webhookSuite.warned.take()).To(ContainElement(
			"spec.hostname: another GitLabCore of this namespace has the same hostname; give each instance its own hostname [InstanceConflict]"))
		elsewhere := good(webhookSuite.namespace(ctx, "hostname-of-another"))
		Expect(webhookSuite.Live.Create(ctx, elsewhere, client.DryRunAll)).To(Succeed())
		Expect(webhookSuite.warned.take()).NotTo(ContainElement(ContainSubstring("[InstanceConflict]")))
	})
})
