package gitlabcore

import (
	"reflect"
	"testing"
	"time"

	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/decision"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/gitlab/release"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
)

func instanceOf(core *v2alpha1.GitLabCore) instance {
	return instance{Instance: release.NewInstance(plan.OfGitLabCore(core), v2alpha1.KindGitLabCore, time.Unix(100, 0)), Core: core}
}

func reportOf(core *v2alpha1.GitLabCore, to target, end decision.Ending, action decision.Action) report {
	done := results{Summary: decision.Summary{Ending: end}, deployed: deployment{inst: instanceOf(core)}}
	done.upgraded.Action = action
	return newReport(observation{inst: instanceOf(core), target: to}, done)
}

func TestAnUnavailableReleaseBlocksOnlyAnInstanceThatNeedsIt(t *testing.T) {
	failed := outcome.Wait{Reason: v2alpha1.ReasonChartPullFailed}
	for name, c := range map[string]struct {
		kind        v2alpha1.VersionType
		ran         string
		upgradeable outcome.Outcome
		blocked     bool
	}{
		"the pull of a newer release failed":  {v2alpha1.VersionLatest, "10.3.0", failed, false},
		"a newer release is being pulled":     {v2alpha1.VersionPatch, "10.3.0", outcome.Wait{Reason: v2alpha1.ReasonChartPulling}, false},
		"a newer release is not checked yet":  {v2alpha1.VersionLatest, "10.3.0", outcome.Wait{Reason: v2alpha1.ReasonUpgrading}, false},
		"a minor on the way is not listed":    {v2alpha1.VersionLatest, "10.3.0", outcome.Refuse{Reason: v2alpha1.ReasonUpgradePathBroken}, false},
		"the spec names an unknown major":     {v2alpha1.VersionLatest, "10.3.0", outcome.Refuse{Reason: v2alpha1.ReasonVersionUnresolved}, true},
		"the spec names the version":          {v2alpha1.VersionStatic, "10.3.0", failed, true},
		"the spec has moved to another minor": {v2alpha1.VersionPatch, "10.2.1", failed, true},
		"the spec has moved to another major": {v2alpha1.VersionLatest, "9.11.4", failed, true},
		"nothing runs yet":                    {v2alpha1.VersionLatest, "", failed, true},
	} {
		core := &v2alpha1.GitLabCore{}
		core.Spec.Version = v2alpha1.VersionSpec{Type: c.kind, Major: 10, Minor: "10.3"}
		core.Status.Version = c.ran
		got := reportOf(core, target{upgradeable: c.upgradeable}, decision.CheckingWorkloads.End(outcome.Continue{}), decision.Action{}).after.Status.Conditions
		if apimeta.IsStatusConditionTrue(got, v2alpha1.ConditionReady) == c.blocked || !apimeta.IsStatusConditionFalse(got, v2alpha1.ConditionUpgradeable) {
			t.Errorf("%s: got %+v", name, got)
		}
	}
}

func TestAStepThatEndsInTheReconcileThatBeganItIsInTheHistoryOnce(t *testing.T) {
	began := metav1.NewTime(time.Unix(100, 0))
	for name, recorded := range map[string][]v2alpha1.UpgradeStepRecord{
		"no status has it":  nil,
		"the status has it": {{Step: v2alpha1.UpgradePreMigrations, StartedAt: began}},
	} {
		core := &v2alpha1.GitLabCore{}
		core.Status.UpgradeHops = []v2alpha1.UpgradeHop{{Version: "10.3.0", Steps: recorded}}
		core.Status.Upgrade = &v2alpha1.UpgradeStatus{Version: "10.3.0", Step: v2alpha1.UpgradePreMigrations, StepStartedAt: began}
		before := core.DeepCopy()
		next := v2alpha1.UpgradeStatus{Step: v2alpha1.UpgradeRollout, StepStartedAt: metav1.NewTime(time.Unix(105, 0))}
		end := decision.Upgrading.End(outcome.Wait{Reason: v2alpha1.ReasonUpgrading})
		got := reportOf(core, target{version: "10.3.0", path: []string{"10.3.0"}}, end, decision.Action{Kind: decision.NextStep, Upgrade: next})
		steps := got.after.Status.UpgradeHops[0].Steps
		if len(steps) != 2 || steps[0].Step != v2alpha1.UpgradePreMigrations || !steps[0].FinishedAt.Equal(&next.StepStartedAt) {
			t.Errorf("%s: the history has %+v", name, steps)
		}
		if !reflect.DeepEqual(core, before) {
			t.Errorf("%s: the report has changed the old status to %+v", name, core.Status)
		}
	}
}

func TestAnotherVersionIsOnItsWayWhileItsHooksRun(t *testing.T) {
	core := &v2alpha1.GitLabCore{}
	core.Status.Version = "10.4.0"
	end := decision.Preparing.End(outcome.Wait{Reason: v2alpha1.ReasonHooksRunning})
	got := reportOf(core, target{version: "10.4.1", path: []string{"10.4.1"}}, end, decision.Action{Kind: decision.ApplyStep}).after.Status
	c := apimeta.FindStatusCondition(got.Conditions, v2alpha1.ConditionProgressing)
	if c.Status != metav1.ConditionTrue || c.Message != "chart 10.4.0 is applied, upgrading to 10.4.1" || got.Upgrade != nil {
		t.Errorf("got %+v and the upgrade %+v", c, got.Upgrade)
	}
}
