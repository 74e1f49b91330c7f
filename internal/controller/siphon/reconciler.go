// Package siphon reconciles Siphon resources: wait for the instance, make the plan, publish the tables, perform, report.
//
// No rule lives here: what a Siphon asks of its instance is said by plan, and everything that happens to a
// release by the engine. Its own are the list of replicated tables and the names it reports to an Orbit.
package siphon

import (
	"cmp"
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
	"github.com/portcullis-operator/portcullis/internal/gitlab/admit"
	"github.com/portcullis-operator/portcullis/internal/gitlab/derive"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/gitlab/release"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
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

// pass is one look at one Siphon.
type pass struct {
	*release.Pass
	siphon *v2alpha1.Siphon
	// next becomes the status, but for what every release reports.
	next v2alpha1.SiphonStatus
	// tables is the condition of the tables; nil leaves it as it was.
	tables *metav1.Condition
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
	p := &pass{siphon: siphon, next: *siphon.Status.DeepCopy(), Pass: r.Engine.Begin(owner, siphon, r.Now())}
	p.Workloads, p.OnSecretChange = pipeline(siphon), cmp.Or(siphon.Spec.OnSecretChange, v2alpha1.SecretChangeReport)
	r.Engine.Announce(ctx, p.Pass, r.Cached)
	return r.report(ctx, p, r.perform(ctx, p))
}

// perform takes the pass through its steps and returns the outcome it ends with.
func (r *Reconciler) perform(ctx context.Context, p *pass) outcome.Outcome {
	in, o := release.GatherAddOn(ctx, p.Pass, r.Reviewer.Facts, plan.OfSiphon(p.siphon), r.Reviewer.Settings)
	if o.Stops() {
		return o
	}
	if rest, unchanged := r.Engine.Unchanged(ctx, p.Pass, in); unchanged && !p.tablesDue() {
		return r.Engine.CheckUnchanged(ctx, p.Pass, rest)
	}
	baseline := r.Engine.Baseline(p.Pass, r.Reviewer.Facts)
	review, err := r.Reviewer.Review(ctx, admit.Request{Inputs: &in, Baseline: baseline})
	if err != nil {
		return outcome.Fail{Reason: v2alpha1.ReasonRenderFailed, Err: err}
	}
	if o = review.Hold(ctx, baseline); o.Stops() {
		return o
	}
	o = review.Outcome(p.Ran(), p.NotePlan(review.Plan)...)
	if p.NoteWarnings(review.Verdict, review.Plan.Missing, o); o.Stops() {
		return o
	}
	rendering, o := r.Engine.Prepare(ctx, p.Pass, review.Plan)
	if o.Stops() {
		return o
	}
	if rendering, o = r.publish(ctx, p, rendering); o.Stops() {
		return o
	}
	o = r.Engine.Apply(ctx, p.Pass, rendering, nil)
	if p.Step == release.CheckingWorkloads {
		p.next.Publication, p.next.ReplicationSlot, p.next.StreamName = derive.Publication, derive.ReplicationSlot, derive.StreamName
	}
	return o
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
func (r *Reconciler) report(ctx context.Context, p *pass, o outcome.Outcome) (ctrl.Result, error) {
	says := release.Report{
		Ready:       fmt.Sprintf("Siphon chart %s runs beside GitLab %s", p.NewStatus.Version, p.NewStatus.GitLabVersion),
		Initialized: fmt.Sprintf("chart %s is rendered", p.NewStatus.TargetVersion),
		Available:   "the producer and the consumer are rolled out",
	}
	if p.tables != nil {
		says.Conditions = append(says.Conditions, *p.tables)
	}
	after := p.siphon.DeepCopy()
	after.Status = p.next
	reported, result, err := r.Engine.Report(ctx, p.Pass, after, o, says)
	if reported {
		reconciler.WarnOnce(r.Engine.Events, after, p.OldStatus.Conditions, after.Status.Conditions, v2alpha1.ConditionInitialized, v2alpha1.EventConfigError,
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
