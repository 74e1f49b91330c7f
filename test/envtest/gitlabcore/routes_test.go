package gitlabcore_test

import (
	"context"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart"
	"github.com/portcullis-operator/portcullis/internal/testing/build"
)

// withValues returns the values of a small release with further ones under global, and of gitlab-shell.
func withValues(global, shell string) *v2alpha1.Chart {
	return &v2alpha1.Chart{Values: build.Values(`{"shared-secrets":{"enabled":false},"prometheus":{"install":false},` +
		`"gitlab":{"toolbox":{"enabled":false},"gitlab-shell":{` + shell + `}},"global":{` + global + `}}`)}
}

var _ = Describe("A GitLabCore without a route", func() {
	const ingress, loadBalancer = `"ingress":{"enabled":true,"class":"nginx","tls":{"secretName":"tls"}}`, `"service":{"type":"LoadBalancer"}`
	warning := func(core *v2alpha1.GitLabCore) *metav1.Condition {
		return apimeta.FindStatusCondition(core.Status.Conditions, v2alpha1.ConditionConfigWarning)
	}
	change := func(ctx context.Context, i *instance, global, shell string) *v2alpha1.GitLabCore {
		i.edit(ctx, func(core *v2alpha1.GitLabCore) { core.Spec.Chart = withValues(global, shell) })
		return i.pass(ctx)
	}

	It("says so in a condition, with the fix, until its owner routes to it", func(ctx context.Context) {
		i := create(ctx, small)
		Expect(says(i.pass(ctx), v2alpha1.ConditionConfigWarning, metav1.ConditionTrue, "NoRoute")).To(ContainSubstring("global.ingress.enabled"))
		i.edit(ctx, func(core *v2alpha1.GitLabCore) {
			core.Annotations = map[string]string{gitlabchart.AnnotationExternalRoutes: "http,ssh"}
		})
		Expect(warning(i.pass(ctx))).To(BeNil())
	})

	It("warns from the change that removes SSH until it is back, and not if it has always run without", func(ctx context.Context) {
		i := create(ctx, small)
		Expect(warning(change(ctx, i, ingress, loadBalancer))).To(BeNil())
		Expect(says(change(ctx, i, ingress, ""), v2alpha1.ConditionConfigWarning, metav1.ConditionTrue, "NoRoute")).To(ContainSubstring("SSH"))
		i.restart()
		core := i.pass(ctx)
		Expect(warning(core)).NotTo(BeNil())

		By("having the status that an earlier operator wrote")
		apimeta.RemoveStatusCondition(&core.Status.Conditions, v2alpha1.ConditionConfigWarning)
		Expect(w.Live.Status().Update(ctx, core)).To(Succeed())
		i.restart()
		Expect(warning(i.pass(ctx))).To(BeNil())
		Expect(warning(change(ctx, i, ingress+`,"time_zone":"Europe/Berlin"`, ""))).To(BeNil())
	})

	It("does not prune its own Gateway when a change names it, unless the Gateway is kept", func(ctx context.Context) {
		i := create(ctx, small)
		change(ctx, i, `"gatewayApi":{"enabled":true}`, "")
		gateway := &unstructured.Unstructured{Object: map[string]any{"apiVersion": "gateway.networking.k8s.io/v1", "kind": "Gateway"}}
		Expect(i.exists(ctx, gateway, "instance-gw")).To(BeTrue())
		i.edit(ctx, func(core *v2alpha1.GitLabCore) {
			core.Spec.Networking = &v2alpha1.Networking{Gateway: &v2alpha1.Gateway{Name: "instance-gw"}}
		})
		Expect(says(i.pass(ctx), v2alpha1.ConditionInitialized, metav1.ConditionFalse, v2alpha1.ReasonAdmissionRefused)).To(ContainSubstring("[RouteRemoved]"))
		Expect(i.exists(ctx, gateway, "instance-gw")).To(BeTrue())

		gateway.SetAnnotations(map[string]string{"helm.sh/resource-policy": "keep"})
		Expect(w.Live.Update(ctx, gateway)).To(Succeed())
		i.restart()
		Expect(apimeta.IsStatusConditionTrue(i.pass(ctx).Status.Conditions, v2alpha1.ConditionInitialized)).To(BeTrue())
		Expect(i.exists(ctx, gateway, "instance-gw")).To(BeTrue())
	})
})
