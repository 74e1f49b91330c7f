package gitlabcore_test

import (
	"context"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/internal/render/sandbox"
)

type fullQueue struct{}

func (fullQueue) Render(context.Context, render.Request) (render.Result, error) {
	return render.Result{}, sandbox.ErrBusy
}

var _ = Describe("A running instance", func() {
	It("is only reported while it is suspended", func(ctx context.Context) {
		i := old(ctx)
		i.edit(ctx, func(core *v2alpha1.GitLabCore) { core.Spec.Suspend, core.Spec.Version.Version = true, "10.4.1" })
		d := i.webservice(ctx)
		d.Spec.Replicas = new(int32(0))
		Expect(w.Live.Update(ctx, d)).To(Succeed())
		i.rolledOut(ctx)
		core := i.pass(ctx)
		says(core, v2alpha1.ConditionSuspended, metav1.ConditionTrue, v2alpha1.ReasonSuspended)
		says(core, v2alpha1.ConditionAvailable, metav1.ConditionFalse, v2alpha1.ReasonScaledToZero)
		says(core, v2alpha1.ConditionStalled, metav1.ConditionTrue, v2alpha1.ReasonSuspended)
		Expect(core.Status.Phase).To(Equal(v2alpha1.PhasePreparing))
		Expect(i.webservice(ctx).Spec).To(Equal(d.Spec))

		i.edit(ctx, func(core *v2alpha1.GitLabCore) { core.Spec.Suspend = false })
		core = i.pass(ctx)
		Expect(core.Status.Upgrade).NotTo(BeNil())
		Expect(core.Status.Conditions).NotTo(ContainElement(HaveField("Type", v2alpha1.ConditionSuspended)))
	})

	It("is rendered again once for each reconcile request", func(ctx context.Context) {
		i := old(ctx)
		renders := w.Renders.Load()
		i.edit(ctx, func(core *v2alpha1.GitLabCore) {
			core.Annotations = map[string]string{v2alpha1.AnnotationReconcileRequest: "now"}
		})
		Expect(i.pass(ctx).Status.LastHandledReconcileAt).To(Equal("now"))
		i.pass(ctx)
		Expect(w.Renders.Load()).To(Equal(renders + 1))
	})

	It("stays Running while the render queue is full", func(ctx context.Context) {
		i := old(ctx)
		i.restart()
		i.reconciler.Reviewer.Tools.Renderer = fullQueue{}
		core := i.pass(ctx)
		says(core, v2alpha1.ConditionReconciling, metav1.ConditionTrue, v2alpha1.ReasonRenderPending)
		Expect(core.Status.Phase).To(Equal(v2alpha1.PhaseRunning))
	})

	It("keeps the values of an optional Secret that it may no longer read", func(ctx context.Context) {
		i := create(ctx, small)
		mark := map[string]string{object.AnnotationConfigSource: "true"}
		source := &corev1.Secret{
			ObjectMeta: metav1.ObjectMeta{Namespace: i.namespace, Name: "mail", Labels: mark, Annotations: mark},
			StringData: map[string]string{"values.yaml": "global: {extraEnv: {MAIL: smtp.example.com}}"},
		}
		Expect(w.Live.Create(ctx, source)).To(Succeed())
		i.edit(ctx, func(core *v2alpha1.GitLabCore) {
			core.Spec.Chart.ValuesFrom = []v2alpha1.ValuesReference{{Kind: v2alpha1.ValuesReferenceSecret, Name: "mail", Optional: true}}
		})
		i.pass(ctx)
		source.Annotations = nil
		Expect(w.Live.Update(ctx, source)).To(Succeed())
		Expect(says(i.pass(ctx), v2alpha1.ConditionInitialized, metav1.ConditionFalse, v2alpha1.ReasonValuesReferenceNotFound)).To(ContainSubstring("kubectl annotate secret mail"))
		Expect(i.webservice(ctx).Spec.Template.Spec.Containers[0].Env).To(ContainElement(HaveField("Name", "MAIL")))
	})
})
