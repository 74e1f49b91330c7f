package controllers_test

import (
	"context"
	"slices"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/test/envtest/world"
)

var _ = Describe("Existing add-ons", func() {
	It("stay scaled to zero while they are suspended", func(ctx context.Context) {
		p := whole(ctx)
		p.siphon(ctx, func(s *v2alpha1.Siphon) { s.Spec.Suspend = true })
		p.orbit(ctx, func(o *v2alpha1.Orbit) { o.Spec.Suspend = true })
		for _, name := range []string{producer, webserver} {
			edit(ctx, p, &appsv1.Deployment{}, name, func(d *appsv1.Deployment) { d.Spec.Replicas = new(int32(0)) })
		}
		p.rolledOut(ctx)
		for _, o := range []client.Object{p.passOrbit(ctx), p.passSiphon(ctx)} {
			says(o, v2alpha1.ConditionSuspended, metav1.ConditionTrue, v2alpha1.ReasonSuspended)
			says(o, v2alpha1.ConditionAvailable, metav1.ConditionFalse, v2alpha1.ReasonScaledToZero)
		}
		p.siphon(ctx, func(s *v2alpha1.Siphon) { s.Spec.Suspend = false })
		p.passSiphon(ctx)
		Expect(*p.deployment(ctx, producer).Spec.Replicas).To(BeEquivalentTo(1))
	})

	DescribeTable("warn of an older chart at admission and in an event", func(ctx context.Context, restored bool) {
		p := whole(ctx)
		all := slices.Concat(p.passSiphon(ctx).Status.RenderedKinds, p.passOrbit(ctx).Status.RenderedKinds,
			[]string{"apps.gitlab.com/v2alpha1/Siphon", "apps.gitlab.com/v2alpha1/Orbit"})
		if restored {
			Expect(world.Restore(ctx, releases.Live, p.namespace, all, world.AsHelm)).To(Succeed())
		}
		created := func() []finding.Fault {
			u := &unstructured.Unstructured{}
			u.SetGroupVersionKind(v2alpha1.GroupVersion.WithKind(v2alpha1.KindSiphon))
			p.get(ctx, u, siphonName)
			delete(u.Object, "status")
			verdict, err := p.siphons.Reviewer.Verdict(ctx, u, nil)
			Expect(err).NotTo(HaveOccurred())
			return verdict.Warnings()
		}
		Expect(created()).NotTo(ContainElement(HaveField("Code", finding.ChartDowngrade)))
		Expect(p.told()).NotTo(ContainElement(ContainSubstring("downgraded")))
		p.siphon(ctx, func(s *v2alpha1.Siphon) { s.Spec.Version, s.Spec.AdoptHelmRelease = staticVersion("1.17.0"), restored })
		p.orbit(ctx, func(o *v2alpha1.Orbit) { o.Spec.Version, o.Spec.AdoptHelmRelease = staticVersion("4.0.0"), restored })
		Expect(created()).To(ContainElement(HaveField("Code", finding.ChartDowngrade)))
		p.passSiphon(ctx)
		p.rolledOut(ctx)
		Expect([]string{p.passSiphon(ctx).Status.Version, p.passOrbit(ctx).Status.Version}).To(Equal([]string{"1.17.0", "4.0.0"}))
		Expect(p.told()).To(ContainElements(
			MatchRegexp("^Warning .*chart siphon is downgraded from 1.18.0 to 1.17.0; use 1.18.0 or later"),
			MatchRegexp("^Warning .*chart orbit is downgraded from 4.1.0 to 4.0.0; use 4.1.0 or later")))
		Expect(created()).NotTo(ContainElement(HaveField("Code", finding.ChartDowngrade)))
	}, Entry("with their status", false), Entry("without it, over Helm's objects", true))

	It("of Helm are adopted with the opt-in, and their pods stay", func(ctx context.Context) {
		p := whole(ctx)
		all := slices.Concat(p.passSiphon(ctx).Status.RenderedKinds, p.passOrbit(ctx).Status.RenderedKinds,
			[]string{"apps.gitlab.com/v2alpha1/Siphon", "apps.gitlab.com/v2alpha1/Orbit"})
		Expect(world.Restore(ctx, releases.Live, p.namespace, all, world.AsHelm)).To(Succeed())
		before := p.deployment(ctx, webserver).Spec
		says(p.passSiphon(ctx), v2alpha1.ConditionInitialized, metav1.ConditionFalse, v2alpha1.ReasonHelmReleaseExists)
		p.siphon(ctx, func(s *v2alpha1.Siphon) { s.Spec.AdoptHelmRelease = true })
		p.passSiphon(ctx)
		p.rolledOut(ctx)
		Expect(metav1.IsControlledBy(p.deployment(ctx, producer), p.passSiphon(ctx))).To(BeTrue())
		says(p.passOrbit(ctx), v2alpha1.ConditionInitialized, metav1.ConditionFalse, v2alpha1.ReasonHelmReleaseExists)
		p.orbit(ctx, func(o *v2alpha1.Orbit) { o.Spec.AdoptHelmRelease = true })
		record := &corev1.Secret{ObjectMeta: objectMeta(p.namespace, "sh.helm.release.v1.graph.v1")}
		record.Labels = map[string]string{"owner": "helm", "name": orbitName}
		Expect(releases.Live.Create(ctx, record)).To(Succeed())
		edit(ctx, p, &appsv1.Deployment{}, webserver, func(d *appsv1.Deployment) { d.Labels["helm.sh/chart"] = "other-1.0.0" })
		Expect(p.reconcile(ctx, p.orbits, orbitName)).Error().To(MatchError(ContainSubstring(webserver + " belongs to the Helm release")))
		edit(ctx, p, &appsv1.Deployment{}, webserver, func(d *appsv1.Deployment) { d.Labels["helm.sh/chart"] = "orbit-4.1.0" })
		p.restart()
		says(p.passOrbit(ctx), v2alpha1.ConditionAdopted, metav1.ConditionFalse, v2alpha1.ReasonHelmRecordRemains)
		Expect(p.secrets.refused.Load()).To(BeZero())
		Expect(p.deployment(ctx, webserver).Spec).To(Equal(before))
	})
})
