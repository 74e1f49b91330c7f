package release

import (
	"fmt"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/decision"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/runtime/apply"
	"github.com/portcullis-operator/portcullis/internal/runtime/condition"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
	"github.com/portcullis-operator/portcullis/internal/runtime/reconciler"
)

// Instance is a resource as one reconcile has read it. Operations take it by value and change
// nothing that it points to.
type Instance struct {
	// Object is the stored resource.
	Object plan.Object
	// Owner is the resource as the owner of its release.
	Owner apply.Owner
	// Now is the time of the reconcile.
	Now time.Time
	// OldStatus is the verdict of the last reconcile, also if Announce has withdrawn that from Object.
	OldStatus v2alpha1.ReleaseStatus
	// Workloads decide about readiness, whether they are applied or not. Nil means all that were applied.
	Workloads []object.Ref
}

// NewInstance returns the instance of a resource of a kind.
func NewInstance(resource plan.Resource, kind string, now time.Time) Instance {
	inst := Instance{
		Object:    resource.Object(),
		Owner:     OwnerOf(resource, kind),
		Now:       now,
		OldStatus: *resource.Object().GetReleaseStatus(),
	}
	_, inst.Owner.AdoptHelm = switches(inst.Object)
	if inst.Owner.AdoptHelm && kind == v2alpha1.KindOrbit {
		inst.Owner.AdoptChart = plan.ChartOf(
			resource,
		) // An Orbit reads no Secret, so each object has to name its chart.
	}
	if kind == v2alpha1.KindGitLabCore {
		decision.AdoptHookRun(&inst.OldStatus)
	}

	return inst
}

// OwnerOf is a resource as the owner of its release.
func OwnerOf(resource plan.Resource, kind string) apply.Owner {
	return apply.Owner{
		Release: resource.Release(),
		Object:  resource.Object(),
		GVK:     v2alpha1.GroupVersion.WithKind(kind),
	}
}

// switches returns the fields that the specs of all kinds share.
func switches(o plan.Object) (suspend, adoptHelm bool) {
	switch o := o.(type) {
	case *v2alpha1.GitLabCore:
		return o.Spec.Suspend, o.Spec.AdoptHelmRelease
	case *v2alpha1.Siphon:
		return o.Spec.Suspend, o.Spec.AdoptHelmRelease
	case *v2alpha1.Orbit:
		return o.Spec.Suspend, o.Spec.AdoptHelmRelease
	}
	return false, false
}

// UID identifies the resource.
func (inst Instance) UID() types.UID { return inst.Object.GetUID() }

// Ran reports whether a release of this resource was applied before.
func (inst Instance) Ran() bool { return inst.OldStatus.Version != "" }

// Suspended reports whether the reconcile only reports.
func (inst Instance) Suspended() bool {
	suspend, _ := switches(inst.Object)
	return suspend
}

// Suspension is the ending of a suspended reconcile.
func Suspension() decision.Ending {
	return decision.Ending{Outcome: outcome.Wait{
		Reason:  v2alpha1.ReasonSuspended,
		Message: condition.SuspendedMessage,
		After:   reconciler.Interval,
	}}
}

// Requested reports whether the reconcile annotation asks for this reconcile, which then skips every back-off.
func (inst Instance) Requested() bool {
	request := inst.Object.GetAnnotations()[v2alpha1.AnnotationReconcileRequest]
	return request != "" && request != inst.OldStatus.LastHandledReconcileAt && !inst.Suspended()
}

func (inst Instance) stamp() condition.Pass {
	return condition.Pass{Generation: inst.Object.GetGeneration(), Now: inst.Now}
}

func (inst Instance) copyObject() plan.Object {
	return inst.Object.DeepCopyObject().(plan.Object) //nolint:forcetypeassert // the copy of an object is one
}

// Target is the chart version that a reconcile applies, with its inputs.
type Target struct {
	Inputs plan.Inputs
	// Part names the step of an upgrade, or the wait before it. It is empty for a release at rest.
	Part string
	// digest is equal for two reconciles that apply the same objects.
	digest string
}

// NewTarget returns the target for the chart version of the inputs.
func NewTarget(in plan.Inputs, part string) Target {
	return Target{
		Inputs: in,
		Part:   part,
		digest: fmt.Sprintf("%d/%s/%s", in.Resource.Object().GetGeneration(), in.Digest(), part),
	}
}

// Version is the chart version.
func (t Target) Version() string { return t.Inputs.Target }
