package gitlabcore_test

import (
	"context"
	"fmt"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/render"
)

// Kubernetes keeps a deleted claim only as long as its pod runs, so a restart of Gitaly would destroy the repositories.
// The StatefulSet then creates an empty claim of the same name.
var _ = Describe("When Gitaly's claim is deleted, the operator", Label("actors"), func() {
	It("restarts no pod on it, and is not Ready on an empty claim", Label("guard"), func(ctx context.Context) {
		gitlab := runningInSimulation(ctx, installOptions{chart: "10.4.0"})
		volume := gitlab.claim(ctx).Spec.VolumeName

		By("keeping Gitaly's pod through an edit and a restart of the operator")
		gitlab.actAndSettle(ctx, deleteGitalyClaim, editGitaly, restartOperator)
		gitlab.actOnAndSettle(ctx, deleteObject, "Service instance-webservice")
		message := gitlab.expectNotReady(ctx, v2alpha1.ReasonClaimTerminating)
		Expect(message).To(ContainSubstring("kubectl patch pv " + volume))
		Expect(gitlab.firstProblem(ctx).Reason).To(Equal(v2alpha1.ReasonClaimTerminating))
		Expect(gitlab.get(ctx, webservice, &corev1.Service{})).To(BeTrue(), "drift is still corrected")

		By("getting the volume back by the advice in the status")
		gitlab.recoverByFollowingAdvice(ctx)
		gitlab.expectReady(ctx)
		Expect(gitlab.claim(ctx).Spec.VolumeName).To(Equal(volume))

		// The advice is now an annotation that accepts the loss. It must not cover the next one.
		for _, loss := range []string{"first", "second"} {
			By("reporting the " + loss + " loss of the volume until it is accepted")
			gitlab.actAndSettle(ctx, deleteGitalyClaim, deleteGitalyPod, toggleSuspend)
			gitlab.expectNotReady(ctx, v2alpha1.ReasonClaimLost)
			gitlab.recoverByFollowingAdvice(ctx)
			gitlab.expectReady(ctx)
		}
	})

	It("notices a deletion that happens while the chart renders", Label("guard"), func(ctx context.Context) {
		gitlab := runningInSimulation(ctx, installOptions{chart: "10.4.0"})

		By("deleting the claim during the render of an edit that would restart Gitaly")
		gitlab.act(ctx, historyStep{Action: editGitaly})
		gitlab.operator.Reviewer.Tools.Renderer = beforeRender(func() {
			gitlab.act(ctx, historyStep{Action: deleteGitalyClaim})
		})
		gitlab.reconcileOnce(ctx)
		gitlab.expectNotReady(ctx, v2alpha1.ReasonClaimTerminating)
		Expect(gitlab.isAboutToStopGitaly(ctx)).To(BeFalse(), "Gitaly should keep its pod")

		By("neither starting Gitaly on an empty claim nor advising that")
		gitlab.actOnAndSettle(ctx, scaleToZero, "gitaly")
		Expect(gitlab.claim(ctx)).To(BeNil())
		Expect(fmt.Sprint(gitlab.core(ctx).Status.Conditions)).NotTo(ContainSubstring("kubectl scale"))
	})
})

// beforeRender is a renderer that first does something else.
type beforeRender func()

func (f beforeRender) Render(ctx context.Context, req render.Request) (render.Result, error) {
	f()
	return w.Render(ctx, req)
}
