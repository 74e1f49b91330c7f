//go:build bridge

package manager_test

import (
	"context"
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

// BenchmarkInstances measures how the time to bring small instances to Ready grows with their number.
// The metric "of-a-tenth" is the time for all divided by that for the first tenth, so 10 means linear growth.
func BenchmarkInstances(b *testing.B) {
	if os.Getenv("MANAGER") == "" {
		b.Skip("MANAGER must name the manager program")
	}
	RegisterTestingT(b)
	logf.SetLogger(logr.Discard())
	ctx := b.Context()
	managerPID := runManager(b, os.Getenv("MANAGER"))
	newTenant(ctx, "gitlabcores").running(ctx) // One instance warms the manager up.

	firstTenth := *instanceCount / 10
	tenth := timeUntilReady(b, firstTenth)
	all := tenth + timeUntilReady(b, *instanceCount-firstTenth)

	b.ReportMetric(0, "ns/op")
	b.ReportMetric(all.Seconds(), "s")
	b.ReportMetric(all.Seconds()/tenth.Seconds(), "of-a-tenth")
	b.ReportMetric(peakMemory(b, managerPID), "manager-peak-MiB")
}

// timeUntilReady creates instances, each in its own namespace, and returns the time until all are Ready.
func timeUntilReady(b *testing.B, count int) time.Duration {
	b.Helper()
	ctx := b.Context()
	start := time.Now()

	cores := make([]*v2alpha1.GitLabCore, count)
	for i := range cores {
		cores[i] = tenant{namespace: w.Namespace(ctx, b)}.instance("gitlab", build.MinimalValues)
		Expect(w.Live.Create(ctx, cores[i])).To(Succeed())
	}

	for _, condition := range []string{v2alpha1.ConditionInitialized, v2alpha1.ConditionReady} {
		for _, core := range cores {
			runPodsUntil(ctx, core, condition)
		}
	}
	return time.Since(start)
}

// runPodsUntil marks the workloads of an instance as available until its condition is true.
func runPodsUntil(ctx context.Context, core *v2alpha1.GitLabCore, condition string) {
	Eventually(func(g Gomega) {
		g.Expect(w.Live.Get(ctx, client.ObjectKeyFromObject(core), core)).To(Succeed())
		if !apimeta.IsStatusConditionTrue(core.Status.Conditions, v2alpha1.ConditionReady) {
			g.Expect(world.RunPods(ctx, w.Live, core.Namespace)).To(Succeed())
		}

		isTrue := apimeta.IsStatusConditionTrue(core.Status.Conditions, condition)
		g.Expect(isTrue).To(BeTrue(), "%s is not %s: %v", core.Namespace, condition, core.Status.Conditions)
	}, 10*time.Minute, time.Second).Should(Succeed())
}
