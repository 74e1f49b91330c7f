//go:build bridge

package manager_test

import (
	"context"
	"fmt"
	"os"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/go-logr/logr"
	. "github.com/onsi/gomega"
	logf "sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/portcullis-operator/portcullis/internal/testing/build"
	"github.com/portcullis-operator/portcullis/test/envtest/managers"
	"github.com/portcullis-operator/portcullis/test/envtest/world"
)

// BenchmarkNeighbour measures what the attacks of this suite, all of them at once, cost somebody in another namespace: the
// medians of an apply, of a first reconcile and of a few keys, each against the same without an attack. MANAGER names the
// program, and ATTACK_TIME how long the attacks go on (5m). It prints the ratios and the most memory the manager held.
func BenchmarkNeighbour(b *testing.B) {
	program := os.Getenv("MANAGER")
	if program == "" {
		b.Skip("MANAGER is not set: the benchmark runs the manager as a program of its own (task bench)")
	}
	lasting, err := time.ParseDuration(os.Getenv("ATTACK_TIME"))
	if err != nil {
		lasting = 5 * time.Minute
	}
	RegisterTestingT(b)
	logf.SetLogger(logr.Discard())
	ctx := b.Context()
	manager := runManager(b, program)
	neighbour := newNeighbour(ctx)
	quiet, attacked := &samples{}, &samples{}
	for range 12 {
		neighbour.sample(ctx, quiet)
	}
	attacking, stop := context.WithTimeout(ctx, lasting)
	defer stop()
	end := attack(attacking)
	for attacking.Err() == nil {
		neighbour.sample(ctx, attacked)
	}
	end()
	b.ReportMetric(0, "ns/op") // The time of it all says nothing.
	for _, of := range []struct {
		name             string
		before, meantime []time.Duration
	}{{"apply", quiet.apply, attacked.apply}, {"reconcile", quiet.reconcile, attacked.reconcile}, {"keys", quiet.keys, attacked.keys}} {
		b.ReportMetric(float64(median(of.meantime))/float64(median(of.before)), of.name+"-times-quiet")
	}
	b.ReportMetric(float64(len(attacked.apply)), "samples")
	b.ReportMetric(peakMemory(b, manager), "manager-peak-MiB")
}

// runManager runs the program on a server of its own and returns its process.
func runManager(b *testing.B, program string) int {
	b.Helper()
	w = &managers.Installed{Server: world.Start(b, world.Own(b), world.Routing(b))}
	return managers.RunProgram(b, w.Server, program, managers.StandIns(b))
}

// peakMemory is the most memory a process ever held, in MiB.
func peakMemory(b *testing.B, pid int) float64 {
	b.Helper()
	status, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", pid))
	if err != nil {
		b.Logf("the memory of the manager is not known: %v", err)
		return 0
	}
	var kibibytes float64
	_, after, _ := strings.Cut(string(status), "VmHWM:")
	_, err = fmt.Sscan(after, &kibibytes)
	Expect(err).NotTo(HaveOccurred())
	return kibibytes / 1024
}

// samples are how long each thing took, every time.
type samples struct{ apply, reconcile, keys []time.Duration }

func median(times []time.Duration) time.Duration {
	if len(times) == 0 {
		return 0
	}
	times = slices.Sorted(slices.Values(times))
	return times[len(times)/2]
}

// neighbour is somebody who attacks nobody.
type neighbour struct {
	tenant
	round int
}

func newNeighbour(ctx context.Context) *neighbour {
	n := &neighbour{tenant: newTenant(ctx, "gitlabcores", "gitlabsecrets")}
	Expect(n.create(ctx, n.instance("first", "{}"))).To(Succeed())
	n.reconciled(ctx, "first")
	return n
}

// sample applies an instance and a GitLabSecrets, and waits until the manager dealt with each. The instance asks for no keys:
// they would weigh on the next sample.
func (n *neighbour) sample(ctx context.Context, into *samples) {
	n.round++
	name := fmt.Sprint("n", n.round)
	core, secrets := n.instance(name, build.MinimalValues), n.keys(name+"-keys")
	began := time.Now()
	Expect(n.Create(ctx, core)).To(Succeed())
	into.apply = append(into.apply, time.Since(began))
	began = time.Now()
	n.reconciled(ctx, name)
	into.reconcile = append(into.reconcile, time.Since(began))
	began = time.Now()
	Expect(n.Create(ctx, secrets)).To(Succeed())
	n.ready(ctx, secrets.Name)
	into.keys = append(into.keys, time.Since(began))
	Expect(n.Delete(ctx, core)).To(Succeed())
	Expect(n.Delete(ctx, secrets)).To(Succeed())
}

// attack begins every attack there is, each from a namespace of its own, and returns what waits until they ended.
func attack(ctx context.Context) (end func()) {
	var all sync.WaitGroup
	again := func(pause time.Duration, do func(number int)) {
		all.Go(func() {
			for number := 0; ctx.Err() == nil; number++ {
				do(number)
				select {
				case <-ctx.Done():
				case <-time.After(pause):
				}
			}
		})
	}
	stalls := newTenant(ctx, "gitlabcores", "siphons")
	stalls.running(ctx)
	stalls.stall(ctx, 12)
	aliases, unknown, reviewer, forger := newTenant(ctx, "gitlabcores"), newTenant(ctx, "gitlabcores"), newTenant(ctx, "gitlabcores"), newTenant(ctx, "gitlabcores")
	Expect(w.Live.Create(ctx, aliases.aliasBomb())).To(Succeed())
	newTenant(ctx, "gitlabcores").applyManyObjects(ctx, 4, 2000)
	slower := newTenant(ctx, "gitlabcores").storeSlowTemplates(ctx, 12)
	Expect(newTenant(ctx, "gitlabsecrets").declareLargeKeys(ctx, "large", 128)).To(Succeed())

	again(10*time.Second, func(number int) { _ = slower(number) })
	all.Go(func() { reviewer.reviewSlowTemplates(ctx, 12, &atomic.Int64{}) })
	again(time.Second, func(number int) {
		_ = unknown.Create(ctx, unknown.instance(fmt.Sprint("unknown", number), unknownKeys(number, 12_000)))
	})
	again(time.Second, func(number int) { _ = aliases.Create(ctx, aliases.referring(fmt.Sprint("aliases", number), "aliases")) })
	again(time.Second, func(number int) { _, _ = forge(ctx, forger.namespace, forger.instance("forged", endless(number))) })
	return all.Wait
}
