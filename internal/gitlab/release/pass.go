package release

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"time"

	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlab/decision"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/runtime/apply"
	"github.com/portcullis-operator/portcullis/internal/runtime/condition"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
	"github.com/portcullis-operator/portcullis/internal/runtime/reconciler"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// Step is how far a reconcile came.
type Step = decision.Stage

// The steps, in their order.
const (
	Gathering         = decision.Gathering
	Planning          = decision.Planning
	Recording         = decision.Recording
	Preparing         = decision.Preparing
	Upgrading         = decision.Upgrading
	Applying          = decision.Applying
	CheckingWorkloads = decision.CheckingWorkloads
)

// Pass is one reconcile of one resource: what it found, and what its status will say. The status is written once, by Report.
type Pass struct {
	// Object is the resource as it was read.
	Object plan.Object
	// Owner is the resource as the owner of its release.
	Owner apply.Owner
	// Now is the time of the pass.
	Now time.Time
	// OldStatus is what earlier passes recorded, and NewStatus becomes the status.
	OldStatus, NewStatus v2alpha1.ReleaseStatus
	// Secrets knows what must not appear in a message.
	Secrets values.Redactor
	// Version is the chart version that this pass applies: the target, or one on the way to it.
	Version string
	// Pick chooses what the pass applies of the objects that are rendered; nil is all of them.
	Pick func([]*unstructured.Unstructured) []*unstructured.Unstructured
	// Keep are objects of the release that are not pruned although Pick does not return them.
	Keep []object.Ref
	// Retain are not pruned either, and unlike Keep leave nothing for the next pass to do.
	Retain []object.Ref
	// BeforeApply runs after the hooks and before the first object is applied; it may be nil.
	BeforeApply func(context.Context) error
	// LastApplied is the digest of the stored copy of what was applied last; nil for a kind that keeps none. See Repair.
	LastApplied *string
	// Checked is stored with that copy.
	Checked *plan.Checked
	// Suspended says that the pass only reports.
	Suspended bool
	// OnSecretChange is empty for a kind that reads no Secret.
	OnSecretChange v2alpha1.SecretChangePolicy
	// CheckedKeys has the resource versions at which the Secrets with keys were found sound. No pod is restarted for a later one.
	CheckedKeys map[string]string
	// NoRestart says that a new pod would not start, so that no restart is made or advised.
	NoRestart bool
	// ClaimsAtRisk names the claims that are deleted or lost. No workload that uses one is changed or restarted.
	ClaimsAtRisk []string
	// Part tells passes apart whose choices differ.
	Part string
	// GitLabVersion is what status.gitlabVersion says; without it, what the chart deploys.
	GitLabVersion string
	// Workloads are those that readiness is judged by, applied or not; nil means all that were applied.
	Workloads []object.Ref
	// Step is how far the pass came.
	Step Step

	// references says whether what the spec names exists; nil in a pass that could not tell.
	references *metav1.Condition
	// digest identifies the inputs, and the generation whose hooks must have run.
	digest string
	// inputs are those that the reconcile applies.
	inputs plan.Inputs
	// leftovers are the objects that the reconcile could not prune.
	leftovers leftovers
	// excluded names what the chart renders and this release may not apply, each with the reason.
	excluded []string
	// rollout is how far the workloads are, as far as they were checked.
	rollout Rollout
	// ranHooks is the token of the hooks that this reconcile has come to, empty for none.
	ranHooks string
	// pending are the objects of a change that has passed its checks and waits for its hooks.
	pending []*unstructured.Unstructured
	// unrepaired is what Available reports where the running version could not be repaired; nil otherwise.
	unrepaired outcome.Outcome
	// awaits is what an add-on waits for while this pass repairs it.
	awaits *outcome.Wait
	// warnings are what the check of this pass warns of; nil where it made none.
	warnings *warnings
}

// Begin begins a pass. What the resource has on record is watched from now on, also by a process that has applied nothing of
// it yet and may not for a while, since the resource waits or is refused.
func (e *Engine) Begin(owner apply.Owner, o plan.Object, now time.Time) *Pass {
	status := o.GetReleaseStatus()
	if e.Drift != nil {
		// A watch that cannot be had is tried for again before the next apply, which then says so.
		_ = e.Drift.Watch(status.RenderedKinds)
	}
	p := &Pass{Object: o, Owner: owner, Now: now, OldStatus: *status.DeepCopy(), NewStatus: *status.DeepCopy()}
	p.Suspended, p.Owner.AdoptHelm = switches(o)
	if request := o.GetAnnotations()[v2alpha1.AnnotationReconcileRequest]; request != "" && !p.Suspended {
		p.NewStatus.LastHandledReconcileAt = request
	}
	if p.Requested() {
		e.Memory.ForceFullPass(o.GetUID())
		e.Memory.hooksDone(o.GetUID())
	}
	return p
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

// Requested reports whether the reconcile annotation asks for this pass, which then skips every back-off.
func (p *Pass) Requested() bool {
	return p.NewStatus.LastHandledReconcileAt != p.OldStatus.LastHandledReconcileAt
}

// Suspension is the outcome of a suspended pass.
func Suspension() outcome.Outcome {
	return outcome.Wait{Reason: v2alpha1.ReasonSuspended, Message: condition.SuspendedMessage, After: reconciler.Interval}
}

// OwnerOf is a resource as the owner of its release.
func OwnerOf(resource plan.Resource, kind string) apply.Owner {
	return apply.Owner{Release: resource.Release(), Object: resource.Object(), GVK: v2alpha1.GroupVersion.WithKind(kind)}
}

// HooksDone reports whether the hooks of the version of this pass completed for this generation and these values in an earlier pass.
func (p *Pass) HooksDone() bool {
	return p.hookRun().Done(&p.OldStatus)
}

// hookRun has the values only for a GitLabCore: an add-on has no valuesFrom.
func (p *Pass) hookRun() decision.HookRun {
	run := decision.HookRun{Generation: p.Object.GetGeneration(), Version: p.Version}
	if p.Owner.Release.Kind == plan.ReleaseKindGitLabCore {
		run.Values = p.NewStatus.EffectiveValuesDigest
	}
	return run
}

// Ran reports whether a release of this resource was applied before.
func (p *Pass) Ran() bool { return p.OldStatus.Version != "" }

// initialized is the outcome that Initialized reports; nil leaves the condition as it was.
func (p *Pass) initialized(o outcome.Outcome) outcome.Outcome {
	switch p.Step {
	case Planning, Preparing:
		return o
	case Upgrading, Applying, CheckingWorkloads:
		return outcome.Continue{}
	case Gathering, Recording:
	}
	return nil
}

// NotePlan takes the secrets, the digest and the policy results from the plan that the reconcile applies. It returns what NotePolicies does.
func (p *Pass) NotePlan(pl plan.Plan) []finding.Code {
	p.Secrets, p.NewStatus.EffectiveValuesDigest = pl.Effective.Secrets(), pl.ValuesDigest()
	p.NewStatus.WrittenValuesDigest = pl.WrittenDigest()
	return p.NotePolicies(pl)
}

// KeepValuesDigests takes back the digests of NotePlan, for a plan that is not applied.
func (p *Pass) KeepValuesDigests() {
	p.NewStatus.EffectiveValuesDigest = p.OldStatus.EffectiveValuesDigest
	p.NewStatus.WrittenValuesDigest = p.OldStatus.WrittenValuesDigest
}

// hooksFailed reports whether the last pass recorded a failure of this generation's hooks.
func (p *Pass) hooksFailed() bool {
	c := apimeta.FindStatusCondition(p.OldStatus.Conditions, v2alpha1.ConditionInitialized)
	return c != nil && c.Reason == v2alpha1.ReasonHooksFailed && c.ObservedGeneration == p.Object.GetGeneration()
}

// hookToken names the run of the hooks: another generation, version or set of values is another run.
func (p *Pass) hookToken() string { return p.hookTokenOf(p.hookRun().Values) }

func (p *Pass) hookTokenOf(valuesDigest string) string {
	sum := sha256.Sum256(fmt.Appendf(nil, "%s/%d/%s%s", p.Object.GetUID(), p.Object.GetGeneration(), p.Version, valuesDigest))
	return hex.EncodeToString(sum[:8])
}
