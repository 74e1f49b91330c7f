//go:build bridge

package manager_test

import (
	"flag"
	"os"
	"testing"
	"time"

	"github.com/go-logr/logr"
	. "github.com/onsi/gomega"
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	"sigs.k8s.io/controller-runtime/pkg/client"
	logf "sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/testing/build"
	"github.com/portcullis-operator/portcullis/test/envtest/world"
)

var instanceCount = flag.Int("instances", 1000, "how many instances BenchmarkInstances creates")

// BenchmarkInstances brings many small instances to Ready, each in its own namespace, and compares the time for each with that of
// the first tenth. The benchmark itself marks their workloads as available.
func BenchmarkInstances(b *testing.B) {
	if os.Getenv("MANAGER") == "" {
		b.Skip("MANAGER must name the manager program")
	}
	RegisterTestingT(b)
	logf.SetLogger(logr.Discard())
	ctx := b.Context()
	manager := runManager(b, os.Getenv("MANAGER"))
	newTenant(ctx, "gitlabcores").running(ctx)
	ready := func(count int) time.Duration {
		start, cores := time.Now(), make([]*v2alpha1.GitLabCore, count)
		for i := range cores {
			cores[i] = tenant{namespace: w.Namespace(ctx, b)}.instance("gitlab", build.MinimalValues)
			Expect(w.Live.Create(ctx, cores[i])).To(Succeed())
		}
		for _, condition := range []string{v2alpha1.ConditionInitialized, v2alpha1.ConditionReady} {
			for _, core := range cores {
				Eventually(func(g Gomega) {
					g.Expect(w.Live.Get(ctx, client.ObjectKeyFromObject(core), core)).To(Succeed())
					if !apimeta.IsStatusConditionTrue(core.Status.Conditions, v2alpha1.ConditionReady) {
						g.Expect(world.RunPods(ctx, w.Live, core.Namespace)).To(Succeed())
					}
					g.Expect(apimeta.IsStatusConditionTrue(core.Status.Conditions, condition)).To(BeTrue())
				}, 10*time.Minute, time.Second).Should(Succeed())
			}
		}
		return time.Since(start)
	}
	tenth := ready(*instanceCount / 10)
	all := tenth + ready(*instanceCount-*instanceCount/10)
	b.ReportMetric(0, "ns/op")
	b.ReportMetric(all.Seconds(), "s")
	b.ReportMetric(all.Seconds()/tenth.Seconds(), "of-a-tenth")
	b.ReportMetric(peakMemory(b, manager), "manager-peak-MiB")
}
