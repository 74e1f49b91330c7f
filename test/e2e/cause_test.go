//go:build e2e

package e2e

import (
	"context"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
)

// podFailure is a fault in one pod of a running instance.
type podFailure struct {
	app       string // The pod's label "app".
	behaviour string // What the simulated node does with the pod.
	wantCause string // A regular expression.
	wantAlert bool   // Whether the condition of the alert GitLabUnavailable holds.
}

// When GitLab fails, Ready and portcullis status name the cause first, and their advice works at the first try.
var _ = Describe("The status names the cause and a remedy", Label("cause"), Ordered, ContinueOnFailure, func() {
	var shared *failingGitLab

	BeforeAll(func(ctx context.Context) {
		DeferCleanup(kill, manager())
		shared = installFailing(ctx, noRetries, nil)
		shared.await(ctx, func(g Gomega, _ *v2alpha1.GitLabCore, pods []corev1.Pod) {
			g.Expect(railsPods(pods)).To(HaveLen(railsPodCount))
		})
	})

	DescribeTable("in a running instance", func(ctx context.Context, failure podFailure) {
		shared.fault = nil
		shared.awaitReady(ctx)

		shared.breakOnePod(ctx, failure.app, failure.behaviour)

		advice := shared.awaitFirstProblem(ctx, failure.wantCause)
		shared.awaitWithin(ctx, *causeTimeout, func(g Gomega, core *v2alpha1.GitLabCore, _ []corev1.Pod) {
			alertHolds := core.Status.Phase != v2alpha1.PhaseRunning && !core.Status.Serving
			g.Expect(alertHolds).To(Equal(failure.wantAlert), "the condition of GitLabUnavailable")
		})
		shared.expectAdviceToWork(ctx, advice)
	},
		Entry("Sidekiq crashes", podFailure{
			app:       "sidekiq",
			behaviour: "crash",
			wantCause: "CrashLoopBackOff.*sidekiq",
			wantAlert: true,
		}),
		Entry("Sidekiq runs out of memory", podFailure{
			app:       "sidekiq",
			behaviour: "oom",
			wantCause: "OOMKilled",
			wantAlert: true,
		}),
		Entry("Sidekiq fails its liveness probe", podFailure{
			app:       "sidekiq",
			behaviour: "liveness",
			wantCause: "liveness probe",
			wantAlert: true,
		}),
		Entry("Sidekiq is evicted and stops cleanly", podFailure{
			app:       "sidekiq",
			behaviour: "evict",
			wantCause: "Evicted.*low on resource",
			wantAlert: true,
		}),
		Entry("Sidekiq exceeds its storage limit", podFailure{
			app:       "sidekiq",
			behaviour: "evict-storage",
			wantCause: "Evicted.*exceeds the total limit",
			wantAlert: true,
		}),
		Entry("the node of Sidekiq is lost", podFailure{
			app:       "sidekiq",
			behaviour: "lost",
			wantCause: "NodeNotReady",
			wantAlert: true,
		}),
		Entry("one of two webservice pods fails its readiness probe", podFailure{
			app:       "webservice",
			behaviour: "unready",
			wantCause: "readiness probe",
		}),
		Entry("the toolbox crashes", podFailure{
			app:       "toolbox",
			behaviour: "crash",
			wantCause: "CrashLoopBackOff.*toolbox",
		}),
		Entry("one of three Gitaly storages crashes", podFailure{
			app:       "gitaly",
			behaviour: "crash",
			wantCause: "CrashLoopBackOff.*gitaly",
			wantAlert: true,
		}),
	)

	It("when the migrations of an upgrade reach their deadline", func(ctx context.Context) {
		shared.fault = nil
		shared.awaitReady(ctx)

		By("upgrading with migrations that need 7200 seconds")
		shared.fault = func(pod corev1.Pod) string {
			if deadline := pod.Spec.ActiveDeadlineSeconds; deadline != nil && *deadline < 7200 {
				return "deadline"
			}
			return ""
		}
		Expect(patchSpec(ctx, shared.ns, `{"version":{"version":"10.4.1"}}`)).To(Succeed())

		advice := shared.awaitFirstProblem(ctx, "DeadlineExceeded.*3600 seconds")
		Expect(advice.Remedy).To(ContainSubstring("gitlab.migrations.activeDeadlineSeconds"))
		Expect(advice.Commands).To(HaveExactElements(HavePrefix("kubectl edit gitlabcore")))

		By("raising the deadline, as advised")
		const raised = `{"chart":{"values":{"gitlab":{"migrations":{"activeDeadlineSeconds":7200}}}}}`
		Expect(patchSpec(ctx, shared.ns, raised)).To(Succeed())
		shared.awaitReady(ctx)
	})

	DescribeTable("at the installation", func(ctx context.Context, backoffLimit int, wantCause string) {
		gitlab := installFailing(ctx, backoffLimit, failMigrations)
		gitlab.awaitRailsCrashes(ctx) // These crashes are a symptom, and must not come first.

		advice := gitlab.awaitFirstProblem(ctx, wantCause)
		gitlab.expectAdviceToWork(ctx, advice)
	},
		Entry("the migrations have failed", noRetries, `^Job instance-migrations\S* failed`),
		Entry("the migrations fail and are tried again", manyRetries, `^[^;]*container migrations`),
	)

	It("when a wrong password is corrected after the first migrations have failed", func(ctx context.Context) {
		gitlab := installFailing(ctx, noRetries, failMigrations)
		gitlab.awaitRailsCrashes(ctx)
		gitlab.await(ctx, func(g Gomega, core *v2alpha1.GitLabCore, _ []corev1.Pod) {
			advisesDeletion := HaveField("Message", ContainSubstring("kubectl delete job"))
			g.Expect(core.Status.Conditions).To(ContainElement(advisesDeletion))
		})

		By("correcting the Secret, while the existing pods keep failing with their copy of the password")
		withOldPassword := map[types.UID]string{}
		for _, pod := range gitlab.annotatePods(ctx) {
			withOldPassword[pod.UID] = gitlab.behaviourOf(pod)
		}
		gitlab.fault = func(pod corev1.Pod) string { return withOldPassword[pod.UID] }
		time.Sleep(time.Second) // The start times of pods have whole seconds.
		Expect(cluster.Update(ctx, gitlab.passwordSecret("postgresql", "corrected"))).To(Succeed())

		advice := gitlab.awaitFirstProblem(ctx, "^[^;]*change of Secret postgresql")
		gitlab.expectAdviceToWork(ctx, advice)
	})
})

// The backoff limits of the migrations Job.
const (
	noRetries   = 0
	manyRetries = 100
)

// failMigrations is the fault that makes each pod of the migrations fail.
func failMigrations(pod corev1.Pod) string {
	if pod.Labels["app"] == "migrations" {
		return "fail"
	}
	return ""
}
