package gitlabcore_test

import (
	"context"
	"flag"
	"fmt"
	"slices"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/upgrade"
	"github.com/portcullis-operator/portcullis/internal/kube/readiness"
	sim "github.com/portcullis-operator/portcullis/internal/testing/upgradesim"
	"github.com/portcullis-operator/portcullis/test/envtest/world"
)

var (
	replays     = flag.Int("replays", 2, "how many simulated histories to play against the reconciler")
	firstReplay = flag.Uint64("first-replay", 0, "the first seed to consider")
)

// replay plays the events of a simulated history, and the controllers of the cluster.
type replay struct {
	*instance
	broken map[string]bool
	// pods has the fault of each Job that has a pod, and Mend once that is removed.
	pods map[string]sim.Kind
}

func newReplay(ctx context.Context, h sim.History) *replay {
	i := create(ctx, func(namespace string) *v2alpha1.GitLabCore {
		core := small(namespace)
		core.Spec.Version.Version, core.Spec.Upgrade, core.Spec.Chart.Values = h.Charts[0], &v2alpha1.Upgrade{}, sim.Values(0)
		return core
	})
	i.now = sim.Start()
	i.serverSecrets(ctx)
	r := &replay{instance: i, broken: map[string]bool{}, pods: map[string]sim.Kind{}}
	r.settle(ctx)
	r.progress(ctx)
	return r
}

func (r *replay) do(ctx context.Context, e sim.Event) {
	if core := r.read(ctx); e.Edit(core) {
		Expect(w.Live.Update(ctx, core)).To(Succeed())
		return
	}
	named := func(name string) metav1.ObjectMeta { return metav1.ObjectMeta{Namespace: r.namespace, Name: name} }
	switch e.Kind {
	case sim.DeleteFailed:
		for _, job := range r.allJobs(ctx) {
			if stateOf(job) == readiness.Failed {
				Expect(w.Live.Delete(ctx, &job, client.PropagationPolicy(metav1.DeletePropagationBackground))).To(Succeed())
			}
		}
	case sim.DeleteService:
		Expect(client.IgnoreNotFound(w.Live.Delete(ctx, &corev1.Service{ObjectMeta: named(webservice)}))).To(Succeed())
	case sim.LoseAppliedSet:
		Expect(client.IgnoreNotFound(w.Live.Delete(ctx, &corev1.Secret{ObjectMeta: named(lastApplied)}))).To(Succeed())
		r.restart()
	case sim.Progress:
		r.progress(ctx)
	case sim.Break:
		r.broken[e.Text] = true
		r.takeDown(ctx, e.Text)
	case sim.Mend:
		clear(r.broken)
		for uid := range r.pods {
			r.pods[uid] = sim.Mend
		}
	case sim.Fail, sim.Hang, sim.NoImage, sim.Evict:
		r.hitJobs(ctx, e.Kind)
	case sim.Wait:
		r.now = r.now.Add(time.Duration(e.N) * time.Minute)
	case sim.Settle:
		r.settle(ctx)
	case sim.Kill:
		whole := r.client
		r.client = dying(whole, 10+e.N*17, e.N%2 == 0)
		r.restart()
		_, _ = r.reconciler.Reconcile(ctx, request(r.namespace))
		r.client = whole
		r.restart()
	}
}

func (r *replay) settle(ctx context.Context) {
	for before, same := r.state(ctx), 0; same < 2; same++ {
		r.pass(ctx)
		if now := r.state(ctx); fmt.Sprint(now) != fmt.Sprint(before) {
			before, same = now, 0
		}
	}
}

func (r *replay) progress(ctx context.Context) {
	var names []string
	for _, o := range r.workloads(ctx) {
		if !r.broken[o.GetLabels()["app"]] {
			names = append(names, o.GetName())
		}
	}
	Expect(world.RollOut(ctx, w.Live, r.namespace, names...)).To(Succeed())
	for _, job := range r.allJobs(ctx) {
		if fault := r.pods[string(job.UID)]; stateOf(job) == readiness.Running && (fault == "" || fault == sim.Mend) {
			how := batchv1.JobComplete
			if r.broken["gitaly"] && job.Labels[upgrade.LabelPreparation] == string(v2alpha1.UpgradeBackup) {
				how = batchv1.JobFailed
			}
			r.endNow(ctx, job, how)
		}
	}
}

func (r *replay) hitJobs(ctx context.Context, fault sim.Kind) {
	for _, job := range r.allJobs(ctx) {
		if stateOf(job) != readiness.Running || r.pods[string(job.UID)] != "" {
			continue
		}
		switch r.pods[string(job.UID)] = fault; fault {
		case sim.Hang:
			r.podOf(ctx, job, atWork)
		case sim.NoImage:
			r.podOf(ctx, job, noImage)
		case sim.Evict:
			r.evict(ctx, job)
			r.endNow(ctx, job, batchv1.JobFailed)
		case sim.Fail:
			r.endNow(ctx, job, batchv1.JobFailed)
		}
	}
}

// endNow ends a Job at the time of the operator's clock, which is not the API server's.
func (r *replay) endNow(ctx context.Context, job batchv1.Job, how batchv1.JobConditionType) {
	var took time.Duration
	if created, err := time.Parse(time.RFC3339, job.Annotations["operator.gitlab.com/created-at"]); err == nil {
		took = r.now.Sub(created)
	}
	Expect(world.EndJobAt(ctx, w.Live, client.ObjectKeyFromObject(&job), how, job.CreationTimestamp.Add(took))).To(Succeed())
}

func (r *replay) state(ctx context.Context) sim.State {
	core := r.read(ctx)
	s := sim.State{Version: core.Status.Version, Floor: core.Status.RanVersion(), Service: r.exists(ctx, &corev1.Service{}, webservice)}
	if c := apimeta.FindStatusCondition(core.Status.Conditions, v2alpha1.ConditionAvailable); c != nil {
		s.Outage = c.Reason == v2alpha1.ReasonObjectsMissing && !core.Spec.Suspend
	}
	if u := core.Status.Upgrade; u != nil {
		if s.Hop, s.Step, s.ValuesHeld = u.Version, u.Step, u.ValuesHeld; !core.Spec.Suspend {
			s.Reason = apimeta.FindStatusCondition(core.Status.Conditions, v2alpha1.ConditionProgressing).Reason
		}
	}
	for _, job := range r.allJobs(ctx) {
		if step := job.Labels[upgrade.LabelStep] + job.Labels[upgrade.LabelPreparation]; step != "" {
			s.Jobs = append(s.Jobs, sim.JobState(job.Annotations["operator.gitlab.com/upgrade-version"], v2alpha1.UpgradeStep(step), stateOf(job)))
		}
	}
	slices.Sort(s.Jobs)
	return s
}

func stateOf(job batchv1.Job) readiness.State {
	switch {
	case job.Status.Succeeded > 0:
		return readiness.Complete
	case job.Status.Failed > 0:
		return readiness.Failed
	}
	return readiness.Running
}

func (i *instance) workloads(ctx context.Context) []client.Object {
	GinkgoHelper()
	var deployments appsv1.DeploymentList
	var sets appsv1.StatefulSetList
	Expect(w.Live.List(ctx, &deployments, client.InNamespace(i.namespace))).To(Succeed())
	Expect(w.Live.List(ctx, &sets, client.InNamespace(i.namespace))).To(Succeed())
	var out []client.Object
	for _, d := range deployments.Items {
		out = append(out, &d)
	}
	for _, s := range sets.Items {
		out = append(out, &s)
	}
	return out
}

var _ = Describe("A simulated history", func() {
	It("gives the same states against the reconciler", func(ctx context.Context) {
		for seed, played := *firstReplay, 0; played < *replays; seed++ {
			if !sim.Replayable(seed) {
				continue
			}
			played++
			h := sim.Generate(seed)
			By(fmt.Sprintf("seed %d", seed))
			model, r := sim.New(h), newReplay(ctx, h)
			for n, e := range h.Events {
				model.Do(e)
				if r.do(ctx, e); e.Kind == sim.Settle {
					Expect(r.state(ctx)).To(BeComparableTo(model.State()), "seed %d, after %v\n%+v", seed, h.Events[:n], r.read(ctx).Status.Conditions)
				}
			}
		}
	}, NodeTimeout(time.Hour))
})
