package gitlabcore_test

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"strings"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/gitlab/status"
)

// People, admission policies and failing APIs interfere with a Ready instance of chart 10.4.0. In the simulation, Jobs
// and rollouts succeed before each reconcile. firstProblem is the cause that portcullis status shows.
var _ = Describe("Beside another actor, the operator", Label("actors"), func() {
	// A restore begins like this: the user suspends the instance, and stops webservice and Sidekiq.
	It("gives no advice that starts pods in the middle of a restore", func(ctx context.Context) {
		gitlab := runningInSimulation(ctx, installOptions{chart: "10.4.0"})
		gitlab.actAndSettle(ctx, toggleSuspend)
		gitlab.actOnAndSettle(ctx, scaleToZero, "webservice")
		gitlab.actOnAndSettle(ctx, scaleToZero, "sidekiq")
		Expect(gitlab.firstProblem(ctx).Reason).To(Equal(v2alpha1.ReasonSuspended))

		report, err := status.Read(ctx, liveLister{}, status.Query{Namespace: gitlab.namespace, Now: time.Now()})
		Expect(err).NotTo(HaveOccurred())

		text := fmt.Sprint(report)
		Expect(text).To(ContainSubstring(v2alpha1.ReasonScaledToZero))
		Expect(text).NotTo(MatchRegexp(`kubectl (scale|patch|rollout)|Scale up`))
	})

	// The dry run needs the API group policy for the PodDisruptionBudgets.
	It("begins no upgrade whose dry run gets no answer", func(ctx context.Context) {
		gitlab := runningInSimulation(ctx, installOptions{chart: "10.4.0"})
		gitlab.act(ctx, historyStep{Action: makeAPIUnavailable, Target: "policy"})
		gitlab.actOnAndSettle(ctx, requestUpgrade, "10.4.1")
		expectFalse(gitlab.core(ctx), v2alpha1.ConditionUpgradeable, v2alpha1.ReasonPreflightRejected)
		Expect(gitlab.core(ctx).Status.RanVersion()).To(Equal("10.4.0"), "the chart that was begun last")
	})

	It("begins no upgrade, not even a patch, while a Deployment is paused", func(ctx context.Context) {
		gitlab := runningInSimulation(ctx, installOptions{chart: "10.4.0"})
		gitlab.actOnAndSettle(ctx, pauseDeployment, "sidekiq")
		gitlab.expectNotReady(ctx, v2alpha1.ReasonWorkloadsNotReady)
		resume := "kubectl rollout resume -n " + gitlab.namespace + " deployment/instance-sidekiq-all-in-1"
		Expect(gitlab.firstProblem(ctx).Commands).To(ConsistOf(resume))

		By("asking for a patch")
		gitlab.actOnAndSettle(ctx, requestUpgrade, "10.4.1")
		Expect(gitlab.core(ctx).Status.RanVersion()).To(Equal("10.4.0"), "the chart that was begun last")

		By("upgrading once the Deployment is resumed")
		gitlab.recoverByFollowingAdvice(ctx)
		gitlab.expectReady(ctx)

		By("repeating no Job of that upgrade")
		gitlab.actAndSettle(ctx, cleanUpJobs, restartOperator)
		gitlab.expectReady(ctx)
		Expect(gitlab.objects(ctx, "batch/v1/Job")).To(BeEmpty())
	})

	It("is not Ready at zero replicas, unless the values ask for that", func(ctx context.Context) {
		gitlab := runningInSimulation(ctx, installOptions{chart: "10.4.0"})

		By("setting Sidekiq to zero in the values")
		gitlab.actAndSettle(ctx, toggleSidekiq)
		gitlab.expectReady(ctx)

		By("scaling Gitaly to zero again and again")
		const timesUntilContested = 6 // The operator reverts the first ones, and then gives way.
		for range timesUntilContested {
			gitlab.actOnAndSettle(ctx, scaleToZero, "gitaly")
		}
		message := gitlab.expectNotReady(ctx, v2alpha1.ReasonScaledToZero)
		Expect(message).To(ContainSubstring("statefulset/" + gitalySet))
		Expect(gitlab.core(ctx).Status.Phase).To(Equal(v2alpha1.PhasePreparing))
	})

	It("prunes while an API is away, or names the objects that are left", Label("guard"), func(ctx context.Context) {
		gitlab := runningInSimulation(ctx, installOptions{chart: "10.4.0"})

		By("switching GitLab Shell off while an API that the chart does not use is away")
		gitlab.actOnAndSettle(ctx, makeAPIUnavailable, "flowcontrol.apiserver.k8s.io")
		gitlab.actAndSettle(ctx, toggleShell)
		gitlab.expectReady(ctx)
		Expect(gitlab.get(ctx, shell, &appsv1.Deployment{})).To(BeFalse(), "%s should be gone", shell)
		Expect(gitlab.transport.writes).To(BeEmpty(), "the operator should come to rest")

		By("taking away an API that the chart asks for")
		gitlab.actAndSettle(ctx, toggleShell)
		gitlab.actOnAndSettle(ctx, makeAPIUnavailable, "gateway.networking.k8s.io")
		gitlab.actAndSettle(ctx, toggleShell)
		message := gitlab.expectReadyCondition(ctx, metav1.ConditionUnknown, v2alpha1.ReasonPruneIncomplete)
		Expect(message).To(ContainSubstring("gateway.networking.k8s.io/v1"))
		Expect(message).To(ContainSubstring(shell))
		Expect(gitlab.transport.writes).To(BeEmpty(), "the operator should come to rest")

		By("bringing the API back")
		gitlab.recoverByFollowingAdvice(ctx)
		gitlab.expectReady(ctx)
	})

	It("stays Ready if a policy rewrites images, and Available if it refuses a Job", func(ctx context.Context) {
		gitlab := runningInSimulation(ctx, installOptions{chart: "10.4.0", policies: startPolicyWebhook(ctx)})
		gitlab.actAndSettle(ctx, mirrorImages, restartOperator)
		gitlab.expectReady(ctx)

		gitlab.actAndSettle(ctx, denyNewJobs, editValues)
		gitlab.expectNotReady(ctx, v2alpha1.ReasonApplyFailed)
		expectTrue(gitlab.core(ctx), v2alpha1.ConditionAvailable, v2alpha1.ReasonWorkloadsReady)
		Expect(gitlab.core(ctx).Status.Phase).To(Equal(v2alpha1.PhaseRunning))
	})

	It("begins no upgrade that a policy refuses, and repairs while a hook is refused", func(ctx context.Context) {
		options := installOptions{chart: "10.4.0", hooks: true, policies: startPolicyWebhook(ctx)}
		gitlab := runningInSimulation(ctx, options)

		By("asking for an upgrade while Deployments cannot be updated")
		gitlab.actOnAndSettle(ctx, denyUpdate, "Deployment")
		gitlab.actOnAndSettle(ctx, requestUpgrade, "10.4.1")
		gitlab.expectNotReady(ctx, v2alpha1.ReasonPreflightRejected)
		Expect(gitlab.core(ctx).Status.RanVersion()).To(Equal("10.4.0"), "the chart that was begun last")

		By("canceling it, and deleting a Service while Jobs cannot be created")
		gitlab.declare(ctx, gitlab.earlier)
		gitlab.actAndSettle(ctx, denyNewJobs)
		gitlab.actOnAndSettle(ctx, deleteObject, "Service instance-webservice")
		gitlab.expectNotReady(ctx, v2alpha1.ReasonApplyFailed)
		Expect(gitlab.get(ctx, webservice, &corev1.Service{})).To(BeTrue(), "%s should exist", webservice)

		By("lifting the policies")
		gitlab.recoverByFollowingAdvice(ctx)
		gitlab.expectReady(ctx)
	})

	It("names the cause of a hook without a pod", func(ctx context.Context) {
		gitlab := runningInSimulation(ctx, installOptions{chart: "10.4.0", hooks: true})
		gitlab.takeStep(ctx, historyStep{Action: editValues, Rounds: 1})

		By("refusing the pod of the hook")
		for _, job := range gitlab.objects(ctx, "batch/v1/Job") {
			event := &corev1.Event{
				ObjectMeta:     objectMeta(gitlab.namespace, job.GetName()),
				InvolvedObject: corev1.ObjectReference{Namespace: gitlab.namespace, UID: job.GetUID()},
				Type:           corev1.EventTypeWarning,
				Reason:         "FailedCreate",
				Message:        `pods "hook-x" is forbidden: exceeded quota: team`,
			}
			Expect(gitlab.client.Create(ctx, event)).To(Succeed())
		}
		_, err := gitlab.operator.Reconcile(ctx, request(gitlab.namespace))
		Expect(err).NotTo(HaveOccurred())

		problem := gitlab.firstProblem(ctx)
		Expect(problem.Reason).To(Equal(v2alpha1.ReasonHooksBlocked))
		Expect(problem.Cause).To(ContainSubstring("exceeded quota: team"))
		Expect(problem.Remedy).To(ContainSubstring("quota"))
	})

	It("keeps an unedited instance Ready after a restart without its chart", func(ctx context.Context) {
		gitlab := runningInSimulation(ctx, installOptions{chart: "10.4.0"})
		for _, edit := range []string{editValuesFrom, editValues} {
			By("repairing a Deployment while the chart repository is down")
			gitlab.startOperator()
			gitlab.operator.Reviewer.Facts = unpulledCharts{gitlab.operator.Reviewer.Facts}
			gitlab.actOnAndSettle(ctx, deleteObject, "Deployment instance-webservice")
			gitlab.expectReady(ctx)

			By("reporting the repository once an edit needs the chart")
			gitlab.actAndSettle(ctx, edit)
			gitlab.expectNotReady(ctx, v2alpha1.ReasonChartPullFailed)
			gitlab.actAndSettle(ctx, restartOperator)
		}
	})

	// This checks the simulation itself, which answers repeated requests from memory.
	It("acts the same with and without the request cache of a history", Label("slow"), func(ctx context.Context) {
		policies := startPolicyWebhook(ctx)
		logOfHistory := func(cacheDisabled bool) string {
			gitlab := runningInSimulation(ctx, installOptions{chart: "10.4.0", policies: policies})
			gitlab.transport.cacheDisabled = cacheDisabled
			clear(gitlab.transport.answers)

			gitlab.actAndSettle(ctx, mirrorImages)
			gitlab.actOnAndSettle(ctx, restoreObject, "Deployment")
			gitlab.actOnAndSettle(ctx, changeObject, "ConfigMap")
			gitlab.actOnAndSettle(ctx, denyDelete, "Service")
			gitlab.actAndSettle(ctx, toggleShell)
			gitlab.actOnAndSettle(ctx, requestUpgrade, "10.4.1")
			gitlab.recoverByFollowingAdvice(ctx)
			gitlab.expectReady(ctx)

			messageAfterReason := regexp.MustCompile(`(?m): .*$`)
			return messageAfterReason.ReplaceAllString(strings.Join(gitlab.log, "\n"), "")
		}

		cached := logOfHistory(false)
		uncached := logOfHistory(true)
		Expect(cached).To(Equal(uncached))
	})
})

// unpulledCharts are the facts of an operator whose chart repository is down.
type unpulledCharts struct{ plan.Facts }

func (unpulledCharts) Chart(ref chart.Ref) (*chart.Chart, error) {
	return nil, &chart.PendingError{Ref: ref, Err: errors.New("503 Service Unavailable")}
}
