package admit

import (
	"context"
	"fmt"
	"time"

	apiequality "k8s.io/apimachinery/pkg/api/equality"
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlab/decision"
	"github.com/portcullis-operator/portcullis/internal/gitlab/derive"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
)

// checkPostponed warns the author of an edit that the new values will not be applied at once, for example because an
// upgrade is waiting for its maintenance window. The warning says how to apply them sooner.
func checkPostponed(_ context.Context, s *subject) ([]finding.Fault, error) {
	newCore := s.core()
	oldCore, isUpdate := s.oldResource.(*v2alpha1.GitLabCore)
	if newCore == nil || !isUpdate || newCore.Spec.Suspend {
		return nil, nil
	}

	// Only the webhook warns. The reconciler reports the wait in its conditions, and a file has no status to show it.
	hasStatus := oldCore.Status.ObservedGeneration != 0
	if s.hasCallerBaseline() || !hasStatus {
		return nil, nil
	}

	oldFields, err := comparableValueFields(oldCore)
	if err != nil {
		return nil, err
	}
	newFields, err := comparableValueFields(newCore)
	if err != nil {
		return nil, err
	}
	if apiequality.Semantic.DeepEqual(oldFields, newFields) {
		return nil, nil
	}

	until, fix := postponement(oldCore, newCore, s.plan.Target)
	if until == "" {
		return nil, nil
	}

	fault := finding.Fault{
		Severity: finding.Warning,
		Code:     finding.ChangePostponed,
		Field:    "spec",
		Message:  "this edit is not applied until " + until,
	}
	return []finding.Fault{fault.WithFix(fix)}, nil
}

// comparableValueFields returns the fields that become chart values, without the defaults. An edit that only adds or
// removes a default, as "kubectl replace" does, changes no value.
func comparableValueFields(core *v2alpha1.GitLabCore) (map[string]any, error) {
	fields := &v2alpha1.GitLabCore{Spec: plan.ValueFields(core.Spec)}
	fields.SetGroupVersionKind(v2alpha1.GroupVersion.WithKind(v2alpha1.KindGitLabCore))

	content, err := runtime.DefaultUnstructuredConverter.ToUnstructured(fields)
	if err != nil {
		return nil, fmt.Errorf("convert the spec of %s: %w", core.Name, err)
	}
	return derive.WithoutDefaults(&unstructured.Unstructured{Object: content}).Object, nil
}

// postponement returns the event that changed values wait for, worded to follow "until", and a way to end the wait.
// Both results are empty if the values do not wait, or wait only for an upgrade's preflight check.
func postponement(oldCore, newCore *v2alpha1.GitLabCore, targetVersion string) (until string, fix finding.Fix) {
	status := &oldCore.Status

	keysPresent := apimeta.FindStatusCondition(status.Conditions, v2alpha1.ConditionKeysPresent)
	if keysPresent != nil && decision.ReportsSecret(keysPresent.Reason) {
		return "the lost keys are restored", finding.Fix{Do: "see the condition KeysPresent"}
	}

	ready := apimeta.FindStatusCondition(status.Conditions, v2alpha1.ConditionReady)
	if ready != nil && decision.ReportsClaim(ready.Reason) {
		return "the deleted PersistentVolumeClaim is restored", finding.Fix{Do: "see the condition Ready"}
	}

	until = describeUpgradeWait(oldCore, newCore, targetVersion)
	if until == "" {
		return "", finding.Fix{}
	}
	return until, finding.Fix{
		When: "to apply it now",
		Do: "set spec.version to " + status.Version + " (the running version) with type Static, " +
			"which cancels the upgrade, and remove any values that need the newer chart",
	}
}

// describeUpgradeWait returns the event of a pending upgrade that the values wait for, or "" if they do not wait.
func describeUpgradeWait(oldCore, newCore *v2alpha1.GitLabCore, targetVersion string) string {
	status := &oldCore.Status
	upgradePending := decision.Cancelable(status) && targetVersion != status.Version
	if !upgradePending {
		return ""
	}

	requestsNewUpgrade := hasVersionChanged(oldCore, newCore) && targetVersion != status.TargetVersion
	if requestsNewUpgrade {
		if !needsWindowOrApproval(newCore.Spec.Upgrade) {
			return ""
		}
		return describeUpgradeStart(oldCore, newCore)
	}

	// The upgrade was requested earlier, so the status shows why it waits.
	progressing := apimeta.FindStatusCondition(status.Conditions, v2alpha1.ConditionProgressing)
	switch {
	case progressing != nil && progressing.Reason == string(v2alpha1.UpgradeBackup):
		return "the backup before the upgrade has ended"
	case !decision.ValuesPostponed(status):
		return ""
	case decision.HeldValues(status) != nil:
		return "the requested version can be deployed (see the condition Upgradeable)"
	default:
		return describeUpgradeStart(oldCore, newCore)
	}
}

func needsWindowOrApproval(upgrade *v2alpha1.Upgrade) bool {
	if upgrade == nil {
		return false
	}
	return upgrade.Window != nil || upgrade.RequireApproval
}

// describeUpgradeStart says when the upgrade begins, as in "the upgrade begins, after its approval".
func describeUpgradeStart(oldCore, newCore *v2alpha1.GitLabCore) string {
	description := "the upgrade begins"
	upgrade := newCore.Spec.Upgrade
	if upgrade == nil {
		return description
	}

	if upgrade.Window != nil {
		// The time in the status is valid only while spec.upgrade is unchanged.
		status := oldCore.Status.Upgrade
		hasNextWindow := status != nil && status.NextWindow != nil
		if hasNextWindow && apiequality.Semantic.DeepEqual(oldCore.Spec.Upgrade, upgrade) {
			description += ", in the maintenance window at " + status.NextWindow.UTC().Format(time.RFC3339)
		} else {
			description += fmt.Sprintf(", in the maintenance window %q", upgrade.Window.Schedule)
		}
	}

	if upgrade.RequireApproval {
		description += ", after its approval"
	}
	return description
}
