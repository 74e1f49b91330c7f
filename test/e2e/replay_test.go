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
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/tools/events"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
	logf "sigs.k8s.io/controller-runtime/pkg/log"
	"sigs.k8s.io/controller-runtime/pkg/log/zap"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/controller/gitlabcore"
	"github.com/portcullis-operator/portcullis/internal/gitlab/facts"
	"github.com/portcullis-operator/portcullis/internal/gitlab/upgrade"
	"github.com/portcullis-operator/portcullis/internal/kube/readiness"
	"github.com/portcullis-operator/portcullis/internal/testing/build"
	"github.com/portcullis-operator/portcullis/internal/testing/spec"
	sim "github.com/portcullis-operator/portcullis/internal/testing/upgradesim"
	"github.com/portcullis-operator/portcullis/test/charts"
	"github.com/portcullis-operator/portcullis/test/envtest/engines"
	"github.com/portcullis-operator/portcullis/test/envtest/world"
)

const replayedWebservice = "instance-webservice-default"

// replay plays a simulated history on the cluster. The reconciler runs in this process, so that it has the clock of the history.
type replay struct {
	*heldPods
	history    sim.History
	releases   *engines.Releases
	metadata   client.Reader
	reconciler *gitlabcore.Reconciler
	released   []string
	facts      *facts.Cluster
	// failure is the error of the last reconcile. A failed hook is one.
	failure error
}

func startReplay(ctx context.Context, releases *engines.Releases, metadata client.Reader, h sim.History) *replay {
	r := &replay{heldPods: newHeldPods(ctx), history: h, releases: releases, metadata: metadata}
	serverSecrets(ctx, r.ns)
	core := instance(r.ns)
	h.Install(core)
	Expect(cluster.Create(ctx, core)).To(Succeed())
	r.restart(releases.Live)
	r.release(h.Released)
	for range 2 { // The hook comes first.
		r.settle(ctx)
		r.progress(ctx)
	}
	return r
}

// end deletes the namespace. No manager runs that would remove the finalizer.
func (r *replay) end(ctx context.Context) {
	if os.Getenv("E2E_KEEP_NAMESPACE") != "" {
		return
	}
	Expect(cluster.Delete(ctx, r.core(ctx))).To(Succeed())
	r.reconcile(ctx)
	Expect(cluster.Delete(ctx, &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: r.ns}})).To(Succeed())
}

func (r *replay) restart(c client.Client) {
	r.reconciler = &gitlabcore.Reconciler{
		Cached: c, Reviewer: r.releases.Reviewer(c), Engine: r.releases.Engine(c, gitlabcore.Manager, &events.FakeRecorder{}),
		Now: func() time.Time { return r.now },
	}
	r.reconciler.Engine.Metadata = r.metadata
}

func (r *replay) release(versions []string) {
	if !slices.Equal(versions, r.released) {
		catalogue := build.Catalogue(GinkgoTB(), build.Archives(GinkgoTB(), charts.GitLab(), versions...))
		r.released, r.facts = versions, engines.Facts(r.releases.Server, cluster, catalogue, time.Hour)
	}
}

func (r *replay) reconcile(ctx context.Context) {
	r.reconciler.Reviewer.Facts = facts.WithSecrets{Cluster: r.facts, Secrets: cluster}
	_, r.failure = r.reconciler.Reconcile(ctx, ctrl.Request{NamespacedName: client.ObjectKey{Namespace: r.ns, Name: "instance"}})
}

func (r *replay) core(ctx context.Context) *v2alpha1.GitLabCore {
	core := &v2alpha1.GitLabCore{}
	Expect(cluster.Get(ctx, client.ObjectKey{Namespace: r.ns, Name: "instance"}, core)).To(Succeed())
	return core
}

func (r *replay) do(ctx context.Context, e sim.Event) {
	r.release(e.Released(r.released))
	if core := r.core(ctx); r.history.Edit(core, e) {
		Expect(cluster.Update(ctx, core)).To(Succeed())
		return
	}
	switch e.Kind {
	case sim.DeleteService:
		Expect(client.IgnoreNotFound(cluster.Delete(ctx, &corev1.Service{ObjectMeta: r.named(replayedWebservice)}))).To(Succeed())
	case sim.LoseAppliedSet:
		Expect(client.IgnoreNotFound(cluster.Delete(ctx, &corev1.Secret{ObjectMeta: r.named("instance-last-applied")}))).To(Succeed())
		r.restart(r.releases.Live)
	case sim.Settle:
		r.settle(ctx)
	case sim.Kill:
		r.restart(world.Dying(r.releases.Live, 10+e.N*17, e.N%2 == 0))
		r.reconcile(ctx)
		r.restart(r.releases.Live)
	default:
		r.heldPods.do(ctx, e)
	}
}

// settle reconciles until that changes nothing twice in a row.
func (r *replay) settle(ctx context.Context) {
	before := r.state(ctx)
	for passes, same := 0, 0; same < 2; passes++ {
		Expect(passes).To(BeNumerically("<", 40), "the operator does not come to rest")
		r.reconcile(ctx)
		r.awaitControllers(ctx)
		now := r.state(ctx)
		if same++; !gocmp.Equal(now, before) {
			before, same = now, 0
		}
	}
}

func (r *replay) state(ctx context.Context) sim.State {
	core := r.core(ctx)
	status := &core.Status
	s := sim.State{Version: status.Version, Floor: status.RanVersion(), Target: status.TargetVersion}
	s.Service = cluster.Get(ctx, client.ObjectKey{Namespace: r.ns, Name: replayedWebservice}, &corev1.Service{}) == nil
	if webservice := (&appsv1.Deployment{}); cluster.Get(ctx, client.ObjectKey{Namespace: r.ns, Name: replayedWebservice}, webservice) == nil {
		s.Values = valuesOf(webservice.Spec.Template.Spec)
	}
	if c := apimeta.FindStatusCondition(status.Conditions, v2alpha1.ConditionAvailable); c != nil {
		s.Outage = c.Reason == v2alpha1.ReasonObjectsMissing && !core.Spec.Suspend
	}
	if u := status.Upgrade; u != nil {
		if s.Hop, s.Step, s.ValuesHeld = u.Version, u.Step, u.ValuesHeld; !core.Spec.Suspend {
			s.Reason = apimeta.FindStatusCondition(status.Conditions, v2alpha1.ConditionProgressing).Reason
		}
	}
	for _, job := range r.list(ctx, "batch/v1/Job") {
		labels := job.GetLabels()
		state, _ := readiness.CheckJob(job)
		s.Jobs = append(s.Jobs, sim.JobState(upgrade.VersionOf(job), cmp.Or(labels[upgrade.LabelStep], labels[upgrade.LabelPreparation], labels["app"]), state))
	}
	slices.Sort(s.Jobs)
	return s
}

// difference is empty if the cluster has the state of the model. A controller may lag behind its pods, so it gets a minute.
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

// play returns the first difference between the model and the cluster, and tells of each state that they agree on.
func (r *replay) play(ctx context.Context, agreed func(sim.State)) string {
	h, model := r.history, sim.New(r.history)
	defer r.end(ctx)
	for n, e := range h.Events {
		model.Do(e)
		if r.do(ctx, e); e.Kind != sim.Settle {
			continue
		}
		if diff := r.difference(ctx, model.State()); diff != "" {
			h.Events = slices.DeleteFunc(h.Events[:n], func(e sim.Event) bool { return e.Kind == sim.Settle })
			out := fmt.Appendf(nil, "%+v\n(-model +cluster)\n%slast error: %v", h, diff, r.failure)
			for _, c := range r.core(ctx).Status.Conditions {
				out = fmt.Appendf(out, "\n%s %s: %.300s", c.Type, c.Reason, c.Message)
			}
			return string(out)
		}
		agreed(model.State())
	}
	return ""
}

// replaySeeds are those of the first REPLAYS histories from FIRST_REPLAY on that a cluster can play. Without REPLAYS it is the first
// one that completes a hop to another major version, with a backup and the registry's Job.
func replaySeeds() []uint64 {
	count, _ := strconv.Atoi(os.Getenv("REPLAYS"))
	seed, _ := strconv.ParseUint(os.Getenv("FIRST_REPLAY"), 10, 64)
	var seeds []uint64
	for ; len(seeds) < max(count, 1); seed++ {
		h := sim.Generate(seed)
		if !h.Replayable {
			continue
		}
		backsUp, version := false, ""
		sim.Run(h, func(m *sim.Model, _ sim.Event) {
			backsUp, version = backsUp || m.State().Step == v2alpha1.UpgradeBackup, m.State().Version
		})
		crossesMajor := strings.HasPrefix(h.Charts[0], "9.") && strings.HasPrefix(version, "10.")
		if hasEverything := crossesMajor && backsUp && h.RegistryJob; hasEverything || count > 0 {
			seeds = append(seeds, seed)
		}
	}
	return seeds
}

var _ = Describe("A simulated history", func() {
	It("gives the same states on the cluster", func(ctx context.Context) {
		logf.SetLogger(zap.New(zap.WriteTo(io.Discard)))
		config := ctrl.GetConfigOrDie()
		live, err := client.NewWithWatch(config, client.Options{Scheme: cluster.Scheme()})
		Expect(err).NotTo(HaveOccurred())
		releases := engines.New(GinkgoTB(), &world.Server{Config: config, Scheme: cluster.Scheme(), Live: live}, nil)
		metadata, err := cache.New(config, cache.Options{Scheme: cluster.Scheme()}) // As in the manager, which checks for drift in one.
		Expect(err).NotTo(HaveOccurred())
		go func() { _ = metadata.Start(ctx) }() // It ends with the spec.
		Expect(metadata.WaitForCacheSync(ctx)).To(BeTrue())
		holdPods(ctx)

		var mu sync.Mutex
		var differences []string
		reached, seeds := map[string]int{}, replaySeeds()
		spec.SideBySide(seeds, func(seed uint64) {
			diff := startReplay(ctx, releases, metadata, sim.Generate(seed)).play(ctx, func(s sim.State) {
				mu.Lock()
				defer mu.Unlock()
				reached[string(s.Step)+"/"+s.Reason]++
			})
			GinkgoWriter.Printf("seed %d: %s\n", seed, cmp.Or(diff, "the same"))
			mu.Lock()
			defer mu.Unlock()
			if diff != "" {
				differences = append(differences, fmt.Sprint("seed ", seed))
			}
		})
		for _, place := range slices.Sorted(maps.Keys(reached)) {
			GinkgoWriter.Printf("%d equal states in %s\n", reached[place], place)
		}
		Expect(differences).To(BeEmpty(), "of %d histories; the output has each difference", len(seeds))
	}, NodeTimeout(40*time.Minute))
})
