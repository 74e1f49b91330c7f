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
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/testing/build"
)

// This file has the instance that the specs in cause_test.go break and repair.

var causeTimeout = flag.Duration("cause-timeout", 2*time.Minute, "how long the cause of a failure may take to show")

const failingValues = `
shared-secrets: {enabled: false}
prometheus: {install: false}
gitlab:
  gitaly: {replicas: 3, persistence: {enabled: false}}
  webservice: {minReplicas: 2}
  migrations: {backoffLimit: %d}`

// railsPodCount counts two pods of webservice and one of Sidekiq.
const railsPodCount = 3

// failingGitLab is an instance with an administrator who knows only what Ready and portcullis status print.
type failingGitLab struct {
	faultyPods

	requests int // How often requestReconcile was called.
}

// printedProblem is an entry of "problems" in the output of portcullis status.
type printedProblem struct {
	Severity, Cause, Remedy string
	Commands                []string
}

// installFailing creates an instance whose pods have a fault from the start, unless the fault is nil.
func installFailing(ctx context.Context, backoffLimit int, fault func(corev1.Pod) string) *failingGitLab {
	GinkgoHelper()
	f := &failingGitLab{ns: namespace(ctx), fault: fault}
	f.holdNewPods(ctx)

	for _, name := range []string{"postgresql", "redis", "storage"} {
		Expect(cluster.Create(ctx, f.passwordSecret(name, "first"))).To(Succeed())
	}
	core := instance(f.ns)
	core.Spec.Chart.Values = build.Values(toJSON(fmt.Sprintf(failingValues, backoffLimit)))
	core.Spec.Upgrade = &v2alpha1.Upgrade{SkipPreflight: true}
	Expect(cluster.Create(ctx, core)).To(Succeed())
	return f
}

// passwordSecret returns a Secret with the key "password".
func (f *failingGitLab) passwordSecret(name, password string) *corev1.Secret {
	return &corev1.Secret{
		Namespace: f.ns, Name: name,
		StringData: map[string]string{"password": password},
	}
}

// stateCheck looks at an instance and its pods.
type stateCheck func(Gomega, *v2alpha1.GitLabCore, []corev1.Pod)

// await is awaitWithin with a timeout of two minutes.
func (f *failingGitLab) await(ctx context.Context, check stateCheck) {
	GinkgoHelper()
	f.awaitWithin(ctx, 2*time.Minute, check)
}

// awaitWithin applies the fault to the pods until a check passes.
func (f *failingGitLab) awaitWithin(ctx context.Context, timeout time.Duration, check stateCheck) {
	GinkgoHelper()
	Eventually(func(g Gomega) {
		pods := f.annotatePods(ctx)
		core := &v2alpha1.GitLabCore{}
		g.Expect(cluster.Get(ctx, client.ObjectKeyFromObject(instance(f.ns)), core)).To(Succeed())
		check(g, core, pods)
	}).WithContext(ctx).WithTimeout(timeout).WithPolling(time.Second).Should(Succeed())
}

// awaitReady waits until the current generation is Ready.
func (f *failingGitLab) awaitReady(ctx context.Context) {
	GinkgoHelper()
	f.await(ctx, func(g Gomega, core *v2alpha1.GitLabCore, _ []corev1.Pod) {
		g.Expect(core.Status.ObservedGeneration).To(Equal(core.Generation))
		g.Expect(core.Status.Conditions).To(containTrueCondition(v2alpha1.ConditionReady))
	})
}

// awaitRailsCrashes waits until webservice and Sidekiq have crashed twice for want of a schema.
func (f *failingGitLab) awaitRailsCrashes(ctx context.Context) {
	GinkgoHelper()
	f.await(ctx, func(g Gomega, _ *v2alpha1.GitLabCore, pods []corev1.Pod) {
		dependents := railsPods(pods)
		g.Expect(dependents).To(HaveLen(railsPodCount))
		g.Expect(dependents).To(HaveEach(
			HaveField("Status.InitContainerStatuses", ContainElement(HaveField("RestartCount", int32(2))))))
	})
}

// railsPods selects the pods of webservice and Sidekiq.
func railsPods(pods []corev1.Pod) []corev1.Pod {
	return slices.DeleteFunc(pods, func(pod corev1.Pod) bool { return !needsSchema(pod) })
}

// awaitFirstProblem waits until the start of Ready and the first problem match a pattern, and returns that problem.
func (f *failingGitLab) awaitFirstProblem(ctx context.Context, pattern string) printedProblem {
	GinkgoHelper()
	var first printedProblem
	f.awaitWithin(ctx, *causeTimeout, func(g Gomega, core *v2alpha1.GitLabCore, _ []corev1.Pod) {
		f.requestReconcile(ctx, core)

		condition := apimeta.FindStatusCondition(core.Status.Conditions, "Ready")
		g.Expect(condition).NotTo(BeNil())
		g.Expect(fmt.Sprintf("%.200s", condition.Message)).To(MatchRegexp(pattern))

		var report struct {
			Instances []struct{ Problems []printedProblem }
		}
		printed := runProgram(ctx, "PORTCULLIS", "status", "-n", f.ns, "-o", "json")
		g.Expect(json.Unmarshal(printed, &report)).To(Succeed())
		g.Expect(report.Instances[0].Problems).NotTo(BeEmpty())
		first = report.Instances[0].Problems[0]
		g.Expect(first.Cause).To(MatchRegexp(pattern))
		g.Expect(first.Severity).To(Equal("error"))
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
	request := annotationPatch(v2alpha1.AnnotationReconcileRequest, token)
	Expect(cluster.Patch(ctx, core.DeepCopy(), request)).To(Succeed())
}

// expectAdviceToWork follows the printed commands once, and waits for Ready.
// The administrator can remove the fault only after kubectl logs or kubectl describe has shown it.
func (f *failingGitLab) expectAdviceToWork(ctx context.Context, advice printedProblem) {
	GinkgoHelper()
	pods := f.annotatePods(ctx)

	for _, command := range advice.Commands {
		args := strings.Fields(command)[1:]
		switch verb := args[0]; verb {
		case "logs":
			pod := f.expectFaultyPodNamed(pods, args)
			container := args[slices.Index(args, "-c")+1]
			hasLog := kubeletHasLog(pod, container, slices.Contains(args, "--previous"))
			Expect(hasLog).To(BeTrue(), "a kubelet has no log for %s", command)
			f.fault = nil
		case "describe":
			f.expectFaultyPodNamed(pods, args)
			f.fault = nil
		default:
			output, err := exec.CommandContext(ctx, "kubectl", args...).CombinedOutput()
			Expect(err).NotTo(HaveOccurred(), "%s: %s", command, output)
		}
	}
	f.awaitReady(ctx)
}

// expectFaultyPodNamed expects kubectl's arguments to name a pod with the fault, or its node, and returns that pod.
func (f *failingGitLab) expectFaultyPodNamed(pods []corev1.Pod, args []string) corev1.Pod {
	GinkgoHelper()
	index := slices.IndexFunc(pods, func(pod corev1.Pod) bool {
		named := slices.Contains(args, pod.Name) || slices.Contains(args, pod.Spec.NodeName)
		return named && f.fault(pod) != "" && f.fault(pod) != "hang"
	})
	Expect(index).NotTo(Equal(-1), "kubectl %v does not show the fault", args)
	return pods[index]
}

// breakOnePod injects a fault into a running pod of a component. A successor of that pod does not start.
func (f *failingGitLab) breakOnePod(ctx context.Context, app, behaviour string) {
	GinkgoHelper()
	behaviours := map[types.UID]string{}
	var victim types.UID
	for _, pod := range f.annotatePods(ctx) {
		behaviours[pod.UID] = ""
		if pod.Labels["app"] == app && pod.Status.Phase == corev1.PodRunning {
			victim = pod.UID
		}
	}
	Expect(victim).NotTo(BeEmpty(), "no pod of %s is running", app)
	behaviours[victim] = behaviour

	f.fault = func(pod corev1.Pod) string {
		if known, existed := behaviours[pod.UID]; existed {
			return known
		}
		return "hang"
	}
}
