package gitlabcore_test

import (
	"context"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/test/envtest/world"
)

// watchedRenderer calls a function before each render.
type watchedRenderer struct {
	chartcheck.Renderer
	before func()
}

func (r watchedRenderer) Render(ctx context.Context, req render.Request) (render.Result, error) {
	r.before()
	return r.Renderer.Render(ctx, req)
}

var _ = Describe("What Flux reads of an instance", func() {
	It("is not Ready from before the render of an edited ConfigMap until that is rolled out", func(ctx context.Context) {
		i := old(ctx)
		source := &corev1.ConfigMap{
			ObjectMeta: metav1.ObjectMeta{Namespace: i.namespace, Name: "mail", Labels: map[string]string{object.LabelConfigSource: "true"}},
			Data:       map[string]string{"values.yaml": "{}"},
		}
		Expect(w.Live.Create(ctx, source)).To(Succeed())
		i.edit(ctx, func(core *v2alpha1.GitLabCore) {
			core.Spec.Chart.ValuesFrom = []v2alpha1.ValuesReference{{Kind: v2alpha1.ValuesReferenceConfigMap, Name: "mail"}}
		})
		i.pass(ctx)
		i.ended(ctx, nil)
		i.rolledOut(ctx)
		says(i.pass(ctx), v2alpha1.ConditionReady, metav1.ConditionTrue, v2alpha1.ReasonReconcileSucceeded)

		source.Data["unrelated"] = "key"
		Expect(w.Live.Update(ctx, source)).To(Succeed())
		says(i.pass(ctx), v2alpha1.ConditionReady, metav1.ConditionTrue, v2alpha1.ReasonReconcileSucceeded)

		var during *v2alpha1.GitLabCore
		tools := &i.reconciler.Reviewer.Tools
		tools.Renderer = watchedRenderer{Renderer: tools.Renderer, before: func() { during = i.read(ctx) }}
		i.reconciler.Engine.Client = world.Through(i.client, func(ctx context.Context, call world.Call, send func() error) error {
			if call.Verb == "apply" { // The new kind Ingress is in the status by now.
				says(i.read(ctx), v2alpha1.ConditionReady, metav1.ConditionUnknown, v2alpha1.ReasonRenderPending)
			}
			return send()
		})
		source.Data["values.yaml"] = "global: {extraEnv: {MAIL: smtp.example.com}, ingress: {enabled: true}}"
		Expect(w.Live.Update(ctx, source)).To(Succeed())
		after := i.pass(ctx)
		Expect(says(during, v2alpha1.ConditionReady, metav1.ConditionUnknown, v2alpha1.ReasonRenderPending)).To(ContainSubstring("ConfigMap mail changed"))
		says(after, v2alpha1.ConditionReady, metav1.ConditionFalse, v2alpha1.ReasonWorkloadsNotReady)
	})

	It("stays Ready while it is suspended and runs", func(ctx context.Context) {
		i := old(ctx)
		i.edit(ctx, func(core *v2alpha1.GitLabCore) { core.Spec.Suspend = true })
		says(i.pass(ctx), v2alpha1.ConditionReady, metav1.ConditionTrue, v2alpha1.ReasonSuspended)
	})
})
