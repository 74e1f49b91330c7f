package decision_test

import (
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/decision"
	"github.com/portcullis-operator/portcullis/internal/kube/readiness"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
	"github.com/portcullis-operator/portcullis/internal/testing/upgradesim"
)

// beforePatch observes an instance that has one Job for its hop to a later patch, and whose named components are down.
func beforePatch(job decision.Job, down ...string) decision.Observation {
	o := decision.Observation{Core: &v2alpha1.GitLabCore{}, Path: []string{"10.4.1"}, Now: upgradesim.Start()}
	o.Core.Status.Version, o.Core.Status.EffectiveValuesDigest = "10.4.0", "applied"
	o.Core.Status.HooksVersion = "10.4.0"
	o.Core.Spec.Upgrade = &v2alpha1.Upgrade{SkipPreflight: job.Step != v2alpha1.UpgradePreflight, Backup: &v2alpha1.BackupBeforeUpgrade{Enabled: true}}
	job.Name, job.Version, job.At = "job", "10.4.1", o.Now.Add(-1)
	o.Jobs = []decision.Job{job}
	for _, app := range down {
		o.Unhealthy = append(o.Unhealthy, decision.Component{App: app, Finding: readiness.Finding{Name: "Deployment " + app, Message: "down"}})
	}
	return o
}

func TestAHeldHopNamesAWayOnThatWorks(t *testing.T) {
	backup := decision.Job{Step: v2alpha1.UpgradeBackup, State: readiness.Failed}
	pending := decision.Job{Step: v2alpha1.UpgradePreflight, State: readiness.Failed, Message: "wait for them", BatchedPending: true}
	limited := beforePatch(decision.Job{
		Step: v2alpha1.UpgradePreflight, NeverStarted: true, Obstacle: "minimum cpu usage per Container is 100m, but request is 10m",
	})
	limited.Now = limited.Now.AddDate(0, 0, 1)
	minor := beforePatch(backup, "gitaly")
	minor.Path = []string{"10.5.0"}
	held := minor
	held.ValuesChanged = true
	for name, tc := range map[string]struct {
		observed      decision.Observation
		says, without string
	}{
		"a backup without Gitaly":      {beforePatch(backup, "gitaly"), "Deployment gitaly. Fix them, or leave out the repositories", "LimitRange"},
		"a backup without the toolbox": {beforePatch(backup, "toolbox"), "Deployment toolbox. Fix them, or set spec.upgrade.backup.enabled", "--skip"},
		"a backup of a sound instance": {beforePatch(backup), "kubectl delete job", "backup.enabled"},
		"migrations without Sidekiq":   {beforePatch(pending, "sidekiq"), "Deployment sidekiq. Fix them, or set spec.upgrade.skipBatched", "backup"},
		"migrations that are at work":  {beforePatch(pending), "wait for them", "skipBatched"},
		"a LimitRange":                 {limited, "LimitRange, or set spec.upgrade.skipPreflight", "pull secrets"},
		"values that are applied":      {minor, "other values", "values are postponed"},
		"values that are held":         {held, "set spec.version to 10.4.0", "other values"},
	} {
		var message string
		switch o := decision.Decide(tc.observed).Outcome.(type) {
		case outcome.Refuse:
			message = o.Message
		case outcome.Wait:
			message = o.Message
		}
		if !strings.Contains(message, tc.says) || strings.Contains(message, tc.without) {
			t.Errorf("%s: got %q", name, message)
		}
	}
}

func TestAnUnverifiedBackupIsReplacedOnlyBeforeItsHop(t *testing.T) {
	o := beforePatch(decision.Job{Step: v2alpha1.UpgradeBackup, State: readiness.Complete, Unverified: true})
	if got := decision.Decide(o); got.Kind != decision.DeleteJob || len(got.Passed) > 0 {
		t.Errorf("before the hop: %+v", got)
	}
	o.Core.Status.LastAttemptedVersion = "10.4.1"
	if got := decision.Decide(o); got.Kind != decision.ApplyStep {
		t.Errorf("once it has begun: %+v", got)
	}
}

func TestTheBackupWaitsForValuesThatCanBeApplied(t *testing.T) {
	failApply := func(o *decision.Observation) {
		o.Core.Status.Phase = v2alpha1.PhaseFailed
		o.Core.Status.Conditions = []metav1.Condition{{Type: v2alpha1.ConditionAvailable, Reason: v2alpha1.ReasonApplyFailed}}
	}

	for name, tc := range map[string]struct {
		change func(*decision.Observation)
		waits  bool
	}{
		"nothing has changed":           {func(*decision.Observation) {}, false},
		"the values have changed":       {func(o *decision.Observation) { o.ValuesChanged = true }, true},
		"their hooks run":               {func(o *decision.Observation) { o.Core.Status.HooksValuesDigest = "earlier" }, true},
		"a workload waits for a Secret": {func(o *decision.Observation) { o.WorkloadsPostponed = true }, true},
		"Gitaly restarts":               {func(o *decision.Observation) { o.Unhealthy = []decision.Component{{App: "gitaly"}} }, true},
		"their apply has failed":        {failApply, true},
		"a person begins anyway": {func(o *decision.Observation) {
			failApply(o)
			o.Core.Annotations = map[string]string{v2alpha1.AnnotationIgnoreHealth: "10.4.1/Preflight"}
		}, false},
		"the running chart is gone": {func(o *decision.Observation) {
			o.ValuesChanged = true
			o.RunningChartMissing = true
		}, false},
	} {
		o := beforePatch(decision.Job{})
		o.Jobs = nil
		o.Core.Status.TargetVersion = "10.4.1"
		o.Core.Status.Upgrade = &v2alpha1.UpgradeStatus{
			Version: "10.4.1", Step: v2alpha1.UpgradeBackup, StepStartedAt: metav1.NewTime(o.Now),
		}
		tc.change(&o)

		want := decision.StartBackup
		if tc.waits {
			want = decision.HoldAndApplyValues
		}
		if got := decision.Decide(o).Kind; got != want {
			t.Errorf("%s: got %s, want %s", name, got, want)
		}
	}
}
