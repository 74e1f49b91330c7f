//go:build e2e

package e2e

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"maps"
	"os"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	gocmp "github.com/google/go-cmp/cmp"
	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
	logf "sigs.k8s.io/controller-runtime/pkg/log"
	"sigs.k8s.io/controller-runtime/pkg/log/zap"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/testing/spec"
	sim "github.com/portcullis-operator/portcullis/internal/testing/upgradesim"
	"github.com/portcullis-operator/portcullis/test/envtest/engines"
	"github.com/portcullis-operator/portcullis/test/envtest/world"
)

// The package upgradesim generates histories of edits and faults, and has a model of the cluster that they act on.
// This spec checks that model against Kubernetes' own controllers. FIRST_REPLAY=SEED REPLAYS=1 repeats one history.
var _ = Describe("A simulated upgrade history", func() {
	It("gives the same states on the cluster as in the model", func(ctx context.Context) {
		releases, metadata := connectInProcessOperator(ctx)
		holdPods(ctx)
		seeds := replaySeeds()

		var mu sync.Mutex
		var differingSeeds []uint64
		equalStatesByStep := map[string]int{}
		spec.SideBySide(seeds, func(seed uint64) {
			onCluster := startReplay(ctx, releases, metadata, sim.Generate(seed))
			defer onCluster.end(ctx)

			equalStates, difference := onCluster.compareWithModel(ctx)
			GinkgoWriter.Printf("seed %d: %s\n", seed, cmp.Or(difference, "the same"))

			mu.Lock()
			defer mu.Unlock()
			for _, equal := range equalStates {
				equalStatesByStep[string(equal.Step)+"/"+equal.Reason]++
			}
			if difference != "" {
				differingSeeds = append(differingSeeds, seed)
			}
		})

		for _, step := range slices.Sorted(maps.Keys(equalStatesByStep)) {
			GinkgoWriter.Printf("%d equal states in %s\n", equalStatesByStep[step], step)
		}
		Expect(differingSeeds).To(BeEmpty(), "of %d seeds, these differ; the output has each difference", len(seeds))
		Expect(equalStatesByStep).NotTo(BeEmpty(), "no state was compared")
	}, NodeTimeout(40*time.Minute))
})

// compareWithModel gives each event to the model and the cluster, and compares them whenever the operator has settled.
// It stops at the first difference.
func (r *replay) compareWithModel(ctx context.Context) (equalStates []sim.State, difference string) {
	model := sim.New(r.history)
	for index, event := range r.history.Events {
		model.Do(event)
		r.apply(ctx, event)
		if event.Kind != sim.Settle {
			continue
		}

		if diff := r.difference(ctx, model.State()); diff != "" {
			return equalStates, r.describeDifference(ctx, index, diff)
		}
		equalStates = append(equalStates, model.State())
	}
	return equalStates, ""
}

// difference is empty if the cluster reaches the wanted state within a minute. A controller may lag behind its pods.
func (r *replay) difference(ctx context.Context, want sim.State) string {
	for range 30 {
		if gocmp.Equal(want, r.state(ctx)) {
			return ""
		}
		time.Sleep(2 * time.Second)
		r.settle(ctx)
	}
	return gocmp.Diff(want, r.state(ctx))
}

// describeDifference adds the events before a difference, the last error and the conditions to its diff.
func (r *replay) describeDifference(ctx context.Context, eventIndex int, diff string) string {
	history := r.history
	isSettle := func(event sim.Event) bool { return event.Kind == sim.Settle }
	history.Events = slices.DeleteFunc(history.Events[:eventIndex], isSettle)

	var text strings.Builder
	fmt.Fprintf(&text, "%+v\n(-model +cluster)\n%slast error: %v", history, diff, r.failure)
	for _, condition := range r.core(ctx).Status.Conditions {
		fmt.Fprintf(&text, "\n%s %s: %.300s", condition.Type, condition.Reason, condition.Message)
	}
	return text.String()
}

// replaySeeds returns the seeds of the first REPLAYS histories from FIRST_REPLAY on that a cluster can play.
// Without REPLAYS, it returns the first seed with a full major upgrade.
func replaySeeds() []uint64 {
	// A variable that is not set gives 0.
	count, _ := strconv.Atoi(os.Getenv("REPLAYS"))
	firstSeed, _ := strconv.ParseUint(os.Getenv("FIRST_REPLAY"), 10, 64)

	var seeds []uint64
	for seed := firstSeed; len(seeds) < max(count, 1); seed++ {
		history := sim.Generate(seed)
		if history.Replayable && (count > 0 || hasFullMajorUpgrade(history)) {
			seeds = append(seeds, seed)
		}
	}
	return seeds
}

// hasFullMajorUpgrade reports whether a history goes from chart 9 to 10, with a backup and the registry's Job.
func hasFullMajorUpgrade(history sim.History) bool {
	var backsUp bool
	var finalVersion string
	sim.Run(history, func(model *sim.Model, _ sim.Event) {
		backsUp = backsUp || model.State().Step == v2alpha1.UpgradeBackup
		finalVersion = model.State().Version
	})

	crossesMajor := strings.HasPrefix(history.Charts[0], "9.") && strings.HasPrefix(finalVersion, "10.")
	return crossesMajor && backsUp && history.RegistryJob
}

// connectInProcessOperator returns the reconciler's engines, and a cache such as the manager checks for drift in.
func connectInProcessOperator(ctx context.Context) (*engines.Releases, client.Reader) {
	GinkgoHelper()
	logf.SetLogger(zap.New(zap.WriteTo(io.Discard)))
	config := ctrl.GetConfigOrDie()
	live, err := client.NewWithWatch(config, client.Options{Scheme: cluster.Scheme()})
	Expect(err).NotTo(HaveOccurred())
	releases := engines.New(GinkgoTB(), &world.Server{Config: config, Scheme: cluster.Scheme(), Live: live}, nil)

	metadata, err := cache.New(config, cache.Options{Scheme: cluster.Scheme()})
	Expect(err).NotTo(HaveOccurred())
	go func() { _ = metadata.Start(ctx) }() // It ends with the spec.
	Expect(metadata.WaitForCacheSync(ctx)).To(BeTrue(), "the cache did not sync")
	return releases, metadata
}
