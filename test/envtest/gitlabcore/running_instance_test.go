package gitlabcore_test

import (
	"context"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/internal/render/sandbox"
)

var _ = Describe("A running instance", func() {
	It("is neither repaired nor upgraded while it is suspended", func(ctx context.Context) {
		gitlab := runningInstance(ctx, "10.3.0")

		By("suspending it with a new version, and scaling webservice to zero")
		gitlab.edit(ctx, func(core *v2alpha1.GitLabCore) {
			core.Spec.Suspend = true
			core.Spec.Version.Version = "10.4.1"
		})
		scaledDown := gitlab.webservice(ctx)
		scaledDown.Spec.Replicas = new(int32(0))
		mustUpdate(ctx, scaledDown)
		gitlab.finishRollouts(ctx)

		By("reporting the outage, and changing nothing")
		core := gitlab.reconcile(ctx)
		expectTrue(core, v2alpha1.ConditionSuspended, v2alpha1.ReasonSuspended)
		expectFalse(core, v2alpha1.ConditionAvailable, v2alpha1.ReasonScaledToZero)
		expectTrue(core, v2alpha1.ConditionStalled, v2alpha1.ReasonSuspended)
		Expect(core.Status.Phase).To(Equal(v2alpha1.PhasePreparing))
		Expect(gitlab.webservice(ctx).Spec).To(Equal(scaledDown.Spec))

		By("taking up the upgrade when it is resumed")
		gitlab.edit(ctx, func(core *v2alpha1.GitLabCore) { core.Spec.Suspend = false })
		core = gitlab.reconcile(ctx)
		Expect(core.Status.Upgrade).NotTo(BeNil())
		expectNoCondition(core, v2alpha1.ConditionSuspended)
	})

	// A reconcile of an unchanged instance renders nothing, so only the request counts.
	It("is rendered again once for each reconcile request", func(ctx context.Context) {
		gitlab := runningInstance(ctx, "10.3.0")
		renders := w.Renders.Load()

		gitlab.annotate(ctx, v2alpha1.AnnotationReconcileRequest, "now")
		core := gitlab.reconcile(ctx)
		Expect(core.Status.LastHandledReconcileAt).To(Equal("now"))

		gitlab.reconcile(ctx)
		Expect(w.Renders.Load()).To(Equal(renders + 1))
	})

	It("stays Running while the render queue is full", func(ctx context.Context) {
		gitlab := runningInstance(ctx, "10.3.0")
		gitlab.restartOperator() // A new operator has to render.
		gitlab.reconciler.Reviewer.Tools.Renderer = busyRenderer{}

		core := gitlab.reconcile(ctx)
		expectTrue(core, v2alpha1.ConditionReconciling, v2alpha1.ReasonRenderPending)
		Expect(core.Status.Phase).To(Equal(v2alpha1.PhaseRunning))
	})

	// An optional Secret may be absent. One that exists but may not be read must not count as absent, or its values
	// would vanish from the pods.
	It("keeps the values of an optional Secret that it may no longer read", func(ctx context.Context) {
		gitlab := newInstance(ctx, "10.4.0")
		allowReading := map[string]string{object.AnnotationConfigSource: "true"}
		source := &corev1.Secret{
			Namespace:   gitlab.namespace,
			Name:        "mail",
			Labels:      allowReading,
			Annotations: allowReading,
			StringData:  map[string]string{"values.yaml": "global: {extraEnv: {MAIL: smtp.example.com}}"},
		}
		mustCreate(ctx, source)
		gitlab.edit(ctx, func(core *v2alpha1.GitLabCore) {
			core.Spec.Chart.ValuesFrom = []v2alpha1.ValuesReference{
				{Kind: v2alpha1.ValuesReferenceSecret, Name: "mail", Optional: true},
			}
		})
		gitlab.reconcile(ctx)

		By("removing the annotation that lets the operator read the Secret")
		source.Annotations = nil
		mustUpdate(ctx, source)
		core := gitlab.reconcile(ctx)
		message := expectFalse(core, v2alpha1.ConditionInitialized, v2alpha1.ReasonValuesReferenceNotFound)
		Expect(message).To(ContainSubstring("kubectl annotate secret mail"))
		Expect(gitlab.webserviceEnv(ctx)).To(ContainElement(HaveField("Name", "MAIL")))
	})
})

// busyRenderer is a renderer whose queue is always full.
type busyRenderer struct{}

func (busyRenderer) Render(context.Context, render.Request) (render.Result, error) {
	return render.Result{}, sandbox.ErrBusy
}
