package controllers_test

import (
	"context"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	apimeta "k8s.io/apimachinery/pkg/api/meta"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
)

var _ = Describe("An Orbit that GitLab names in spec.orbitRef", func() {
	const warning = "without TLS, GitLabCore " + instanceName + " loses this Orbit"

	It("warns while it serves no TLS, until either piece of advice is followed", func(ctx context.Context) {
		addOns := beside(ctx, func(core *v2alpha1.GitLabCore, _ *v2alpha1.Siphon) {
			core.Spec.OrbitRef = &v2alpha1.OrbitReference{Name: orbitName}
		})
		setTLS := func(tls *v2alpha1.OrbitTLS) {
			addOns.orbit(ctx, func(orbit *v2alpha1.Orbit) { orbit.Spec.TLS = tls })
		}
		Expect(configWarningOf(addOns.goes(ctx))).NotTo(ContainSubstring(warning))

		By("removing spec.tls")
		setTLS(nil)
		Expect(configWarningOf(addOns.goes(ctx))).To(ContainSubstring(warning))

		By("setting spec.tls.secretName")
		setTLS(&v2alpha1.OrbitTLS{SecretName: "orbit-tls"})
		Expect(configWarningOf(addOns.goes(ctx))).NotTo(ContainSubstring(warning))
		addOns.rolledOut(ctx)
		Expect(addOns.passOrbit(ctx).Status.GRPCEndpoint).To(HavePrefix("tls://"))

		By("turning TLS off in the chart's values")
		addOns.orbit(ctx, func(orbit *v2alpha1.Orbit) { orbit.Spec.Chart = freeForm(`{"tls":{"enabled":false}}`) })
		Expect(configWarningOf(addOns.goes(ctx))).To(ContainSubstring(warning))

		By("removing spec.orbitRef")
		core := &v2alpha1.GitLabCore{}
		addOns.get(ctx, core, instanceName)
		core.Spec.OrbitRef = nil
		Expect(releases.Live.Update(ctx, core)).To(Succeed())
		Expect(configWarningOf(addOns.passOrbit(ctx))).NotTo(ContainSubstring(warning))
	})
})

func configWarningOf(orbit *v2alpha1.Orbit) string {
	if found := apimeta.FindStatusCondition(orbit.Status.Conditions, v2alpha1.ConditionConfigWarning); found != nil {
		return found.Message
	}
	return ""
}
