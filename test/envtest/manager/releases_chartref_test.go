//go:build bridge

package manager_test

import (
	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/internal/gitops/admission"
)

var _ = Describe("A HelmRelease that Flux writes", func() {
	It("is not held to the chart of a source that the same commit may change", func(ctx SpecContext) {
		in := namespace(ctx, admission.GateEnforce)
		create := func(manifest, manager string, options ...client.CreateOption) error {
			u := read(manifest)
			u.SetNamespace(in)
			return releaseWorld.Live.Create(ctx, u, append(options, client.FieldOwner(manager))...)
		}
		referring := func(name string) string {
			return "{apiVersion: helm.toolkit.fluxcd.io/v2, kind: HelmRelease, metadata: {name: " + name +
				"}, spec: {interval: 10m, chartRef: {kind: HelmChart, name: web}, values: {replicas: many}}}"
		}
		Expect(create(`{apiVersion: source.toolkit.fluxcd.io/v1, kind: HelmChart, metadata: {name: web},
			spec: {interval: 10m, chart: web, version: 1.0.0, sourceRef: {kind: HelmRepository, name: acme}}}`, "kubectl")).To(Succeed())
		Expect(create(referring("first"), "kustomize-controller")).To(Succeed())
		Eventually(func() error {
			return create(referring("second"), "kubectl", client.DryRunAll)
		}, chartPatience, chartPoll).Should(Satisfy(apierrors.IsInvalid))

		Expect(create(referring("second"), "kustomize-controller", client.DryRunAll)).To(Succeed())
		Expect(create(referring("second"), "kustomize-controller")).To(Succeed())
		pinned := atVersion("1.0.0", release(in, "pinned", "many"))
		Expect(releaseWorld.Live.Create(ctx, pinned, client.FieldOwner("kustomize-controller"), client.DryRunAll)).To(Satisfy(apierrors.IsInvalid))
	})
})
