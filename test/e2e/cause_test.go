//go:build e2e

package e2e

import (
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"os/exec"
	"slices"
	"strconv"
	"strings"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/testing/build"
)

var causeTimeout = flag.Duration("cause-timeout", 2*time.Minute, "how long the cause of a failure may take to show")

// failingValues give two webservice pods and three Gitaly storages.
const failingValues = `{"shared-secrets": {"enabled": false}, "prometheus": {"install": false}, "gitlab": {
  "gitaly": {"replicas": 3, "persistence": {"enabled": false}}, "webservice": {"minReplicas": 2},
  "migrations": {"backoffLimit": %d}}}`

// failingGitLab is an instance with an administrator who knows only what Ready and portcullis status print.
type failingGitLab struct {
	faultyPods
	requests int
}

// printedProblem is an entry of "problems" in the output of portcullis status.
type printedProblem struct {
	Severity, Cause, Remedy string
	Commands                []string
}

func installFailing(ctx context.Context, backoffLimit int, fault func(corev1.Pod) string) *failingGitLab {
	GinkgoHelper()
	f := &failingGitLab{faultyPods: faultyPods{ns: namespace(ctx), fault: fault}}
	f.holdNewPods(ctx)

	for _, name := range []string{"postgresql", "redis", "storage"} {
		Expect(cluster.Create(ctx, f.passwordSecret(name, "first"))).To(Succeed())
	}
	core := instance(f.ns)
	core.Spec.Chart.Values = build.Values(fmt.Sprintf(failingValues, backoffLimit))
	core.Spec.Upgrade = &v2alpha1.Upgrade{SkipPreflight: true}
	Expect(cluster.Create(ctx, core)).To(Succeed())
	return f
}

func (f *failingGitLab) passwordSecret(name, password string) *corev1.Secret {
	return &corev1.Secret{
		ObjectMeta: metav1.ObjectMeta{Namespace: f.ns, Name: name},
		StringData: map[string]string{"password": password},
	}
}

// stateCheck looks at an instance and its pods.
type stateCheck func(Gomega, *v2alpha1.GitLabCore, []corev1.Pod)

// until plays the pods until a check passes.
func (f *failingGitLab) until(ctx context.Context, check stateCheck) {
	GinkgoHelper()
	f.within(ctx, 2*time.Minute, check)
}

func (f *failingGitLab) within(ctx context.Context, timeout time.Duration, check stateCheck) {
	GinkgoHelper()
	Eventually(func(g Gomega) {
		played := f.play(ctx)
		core := &v2alpha1.GitLabCore{}
		g.Expect(cluster.Get(ctx, client.ObjectKeyFromObject(instance(f.ns)), core)).To(Succeed())
		check(g, core, played)
	}).WithContext(ctx).WithTimeout(timeout).WithPolling(time.Second).Should(Succeed())
}

func (f *failingGitLab) becomesReady(ctx context.Context) {
	GinkgoHelper()
	f.until(ctx, func(g Gomega, core *v2alpha1.GitLabCore, _ []corev1.Pod) {
		g.Expect(core.Status.ObservedGeneration).To(Equal(core.Generation))
		g.Expect(apimeta.FindStatusCondition(core.Status.Conditions, "Ready")).To(HaveField("Status", metav1.ConditionTrue))
	})
}

// dependentsCrash waits until webservice and Sidekiq have crashed twice for want of a schema.
func (f *failingGitLab) dependentsCrash(ctx context.Context) {
	GinkgoHelper()
	f.until(ctx, func(g Gomega, _ *v2alpha1.GitLabCore, played []corev1.Pod) {
		dependents := slices.DeleteFunc(played, func(pod corev1.Pod) bool { return !needsSchema(pod) })
		g.Expect(dependents).To(HaveLen(3))
		g.Expect(dependents).To(HaveEach(
			HaveField("Status.InitContainerStatuses", ContainElement(HaveField("RestartCount", int32(2))))))
	})
}

// leadsWith waits until the start of Ready and the first problem both match a pattern, and returns that problem.
func (f *failingGitLab) leadsWith(ctx context.Context, pattern string) printedProblem {
	GinkgoHelper()
	var first printedProblem
	f.within(ctx, *causeTimeout, func(g Gomega, core *v2alpha1.GitLabCore, _ []corev1.Pod) {
		f.requestReconcile(ctx, core)

		condition := apimeta.FindStatusCondition(core.Status.Conditions, "Ready")
		g.Expect(condition).NotTo(BeNil())
		g.Expect(fmt.Sprintf("%.200s", condition.Message)).To(MatchRegexp(pattern))

		var report struct {
			Instances []struct{ Problems []printedProblem }
		}
		g.Expect(json.Unmarshal(output(ctx, "PORTCULLIS", "status", "-n", f.ns, "-o", "json"), &report)).To(Succeed())
		g.Expect(report.Instances[0].Problems).NotTo(BeEmpty())
		first = report.Instances[0].Problems[0]
		g.Expect(first).To(And(HaveField("Severity", "error"), HaveField("Cause", MatchRegexp(pattern))))
	})
	GinkgoWriter.Printf("first problem: %+v\n", first)
	return first
}

// requestReconcile saves up to 30 seconds, because the operator does not watch pods.
func (f *failingGitLab) requestReconcile(ctx context.Context, core *v2alpha1.GitLabCore) {
	GinkgoHelper()
	f.requests++
	const pollsPerRequest = 4
	token := strconv.Quote(strconv.Itoa(f.requests / pollsPerRequest))
	Expect(cluster.Patch(ctx, core.DeepCopy(), annotation(v2alpha1.AnnotationReconcileRequest, token))).To(Succeed())
}

// follow takes the printed steps once. The administrator can remove the fault only after a command has shown it.
func (f *failingGitLab) follow(ctx context.Context, advice printedProblem) {
	GinkgoHelper()
	played := f.play(ctx)

	for _, command := range advice.Commands {
		words := strings.Fields(command)
		if words[1] != "logs" && words[1] != "describe" {
			out, err := exec.CommandContext(ctx, "kubectl", words[1:]...).CombinedOutput()
			Expect(err).NotTo(HaveOccurred(), "%s: %s", command, out)
			continue
		}

		at := slices.IndexFunc(played, func(pod corev1.Pod) bool {
			named := slices.Contains(words, pod.Name) || slices.Contains(words, pod.Spec.NodeName)
			return named && f.fault(pod) != "" && f.fault(pod) != "hang"
		})
		Expect(at).NotTo(Equal(-1), "%s does not show the fault", command)
		if words[1] == "logs" {
			container := words[slices.Index(words, "-c")+1]
			Expect(kubeletHasLog(played[at], container, slices.Contains(words, "--previous"))).To(BeTrue(), "%s fails", command)
		}
		f.fault = nil
	}
	f.becomesReady(ctx)
}

// breakOnePod injects a fault into a running pod of a component. A successor of that pod does not start.
func (f *failingGitLab) breakOnePod(ctx context.Context, app, behaviour string) {
	GinkgoHelper()
	behaviours := map[types.UID]string{}
	var victim types.UID
	for _, pod := range f.play(ctx) {
		behaviours[pod.UID] = ""
		if pod.Labels["app"] == app && pod.Status.Phase == corev1.PodRunning {
			victim = pod.UID
		}
	}
	Expect(victim).NotTo(BeEmpty())
	behaviours[victim] = behaviour

	f.fault = func(pod corev1.Pod) string {
		if known, existed := behaviours[pod.UID]; existed {
			return known
		}
		return "hang"
	}
}

func inMigrations(behaviour string) func(corev1.Pod) string {
	return func(pod corev1.Pod) string {
		if pod.Labels["app"] == "migrations" {
			return behaviour
		}
		return ""
	}
}

// Law G15.
var _ = Describe("When GitLab fails, the first problem is the cause and its advice works", Label("cause"), Ordered, ContinueOnFailure, func() {
	var running *failingGitLab

	BeforeAll(func(ctx context.Context) {
		DeferCleanup(kill, manager())
		running = installFailing(ctx, 0, nil)
		running.until(ctx, func(g Gomega, _ *v2alpha1.GitLabCore, played []corev1.Pod) {
			g.Expect(slices.DeleteFunc(played, func(pod corev1.Pod) bool { return !needsSchema(pod) })).To(HaveLen(3))
		})
	})

	const pages, pagesNoOne = true, false
	DescribeTable("in a running instance", func(ctx context.Context, app, behaviour, cause string, critical bool) {
		running.fault = nil
		running.becomesReady(ctx)

		running.breakOnePod(ctx, app, behaviour)
		advice := running.leadsWith(ctx, cause)
		running.within(ctx, *causeTimeout, func(g Gomega, core *v2alpha1.GitLabCore, _ []corev1.Pod) {
			alertHolds := core.Status.Phase != v2alpha1.PhaseRunning && !core.Status.Serving
			g.Expect(alertHolds).To(Equal(critical), "the condition of GitLabUnavailable")
		})
		running.follow(ctx, advice)
	},
		Entry("Sidekiq crashes", "sidekiq", "crash", "CrashLoopBackOff.*sidekiq", pages),
		Entry("Sidekiq runs out of memory", "sidekiq", "oom", "OOMKilled", pages),
		Entry("Sidekiq fails its liveness probe", "sidekiq", "liveness", "liveness probe", pages),
		Entry("Sidekiq is evicted and stops cleanly", "sidekiq", "evict", "Evicted.*low on resource", pages),
		Entry("Sidekiq exceeds its storage limit", "sidekiq", "evict-storage", "Evicted.*exceeds the total limit", pages),
		Entry("the node of Sidekiq is lost", "sidekiq", "lost", "NodeNotReady", pages),
		Entry("one of two webservice pods fails its readiness probe", "webservice", "unready", "readiness probe", pagesNoOne),
		Entry("the toolbox crashes", "toolbox", "crash", "CrashLoopBackOff.*toolbox", pagesNoOne),
		Entry("one of three Gitaly storages crashes", "gitaly", "crash", "CrashLoopBackOff.*gitaly", pages),
	)

	It("the migrations of an upgrade reach their deadline", func(ctx context.Context) {
		running.fault = nil
		running.becomesReady(ctx)
		running.fault = func(pod corev1.Pod) string {
			if deadline := pod.Spec.ActiveDeadlineSeconds; deadline != nil && *deadline < 7200 {
				return "deadline"
			}
			return ""
		}
		Expect(patchSpec(ctx, running.ns, `{"version":{"version":"10.4.1"}}`)).To(Succeed())

		advice := running.leadsWith(ctx, "DeadlineExceeded.*3600 seconds")
		Expect(advice.Remedy).To(ContainSubstring("gitlab.migrations.activeDeadlineSeconds"))
		Expect(advice.Commands).To(HaveExactElements(HavePrefix("kubectl edit gitlabcore")))

		const raised = `{"chart":{"values":{"gitlab":{"migrations":{"activeDeadlineSeconds":7200}}}}}`
		Expect(patchSpec(ctx, running.ns, raised)).To(Succeed())
		running.becomesReady(ctx)
	})

	DescribeTable("at the installation", func(ctx context.Context, backoffLimit int, cause string) {
		f := installFailing(ctx, backoffLimit, inMigrations("fail"))
		f.dependentsCrash(ctx)
		f.follow(ctx, f.leadsWith(ctx, cause))
	},
		Entry("the migrations have failed", 0, `^Job instance-migrations\S* failed`),
		Entry("the migrations fail and are tried again", 100, `^[^;]*container migrations`),
	)

	It("a wrong password is corrected after the first migrations have failed", func(ctx context.Context) {
		f := installFailing(ctx, 0, inMigrations("fail"))
		f.dependentsCrash(ctx)
		f.until(ctx, func(g Gomega, core *v2alpha1.GitLabCore, _ []corev1.Pod) {
			g.Expect(core.Status.Conditions).To(ContainElement(HaveField("Message", ContainSubstring("kubectl delete job"))))
		})

		// A pod copies the password when it starts. The times of pods have whole seconds.
		withOldPassword := map[types.UID]string{}
		for _, pod := range f.play(ctx) {
			withOldPassword[pod.UID] = f.behaviourOf(pod)
		}
		f.fault = func(pod corev1.Pod) string { return withOldPassword[pod.UID] }
		time.Sleep(time.Second)
		Expect(cluster.Update(ctx, f.passwordSecret("postgresql", "corrected"))).To(Succeed())

		f.follow(ctx, f.leadsWith(ctx, "^[^;]*change of Secret postgresql"))
	})
})
