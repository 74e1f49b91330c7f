package decision_test

import (
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/decision"
	"github.com/portcullis-operator/portcullis/internal/kube/readiness"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
	"github.com/portcullis-operator/portcullis/internal/testing/upgradesim"
)

func TestHeldUpgradeGivesOnlyAdviceThatFitsTheCause(t *testing.T) {
	failedBackup := decision.Job{Step: v2alpha1.UpgradeBackup, State: readiness.Failed}
	pendingMigrations := decision.Job{
		Step:           v2alpha1.UpgradePreflight,
		State:          readiness.Failed,
		Message:        "wait for them",
		BatchedPending: true,
	}

	tests := []struct {
		name         string
		job          decision.Job
		appDown      string
		change       func(*decision.Observation)
		wantText     string
		unwantedText string
	}{
		{
			name:         "a backup fails while Gitaly is down",
			job:          failedBackup,
			appDown:      "gitaly",
			wantText:     "Deployment gitaly. Fix them, or leave out the repositories",
			unwantedText: "LimitRange",
		},
		{
			name:         "a backup fails while the toolbox is down",
			job:          failedBackup,
			appDown:      "toolbox",
			wantText:     "Deployment toolbox. Fix them, or set spec.upgrade.backup.enabled",
			unwantedText: "--skip",
		},
		{
			name:         "a backup of a healthy instance fails",
			job:          failedBackup,
			wantText:     "kubectl delete job",
			unwantedText: "backup.enabled",
		},
		{
			name:         "migrations are pending while Sidekiq is down",
			job:          pendingMigrations,
			appDown:      "sidekiq",
			wantText:     "Deployment sidekiq. Fix them, or set spec.upgrade.skipBatched",
			unwantedText: "backup",
		},
		{
			name:         "migrations are pending while Sidekiq works",
			job:          pendingMigrations,
			wantText:     "wait for them",
			unwantedText: "skipBatched",
		},
		{
			name: "a LimitRange has blocked the preflight for a day",
			job: decision.Job{
				Step:         v2alpha1.UpgradePreflight,
				NeverStarted: true,
				Obstacle:     "minimum cpu usage per Container is 100m, but request is 10m",
			},
			change:       func(o *decision.Observation) { o.Now = o.Now.AddDate(0, 0, 1) },
			wantText:     "LimitRange, or set spec.upgrade.skipPreflight",
			unwantedText: "pull secrets",
		},
		{
			name:         "a minor upgrade waits with unchanged values",
			job:          failedBackup,
			appDown:      "gitaly",
			change:       func(o *decision.Observation) { o.Path = []string{"10.5.0"} },
			wantText:     "other values",
			unwantedText: "values are postponed",
		},
		{
			name:    "a minor upgrade holds changed values",
			job:     failedBackup,
			appDown: "gitaly",
			change: func(o *decision.Observation) {
				o.Path = []string{"10.5.0"}
				o.ValuesChanged = true
			},
			wantText:     "set spec.version to 10.4.0",
			unwantedText: "other values",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			observed := beforePatchUpgrade(tt.job)
			if tt.appDown != "" {
				down := readiness.Finding{Name: "Deployment " + tt.appDown, Message: "down"}
				observed.Unhealthy = []decision.Component{{App: tt.appDown, Finding: down}}
			}
			if tt.change != nil {
				tt.change(&observed)
			}

			got := messageOf(decision.Decide(observed).Outcome)

			if !strings.Contains(got, tt.wantText) {
				t.Errorf("message = %q, want it to contain %q", got, tt.wantText)
			}
			if strings.Contains(got, tt.unwantedText) {
				t.Errorf("message = %q, want it without %q", got, tt.unwantedText)
			}
		})
	}
}

func TestUnverifiedBackupIsReplacedOnlyBeforeTheUpgradeBegins(t *testing.T) {
	unverified := decision.Job{Step: v2alpha1.UpgradeBackup, State: readiness.Complete, Unverified: true}
	observed := beforePatchUpgrade(unverified)

	action := decision.Decide(observed)
	if action.Kind != decision.DeleteJob {
		t.Errorf("action before the upgrade = %s, want %s", action.Kind, decision.DeleteJob)
	}
	if len(action.Passed) > 0 {
		t.Errorf("passed steps = %v, want none", action.Passed)
	}

	observed.Core.Status.LastAttemptedVersion = "10.4.1"
	action = decision.Decide(observed)
	if action.Kind != decision.ApplyStep {
		t.Errorf("action during the upgrade = %s, want %s", action.Kind, decision.ApplyStep)
	}
}

func TestBackupWaitsUntilChangedValuesAreApplied(t *testing.T) {
	failApply := func(o *decision.Observation) {
		o.Core.Status.Phase = v2alpha1.PhaseFailed
		o.Core.Status.Conditions = []metav1.Condition{
			{Type: v2alpha1.ConditionAvailable, Reason: v2alpha1.ReasonApplyFailed},
		}
	}

	tests := []struct {
		name   string
		change func(*decision.Observation)
		want   decision.Kind
	}{
		{
			name:   "nothing has changed",
			change: func(*decision.Observation) {},
			want:   decision.StartBackup,
		},
		{
			name:   "the values have changed",
			change: func(o *decision.Observation) { o.ValuesChanged = true },
			want:   decision.HoldAndApplyValues,
		},
		{
			name:   "the hooks of the values run",
			change: func(o *decision.Observation) { o.Core.Status.HooksValuesDigest = "earlier" },
			want:   decision.HoldAndApplyValues,
		},
		{
			name:   "a workload waits for a Secret",
			change: func(o *decision.Observation) { o.WorkloadsPostponed = true },
			want:   decision.HoldAndApplyValues,
		},
		{
			name:   "Gitaly restarts",
			change: func(o *decision.Observation) { o.Unhealthy = []decision.Component{{App: "gitaly"}} },
			want:   decision.HoldAndApplyValues,
		},
		{
			name:   "the apply has failed",
			change: failApply,
			want:   decision.HoldAndApplyValues,
		},
		{
			name: "the user overrides the failed apply",
			change: func(o *decision.Observation) {
				failApply(o)
				o.Core.Annotations = map[string]string{v2alpha1.AnnotationIgnoreHealth: "10.4.1/Preflight"}
			},
			want: decision.StartBackup,
		},
		{
			name: "the values cannot be applied without the running chart",
			change: func(o *decision.Observation) {
				o.ValuesChanged = true
				o.RunningChartMissing = true
			},
			want: decision.StartBackup,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			observed := beforePatchUpgrade(decision.Job{})
			observed.Jobs = nil
			observed.Core.Status.RequestedVersion = "10.4.1"
			observed.Core.Status.TargetVersion = "10.4.1"
			observed.Core.Status.Upgrade = &v2alpha1.UpgradeStatus{
				Version:       "10.4.1",
				Step:          v2alpha1.UpgradeBackup,
				StepStartedAt: metav1.NewTime(observed.Now),
			}
			tt.change(&observed)

			if got := decision.Decide(observed).Kind; got != tt.want {
				t.Errorf("action = %s, want %s", got, tt.want)
			}
		})
	}
}

func TestUpgradeDeletesNoServerUnderOldPods(t *testing.T) {
	tests := []struct {
		name          string
		removedServer string
		hasOldPods    bool
		wantBegun     bool
	}{
		{name: "old pods may use the server", removedServer: "gitlab-minio-svc", hasOldPods: true},
		{name: "the new pods are unhealthy", removedServer: "gitlab-minio-svc", wantBegun: true},
		{name: "no server is removed", hasOldPods: true, wantBegun: true},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			observed := beforePatchUpgrade(decision.Job{})
			observed.Jobs = nil
			observed.Core.Spec.Upgrade.Backup = nil
			observed.Core.Annotations = map[string]string{v2alpha1.AnnotationIgnoreHealth: "10.4.1/Preflight"}
			observed.RemovedServer = tt.removedServer
			observed.Unhealthy = []decision.Component{{
				App:  "sidekiq",
				Name: "Deployment sidekiq", Message: "not rolled out",
				HasOldPods: tt.hasOldPods,
			}}

			action := decision.Decide(observed)

			if begun := action.Kind == decision.ApplyStep; begun != tt.wantBegun {
				t.Errorf("action = %s, want the upgrade begun: %t", action.Kind, tt.wantBegun)
			}
		})
	}
}

// beforePatchUpgrade observes an instance of chart 10.4.0, with one Job that prepares its upgrade to 10.4.1.
func beforePatchUpgrade(job decision.Job) decision.Observation {
	core := &v2alpha1.GitLabCore{}
	core.Spec.Upgrade = &v2alpha1.Upgrade{
		SkipPreflight: job.Step != v2alpha1.UpgradePreflight,
		Backup:        &v2alpha1.BackupBeforeUpgrade{Enabled: true},
	}
	core.Status.Version = "10.4.0"
	core.Status.HooksVersion = "10.4.0"
	core.Status.EffectiveValuesDigest = "applied"

	now := upgradesim.Start()
	job.Name = "job"
	job.Version = "10.4.1"
	job.At = now.Add(-time.Nanosecond)

	return decision.Observation{
		Core:    core,
		Path:    []string{"10.4.1"},
		Request: "10.4.1",
		Now:     now,
		Jobs:    []decision.Job{job},
	}
}

// messageOf returns the message of a refusal or a wait.
func messageOf(result outcome.Outcome) string {
	switch result := result.(type) {
	case outcome.Refuse:
		return result.Message
	case outcome.Wait:
		return result.Message
	default:
		return ""
	}
}
