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
	// maxTicks is the most CPU time, in ticks of 10 ms, that the render processes use before an interruption.
	maxTicks = 6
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

// An interrupted request gets the correct verdict or "try again", and the next request gets the correct verdict.
// An interrupted reconcile never blames the resource, and applies it in the end.
func TestAnInterruptionOfARenderNeverChangesTheVerdict(t *testing.T) {
	t.Parallel()
	m := &interruptedManager{Server: world.Start(t, world.Own(t), world.Routing(t)), warned: &warned{}}
	config := rest.CopyConfig(m.Config)
	config.WarningHandler = m.warned
	m.Live = m.Connect(t, config)
	m.program = managers.InstallProgram(t, m.Server, program.Manager(t), build.Archives(t, charts.GitLab(), "10.3.0"))
	m.start(t)

	for seed := *firstInterruption; seed < *firstInterruption+*interruptionSeeds; seed++ {
		random := rand.New(rand.NewPCG(seed, 0))

		for _, kind := range []interruption{killOnce, killAll, terminate} {
			for _, isValid := range []bool{false, true} {
				afterTicks := 1 + random.IntN(maxTicks)
				t.Logf("seed %d: a request (valid: %t), and after %d ticks %s", seed, isValid, afterTicks, kind)
				m.interruptRequest(t, kind, afterTicks, isValid)
			}
		}

		core := m.resource(t, true)
		NewWithT(t).Expect(m.Live.Create(t.Context(), core)).To(Succeed())
		playUntilReady(t, m.Server, core)
		for _, kind := range []interruption{killOnce, killAll} {
			afterTicks := 1 + random.IntN(maxTicks)
			t.Logf("seed %d: a reconcile, and after %d ticks %s", seed, afterTicks, kind)
			m.interruptReconcile(t, kind, afterTicks, core)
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

// resource returns a GitLabCore with its own namespace and database. Only a render finds the mistake of an invalid one.
func (m *interruptedManager) resource(t *testing.T, isValid bool) *unstructured.Unstructured {
	t.Helper()
	namespace := m.Namespace(t.Context(), t)
	example := testfile.Text(t, "../../../examples/gitlab.yaml")
	example = strings.NewReplacer("example.com", namespace+".example.com", "example-gitlab", namespace).Replace(example)
	if !isValid {
		example = strings.Replace(example, "class: nginx", "class: NGINX", 1)
	}

	core := testfile.Object(t, example)
	core.SetNamespace(namespace)
	field := []string{"spec", "chart", "values", "global", "extraEnvTpl"}
	err := unstructured.SetNestedField(core.Object, m.slowTemplate(), field...)
	NewWithT(t).Expect(err).NotTo(HaveOccurred())
	return core
}

// slowTemplate returns a template that is slow to render, and differs from all earlier ones.
func (m *interruptedManager) slowTemplate() string {
	m.requests++
	return fmt.Sprintf("%s{{/* %d */}}", slowLoop, m.requests)
}

// interruptRequest interrupts a real write, which the webhook admits more readily than a dry run, and repeats it.
func (m *interruptedManager) interruptRequest(t *testing.T, kind interruption, afterTicks int, isValid bool) {
	t.Helper()
	g := NewWithT(t)
	core := m.resource(t, isValid)
	if isValid {
		// The renders of its reconciles would be taken for those of the next request.
		g.Expect(unstructured.SetNestedField(core.Object, true, "spec", "suspend")).To(Succeed())
	}

	m.warned.take()
	begun := time.Now()
	stop := m.interrupt(t.Context(), kind, afterTicks)
	err := m.Live.Create(t.Context(), core.DeepCopy())
	happened := stop()
	isStarved := time.Since(begun) > renderQueueLimit
	t.Logf("interrupted: %t, answer: %.100v", happened, err)

	isTryAgain := apierrors.IsInternalError(err) && strings.Contains(err.Error(), "try again")
	if isTryAgain {
		g.Expect(kind).NotTo(Equal(terminate), "a stopping webhook finishes its checks: %v", err)
	} else {
		m.expectCorrectVerdict(t, err, isValid, isStarved)
	}

	if kind == terminate && happened {
		g.Expect(m.process.Ended()).To(Succeed())
		m.start(t)
	}

	// A dry run of a stored resource passes the webhooks before it meets the conflict.
	g.Eventually(func() bool {
		m.warned.take()
		err = client.IgnoreAlreadyExists(m.Live.Create(t.Context(), core.DeepCopy(), client.DryRunAll))
		return apierrors.IsTimeout(err)
	}, patience, poll).Should(BeFalse(), "the machine is too busy to finish a dry run")
	m.expectCorrectVerdict(t, err, isValid, false)
}

// expectCorrectVerdict requires the verdict of a complete check, unless the machine was too busy to finish the check.
func (m *interruptedManager) expectCorrectVerdict(t *testing.T, answer error, isValid, isStarved bool) {
	t.Helper()
	g := NewWithT(t)
	warnings := strings.Join(m.warned.take(), "\n")
	if isStarved && strings.Contains(warnings, "[RenderSkipped]") {
		t.Logf("the check ran out of time: %s", warnings)
		return
	}

	g.Expect(warnings).NotTo(ContainSubstring("[RenderSkipped]"))
	if isValid {
		g.Expect(answer).NotTo(HaveOccurred())
		return
	}
	g.Expect(answer).To(MatchError(And(ContainSubstring("global.ingress.class"), ContainSubstring("[ObjectInvalid]"))))
}

// interruptReconcile interrupts the reconcile of a valid edit. No status may blame the edit, and it must get applied.
func (m *interruptedManager) interruptReconcile(t *testing.T, kind interruption, afterTicks int, core client.Object) {
	t.Helper()
	g := NewWithT(t)
	ctx := t.Context()
	statuses, err := m.Live.Watch(ctx, &v2alpha1.GitLabCoreList{}, client.InNamespace(core.GetNamespace()))
	g.Expect(err).NotTo(HaveOccurred())
	defer statuses.Stop()

	edit := fmt.Appendf(nil, `{"spec": {"chart": {"values": {"global": {"extraEnvTpl": %q}}}}}`, m.slowTemplate())
	g.Expect(m.Live.Patch(ctx, core, client.RawPatch(types.MergePatchType, edit))).To(Succeed())
	stop := m.interrupt(ctx, kind, afterTicks)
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
			stalled := apimeta.IsStatusConditionTrue(seen.Status.Conditions, "Stalled")
			g.Expect(stalled).To(BeFalse(), "the instance is stalled: %v", seen.Status.Conditions)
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

// interrupt acts whenever a render process has used afterTicks more ticks of CPU time; only killAll acts repeatedly.
// stop ends that, and reports whether the interruption has happened.
func (m *interruptedManager) interrupt(ctx context.Context, kind interruption, afterTicks int) (stop func() bool) {
	ctx, cancel := context.WithCancel(ctx)
	manager := m.process.Pid
	happened := false
	done := make(chan struct{})
	before := childTicks(manager)

	go func() {
		defer close(done)
		for ; ctx.Err() == nil; time.Sleep(5 * time.Millisecond) {
			for child, ticks := range childTicks(manager) {
				if ticks-before[child] < afterTicks {
					continue
				}

				happened = true
				if kind == terminate {
					_ = syscall.Kill(manager, syscall.SIGTERM)
				} else {
					_ = syscall.Kill(child, syscall.SIGKILL) // It may be gone already.
				}
				if kind != killAll {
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
