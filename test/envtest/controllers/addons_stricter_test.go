package controllers_test

import (
	"context"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlab/facts"
)

var _ = Describe("An Orbit that sends the datalake's password in plain text", func() {
	writeWithTLS := func(siphon *v2alpha1.Siphon) {
		siphon.Spec.Sink.SSL = true
		siphon.Spec.Sink.Port = 9440
	}

	It("is refused if it is new", func(ctx context.Context) {
		place := newAddonPlace(ctx)
		siphon := newSiphon(place.namespace)
		writeWithTLS(siphon)
		store(ctx, newCore(place.namespace), serving)
		store(ctx, siphon, publishing)

		errors := place.webhookErrors(ctx, newOrbit(place.namespace))
		Expect(errors).To(ConsistOf(HaveField("Code", finding.SettingInvalid)))

		store(ctx, newOrbit(place.namespace), nil)
		refusal := says(
			place.passOrbit(ctx),
			v2alpha1.ConditionReady,
			metav1.ConditionFalse,
			v2alpha1.ReasonAdmissionRefused,
		)
		Expect(refusal).To(ContainSubstring("over plain HTTP"))
	})

	It("keeps running, and can be restored beside its Deployments", func(ctx context.Context) {
		place := whole(ctx)
		expectReadyWithWarning := func() {
			GinkgoHelper()
			place.passOrbit(ctx)
			place.rolledOut(ctx)
			orbit := place.passOrbit(ctx)
			Expect(orbit.Status.Conditions).To(ContainElement(And(
				HaveField("Type", v2alpha1.ConditionReady), HaveField("Status", metav1.ConditionTrue),
			)))
			says(orbit, v2alpha1.ConditionConfigWarning, metav1.ConditionTrue, string(finding.SettingInvalid))
		}

		By("giving the Siphon TLS, and editing the Orbit")
		place.siphon(ctx, writeWithTLS)
		place.passSiphon(ctx)
		place.rolledOut(ctx)
		place.passSiphon(ctx)
		place.orbit(ctx, func(orbit *v2alpha1.Orbit) { orbit.Spec.Graph.Username = "indexer" })
		expectReadyWithWarning()

		By("restoring it without its status")
		Expect(place.webhookErrors(ctx, newOrbit(place.namespace))).To(BeEmpty())
		report(
			ctx,
			place,
			&v2alpha1.Orbit{},
			orbitName,
			func(orbit *v2alpha1.Orbit) { orbit.Status = v2alpha1.OrbitStatus{} },
		)
		place.restart()
		expectReadyWithWarning()
	})
})

// webhookErrors returns the errors with which the webhook refuses the creation of an Orbit.
func (p *addonPlace) webhookErrors(ctx context.Context, orbit *v2alpha1.Orbit) []finding.Fault {
	GinkgoHelper()
	content, err := runtime.DefaultUnstructuredConverter.ToUnstructured(orbit)
	Expect(err).NotTo(HaveOccurred())
	manifest := &unstructured.Unstructured{Object: content}
	manifest.SetGroupVersionKind(v2alpha1.GroupVersion.WithKind(v2alpha1.KindOrbit))

	reviewer := *p.orbits.Reviewer
	withSecrets, _ := reviewer.Facts.(facts.WithSecrets)
	reviewer.Facts = withSecrets.Cluster

	verdict, err := reviewer.Verdict(ctx, manifest, nil)
	Expect(err).NotTo(HaveOccurred())
	return verdict.Errors()
}
