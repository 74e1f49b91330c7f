package admit

import (
	"context"
	"fmt"
	"time"

	apiequality "k8s.io/apimachinery/pkg/api/equality"
	apimeta "k8s.io/apimachinery/pkg/api/meta"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlab/decision"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
)

// checkPostponed tells the author of an edit that its values will wait, until when, and how to
// apply them now. The reconciler says that in its conditions, and a file has no status to go by.
func checkPostponed(_ context.Context, s *subject) ([]finding.Fault, error) {
	next := s.core()
	stored, updates := s.before.(*v2alpha1.GitLabCore)
	if next == nil || !updates || s.request.Baseline != nil || stored.Status.ObservedGeneration == 0 ||
		next.Spec.Suspend ||
		apiequality.Semantic.DeepEqual(plan.ValueFields(stored.Spec), plan.ValueFields(next.Spec)) {
		return nil, nil
	}

	until, fix := postponement(stored, next, s.plan.Target)
	if until == "" {
		return nil, nil
	}

	f := finding.Fault{
		Severity: finding.Warning,
		Code:     finding.ChangePostponed,
		Field:    "spec",
		Message:  "this edit is not applied until " + until,
	}
	return []finding.Fault{f.WithFix(fix)}, nil
}

// postponement says what changed values wait for, and how to apply them now. Both are empty if they
// do not wait, or only for a preflight.
func postponement(stored, next *v2alpha1.GitLabCore, target string) (until string, fix finding.Fix) {
	status := &stored.Status
	keys := apimeta.FindStatusCondition(status.Conditions, v2alpha1.ConditionKeysPresent)
	if keys != nil && decision.ReportsSecret(keys.Reason) {
		return "the lost keys are restored", finding.Fix{Do: "see the condition KeysPresent"}
	}

	ready := apimeta.FindStatusCondition(status.Conditions, v2alpha1.ConditionReady)
	if ready != nil && decision.ReportsClaim(ready.Reason) {
		return "the deleted PersistentVolumeClaim is restored", finding.Fix{Do: "see the condition Ready"}
	}
	if !decision.Cancelable(status) || target == status.Version {
		return "", finding.Fix{}
	}

	fix = finding.Fix{
		When: "to apply it now",
		Do: "set spec.version to " + status.Version + " (the running version) with type Static, " +
			"which cancels the upgrade, and remove any values that need the newer chart",
	}
	var upgrade v2alpha1.Upgrade
	if next.Spec.Upgrade != nil {
		upgrade = *next.Spec.Upgrade
	}

	newVersion := !apiequality.Semantic.DeepEqual(stored.Spec.Version, next.Spec.Version) &&
		target != status.TargetVersion
	hop := status.Upgrade
	begins := "the upgrade begins"
	progress := apimeta.FindStatusCondition(status.Conditions, v2alpha1.ConditionProgressing)
	switch {
	case !newVersion && progress != nil && progress.Reason == string(v2alpha1.UpgradeBackup):
		return "the backup before the upgrade has ended", fix
	case !newVersion && !decision.ValuesPostponed(status):
		return "", finding.Fix{}
	case !newVersion && decision.HeldValues(status) != nil:
		return "the requested version can be deployed (see the condition Upgradeable)", fix
	case upgrade.Window != nil && hop != nil && hop.NextWindow != nil && apiequality.Semantic.DeepEqual(stored.Spec.Upgrade, next.Spec.Upgrade):
		begins += ", in the maintenance window at " + hop.NextWindow.UTC().Format(time.RFC3339)
	case upgrade.Window != nil:
		begins += fmt.Sprintf(", in the maintenance window %q", upgrade.Window.Schedule)
	case newVersion && !upgrade.RequireApproval:
		return "", finding.Fix{}
	}

	if upgrade.RequireApproval {
		begins += ", after its approval"
	}

	return begins, fix
}
