// Package siphon reconciles Siphon resources: wait for the instance, make the plan, publish the tables, perform, report.
//
// No rule lives here: what a Siphon asks of its instance is said by plan, and everything that happens to a
// release by the engine. Its own are the list of replicated tables and the names it reports to an Orbit.
package siphon

import (
	"context"
	"fmt"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/addon"
	"github.com/portcullis-operator/portcullis/internal/gitlab/admit"
	"github.com/portcullis-operator/portcullis/internal/gitlab/decision"
	"github.com/portcullis-operator/portcullis/internal/gitlab/derive"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/gitlab/release"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/runtime/reconciler"
	"github.com/portcullis-operator/portcullis/internal/runtime/turns"
)

// Manager is the field manager of everything this reconciler applies.
const Manager = "siphon-controller"

// Reconciler brings Siphon resources to what they ask for.
type Reconciler struct {
	// Cached reads the resources themselves.
	Cached client.Reader
	// Reviewer is the check the webhook makes too.
	Reviewer *admit.Reviewer
	// Engine performs plans.
	Engine *release.Engine
	// Tables reads the image that holds the list of replicated tables.
	Tables Tables
	// Accounts know the namespaces whose renders took long lately; nil knows of none.
	Accounts *turns.Accounts
	// Now is the clock.
	Now func() time.Time
}

// Reconcile looks at one resource. It never waits for anything in the cluster: the instance wakes it by a watch, and it
// looks again after 30 seconds at the latest.
func (r *Reconciler) Reconcile(ctx context.Context, req ctrl.Request) (ctrl.Result, error) {
	siphon := &v2alpha1.Siphon{}
	if err := r.Cached.Get(ctx, req.NamespacedName, siphon); err != nil {
		if apierrors.IsNotFound(err) {
			r.Tables.Forget(req.NamespacedName)
			return ctrl.Result{}, nil
		}
		return ctrl.Result{}, fmt.Errorf("read Siphon %s: %w", req.NamespacedName, err)
	}
	owner := release.OwnerOf(plan.OfSiphon(siphon), v2alpha1.KindSiphon)
	if !siphon.DeletionTimestamp.IsZero() {
		gone, result, err := r.Engine.Finalize(ctx, owner, siphon, v2alpha1.FinalizerSiphon, r.Now())
		if gone {
			r.warnOfSlot(siphon)
		}
		return result, err
	}
	if again, err := reconciler.EnsureFinalizer(ctx, r.Engine.Client, siphon, v2alpha1.FinalizerSiphon); again || err != nil {
		return ctrl.Result{RequeueAfter: reconciler.FirstRetry}, err
	}
	inst := release.NewInstance(plan.OfSiphon(siphon), v2alpha1.KindSiphon, r.Now())
	inst.Workloads = pipeline(siphon)
	if r.Engine.Memory.IsCacheBehind(inst) {
		return ctrl.Result{RequeueAfter: reconciler.FirstRetry}, nil
	}
	r.Engine.Track(inst)
	inst = r.Engine.Announce(ctx, inst, r.Cached)

	observed := addon.Observe(ctx, r.Reviewer, inst, plan.OfSiphon(siphon))
	result, published := r.perform(ctx, observed, siphon)
	evidence := addon.Inspect(ctx, r.Engine.Reader(), observed, result)
	evidence.Restart = r.Engine.RestartPods(ctx, inst, release.RestartRequest{
		Action: decision.RestartAfter(evidence.Result.Ending, siphon.Spec.OnSecretChange, false), Policy: siphon.Spec.OnSecretChange, Status: result.Progress(inst),
	})
	after := siphon.DeepCopy()
	after.Status = published.next
	after.Status.ReleaseStatus = addon.Status(inst, evidence, release.Report{
		Available: "the producer and the consumer are rolled out", Conditions: []*metav1.Condition{published.tables},
	})
	return r.report(ctx, inst, evidence, after)
}

// perform publishes the tables and applies the release.
func (r *Reconciler) perform(ctx context.Context, observed addon.Observation, siphon *v2alpha1.Siphon) (result release.Result, p *publication) {
	inst := observed.Instance
	p = &publication{siphon: siphon, now: inst.Now, next: siphon.Status}
	if observed.Stops() {
		return release.Result{Ending: observed.Ending}, p
	}
	if rest, unchanged := r.Engine.Reader().Unchanged(ctx, inst, observed.Target); unchanged && !p.tablesDue() {
		result.Applied, result.Ending = r.Engine.Resume(ctx, inst, release.ResumeRequest{Target: observed.Target, Rest: rest})
		return result, p
	}
	review, result := addon.Review(ctx, r.Engine.Reader(), r.Reviewer, observed)
	if result.Stops() {
		return result, p
	}
	var rendering release.Rendering
	rendering, result.Checkpoint, result.Ending = r.Engine.Prepare(ctx, inst, review.Plan)
	if result.Stops() {
		return result, p
	}
	rendering, o := r.publish(ctx, p, rendering, observed.Target.Inputs.GitLabVersion())
	if o.Stops() {
		result.Ending = decision.Preparing.End(o)
		return result, p
	}
	if err := annotatePods(rendering.Objects); err != nil {
		result.Ending = decision.Preparing.Fail(v2alpha1.ReasonRenderFailed, err)
		return result, p
	}
	result = addon.Deploy(ctx, r.Engine, observed, rendering, result)
	if result.Stage == decision.CheckingWorkloads {
		p.next.Publication, p.next.ReplicationSlot, p.next.StreamName = derive.Publication, derive.ReplicationSlot, derive.StreamName
	}
	return result, p
}

// pipeline are the producer and the consumer. The reconciler role of the chart says at once that it is ready, so it
// tells nothing about them.
func pipeline(siphon *v2alpha1.Siphon) []object.Ref {
	producer, consumer, _ := derive.SiphonDeployments(siphon.Name)
	deployment := appsv1.SchemeGroupVersion.WithKind("Deployment")
	return []object.Ref{
		{GVK: deployment, Namespace: siphon.Namespace, Name: producer}, {GVK: deployment, Namespace: siphon.Namespace, Name: consumer},
	}
}

// report writes the status, once, tells people what changed, and says when to reconcile again.
func (r *Reconciler) report(ctx context.Context, inst release.Instance, evidence release.Evidence, after *v2alpha1.Siphon) (ctrl.Result, error) {
	reported, result, err := r.Engine.WriteStatus(ctx, inst, evidence, after)
	if reported {
		reconciler.WarnOnce(r.Engine.Events, after, inst.OldStatus.Conditions, after.Status.Conditions, v2alpha1.ConditionInitialized, v2alpha1.EventConfigError,
			v2alpha1.ReasonRenderFailed, v2alpha1.ReasonAdmissionRefused, v2alpha1.ReasonDuplicateObject, v2alpha1.ReasonChartVersionUnavailable)
	}
	return result, err
}

// warnOfSlot says what a deleted Siphon leaves behind. An unused slot keeps PostgreSQL from freeing its disk.
func (r *Reconciler) warnOfSlot(siphon *v2alpha1.Siphon) {
	slot := siphon.Status.ReplicationSlot
	if slot == "" {
		return
	}
	r.Engine.Events.Eventf(siphon, nil, corev1.EventTypeNormal, v2alpha1.EventReplicationSlotRetained, "Remove",
		"replication slot %s and publication %s stay in PostgreSQL, and the stream in NATS: drop the slot if no Siphon comes back, or PostgreSQL keeps its write-ahead log until its disk is full",
		slot, siphon.Status.Publication)
}
