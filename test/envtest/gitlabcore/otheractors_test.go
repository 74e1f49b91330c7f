package gitlabcore_test

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/gitlab/release"
	"github.com/portcullis-operator/portcullis/internal/gitlab/status"
	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// do takes steps, each written "ACTION" or "ACTION: TARGET", and lets everything come to rest after each.
func (h *history) do(ctx context.Context, steps ...string) {
	for _, step := range steps {
		action, target, _ := strings.Cut(step, ": ")
		h.take(ctx, historyStep{Action: action, Target: target, Pick: 1, Rounds: untilRest})
	}
}

func (h *history) isReady(ctx context.Context) {
	GinkgoHelper()
	h.expect(ctx, metav1.ConditionTrue, v2alpha1.ReasonReconcileSucceeded)
}

// firstProblem is the one that portcullis status gives as the cause.
func (h *history) firstProblem(ctx context.Context) status.Problem {
	GinkgoHelper()
	report, err := status.Read(ctx, liveLister{}, status.Query{Namespace: h.namespace, Now: time.Now()})
	Expect(err).NotTo(HaveOccurred())
	Expect(report.Instances[0].Problems).NotTo(BeEmpty())
	return report.Instances[0].Problems[0]
}

// unpulledCharts are the facts of an operator whose chart repository is down.
type unpulledCharts struct{ plan.Facts }

func (unpulledCharts) Chart(ref chart.Ref) (*chart.Chart, error) {
	return nil, &chart.PendingError{Ref: ref, Err: errors.New("503 Service Unavailable")}
}

var _ = Describe("Beside another actor, the operator", Label("actors"), func() {
	It("restarts no pod on a deleted claim, and is not Ready on an empty one", Label("guard"), func(ctx context.Context) {
		h := newHistory(ctx, nil, "10.4.0", false)
		volume := h.claim(ctx).Spec.VolumeName
		h.do(ctx, "delete the claim", "edit Gitaly", "restart the operator", "delete: Service instance-webservice")
		Expect(h.expect(ctx, metav1.ConditionFalse, v2alpha1.ReasonClaimTerminating)).To(ContainSubstring("kubectl patch pv " + volume))
		Expect(h.firstProblem(ctx).Reason).To(Equal(v2alpha1.ReasonClaimTerminating))
		Expect(h.get(ctx, webservice, &corev1.Service{})).To(BeTrue(), "drift is still corrected")
		h.heal(ctx)
		h.isReady(ctx)
		Expect(h.claim(ctx).Spec.VolumeName).To(Equal(volume))

		By("accepting one loss, and not the next")
		for range 2 {
			h.do(ctx, "delete the claim", "delete Gitaly's pod", "suspend")
			h.expect(ctx, metav1.ConditionFalse, v2alpha1.ReasonClaimLost)
			h.heal(ctx)
			h.isReady(ctx)
		}
	})

	It("gives no advice that starts pods in the middle of a restore", func(ctx context.Context) {
		h := newHistory(ctx, nil, "10.4.0", false)
		h.do(ctx, "suspend", "scale to zero: webservice", "scale to zero: sidekiq")
		Expect(h.firstProblem(ctx).Reason).To(Equal(v2alpha1.ReasonSuspended))
		report, err := status.Read(ctx, liveLister{}, status.Query{Namespace: h.namespace, Now: time.Now()})
		Expect(err).NotTo(HaveOccurred())
		Expect(fmt.Sprint(report)).To(And(ContainSubstring(v2alpha1.ReasonScaledToZero), Not(MatchRegexp(`kubectl (scale|patch|rollout)|Scale up`))))
	})

	It("notices a claim that is deleted while the chart renders", Label("guard"), func(ctx context.Context) {
		h := newHistory(ctx, nil, "10.4.0", false)
		h.act(ctx, historyStep{Action: "edit Gitaly"})
		h.operator.Reviewer.Tools.Renderer = beforeRender(func() { h.act(ctx, historyStep{Action: "delete the claim"}) })
		h.round(ctx)
		h.expect(ctx, metav1.ConditionFalse, v2alpha1.ReasonClaimTerminating)
		Expect(h.stopsGitaly(ctx)).To(BeFalse())

		By("neither starting Gitaly on an empty claim nor advising that")
		h.do(ctx, "scale to zero: gitaly")
		Expect(h.claim(ctx)).To(BeNil())
		Expect(fmt.Sprint(h.core(ctx).Status.Conditions)).NotTo(ContainSubstring("kubectl scale"))
	})

	It("begins no upgrade whose dry run gets no answer", func(ctx context.Context) {
		h := newHistory(ctx, nil, "10.4.0", false)
		h.act(ctx, historyStep{Action: "take an API away", Target: "policy"})
		h.do(ctx, "upgrade")
		says(h.core(ctx), v2alpha1.ConditionUpgradeable, metav1.ConditionFalse, v2alpha1.ReasonPreflightRejected)
		Expect(h.core(ctx).Status.RanVersion()).To(Equal("10.4.0"))
	})

	It("begins no upgrade, not even a patch, while a Deployment is paused", func(ctx context.Context) {
		h := newHistory(ctx, nil, "10.4.0", false)
		h.do(ctx, "pause: sidekiq")
		h.expect(ctx, metav1.ConditionFalse, v2alpha1.ReasonWorkloadsNotReady)
		Expect(h.firstProblem(ctx).Commands).To(ConsistOf("kubectl rollout resume -n " + h.namespace + " deployment/instance-sidekiq-all-in-1"))
		h.do(ctx, "upgrade")
		Expect(h.core(ctx).Status.RanVersion()).To(Equal("10.4.0"))
		h.heal(ctx)
		h.isReady(ctx)

		By("repeating no Job of that upgrade")
		h.do(ctx, "clean up Jobs", "restart the operator")
		h.isReady(ctx)
		Expect(h.objects(ctx, "batch/v1/Job")).To(BeEmpty())
	})

	It("is not Ready at zero replicas, unless the values ask for that", func(ctx context.Context) {
		h := newHistory(ctx, nil, "10.4.0", false)
		h.do(ctx, "toggle Sidekiq")
		h.isReady(ctx)
		h.do(ctx, slices.Repeat([]string{"scale to zero: gitaly"}, 6)...)
		Expect(h.expect(ctx, metav1.ConditionFalse, v2alpha1.ReasonScaledToZero)).To(ContainSubstring("statefulset/" + gitalySet))
		Expect(h.core(ctx).Status.Phase).To(Equal(v2alpha1.PhasePreparing))
	})

	It("prunes while an API is away, or names the objects that are left, and comes to rest", func(ctx context.Context) {
		h := newHistory(ctx, nil, "10.4.0", false)
		h.do(ctx, "take an API away: flowcontrol.apiserver.k8s.io", "toggle Shell")
		h.isReady(ctx)
		Expect(h.get(ctx, shell, &appsv1.Deployment{})).To(BeFalse())
		Expect(h.transport.writes).To(BeEmpty())

		By("taking away an API that the chart asks for")
		h.do(ctx, "toggle Shell", "take an API away: gateway.networking.k8s.io", "toggle Shell")
		Expect(h.expect(ctx, metav1.ConditionUnknown, v2alpha1.ReasonPruneIncomplete)).To(And(ContainSubstring("gateway.networking.k8s.io/v1"), ContainSubstring(shell)))
		Expect(h.transport.writes).To(BeEmpty())
		h.heal(ctx)
		h.isReady(ctx)
	})

	It("stays Ready under a policy that rewrites images, and Available while a Job is refused", func(ctx context.Context) {
		h := newHistory(ctx, startPolicyWebhook(ctx), "10.4.0", false)
		h.do(ctx, "mirror images", "restart the operator")
		h.isReady(ctx)
		h.do(ctx, "add a quota of Jobs", "edit")
		h.expect(ctx, metav1.ConditionFalse, v2alpha1.ReasonApplyFailed)
		says(h.core(ctx), v2alpha1.ConditionAvailable, metav1.ConditionTrue, v2alpha1.ReasonWorkloadsReady)
		Expect(h.core(ctx).Status.Phase).To(Equal(v2alpha1.PhaseRunning))
	})

	It("changes nothing for a Static version that the cluster refuses, and corrects drift while a hook is refused", func(ctx context.Context) {
		h := newHistory(ctx, startPolicyWebhook(ctx), "10.4.0", true)
		h.do(ctx, "deny UPDATE: Deployment", "upgrade")
		h.expect(ctx, metav1.ConditionFalse, v2alpha1.ReasonPreflightRejected)
		Expect(h.core(ctx).Status.RanVersion()).To(Equal("10.4.0"))

		h.declare(ctx, h.earlier)
		h.do(ctx, "add a quota of Jobs", "delete: Service instance-webservice")
		h.expect(ctx, metav1.ConditionFalse, v2alpha1.ReasonApplyFailed)
		Expect(h.get(ctx, webservice, &corev1.Service{})).To(BeTrue())
		h.heal(ctx)
		h.isReady(ctx)
	})

	It("names the cause of a hook without a pod", func(ctx context.Context) {
		h := newHistory(ctx, nil, "10.4.0", true)
		h.take(ctx, historyStep{Action: "edit", Rounds: 1})
		for _, job := range h.objects(ctx, "batch/v1/Job") {
			Expect(h.client.Create(ctx, &corev1.Event{
				ObjectMeta:     metav1.ObjectMeta{Namespace: h.namespace, Name: job.GetName()},
				InvolvedObject: corev1.ObjectReference{Namespace: h.namespace, UID: job.GetUID()},
				Type:           corev1.EventTypeWarning, Reason: "FailedCreate", Message: `pods "hook-x" is forbidden: exceeded quota: team`,
			})).To(Succeed())
		}
		Expect(h.operator.Reconcile(ctx, request(h.namespace))).Error().NotTo(HaveOccurred())
		Expect(h.firstProblem(ctx)).To(And(
			HaveField("Reason", v2alpha1.ReasonHooksBlocked), HaveField("Cause", ContainSubstring("exceeded quota: team")), HaveField("Remedy", ContainSubstring("quota"))))
	})

	It("keeps an unedited instance Ready after a restart without its chart", func(ctx context.Context) {
		h := newHistory(ctx, nil, "10.4.0", false)
		for _, edit := range []string{"edit valuesFrom", "edit"} {
			h.startOperator()
			h.operator.Reviewer.Facts = unpulledCharts{h.operator.Reviewer.Facts}
			h.do(ctx, "delete: Deployment instance-webservice")
			h.isReady(ctx)
			h.do(ctx, edit)
			h.expect(ctx, metav1.ConditionFalse, v2alpha1.ReasonChartPullFailed)
			h.do(ctx, "restart the operator")
		}
	})

	It("changes a strategy to Recreate or OnDelete, in a dry run too, and back", func(ctx context.Context) {
		i := create(ctx, small)
		core := i.read(ctx)
		owner := release.OwnerOf(plan.OfGitLabCore(core), v2alpha1.KindGitLabCore)
		for _, c := range []struct{ kind, field, other string }{{"Deployment", "strategy", "Recreate"}, {"StatefulSet", "updateStrategy", "OnDelete"}} {
			for _, strategy := range []string{"", c.other, ""} {
				o := &unstructured.Unstructured{}
				Expect(o.UnmarshalJSON(fmt.Appendf(nil, `{"apiVersion":"apps/v1","kind":%q,"metadata":{"name":"a"},"spec":{"selector":{"matchLabels":{"a":"a"}},
					"template":{"metadata":{"labels":{"a":"a"}},"spec":{"containers":[{"name":"a","image":"a"}]}}}}`, c.kind))).To(Succeed())
				if strategy != "" {
					Expect(unstructured.SetNestedField(o.Object, strategy, "spec", c.field, "type")).To(Succeed())
				}
				rendering := release.Rendering{Result: render.Result{Objects: []*unstructured.Unstructured{o}}}
				Expect(i.reconciler.Engine.DryRun(ctx, owner, rendering)).To(BeEmpty())
				changes, _ := i.reconciler.Engine.ApplyObjects(ctx, owner, rendering)
				Expect(changes[0].Err).NotTo(HaveOccurred())
				Expect(values.At(changes[0].Live.Object, "spec", c.field, "type")).To(Equal(cmp.Or(strategy, "RollingUpdate")))
			}
		}
	})

	It("does the same whether or not a history repeats answers from memory", Label("slow"), func(ctx context.Context) {
		policies := startPolicyWebhook(ctx)
		logs := map[bool]string{}
		for _, sendsAll := range []bool{false, true} {
			h := newHistory(ctx, policies, "10.4.0", false)
			h.transport.sendsAll = sendsAll
			clear(h.transport.answers)
			h.do(ctx, "mirror images", "restore: Deployment", "change: ConfigMap", "deny DELETE: Service", "toggle Shell", "upgrade")
			h.heal(ctx)
			h.isReady(ctx)
			logs[sendsAll] = regexp.MustCompile(`(?m): .*$`).ReplaceAllString(strings.Join(h.log, "\n"), "")
		}
		Expect(logs[false]).To(Equal(logs[true]))
	})
})

// beforeRender is a renderer that first does something else.
type beforeRender func()

func (f beforeRender) Render(ctx context.Context, req render.Request) (render.Result, error) {
	f()
	return w.Render(ctx, req)
}
