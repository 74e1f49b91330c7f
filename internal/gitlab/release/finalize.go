package release

import (
	"context"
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
// Where the deletion asks to orphan what depends on the resource, nothing is pruned. Gone says that this call let it go.
func (e *Engine) Finalize(ctx context.Context, owner apply.Owner, o plan.Object, finalizer string, now time.Time) (gone bool, result ctrl.Result, err error) {
	e.Memory.Forget(o.GetUID())
	if !controllerutil.ContainsFinalizer(o, finalizer) {
		return false, ctrl.Result{}, nil
	}
	if controllerutil.ContainsFinalizer(o, metav1.FinalizerOrphanDependents) {
		logf.FromContext(ctx).Info("the deletion orphans dependents, so the objects of the release are kept")
	} else if again := e.pruneAll(ctx, owner, o, now); again {
		return false, ctrl.Result{RequeueAfter: finalizeRetry}, nil
	}
	if err := reconciler.RemoveFinalizer(ctx, e.Client, o, finalizer); err != nil {
		return false, ctrl.Result{}, fmt.Errorf("finalize %s: %w", owner.Release, err)
	}
	return true, ctrl.Result{}, nil
}

// pruneAll deletes all objects of a release and reports whether it is to be tried again, until the timeout.
func (e *Engine) pruneAll(ctx context.Context, owner apply.Owner, o plan.Object, now time.Time) (again bool) {
	log := logf.FromContext(ctx)
	pruned := e.Prune(ctx, owner, nil, o.GetReleaseStatus().RenderedKinds)
	if deleted := pruned.Changes.Of(apply.Deleted); len(deleted) > 0 {
		log.Info("deleted objects without an owner reference", "release", owner.Release.String(), "deleted", refs(deleted))
	}
	err := Failures(pruned.Changes)
	if err == nil {
		return false
	}
	if now.Sub(o.GetDeletionTimestamp().Time) < finalizeTimeout {
		log.Info("an object of the release could not be deleted; trying again", "cause", err.Error())
		return true
	}
	log.Error(err, "the resource is deleted although an object of its release could not be")
	e.tellUndeleted(o, pruned.Changes.Failed())
	return false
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
