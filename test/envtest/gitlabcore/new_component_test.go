package gitlabcore_test

import (
	"context"
	"fmt"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
)

const (
	pagesDeployment = "instance-gitlab-pages"
	inventoryRecord = "instance-gitlabcore-inventory"
)

var _ = Describe("A component that is turned on later", func() {
	It("has no outage while none of its pods has started", func(ctx context.Context) {
		gitlab := runningWithNewPages(ctx)
		gitlab.restartOperator()
		gitlab.reconcile(ctx)

		Expect(gitlab.outageAfter(ctx, time.Hour)).To(BeEmpty())

		core := gitlab.read(ctx)
		Expect(core.Status.Serving).To(BeTrue())
		message := expectFalse(core, v2alpha1.ConditionReady, v2alpha1.ReasonWorkloadsNotReady)
		Expect(message).To(ContainSubstring(pagesDeployment))
		gitlab.expectEvents(v2alpha1.EventOutage, BeEmpty())
		gitlab.expectReconcileToWriteNothing(ctx)

		By("still reporting the outage of another component")
		gitlab.makePodsUnavailable(ctx, "webservice")
		gitlab.reconcile(ctx)
		Expect(gitlab.outageAfter(ctx, time.Hour)).To(HavePrefix("Deployment " + webservice + " is down"))
	})

	DescribeTable("has an outage once it has served with one of two pods", Label("guard"),
		func(ctx context.Context, losePod func(context.Context, *instance)) {
			gitlab := runningWithNewPages(ctx)
			gitlab.setAvailablePagesPods(ctx, 1)
			gitlab.reconcile(ctx)

			losePod(ctx, gitlab)
			gitlab.reconcileTwice(ctx)

			Expect(gitlab.outageAfter(ctx, time.Hour)).To(HavePrefix("Deployment " + pagesDeployment))
		},
		Entry("if it loses that pod while the operator restarts", func(ctx context.Context, gitlab *instance) {
			gitlab.setAvailablePagesPods(ctx, 0)
			gitlab.restartOperator()
		}),
		Entry("if its Deployment is deleted and created again", func(ctx context.Context, gitlab *instance) {
			mustDelete(ctx, &appsv1.Deployment{ObjectMeta: objectMeta(gitlab.namespace, pagesDeployment)})
		}),
		Entry("if its Deployment gets another name and label", func(ctx context.Context, gitlab *instance) {
			gitlab.setValues(ctx, pagesValues(pagesDeployment+"-renamed", "renamed"))
		}),
		Entry("if it is turned off and on again", func(ctx context.Context, gitlab *instance) {
			gitlab.setValues(ctx, "extraResources: null")
			gitlab.reconcileTwice(ctx)
			gitlab.expectAbsent(ctx, &appsv1.Deployment{}, pagesDeployment)
			gitlab.setValues(ctx, pagesValues(pagesDeployment, "gitlab-pages"))
		}),
		Entry("if the status was lost", func(ctx context.Context, gitlab *instance) {
			Expect(w.Live.Status().Patch(ctx, gitlab.read(ctx), mergePatch("status: null"))).To(Succeed())
			gitlab.restartOperator()
			gitlab.reconcileTwice(ctx)
			gitlab.setAvailablePagesPods(ctx, 0)
		}),
		Entry("if the inventory was deleted", func(ctx context.Context, gitlab *instance) {
			gitlab.deleteConfigMap(ctx, inventoryRecord)
			gitlab.setAvailablePagesPods(ctx, 0)
			gitlab.restartOperator()
		}),
		Entry("if an earlier operator wrote the inventory", func(ctx context.Context, gitlab *instance) {
			gitlab.removeServedComponents(ctx)
			gitlab.setAvailablePagesPods(ctx, 0)
			gitlab.restartOperator()
		}),
	)
})

// pagesValues adds a Deployment for Pages with two replicas, which the stand-in charts do not have.
func pagesValues(name, app string) string {
	return fmt.Sprintf(`
extraResources:
  - apiVersion: apps/v1
    kind: Deployment
    metadata: {name: %[1]s, labels: {app: %[2]s, release: instance}}
    spec:
      replicas: 2
      selector: {matchLabels: {app: %[2]s}}
      template:
        metadata: {labels: {app: %[2]s}}
        spec: {containers: [{name: pages, image: "pages:1"}]}
`, name, app)
}

// runningWithNewPages returns an instance that serves, except for Pages, which was turned on afterwards.
func runningWithNewPages(ctx context.Context) *instance {
	GinkgoHelper()
	gitlab := runningInstance(ctx, "10.3.0")
	gitlab.setValues(ctx, pagesValues(pagesDeployment, "gitlab-pages"))
	gitlab.reconcile(ctx)
	gitlab.finishJobsAndRollouts(ctx)
	gitlab.setAvailablePagesPods(ctx, 0)
	gitlab.reconcile(ctx)
	return gitlab
}

func (i *instance) setAvailablePagesPods(ctx context.Context, available int32) {
	GinkgoHelper()
	pages := &appsv1.Deployment{}
	i.mustGet(ctx, pages, pagesDeployment)

	pages.Status.ReadyReplicas = available
	pages.Status.AvailableReplicas = available
	mustUpdateStatus(ctx, pages)
}

// removeServedComponents leaves the inventory as an earlier operator wrote it.
func (i *instance) removeServedComponents(ctx context.Context) {
	GinkgoHelper()
	record := &corev1.ConfigMap{ObjectMeta: objectMeta(i.namespace, inventoryRecord)}
	mustPatch(ctx, record, "data: {servedComponents: null}")
}
