package admit

import (
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
)

func TestWhatAnEditWaitsFor(t *testing.T) {
	window := &v2alpha1.Upgrade{Window: &v2alpha1.MaintenanceWindow{Schedule: "0 1 * * SAT", Duration: "4h"}}
	opens := metav1.NewTime(time.Date(2026, time.May, 9, 1, 0, 0, 0, time.UTC))
	waits := func(step v2alpha1.UpgradeStep, held bool) *v2alpha1.UpgradeStatus {
		return &v2alpha1.UpgradeStatus{Version: "10.4.0", Step: step, ValuesHeld: held, NextWindow: &opens}
	}
	progress := func(reason string) metav1.Condition {
		return metav1.Condition{Type: v2alpha1.ConditionProgressing, Reason: reason}
	}
	for name, c := range map[string]struct {
		// before and after are spec.version. Chart 10.3.0 runs.
		before, after string
		upgrade       *v2alpha1.Upgrade
		hop           *v2alpha1.UpgradeStatus
		condition     metav1.Condition
		want          string
	}{
		"no upgrade":                {before: "10.3.0", after: "10.3.0", upgrade: window},
		"an upgrade without gates":  {before: "10.3.0", after: "10.4.0"},
		"a version and a window":    {before: "10.3.0", after: "10.4.0", upgrade: window, want: `the upgrade begins, in the maintenance window "0 1 * * SAT"`},
		"a version and an approval": {before: "10.3.0", after: "10.4.0", upgrade: &v2alpha1.Upgrade{RequireApproval: true}, want: "the upgrade begins, after its approval"},
		"only the version waits":    {before: "10.4.0", after: "10.4.0", upgrade: window, hop: waits(v2alpha1.UpgradeWindow, false)},
		"the upgrade is canceled":   {before: "10.4.0", after: "10.3.0", upgrade: window, hop: waits(v2alpha1.UpgradeWindow, true)},
		"the upgrade has begun":     {before: "10.4.0", after: "10.4.0", upgrade: window, hop: waits(v2alpha1.UpgradeRollout, false)},
		"values wait": {
			before: "10.4.0", after: "10.4.0", upgrade: window, hop: waits(v2alpha1.UpgradeWindow, true),
			want: "the upgrade begins, in the maintenance window at 2026-05-09T01:00:00Z",
		},
		"a backup runs": {
			before: "10.4.0", after: "10.4.0", hop: waits(v2alpha1.UpgradeBackup, false), condition: progress("Backup"), want: "the backup before the upgrade has ended",
		},
		"the version is rejected": {
			before: "10.4.0", after: "10.4.0", condition: progress(v2alpha1.ReasonValuesHeld),
			want: "the requested version can be deployed (see the condition Upgradeable)",
		},
		"keys are lost": {
			before: "10.3.0", after: "10.3.0", condition: metav1.Condition{Type: v2alpha1.ConditionKeysPresent, Reason: v2alpha1.ReasonSecretLost},
			want: "the lost keys are restored",
		},
	} {
		stored := &v2alpha1.GitLabCore{}
		stored.Spec.Version.Version, stored.Spec.Upgrade = c.before, c.upgrade
		stored.Status.Version, stored.Status.TargetVersion = "10.3.0", c.before
		stored.Status.Upgrade, stored.Status.Conditions = c.hop, []metav1.Condition{c.condition}
		next := stored.DeepCopy()
		next.Spec.Version.Version = c.after
		if got, fix := postponement(stored, next, c.after); got != c.want || (fix.Do == "") != (c.want == "") {
			t.Errorf("%s: got %q and %q, want %q", name, got, fix.Do, c.want)
		}
	}
}
