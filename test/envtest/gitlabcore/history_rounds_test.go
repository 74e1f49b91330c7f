package gitlabcore_test

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/status"
	"github.com/portcullis-operator/portcullis/test/envtest/engines"
)

// This file drives a history, which is a GitLabCore in a simulated cluster: it takes steps, reconciles, and has the
// result judged.

// reconcileOnce is one round: it plays the cluster, advances the clock by a second, reconciles and judges.
// It reports whether anything moved.
func (h *history) reconcileOnce(ctx context.Context) bool {
	moved := h.play(ctx)
	before := h.core(ctx)
	templates := h.railsTemplates(ctx)
	claim := h.claim(ctx)
	isClaimDeleted := claim != nil && claim.DeletionTimestamp != nil
	onlyPodKeepsData := isClaimDeleted && h.volumes[claim.Spec.VolumeName] == repositories &&
		!h.isAboutToStopGitaly(ctx)

	h.now = h.now.Add(time.Second)
	h.transport.writes = nil
	h.transport.isReconciling = true
	h.transport.policies = fmt.Sprint(h.rules)
	if h.policies != nil {
		h.policies.rules.Store(h.namespace, h.rules)
		defer h.policies.rules.Delete(h.namespace)
	}

	result, err := h.operator.Reconcile(ctx, request(h.namespace))
	engines.Note(h.namespace, fmt.Sprintf("again after %s, error %v", result.RequeueAfter, err))
	h.transport.isReconciling = false

	ready := h.readyCondition(ctx)
	writes := len(h.transport.writes)
	entry := fmt.Sprintf("    %d writes, Ready=%s %s: %s", writes, ready.Status, ready.Reason, ready.Message)
	h.log = append(h.log, entry)

	if onlyPodKeepsData && h.isAboutToStopGitaly(ctx) {
		h.recordViolation("the operator destroyed a volume: it restarted Gitaly on a deleted claim")
	}

	// A policy has rewritten the image of a Job, whose template is immutable. Only a second apply can fail on that.
	onlyMirrors := h.rules.mirrors && len(h.rules.denied) == 0
	if ready.Reason == v2alpha1.ReasonApplyFailed && onlyMirrors && strings.Contains(fmt.Sprint(err), "immutable") {
		h.recordViolation("a Job was applied again: %s", ready.Message)
	}

	h.judge(ctx)
	h.judgeMounts(ctx, templates, before.Status.LastAttemptedVersion)
	return moved || h.core(ctx).ResourceVersion != before.ResourceVersion
}

// reconcileAtMost stops early at a violation, or after two rounds in a row in which nothing moves.
func (h *history) reconcileAtMost(ctx context.Context, rounds int) {
	for quietRounds := 0; rounds > 0 && quietRounds < 2 && h.violation == ""; rounds-- {
		quietRounds++
		if h.reconcileOnce(ctx) {
			quietRounds = 0
		}
	}
}

// reconcileUntilIdle reconciles until nothing moves any more.
func (h *history) reconcileUntilIdle(ctx context.Context) {
	h.reconcileAtMost(ctx, untilIdle)
}

// takeStep logs a step, carries it out, and runs its rounds.
func (h *history) takeStep(ctx context.Context, step historyStep) {
	h.log = append(h.log, step.Action)
	h.undisturbed = h.undisturbed && slices.Contains(harmlessActions, step.Action)
	h.act(ctx, step)
	h.reconcileAtMost(ctx, step.Rounds)
}

// recoverByFollowingAdvice ends all interference and follows the status's advice. The instance must then become
// Ready, and stay so without a write.
func (h *history) recoverByFollowingAdvice(ctx context.Context) {
	h.log = append(h.log, "the second actor stops")
	h.rules.denied = nil
	h.failNextJob = false
	h.setUnavailableAPI("")
	if h.declared.suspended {
		h.act(ctx, historyStep{Action: toggleSuspend})
	}

	h.reconcileUntilIdle(ctx)

	// The longest wait is for a rejected version, which is tried again after ten minutes.
	waits := []time.Duration{
		30 * time.Second, 30 * time.Second, 5 * time.Minute, 5 * time.Minute, time.Minute, time.Minute,
	}

	for _, wait := range waits {
		if h.violation != "" || h.readyCondition(ctx).Status == metav1.ConditionTrue {
			break
		}
		h.followAdvice(ctx)
		h.now = h.now.Add(wait)
		h.reconcileUntilIdle(ctx)
	}

	if ready := h.readyCondition(ctx); ready.Status != metav1.ConditionTrue {
		h.recordViolation("the advice does not lead to Ready: %s", ready.Reason)
	}

	if len(h.transport.writes) > 0 {
		h.recordViolation("writes at rest: %s", h.transport.writes[0])
	}
}

// expectReadyCondition expects a state of Ready and no violation so far, and returns the message of Ready.
func (h *history) expectReadyCondition(ctx context.Context, status metav1.ConditionStatus, reason string) string {
	GinkgoHelper()
	Expect(h.violation).To(BeEmpty(), "%s", strings.Join(h.log, "\n"))
	return says(h.core(ctx), v2alpha1.ConditionReady, status, reason)
}

// actAndSettle takes actions, and lets everything come to rest after each.
func (h *history) actAndSettle(ctx context.Context, actions ...string) {
	for _, action := range actions {
		h.actOnAndSettle(ctx, action, "")
	}
}

// actOnAndSettle takes an action on a target such as "Deployment instance-webservice", and lets everything come to
// rest. Of several candidates it picks the second.
func (h *history) actOnAndSettle(ctx context.Context, action, target string) {
	h.takeStep(ctx, historyStep{Action: action, Target: target, Pick: 1, Rounds: untilIdle})
}

// expectNotReady expects Ready to be False with a reason and no violation so far, and returns the message.
func (h *history) expectNotReady(ctx context.Context, reason string) string {
	GinkgoHelper()
	return h.expectReadyCondition(ctx, metav1.ConditionFalse, reason)
}

// expectReady expects Ready to be True, and no violation so far.
func (h *history) expectReady(ctx context.Context) {
	GinkgoHelper()
	h.expectReadyCondition(ctx, metav1.ConditionTrue, v2alpha1.ReasonReconcileSucceeded)
}

// firstProblem returns the problem that portcullis status gives as the cause.
func (h *history) firstProblem(ctx context.Context) status.Problem {
	GinkgoHelper()
	report, err := status.Read(ctx, liveLister{}, status.Query{Namespace: h.namespace, Now: time.Now()})
	Expect(err).NotTo(HaveOccurred())
	Expect(report.Instances[0].Problems).NotTo(BeEmpty())
	return report.Instances[0].Problems[0]
}
