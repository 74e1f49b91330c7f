package release

import (
	"slices"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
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

func TestStatusDerivesPhaseAndConditionsFromTheEvidence(t *testing.T) {
	podsUp := &Rollout{Available: outcome.Continue{}}
	podsDown := &Rollout{Available: notReady("no pod"), unreachable: true}
	renderFailed := decision.Planning.End(outcome.Refuse{Reason: v2alpha1.ReasonRenderFailed})
	renderPending := decision.Planning.End(outcome.Wait{Reason: v2alpha1.ReasonRenderPending})

	tests := []struct {
		name             string
		evidence         Evidence
		neverInstalled   bool // Otherwise chart 10.4.0 was initialized and available.
		attemptedVersion string
		wantPhase        string
		wantReason       string   // Of the condition Ready.
		wantTrue         []string // The conditions that are True.
	}{
		{
			name:       "everything is rolled out",
			evidence:   afterApply(ApplyResult{}),
			wantPhase:  "Running",
			wantReason: "ReconcileSucceeded",
			wantTrue:   []string{"Available", "Initialized", "Ready"},
		},
		{
			name:       "there is no evidence",
			wantPhase:  "Running",
			wantReason: "WorkloadsNotReady",
			wantTrue:   []string{"Available", "Initialized", "Reconciling"},
		},
		{
			name:       "a Job has failed",
			evidence:   afterApplyOf(Jobs, health.Failed),
			wantPhase:  "Running",
			wantReason: "JobFailed",
			wantTrue:   []string{"Available", "Initialized", "Stalled"},
		},
		{
			name:       "a Deployment has no replicas",
			evidence:   afterApplyOf(Deployments, health.Stopped),
			wantPhase:  "Running",
			wantReason: "ScaledToZero",
			wantTrue:   []string{"Available", "Initialized", "Stalled"},
		},
		{
			name:       "a Job runs",
			evidence:   afterApplyOf(Jobs, health.InProgress),
			wantPhase:  "Running",
			wantReason: "WorkloadsNotReady",
			wantTrue:   []string{"Available", "Initialized", "Reconciling"},
		},
		{
			name:       "a Secret was deleted",
			evidence:   afterApplyOf("v1/Secret", health.Missing),
			wantPhase:  "Running",
			wantReason: "MountedSecretMissing",
			wantTrue:   []string{"Available", "Initialized", "Stalled"},
		},
		{
			name:       "another writer contests an object",
			evidence:   afterApply(ApplyResult{rollout: Rollout{contested: []object.Ref{{}}}}),
			wantPhase:  "Running",
			wantReason: "DriftContested",
			wantTrue:   []string{"Available", "Initialized", "Stalled"},
		},
		{
			name:       "an object could not be pruned",
			evidence:   afterApply(ApplyResult{pruned: pruneResult{undeleted: []string{"a"}}}),
			wantPhase:  "Running",
			wantReason: "PruneIncomplete",
			wantTrue:   []string{"Available", "Initialized", "Reconciling"},
		},
		{
			name:       "the render fails while the pods are up",
			evidence:   withoutApply(renderFailed, podsUp),
			wantPhase:  "Failed",
			wantReason: "RenderFailed",
			wantTrue:   []string{"Available", "Stalled"},
		},
		{
			name:       "the render fails while the pods are down",
			evidence:   withoutApply(renderFailed, podsDown),
			wantPhase:  "Failed",
			wantReason: "RenderFailed",
			wantTrue:   []string{"Stalled"},
		},
		{
			name:       "the render is pending",
			evidence:   withoutApply(renderPending, podsUp),
			wantPhase:  "Running",
			wantReason: "RenderPending",
			wantTrue:   []string{"Available", "Reconciling"},
		},
		{
			name:       "suspended while the pods are up",
			evidence:   withoutApply(Suspension(), podsUp),
			wantPhase:  "Running",
			wantReason: "Suspended",
			wantTrue:   []string{"Available", "Initialized", "Ready", "Suspended"},
		},
		{
			name:       "suspended while the pods are down",
			evidence:   withoutApply(Suspension(), podsDown),
			wantPhase:  "Preparing",
			wantReason: "Suspended",
			wantTrue:   []string{"Initialized", "Stalled", "Suspended"},
		},
		{
			name:             "suspended during an upgrade",
			evidence:         withoutApply(Suspension(), podsUp),
			attemptedVersion: "10.4.1",
			wantPhase:        "Running",
			wantReason:       "Suspended",
			wantTrue:         []string{"Available", "Initialized", "Stalled", "Suspended"},
		},
		{
			name:           "suspended before the install",
			evidence:       withoutApply(Suspension(), nil),
			neverInstalled: true,
			wantPhase:      "Preparing",
			wantReason:     "Suspended",
			wantTrue:       []string{"Stalled", "Suspended"},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			core := &v2alpha1.GitLabCore{}
			core.Spec.Suspend = tt.evidence.Result.Reason() == v2alpha1.ReasonSuspended
			core.Status.LastAttemptedVersion = tt.attemptedVersion
			if !tt.neverInstalled {
				core.Status.Version = "10.4.0"
				core.Status.Conditions = []metav1.Condition{
					*condition.True(v2alpha1.ConditionInitialized, "", ""),
					*condition.True(v2alpha1.ConditionAvailable, "", ""),
				}
			}
			original := core.DeepCopy()
			instance := NewInstance(plan.OfGitLabCore(core), v2alpha1.KindGitLabCore, time.Unix(100, 0))

			status := Status(instance, tt.evidence, Report{})

			if string(status.Phase) != tt.wantPhase {
				t.Errorf("phase = %s, want %s", status.Phase, tt.wantPhase)
			}
			ready := apimeta.FindStatusCondition(status.Conditions, v2alpha1.ConditionReady)
			if ready.Reason != tt.wantReason {
				t.Errorf("reason of Ready = %s, want %s", ready.Reason, tt.wantReason)
			}
			if got := trueConditions(status.Conditions); !slices.Equal(got, tt.wantTrue) {
				t.Errorf("true conditions = %q, want %q", got, tt.wantTrue)
			}
			if diff := cmp.Diff(original, core); diff != "" {
				t.Errorf("Status() changed its input (-before +after):\n%s", diff)
			}

			// The same evidence at a later time must not cause another write.
			core.Status.Conditions = status.Conditions
			later := NewInstance(plan.OfGitLabCore(core), v2alpha1.KindGitLabCore, time.Unix(200, 0))
			repeated := Status(later, tt.evidence, Report{})
			if diff := cmp.Diff(status.Conditions, repeated.Conditions); diff != "" {
				t.Errorf("conditions of a later reconcile (-want +got):\n%s", diff)
			}
		})
	}
}

// afterApply returns the evidence of a reconcile that applied the release.
func afterApply(result ApplyResult) Evidence {
	return Evidence{Result: Result{Ending: decision.CheckingWorkloads.End(outcome.Continue{}), Applied: result}}
}

// afterApplyOf is afterApply for a release with one object of a kind, in the given state.
func afterApplyOf(kind string, state health.State) Evidence {
	gvk, _ := object.ParseKind(kind)
	applied := health.Object{Ref: object.Ref{GVK: gvk}, Live: &unstructured.Unstructured{}}

	return afterApply(ApplyResult{rollout: newRollout(health.Report{{State: state, Object: applied}})})
}

// withoutApply returns the evidence of a reconcile that ended early, and only inspected the running workloads.
func withoutApply(ending decision.Ending, running *Rollout) Evidence {
	return Evidence{Result: Result{Ending: ending}, Inspection: Inspection{running: running}}
}

// trueConditions returns the types of the conditions that are True.
func trueConditions(conditions []metav1.Condition) []string {
	var types []string
	for _, c := range conditions {
		if c.Status == metav1.ConditionTrue {
			types = append(types, c.Type)
		}
	}

	return types
}
