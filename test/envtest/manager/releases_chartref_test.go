//go:build bridge

package manager_test

import (
	"fmt"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/internal/gitops/admission"
)

var _ = Describe("A HelmRelease with values that the chart of its chartRef refuses", func() {
	const (
		asFlux    = client.FieldOwner("kustomize-controller")
		asKubectl = client.FieldOwner("kubectl")
	)
	const helmChart = `
apiVersion: source.toolkit.fluxcd.io/v1
kind: HelmChart
metadata: {name: web}
spec:
  interval: 10m
  chart: web
  version: 1.0.0
  sourceRef: {kind: HelmRepository, name: acme}
`

	It("is admitted from Flux, because the same commit may change the HelmChart", func(ctx SpecContext) {
		enforced := namespace(ctx, admission.GateEnforce)
		create := func(manifest string, options ...client.CreateOption) error {
			object := read(manifest)
			object.SetNamespace(enforced)
			return releaseWorld.Live.Create(ctx, object, options...)
		}
		Expect(create(helmChart, asKubectl)).To(Succeed())
		Expect(create(invalidReleaseWithChartRef("first"), asFlux)).To(Succeed())

		By("refusing it from kubectl, once the webhook has the chart")
		second := invalidReleaseWithChartRef("second")
		Eventually(func() error {
			return create(second, asKubectl, client.DryRunAll)
		}, chartPatience, chartPoll).Should(Satisfy(apierrors.IsInvalid))

		By("admitting it from Flux")
		Expect(create(second, asFlux, client.DryRunAll)).To(Succeed())
		Expect(create(second, asFlux)).To(Succeed())

		By("refusing the same values from Flux if the HelmRelease itself names the version")
		pinned := atVersion("1.0.0", release(enforced, "pinned", "many"))
		err := releaseWorld.Live.Create(ctx, pinned, asFlux, client.DryRunAll)
		Expect(err).To(MatchError(apierrors.IsInvalid, "IsInvalid"))
	})
})

// invalidReleaseWithChartRef returns a HelmRelease whose replicas are not a number.
func invalidReleaseWithChartRef(name string) string {
	return fmt.Sprintf(`
apiVersion: helm.toolkit.fluxcd.io/v2
kind: HelmRelease
metadata: {name: %s}
spec:
  interval: 10m
  chartRef: {kind: HelmChart, name: web}
  values: {replicas: many}
`, name)
}
