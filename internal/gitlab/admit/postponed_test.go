package admit

import (
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
)

func TestPostponementNamesWhatAnEditWaitsFor(t *testing.T) {
	const running, newer = "10.3.0", "10.4.0"
	window := &v2alpha1.Upgrade{Window: &v2alpha1.MaintenanceWindow{Schedule: "0 1 * * SAT", Duration: "4h"}}
	nextWindow := metav1.NewTime(time.Date(2026, time.May, 9, 1, 0, 0, 0, time.UTC))

	tests := []struct {
		name                string
		oldVersion          string
		newVersion          string
		upgradeSpec         *v2alpha1.Upgrade
		upgradeStatus       *v2alpha1.UpgradeStatus
		condition           metav1.Condition
		awaitsApproval      bool
		recordedRequest     string
		editsChartValues    bool
		runningChartMissing bool
		wantUntil           string // Empty if the edit is applied at once.
	}{
		{
			name:        "no upgrade",
			oldVersion:  running,
			newVersion:  running,
			upgradeSpec: window,
		},
		{
			name:       "a new version without a window or an approval",
			oldVersion: running,
			newVersion: newer,
		},
		{
			name:        "a new version with a window",
			oldVersion:  running,
			newVersion:  newer,
			upgradeSpec: window,
			wantUntil:   `the upgrade begins, in the maintenance window "0 1 * * SAT"`,
		},
		{
			name:           "a new version that needs approval",
			oldVersion:     running,
			newVersion:     newer,
			awaitsApproval: true,
			wantUntil:      "the upgrade begins, after its approval",
		},
		{
			name:            "a failover follows values that the upgrade would undo",
			oldVersion:      newer,
			newVersion:      newer,
			upgradeStatus:   &v2alpha1.UpgradeStatus{Step: v2alpha1.UpgradeWindow, ValuesHeld: true},
			awaitsApproval:  true,
			recordedRequest: newer,
			wantUntil:       "the upgrade begins, after its approval",
		},
		{
			name:             "the edit may revert values that the upgrade would undo",
			oldVersion:       newer,
			newVersion:       newer,
			upgradeStatus:    &v2alpha1.UpgradeStatus{Step: v2alpha1.UpgradeWindow, ValuesHeld: true},
			awaitsApproval:   true,
			recordedRequest:  newer,
			editsChartValues: true,
		},
		{
			name:                "the running chart is missing while the version waits",
			oldVersion:          newer,
			newVersion:          newer,
			awaitsApproval:      true,
			runningChartMissing: true,
			wantUntil:           "the running chart 10.3.0 is available again, or the upgrade begins, after its approval",
		},
		{
			name:                "the running chart is missing, and the upgrade does not wait",
			oldVersion:          running,
			newVersion:          newer,
			runningChartMissing: true,
		},
		{
			name:          "only the version waits for the window",
			oldVersion:    newer,
			newVersion:    newer,
			upgradeSpec:   window,
			upgradeStatus: &v2alpha1.UpgradeStatus{Step: v2alpha1.UpgradeWindow},
		},
		{
			name:          "the values wait for the window too",
			oldVersion:    newer,
			newVersion:    newer,
			upgradeSpec:   window,
			upgradeStatus: &v2alpha1.UpgradeStatus{Step: v2alpha1.UpgradeWindow, ValuesHeld: true},
			wantUntil:     "the upgrade begins, in the maintenance window at 2026-05-09T01:00:00Z",
		},
		{
			name:          "the edit cancels the upgrade",
			oldVersion:    newer,
			newVersion:    running,
			upgradeSpec:   window,
			upgradeStatus: &v2alpha1.UpgradeStatus{Step: v2alpha1.UpgradeWindow, ValuesHeld: true},
		},
		{
			name:          "the rollout has begun",
			oldVersion:    newer,
			newVersion:    newer,
			upgradeSpec:   window,
			upgradeStatus: &v2alpha1.UpgradeStatus{Step: v2alpha1.UpgradeRollout},
		},
		{
			name:          "a backup runs",
			oldVersion:    newer,
			newVersion:    newer,
			upgradeStatus: &v2alpha1.UpgradeStatus{Step: v2alpha1.UpgradeBackup},
			condition:     metav1.Condition{Type: v2alpha1.ConditionProgressing, Reason: "Backup"},
			wantUntil:     "the backup before the upgrade has ended",
		},
		{
			name:       "the version is rejected",
			oldVersion: newer,
			newVersion: newer,
			condition:  metav1.Condition{Type: v2alpha1.ConditionProgressing, Reason: v2alpha1.ReasonValuesHeld},
			wantUntil:  "the requested version can be deployed (see the condition Upgradeable)",
		},
		{
			name:       "keys are lost",
			oldVersion: running,
			newVersion: running,
			condition:  metav1.Condition{Type: v2alpha1.ConditionKeysPresent, Reason: v2alpha1.ReasonSecretLost},
			wantUntil:  "the lost keys are restored",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			stored := &v2alpha1.GitLabCore{}
			stored.Spec.Version = v2alpha1.VersionSpec{Type: v2alpha1.VersionStatic, Version: tt.oldVersion}
			stored.Spec.Upgrade = tt.upgradeSpec
			stored.Status.Version = running
			stored.Status.TargetVersion = tt.oldVersion
			stored.Status.RequestedVersion = tt.recordedRequest
			stored.Status.Conditions = []metav1.Condition{tt.condition}
			if tt.upgradeStatus != nil {
				stored.Status.Upgrade = tt.upgradeStatus
				stored.Status.Upgrade.Version = newer
				stored.Status.Upgrade.NextWindow = &nextWindow
			}
			edited := stored.DeepCopy()
			edited.Spec.Version.Version = tt.newVersion
			if tt.editsChartValues {
				edited.Spec.Chart = &v2alpha1.Chart{}
			}

			until, fix := postponement(valuesEdit{
				oldCore:             stored,
				newCore:             edited,
				targetVersion:       tt.newVersion,
				awaitsApproval:      tt.awaitsApproval,
				runningChartMissing: tt.runningChartMissing,
			})

			if until != tt.wantUntil {
				t.Errorf("postponement() = %q, want %q", until, tt.wantUntil)
			}
			if got, want := fix.Do != "", tt.wantUntil != ""; got != want {
				t.Errorf("has a fix = %t, want %t; fix: %q", got, want, fix.Do)
			}
		})
	}
}
