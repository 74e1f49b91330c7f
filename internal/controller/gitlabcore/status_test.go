package gitlabcore

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/decision"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/gitlab/release"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
)

// The spec asks for major 10 (type Latest) or minor 10.3 (type Patch).
func TestInstanceStaysReadyWithoutANewerChartIfItsVersionMeetsTheSpec(t *testing.T) {
	pullFailed := outcome.Wait{Reason: v2alpha1.ReasonChartPullFailed}

	tests := []struct {
		name        string
		versionType v2alpha1.VersionType
		running     string
		upgradeable outcome.Outcome
		wantReady   bool
	}{
		{
			name:        "the pull of a newer release failed",
			versionType: v2alpha1.VersionLatest,
			running:     "10.3.0",
			upgradeable: pullFailed,
			wantReady:   true,
		},
		{
			name:        "a newer release is being pulled",
			versionType: v2alpha1.VersionPatch,
			running:     "10.3.0",
			upgradeable: outcome.Wait{Reason: v2alpha1.ReasonChartPulling},
			wantReady:   true,
		},
		{
			name:        "a newer release is not checked yet",
			versionType: v2alpha1.VersionLatest,
			running:     "10.3.0",
			upgradeable: outcome.Wait{Reason: v2alpha1.ReasonUpgrading},
			wantReady:   true,
		},
		{
			name:        "an intermediate minor is not listed",
			versionType: v2alpha1.VersionLatest,
			running:     "10.3.0",
			upgradeable: outcome.Refuse{Reason: v2alpha1.ReasonUpgradePathBroken},
			wantReady:   true,
		},
		{
			name:        "the spec names an unknown major",
			versionType: v2alpha1.VersionLatest,
			running:     "10.3.0",
			upgradeable: outcome.Refuse{Reason: v2alpha1.ReasonVersionUnresolved},
		},
		{
			name:        "the spec names the missing version",
			versionType: v2alpha1.VersionStatic,
			running:     "10.3.0",
			upgradeable: pullFailed,
		},
		{
			name:        "the spec has moved to another minor",
			versionType: v2alpha1.VersionPatch,
			running:     "10.2.1",
			upgradeable: pullFailed,
		},
		{
			name:        "the spec has moved to another major",
			versionType: v2alpha1.VersionLatest,
			running:     "9.11.4",
			upgradeable: pullFailed,
		},
		{
			name:        "nothing runs yet",
			versionType: v2alpha1.VersionLatest,
			upgradeable: pullFailed,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			core := &v2alpha1.GitLabCore{}
			core.Spec.Version = v2alpha1.VersionSpec{Type: tt.versionType, Major: 10, Minor: "10.3"}
			core.Status.Version = tt.running
			applied := decision.CheckingWorkloads.End(outcome.Continue{})

			conditions := statusAfter(core, target{upgradeable: tt.upgradeable}, applied, decision.Action{}).Conditions

			if got := apimeta.IsStatusConditionTrue(conditions, v2alpha1.ConditionReady); got != tt.wantReady {
				t.Errorf("ready = %t, want %t; conditions: %+v", got, tt.wantReady, conditions)
			}
			if !apimeta.IsStatusConditionFalse(conditions, v2alpha1.ConditionUpgradeable) {
				t.Errorf("conditions = %+v, want Upgradeable to be False", conditions)
			}
		})
	}
}

func TestFinishedUpgradeStepIsInTheHistoryOnce(t *testing.T) {
	started, finished := metav1.Unix(100, 0), metav1.Unix(105, 0)
	to := target{version: "10.3.0", path: []string{"10.3.0"}}
	upgrading := decision.Upgrading.End(outcome.Wait{Reason: v2alpha1.ReasonUpgrading})
	startRollout := decision.Action{
		Kind:    decision.NextStep,
		Upgrade: v2alpha1.UpgradeStatus{Step: v2alpha1.UpgradeRollout, StepStartedAt: finished},
	}

	tests := []struct {
		name     string
		oldSteps []v2alpha1.UpgradeStepRecord
	}{
		{
			name: "the step began in the same reconcile",
		},
		{
			name:     "the step is in the old history",
			oldSteps: []v2alpha1.UpgradeStepRecord{{Step: v2alpha1.UpgradePreMigrations, StartedAt: started}},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			core := &v2alpha1.GitLabCore{}
			core.Status.UpgradeHops = []v2alpha1.UpgradeHop{{Version: "10.3.0", Steps: tt.oldSteps}}
			core.Status.Upgrade = &v2alpha1.UpgradeStatus{
				Version:       "10.3.0",
				Step:          v2alpha1.UpgradePreMigrations,
				StepStartedAt: started,
			}
			original := core.DeepCopy()

			status := statusAfter(core, to, upgrading, startRollout)

			want := []v2alpha1.UpgradeStepRecord{
				{Step: v2alpha1.UpgradePreMigrations, StartedAt: started, FinishedAt: &finished},
				{Step: v2alpha1.UpgradeRollout, StartedAt: finished},
			}
			if diff := cmp.Diff(want, status.UpgradeHops[0].Steps); diff != "" {
				t.Errorf("steps (-want +got):\n%s", diff)
			}
			if diff := cmp.Diff(original, core); diff != "" {
				t.Errorf("the report changed its input (-before +after):\n%s", diff)
			}
		})
	}
}

func TestProgressingNamesTheNextChartWhileItsHooksRun(t *testing.T) {
	core := &v2alpha1.GitLabCore{}
	core.Status.Version = "10.4.0"
	to := target{version: "10.4.1", path: []string{"10.4.1"}}
	hooksRunning := decision.Preparing.End(outcome.Wait{Reason: v2alpha1.ReasonHooksRunning})

	status := statusAfter(core, to, hooksRunning, decision.Action{Kind: decision.ApplyStep})

	progressing := apimeta.FindStatusCondition(status.Conditions, v2alpha1.ConditionProgressing)
	if progressing.Status != metav1.ConditionTrue {
		t.Errorf("Progressing = %s, want True", progressing.Status)
	}
	if want := "chart 10.4.0 is applied, upgrading to 10.4.1"; progressing.Message != want {
		t.Errorf("message = %q, want %q", progressing.Message, want)
	}
	if status.Upgrade != nil {
		t.Errorf("status.upgrade = %+v, want none yet", status.Upgrade)
	}
}

// statusAfter returns the new status after a reconcile with the given target, ending and upgrade action.
func statusAfter(
	core *v2alpha1.GitLabCore,
	to target,
	end decision.Ending,
	action decision.Action,
) v2alpha1.GitLabCoreStatus {
	done := results{Ending: end, deployed: deployment{inst: instanceOf(core)}}
	done.upgraded.Action = action
	return newReport(observation{inst: instanceOf(core), target: to}, done).after.Status
}

// instanceOf returns the GitLabCore as a reconcile sees it, 100 seconds after the epoch.
func instanceOf(core *v2alpha1.GitLabCore) instance {
	return instance{
		Instance: release.NewInstance(plan.OfGitLabCore(core), v2alpha1.KindGitLabCore, time.Unix(100, 0)),
		Core:     core,
	}
}
