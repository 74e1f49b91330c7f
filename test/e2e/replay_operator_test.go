//go:build e2e

package e2e

import (
	"cmp"
	"context"
	"os"
	"slices"
	"time"

	gocmp "github.com/google/go-cmp/cmp"
	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/client-go/tools/events"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/controller/gitlabcore"
	"github.com/portcullis-operator/portcullis/internal/gitlab/facts"
	"github.com/portcullis-operator/portcullis/internal/gitlab/upgrade"
	"github.com/portcullis-operator/portcullis/internal/kube/readiness"
	"github.com/portcullis-operator/portcullis/internal/testing/build"
	sim "github.com/portcullis-operator/portcullis/internal/testing/upgradesim"
	"github.com/portcullis-operator/portcullis/test/charts"
	"github.com/portcullis-operator/portcullis/test/envtest/engines"
	"github.com/portcullis-operator/portcullis/test/envtest/world"
)

// This file runs the operator for the spec in replay_test.go.

const replayedWebservice = "instance-webservice-default"

// replay plays a simulated history on the cluster. The reconciler runs in this process, on the history's clock.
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

// startReplay installs the instance that a history begins with.
func startReplay(ctx context.Context, releases *engines.Releases, metadata client.Reader, history sim.History) *replay {
	r := &replay{heldPods: newHeldPods(ctx), history: history, releases: releases, metadata: metadata}
	serverSecrets(ctx, r.ns)
	core := instance(r.ns)
	history.Install(core)
	Expect(cluster.Create(ctx, core)).To(Succeed())

	r.restart(releases.Live)
	r.publishCharts(history.Released)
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
	Expect(cluster.Delete(ctx, &corev1.Namespace{Name: r.ns})).To(Succeed())
}

// restart replaces the reconciler by a new one that uses the given client, as a restart of the manager does.
func (r *replay) restart(c client.Client) {
	r.reconciler = &gitlabcore.Reconciler{
		Cached:   c,
		Reviewer: r.releases.Reviewer(c),
		Engine:   r.releases.Engine(c, gitlabcore.Manager, &events.FakeRecorder{}),
		Now:      func() time.Time { return r.now },
	}
	r.reconciler.Engine.Metadata = r.metadata
}

// publishCharts makes exactly these chart versions available to the operator.
func (r *replay) publishCharts(versions []string) {
	if !slices.Equal(versions, r.released) {
		catalogue := build.Catalogue(GinkgoTB(), build.Archives(GinkgoTB(), charts.GitLab(), versions...))
		r.released = versions
		r.facts = engines.Facts(r.releases.Server, cluster, catalogue, time.Hour)
	}
}

// reconcile runs one pass, and keeps its error.
func (r *replay) reconcile(ctx context.Context) {
	r.reconciler.Reviewer.Facts = facts.WithSecrets{Cluster: r.facts, Secrets: cluster}
	request := ctrl.Request{Namespace: r.ns, Name: "instance"}
	_, r.failure = r.reconciler.Reconcile(ctx, request)
}

// core reads the GitLabCore.
func (r *replay) core(ctx context.Context) *v2alpha1.GitLabCore {
	core := &v2alpha1.GitLabCore{}
	Expect(cluster.Get(ctx, client.ObjectKey{Namespace: r.ns, Name: "instance"}, core)).To(Succeed())
	return core
}

// apply makes one event of the history happen on the cluster.
func (r *replay) apply(ctx context.Context, event sim.Event) {
	r.publishCharts(event.Released(r.released))
	if core := r.core(ctx); r.history.Edit(core, event) {
		Expect(cluster.Update(ctx, core)).To(Succeed())
		return
	}

	switch event.Kind {
	case sim.DeleteService:
		webservice := &corev1.Service{ObjectMeta: r.named(replayedWebservice)}
		Expect(client.IgnoreNotFound(cluster.Delete(ctx, webservice))).To(Succeed())
	case sim.LoseAppliedSet:
		appliedSet := &corev1.Secret{ObjectMeta: r.named("instance-last-applied")}
		Expect(client.IgnoreNotFound(cluster.Delete(ctx, appliedSet))).To(Succeed())
		r.restart(r.releases.Live)
	case sim.Settle:
		r.settle(ctx)
	case sim.Kill:
		lastCall := 10 + event.N*17 // This spreads the kills over the API calls of a pass.
		lastCallArrives := event.N%2 == 0
		r.restart(world.Dying(r.releases.Live, lastCall, lastCallArrives))
		r.reconcile(ctx)
		r.restart(r.releases.Live)
	default:
		r.heldPods.apply(ctx, event)
	}
}

// settle reconciles until that changes nothing twice in a row.
func (r *replay) settle(ctx context.Context) {
	before := r.state(ctx)
	for passes, unchanged := 0, 0; unchanged < 2; passes++ {
		Expect(passes).To(BeNumerically("<", 40), "the operator does not come to rest")
		r.reconcile(ctx)
		r.awaitControllers(ctx)

		unchanged++
		if after := r.state(ctx); !gocmp.Equal(after, before) {
			before = after
			unchanged = 0
		}
	}
}

// state describes the cluster in the terms of the model.
func (r *replay) state(ctx context.Context) sim.State {
	core := r.core(ctx)
	observed := sim.State{
		Version: core.Status.Version,
		Floor:   core.Status.RanVersion(),
		Target:  core.Status.TargetVersion,
	}

	webservice := client.ObjectKey{Namespace: r.ns, Name: replayedWebservice}
	observed.Service = cluster.Get(ctx, webservice, &corev1.Service{}) == nil
	var deployment appsv1.Deployment
	if cluster.Get(ctx, webservice, &deployment) == nil {
		observed.Values = valuesNumber(deployment.Spec.Template.Spec)
	}

	conditions := core.Status.Conditions
	if available := apimeta.FindStatusCondition(conditions, v2alpha1.ConditionAvailable); available != nil {
		observed.Outage = available.Reason == v2alpha1.ReasonObjectsMissing && !core.Spec.Suspend
	}
	if hop := core.Status.Upgrade; hop != nil {
		observed.Hop = hop.Version
		observed.Step = hop.Step
		observed.ValuesHeld = hop.ValuesHeld
		if !core.Spec.Suspend {
			observed.Reason = apimeta.FindStatusCondition(conditions, v2alpha1.ConditionProgressing).Reason
		}
	}

	for _, job := range r.list(ctx, "batch/v1/Job") {
		labels := job.GetLabels()
		step := cmp.Or(labels[upgrade.LabelStep], labels[upgrade.LabelPreparation], labels["app"])
		jobState, _ := readiness.CheckJob(job)
		observed.Jobs = append(observed.Jobs, sim.JobState(upgrade.VersionOf(job), step, jobState))
	}
	slices.Sort(observed.Jobs)
	return observed
}
