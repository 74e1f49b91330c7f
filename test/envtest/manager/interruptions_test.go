//go:build bridge && linux

package manager_test

import (
	"context"
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	. "github.com/onsi/gomega"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/testing/build"
	"github.com/portcullis-operator/portcullis/internal/testing/program"
	"github.com/portcullis-operator/portcullis/internal/testing/testfile"
	"github.com/portcullis-operator/portcullis/test/charts"
	"github.com/portcullis-operator/portcullis/test/envtest/managers"
	"github.com/portcullis-operator/portcullis/test/envtest/world"
)

var (
	interruptionSeeds = flag.Uint64("interruptions", 1, "how many seeds interrupt the webhook and the controller")
	firstInterruption = flag.Uint64("first-interruption", 1, "the first of those seeds")
)

const (
	// slowLoop makes a render long enough to be interrupted.
	slowLoop = "{{ range 300000 }}{{ end }}"
	// latestMoment is the most CPU time, in ticks of 10 ms, that the render processes use before an interruption.
	latestMoment = 6
	// renderQueueLimit is the time after which a busy machine may leave a check without its render.
	renderQueueLimit = 4 * time.Second
)

// interruption is something that happens to the manager during a render.
type interruption string

const (
	killOnce  interruption = "a render process is killed"
	killAll   interruption = "its render processes are killed again and again"
	terminate interruption = "it is stopped"
)

// interruptedManager is the built manager behind a real API server.
type interruptedManager struct {
	*world.Server
	program managers.Program
	process managers.Process
	warned  *warned
	// requests makes the values of each request different, so that no render is cached.
	requests int
}

// Law G16: the answer to an interrupted request is the true one or "try again", and the next request gets the true one.
func TestAnInterruptionNeverMakesAVerdict(t *testing.T) {
	t.Parallel()
	m := &interruptedManager{Server: world.Start(t, world.Own(t), world.Routing(t)), warned: &warned{}}
	config := rest.CopyConfig(m.Config)
	config.WarningHandler = m.warned
	m.Live = m.Connect(t, config)
	m.program = managers.InstallProgram(t, m.Server, program.Manager(t), build.Archives(t, charts.GitLab(), "10.3.0"))
	m.start(t)

	for seed := *firstInterruption; seed < *firstInterruption+*interruptionSeeds; seed++ {
		random := rand.New(rand.NewPCG(seed, 0))

		for _, what := range []interruption{killOnce, killAll, terminate} {
			for _, isRight := range []bool{false, true} {
				moment := 1 + random.IntN(latestMoment)
				t.Logf("seed %d: a request (right: %t), and after %d ticks %s", seed, isRight, moment, what)
				m.interruptRequest(t, what, moment, isRight)
			}
		}

		core := m.resource(t, true)
		NewWithT(t).Expect(m.Live.Create(t.Context(), core)).To(Succeed())
		playUntilReady(t, m.Server, core)
		for _, what := range []interruption{killOnce, killAll} {
			moment := 1 + random.IntN(latestMoment)
			t.Logf("seed %d: a reconcile, and after %d ticks %s", seed, moment, what)
			m.interruptReconcile(t, what, moment, core)
		}
		m.suspend(t, core)
	}
}

// start starts the manager, and waits until the API server reaches its webhooks.
func (m *interruptedManager) start(t *testing.T) {
	t.Helper()
	m.process = m.program.Start(t)
	wrong := m.resource(t, false)
	dryRun := func() error { return m.Live.Create(t.Context(), wrong.DeepCopy(), client.DryRunAll) }
	NewWithT(t).Eventually(dryRun, patience, poll).Should(Satisfy(apierrors.IsInvalid))
}

// resource returns a GitLabCore with a namespace and a database of its own. Only a render shows that a wrong one is wrong.
func (m *interruptedManager) resource(t *testing.T, isRight bool) *unstructured.Unstructured {
	t.Helper()
	namespace := m.Namespace(t.Context(), t)
	example := testfile.Text(t, "../../../examples/gitlab.yaml")
	example = strings.NewReplacer("example.com", namespace+".example.com", "example-gitlab", namespace).Replace(example)
	if !isRight {
		example = strings.Replace(example, "class: nginx", "class: NGINX", 1)
	}

	core := testfile.Object(t, example)
	core.SetNamespace(namespace)
	err := unstructured.SetNestedField(core.Object, m.slowTemplate(), "spec", "chart", "values", "global", "extraEnvTpl")
	NewWithT(t).Expect(err).NotTo(HaveOccurred())
	return core
}

func (m *interruptedManager) slowTemplate() string {
	m.requests++
	return fmt.Sprintf("%s{{/* %d */}}", slowLoop, m.requests)
}

// interruptRequest interrupts a real write, which the webhook admits more readily than a dry run, and then repeats it.
func (m *interruptedManager) interruptRequest(t *testing.T, what interruption, moment int, isRight bool) {
	t.Helper()
	g := NewWithT(t)
	core := m.resource(t, isRight)
	if isRight {
		// The renders of its reconciles would be taken for those of the next request.
		g.Expect(unstructured.SetNestedField(core.Object, true, "spec", "suspend")).To(Succeed())
	}

	m.warned.take()
	begun := time.Now()
	stop := m.interrupt(t.Context(), what, moment)
	err := m.Live.Create(t.Context(), core.DeepCopy())
	happened := stop()
	isStarved := time.Since(begun) > renderQueueLimit
	t.Logf("interrupted: %t, answer: %.100v", happened, err)

	isTryAgain := apierrors.IsInternalError(err) && strings.Contains(err.Error(), "try again")
	if isTryAgain {
		g.Expect(what).NotTo(Equal(terminate), "a stopping webhook finishes its checks: %v", err)
	} else {
		m.expectTrueAnswer(t, err, isRight, isStarved)
	}

	if what == terminate && happened {
		g.Expect(m.process.Ended()).To(Succeed())
		m.start(t)
	}

	// A dry run of a stored resource passes the webhooks before it meets the conflict.
	g.Eventually(func() bool {
		m.warned.take()
		err = client.IgnoreAlreadyExists(m.Live.Create(t.Context(), core.DeepCopy(), client.DryRunAll))
		return apierrors.IsTimeout(err)
	}, patience, poll).Should(BeFalse(), "the machine is too busy to finish a dry run")
	m.expectTrueAnswer(t, err, isRight, false)
}

// expectTrueAnswer requires the verdict of a complete check, unless the machine was too busy to finish the check.
func (m *interruptedManager) expectTrueAnswer(t *testing.T, answer error, isRight, isStarved bool) {
	t.Helper()
	g := NewWithT(t)
	warnings := strings.Join(m.warned.take(), "\n")
	if isStarved && strings.Contains(warnings, "[RenderSkipped]") {
		t.Logf("the check ran out of time: %s", warnings)
		return
	}

	g.Expect(warnings).NotTo(ContainSubstring("[RenderSkipped]"))
	if isRight {
		g.Expect(answer).NotTo(HaveOccurred())
		return
	}
	g.Expect(answer).To(MatchError(And(ContainSubstring("global.ingress.class"), ContainSubstring("[ObjectInvalid]"))))
}

// interruptReconcile makes a valid edit and interrupts its reconcile. No status may blame the edit, and it must get applied.
func (m *interruptedManager) interruptReconcile(t *testing.T, what interruption, moment int, core client.Object) {
	t.Helper()
	g := NewWithT(t)
	ctx := t.Context()
	statuses, err := m.Live.Watch(ctx, &v2alpha1.GitLabCoreList{}, client.InNamespace(core.GetNamespace()))
	g.Expect(err).NotTo(HaveOccurred())
	defer statuses.Stop()

	edit := fmt.Appendf(nil, `{"spec": {"chart": {"values": {"global": {"extraEnvTpl": %q}}}}}`, m.slowTemplate())
	g.Expect(m.Live.Patch(ctx, core, client.RawPatch(types.MergePatchType, edit))).To(Succeed())
	stop := m.interrupt(ctx, what, moment)
	defer stop()

	deadline := time.After(patience)
	for {
		select {
		case <-deadline:
			t.Fatal("the edit was not applied")
		case <-time.After(poll):
			// A conflict with the manager is tried again in the next round.
			_ = world.EndJobs(ctx, m.Live, core.GetNamespace())
			_ = world.RollOut(ctx, m.Live, core.GetNamespace())
		case event := <-statuses.ResultChan():
			seen, ok := event.Object.(*v2alpha1.GitLabCore)
			g.Expect(ok).To(BeTrue(), "the watch ended with %v", event.Object)
			g.Expect(apimeta.IsStatusConditionTrue(seen.Status.Conditions, "Stalled")).To(BeFalse(), "%v", seen.Status.Conditions)
			g.Expect(seen.Status.Conditions).NotTo(ContainElement(HaveField("Reason", v2alpha1.ReasonRenderFailed)))

			ready := apimeta.FindStatusCondition(seen.Status.Conditions, v2alpha1.ConditionReady)
			if ready.Reason == v2alpha1.ReasonRenderPending {
				t.Logf("the reconcile waits: %s", ready.Message)
				stop()
			}
			if ready.Status == metav1.ConditionTrue && ready.ObservedGeneration == core.GetGeneration() {
				t.Logf("interrupted: %t", stop())
				return
			}
		}
	}
}

// suspend keeps an instance from rendering during later requests.
func (m *interruptedManager) suspend(t *testing.T, core client.Object) {
	t.Helper()
	patch := client.RawPatch(types.MergePatchType, []byte(`{"spec": {"suspend": true}}`))
	NewWithT(t).Expect(m.Live.Patch(t.Context(), core, patch)).To(Succeed())
}

// interrupt acts whenever a render process has used moment more ticks of CPU time; only killAll acts repeatedly.
// stop ends that, and reports whether the interruption has happened.
func (m *interruptedManager) interrupt(ctx context.Context, what interruption, moment int) (stop func() bool) {
	ctx, cancel := context.WithCancel(ctx)
	manager := m.process.Pid
	happened := false
	done := make(chan struct{})
	before := childTicks(manager)

	go func() {
		defer close(done)
		for ; ctx.Err() == nil; time.Sleep(5 * time.Millisecond) {
			for child, ticks := range childTicks(manager) {
				if ticks-before[child] < moment {
					continue
				}

				happened = true
				if what == terminate {
					_ = syscall.Kill(manager, syscall.SIGTERM)
				} else {
					_ = syscall.Kill(child, syscall.SIGKILL) // It may be gone already.
				}
				if what != killAll {
					return
				}
			}
		}
	}()

	return func() bool {
		cancel()
		<-done
		return happened
	}
}

// childTicks returns the CPU time of each render process of a manager, by process ID.
func childTicks(manager int) map[int]int {
	// These are positions in /proc/PID/stat, counted from the field after the program's name.
	const parentField, userTimeField = 1, 11

	ticks := map[int]int{}
	files, _ := filepath.Glob("/proc/[0-9]*/stat") // The pattern is valid.
	for _, file := range files {
		stat, err := os.ReadFile(file)
		if err != nil {
			continue // The process has ended.
		}

		fields := strings.Fields(string(stat[strings.LastIndexByte(string(stat), ')')+1:]))
		if len(fields) <= userTimeField || fields[parentField] != strconv.Itoa(manager) {
			continue
		}

		folder := filepath.Dir(file)
		if command, _ := os.ReadFile(folder + "/cmdline"); strings.Contains(string(command), world.RenderWorker) {
			child, _ := strconv.Atoi(filepath.Base(folder))
			ticks[child], _ = strconv.Atoi(fields[userTimeField])
		}
	}
	return ticks
}
