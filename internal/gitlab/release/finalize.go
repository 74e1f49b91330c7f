package release

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/controller/controllerutil"
	logf "sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/runtime/apply"
	"github.com/portcullis-operator/portcullis/internal/runtime/reconciler"
)

// finalizeTimeout is how long a deletion is held back while the prune of cluster-scoped objects fails; finalizeRetry is how
// soon it is tried again. After that the resource goes: a cleanup must never block a deletion.
const (
	finalizeTimeout = time.Minute
	finalizeRetry   = 5 * time.Second
)

// Finalize prunes what no owner reference takes along and removes the finalizer. It neither resolves nor renders a chart.
// Where the deletion orphans what depends on the resource, nothing is pruned. Gone says that this call removed the release.
func (e *Engine) Finalize(ctx context.Context, owner apply.Owner, o plan.Object, finalizer string, now time.Time) (gone bool, result ctrl.Result, err error) {
	e.Memory.Forget(o.GetUID())
	if !controllerutil.ContainsFinalizer(o, finalizer) {
		return false, ctrl.Result{}, nil
	}
	log := logf.FromContext(ctx)
	orphaned, changes := e.cleanUp(ctx, owner, o)
	if deleted := changes.Of(apply.Deleted); len(deleted) > 0 {
		log.Info("deleted the objects of the release", "release", owner.Release.String(), "deleted", refs(deleted))
	}
	switch err := Failures(changes); {
	case err != nil && now.Sub(o.GetDeletionTimestamp().Time) < finalizeTimeout:
		log.Info("the cleanup of the release is incomplete; trying again", "cause", err.Error())
		return false, ctrl.Result{RequeueAfter: finalizeRetry}, nil
	case orphaned:
		log.Info("the deletion orphans dependents, so the objects of the release are kept", "cause", err)
	case err != nil:
		log.Error(err, "the resource is deleted although an object of its release could not be")
		e.tellUndeleted(o, changes.Failed())
	}
	if err := reconciler.RemoveFinalizer(ctx, e.Client, o, finalizer); err != nil {
		return false, ctrl.Result{}, fmt.Errorf("finalize %s: %w", owner.Release, err)
	}
	return !orphaned, ctrl.Result{}, nil
}

// cleanUp deletes or orphans the objects of a release, as the deletion asked. The garbage collector may have removed the
// finalizer orphan already, but only after the owner references, so these tell the same. In doubt nothing is deleted.
func (e *Engine) cleanUp(ctx context.Context, owner apply.Owner, o plan.Object) (orphaned bool, changes apply.ChangeSet) {
	engine, err := e.applier(owner)
	if err != nil {
		return false, failure(err)
	}
	inventory, err := e.Reader().readInventory(ctx, owner.Release)
	if err != nil {
		return false, failure(err)
	}
	kinds := o.GetReleaseStatus().RenderedKinds
	controlled, ownerless, err := engine.Dependents(ctx, owner, kinds)
	listed, owned := inventory.Labels[labelRecord] != "", metav1.IsControlledBy(inventory, o)
	if controllerutil.ContainsFinalizer(o, metav1.FinalizerOrphanDependents) || listed && !owned {
		// A reconcile that was under way may have put back references that the collector had removed.
		for _, ref := range controlled {
			err = errors.Join(err, engine.Disown(ctx, owner, ref))
		}
		return true, failure(err)
	}
	if err != nil && !owned {
		return false, failure(err)
	}
	// A release of an earlier operator has no inventory. Its objects are all there is to go by.
	if len(controlled) == 0 && len(ownerless) > 0 && !controllerutil.ContainsFinalizer(o, metav1.FinalizerDeleteDependents) {
		return true, nil
	}
	return false, engine.Prune(ctx, owner, ownerless, kinds).Changes
}

// failure is the change set of an error that is not about one object.
func failure(err error) apply.ChangeSet {
	if err == nil {
		return nil
	}
	return apply.ChangeSet{{Action: apply.Failed, Err: err}}
}

// tellUndeleted says what a deletion leaves in the cluster, in an event and in a metric, which outlives the namespace.
func (e *Engine) tellUndeleted(o plan.Object, left []apply.Change) {
	causes := make([]string, 0, len(left))
	for _, c := range left {
		causes = append(causes, c.Err.Error())
		if e.Undeleted != nil {
			e.Undeleted.WithLabelValues(c.Ref.GVK.Kind, c.Ref.Namespace, c.Ref.Name).Inc()
		}
	}
	e.Events.Eventf(o, nil, corev1.EventTypeWarning, v2alpha1.EventObjectsRemain, "Delete", "%s",
		eventText("delete by hand what remains of the release: "+strings.Join(causes, "; ")))
}

// NewUndeleted returns the metric of what deletions leave in the cluster.
func NewUndeleted() *prometheus.CounterVec {
	return prometheus.NewCounterVec(prometheus.CounterOpts{
		Name: "portcullis_undeleted_objects_total",
		Help: "Objects that could not be deleted with their resource and remain in the cluster. Without a name, objects of the kind could not be listed.",
	}, []string{"kind", "namespace", "name"})
}
