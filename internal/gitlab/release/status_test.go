package release

import (
	"reflect"
	"strings"
	"testing"
	"time"

	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/decision"
	"github.com/portcullis-operator/portcullis/internal/gitlab/health"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/runtime/condition"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
)

func TestReadyFollowsFromTheEvidence(t *testing.T) {
	applied := func(result ApplyResult) Evidence {
		return Evidence{Result: Result{Ending: decision.CheckingWorkloads.End(outcome.Continue{}), Applied: result}}
	}
	stopped := func(end decision.Ending, running *Rollout) Evidence {
		return Evidence{Result: Result{Ending: end}, Inspection: Inspection{running: running}}
	}
	up := &Rollout{Available: outcome.Continue{}}
	down := &Rollout{Available: notReady("no pod"), unreachable: true}
	with := func(kind string, state health.State) Rollout {
		gvk, _ := object.ParseKind(kind)
		return newRollout(health.Report{{State: state, Object: health.Object{Ref: object.Ref{GVK: gvk}, Live: &unstructured.Unstructured{}}}})
	}
	refused := decision.Planning.End(outcome.Refuse{Reason: v2alpha1.ReasonRenderFailed})
	for name, c := range map[string]struct {
		evidence       Evidence
		isNew, halfway bool
		// want has the phase, the reason of Ready, and the conditions that are True.
		want string
	}{
		"rolled out":         {evidence: applied(ApplyResult{}), want: "Running ReconcileSucceeded Available Initialized Ready"},
		"no evidence":        {want: "Running WorkloadsNotReady Available Initialized Reconciling"},
		"a failed Job":       {evidence: applied(ApplyResult{rollout: with(Jobs, health.Failed)}), want: "Running JobFailed Available Initialized Stalled"},
		"zero replicas":      {evidence: applied(ApplyResult{rollout: with(Deployments, health.Stopped)}), want: "Running ScaledToZero Available Initialized Stalled"},
		"a running Job":      {evidence: applied(ApplyResult{rollout: with(Jobs, health.InProgress)}), want: "Running WorkloadsNotReady Available Initialized Reconciling"},
		"a deleted Secret":   {evidence: applied(ApplyResult{rollout: with("v1/Secret", health.Missing)}), want: "Running MountedSecretMissing Available Initialized Stalled"},
		"a contested object": {evidence: applied(ApplyResult{rollout: Rollout{contested: []object.Ref{{}}}}), want: "Running DriftContested Available Initialized Stalled"},
		"an object is left":  {evidence: applied(ApplyResult{pruned: pruneResult{undeleted: []string{"a"}}}), want: "Running PruneIncomplete Available Initialized Reconciling"},
		"refused and up":     {evidence: stopped(refused, up), want: "Failed RenderFailed Available Stalled"},
		"refused and down":   {evidence: stopped(refused, down), want: "Failed RenderFailed Stalled"},
		"a render waits":     {evidence: stopped(decision.Planning.End(outcome.Wait{Reason: v2alpha1.ReasonRenderPending}), up), want: "Running RenderPending Available Reconciling"},
		"suspended and up":   {evidence: stopped(Suspension(), up), want: "Running Suspended Available Initialized Ready Suspended"},
		"suspended and down": {evidence: stopped(Suspension(), down), want: "Preparing Suspended Initialized Stalled Suspended"},
		"suspended halfway":  {evidence: stopped(Suspension(), up), halfway: true, want: "Running Suspended Available Initialized Stalled Suspended"},
		"suspended and new":  {evidence: stopped(Suspension(), nil), isNew: true, want: "Preparing Suspended Stalled Suspended"},
	} {
		core := &v2alpha1.GitLabCore{}
		core.Spec.Suspend = c.evidence.Result.Reason() == v2alpha1.ReasonSuspended
		if !c.isNew {
			core.Status.Version = "10.4.0"
			core.Status.Conditions = []metav1.Condition{*condition.True(v2alpha1.ConditionInitialized, "", ""), *condition.True(v2alpha1.ConditionAvailable, "", "")}
		}
		if c.halfway {
			core.Status.LastAttemptedVersion = "10.4.1"
		}
		before := core.DeepCopy()
		status := Status(NewInstance(plan.OfGitLabCore(core), v2alpha1.KindGitLabCore, time.Unix(100, 0)), c.evidence, Report{})
		got := []string{string(status.Phase), apimeta.FindStatusCondition(status.Conditions, v2alpha1.ConditionReady).Reason}
		for _, found := range status.Conditions {
			if found.Status == metav1.ConditionTrue {
				got = append(got, found.Type)
			}
		}
		if strings.Join(got, " ") != c.want {
			t.Errorf("%s: got %v, want %s", name, got, c.want)
		}
		if !reflect.DeepEqual(core, before) {
			t.Errorf("%s: the old status has become %+v", name, core.Status)
		}

		core.Status.Conditions = status.Conditions
		later := NewInstance(plan.OfGitLabCore(core), v2alpha1.KindGitLabCore, time.Unix(200, 0))
		repeated := Status(later, c.evidence, Report{})
		if !reflect.DeepEqual(repeated.Conditions, status.Conditions) {
			t.Errorf("%s: the same evidence changes the conditions from %+v to %+v", name, status.Conditions, repeated.Conditions)
		}
	}
}
