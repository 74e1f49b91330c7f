package gitlabcore_test

import (
	"context"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/test/envtest/world"
)

// Flux waits for Ready. An edit of a ConfigMap in valuesFrom changes no generation, so only Ready can show it.
var _ = Describe("The condition Ready", func() {
	It("is not True from before the render of an edited ConfigMap until its rollout", func(ctx context.Context) {
		gitlab := runningInstance(ctx, "10.3.0")
		source := &corev1.ConfigMap{
			Namespace: gitlab.namespace,
			Name:      "mail",
			Labels:    map[string]string{object.LabelConfigSource: "true"},
			Data:      map[string]string{"values.yaml": "{}"},
		}
		mustCreate(ctx, source)
		gitlab.takeValuesFromConfigMap(ctx, "mail")
		gitlab.reconcile(ctx)
		gitlab.finishJobsAndRollouts(ctx)
		core := gitlab.reconcile(ctx)
		expectReady(core)

		By("staying True when a key without values changes")
		source.Data["unrelated"] = "key"
		mustUpdate(ctx, source)
		core = gitlab.reconcile(ctx)
		expectReady(core)

		By("reading the status during the next render and during each apply")
		var duringRender *v2alpha1.GitLabCore
		tools := &gitlab.reconciler.Reviewer.Tools
		tools.Renderer = watchedRenderer{
			Renderer: tools.Renderer,
			before:   func() { duringRender = gitlab.read(ctx) },
		}
		expectPendingDuringApply := func(ctx context.Context, call world.Call, send func() error) error {
			if call.Verb == "apply" { // The new kind Ingress is in the status by now.
				expectUnknown(gitlab.read(ctx), v2alpha1.ConditionReady, v2alpha1.ReasonRenderPending)
			}
			return send()
		}
		gitlab.reconciler.Engine.Client = world.Through(gitlab.client, expectPendingDuringApply)

		By("changing the values in the ConfigMap")
		source.Data["values.yaml"] = "global: {extraEnv: {MAIL: smtp.example.com}, ingress: {enabled: true}}"
		mustUpdate(ctx, source)
		afterApply := gitlab.reconcile(ctx)

		Expect(duringRender).NotTo(BeNil(), "the chart should be rendered")
		message := expectUnknown(duringRender, v2alpha1.ConditionReady, v2alpha1.ReasonRenderPending)
		Expect(message).To(ContainSubstring("ConfigMap mail changed"))
		expectFalse(afterApply, v2alpha1.ConditionReady, v2alpha1.ReasonWorkloadsNotReady)
	})

	It("stays True while a running instance is suspended", func(ctx context.Context) {
		gitlab := runningInstance(ctx, "10.3.0")
		gitlab.edit(ctx, func(core *v2alpha1.GitLabCore) { core.Spec.Suspend = true })
		core := gitlab.reconcile(ctx)
		expectTrue(core, v2alpha1.ConditionReady, v2alpha1.ReasonSuspended)
	})
})

// watchedRenderer calls a function before each render.
type watchedRenderer struct {
	chartcheck.Renderer
	before func()
}

func (r watchedRenderer) Render(ctx context.Context, req render.Request) (render.Result, error) {
	r.before()
	return r.Renderer.Render(ctx, req)
}
