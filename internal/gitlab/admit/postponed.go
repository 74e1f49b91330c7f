package admit

import (
	"context"
	"fmt"
	"slices"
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
	"github.com/portcullis-operator/portcullis/internal/gitlabchart"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/settings"
)

// checkPostponed warns the author of an edit that the new values will not be applied at once, for example because an
// upgrade is waiting for its maintenance window. The warning says how to apply them sooner.
func checkPostponed(ctx context.Context, s *subject) ([]finding.Fault, error) {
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
	revertsToAppliedValues := s.plan.WrittenDigest() == oldCore.Status.WrittenValuesDigest
	if revertsToAppliedValues || apiequality.Semantic.DeepEqual(oldFields, newFields) {
		return nil, nil
	}

	edit := s.describeEdit(oldCore)
	edit.pinNeedsUpgrade = s.pinNeedsUpgrade(ctx, &oldCore.Status)
	until, fix := postponement(edit)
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

// withoutPostponements drops the warnings about a postponed edit from a refusal, because a refused edit is not stored.
func withoutPostponements(verdict finding.Verdict) finding.Verdict {
	if verdict.Refused() {
		verdict.Faults = slices.DeleteFunc(verdict.Faults, func(fault finding.Fault) bool {
			return fault.Code == finding.ChangePostponed
		})
	}
	return verdict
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

// valuesEdit holds the facts that decide when an edit of the values is applied.
type valuesEdit struct {
	oldCore, newCore *v2alpha1.GitLabCore
	// targetVersion is the chart version that the new spec selects.
	targetVersion string
	// awaitsApproval is true if the first hop to that version waits for an approval.
	awaitsApproval bool
	// runningChartMissing is true if the operator neither has the running chart nor can pull it.
	runningChartMissing bool
	// pinNeedsUpgrade is true if the running chart is refused with the GitLab version that the values select.
	pinNeedsUpgrade bool
}

func (s *subject) describeEdit(oldCore *v2alpha1.GitLabCore) valuesEdit {
	approval := decision.Approval{
		Core:           s.core(),
		Version:        s.plan.Target,
		ExternalGitaly: gitlabchart.HasExternalGitaly(settings.New(s.plan.Merged(), nil)),
	}
	if len(s.plan.Path) > 0 {
		approval.Version = s.plan.Path[0].Version
	}

	available, err := s.Facts.Versions("gitlab") // After an error, the list may be incomplete.

	return valuesEdit{
		oldCore:             oldCore,
		newCore:             s.core(),
		targetVersion:       s.plan.Target,
		awaitsApproval:      approval.Awaited(),
		runningChartMissing: err == nil && !slices.Contains(available, oldCore.Status.Version),
	}
}

// pinNeedsUpgrade reports whether cancelling the upgrade would be refused because of a changed or removed pin.
// It only selects advice, so it answers false after an error.
func (s *subject) pinNeedsUpgrade(ctx context.Context, status *v2alpha1.GitLabCoreStatus) bool {
	if !decision.Cancelable(status) || s.plan.Target == status.Version {
		return false
	}

	running, err := s.withRunningChart()
	if err != nil || running.prepare(ctx, composed) != nil {
		return false
	}

	record, _ := s.versionRecord(ctx) // checkDatabase reports a failed read.
	wasPinned := func() bool { return s.wasPinned(ctx) }
	return finding.Refused(running.plan.GitLabVersionFaults(record.Migrated, wasPinned))
}

// postponement returns the event that changed values wait for, worded to follow "until", and a way to end the wait.
// Both results are empty if the values do not wait, or wait only for an upgrade's preflight check.
func postponement(edit valuesEdit) (until string, fix finding.Fix) {
	status := &edit.oldCore.Status

	keysPresent := apimeta.FindStatusCondition(status.Conditions, v2alpha1.ConditionKeysPresent)
	if keysPresent != nil && decision.ReportsSecret(keysPresent.Reason) {
		return "the lost keys are restored", finding.Fix{Do: "see the condition KeysPresent"}
	}

	ready := apimeta.FindStatusCondition(status.Conditions, v2alpha1.ConditionReady)
	if ready != nil && decision.ReportsClaim(ready.Reason) {
		return "the deleted PersistentVolumeClaim is restored", finding.Fix{Do: "see the condition Ready"}
	}

	upgradePending := decision.Cancelable(status) && edit.targetVersion != status.Version
	if !upgradePending {
		return "", finding.Fix{}
	}

	if edit.runningChartMissing && edit.waitsAtGate() {
		until = "the running chart " + status.Version + " is available again, or " + edit.describeUpgradeStart()
		return until, finding.Fix{Do: "put the archive of that chart into the folder of HELM_CHARTS"}
	}

	until = edit.describeUpgradeWait()
	if until == "" {
		return "", finding.Fix{}
	}

	fix = finding.Fix{
		When: "to apply it now",
		Do: "set spec.version to " + status.Version + " (the running version) with type Static, " +
			"which cancels the upgrade, and revert any values that need the newer chart",
	}
	if edit.pinNeedsUpgrade {
		fix.When = "to apply your other edits now"
		fix.Do += ", including the change of the pinned GitLab version"
	}
	return until, fix
}

// describeUpgradeWait returns the event of a pending upgrade that the values wait for, or "" if they do not wait.
func (e valuesEdit) describeUpgradeWait() string {
	status := &e.oldCore.Status

	request := decision.RequestOf(e.newCore.Spec.Version, e.targetVersion)
	comesWithRequest := request.IsNew(status, e.targetVersion)
	if comesWithRequest && hasVersionChanged(e.oldCore, e.newCore) {
		if !e.waitsAtGate() {
			return ""
		}
		return e.describeUpgradeStart()
	}

	// The upgrade was requested earlier, so the status shows why it waits.
	progressing := apimeta.FindStatusCondition(status.Conditions, v2alpha1.ConditionProgressing)
	switch {
	case progressing != nil && progressing.Reason == string(v2alpha1.UpgradeBackup):
		return "the backup before the upgrade has ended"
	case !decision.ValuesPostponed(status):
		return ""
	case !comesWithRequest && e.mayRevertPostponedValues():
		return ""
	case decision.HeldValues(status) != nil:
		return "the requested version can be deployed (see the condition Upgradeable)"
	default:
		return e.describeUpgradeStart()
	}
}

// mayRevertPostponedValues reports whether the edit changes a field that can hold values for the newer chart.
// Only the reconciler can compare the result with the applied objects, so the status then tells whether the edit waits.
func (e valuesEdit) mayRevertPostponedValues() bool {
	before, after := e.oldCore.Spec, e.newCore.Spec
	return !apiequality.Semantic.DeepEqual(before.Chart, after.Chart) ||
		!apiequality.Semantic.DeepEqual(before.Networking, after.Networking)
}

// waitsAtGate reports whether the upgrade waits for an approval, or may have to wait for a maintenance window.
func (e valuesEdit) waitsAtGate() bool { return e.awaitsApproval || e.window() != nil }

func (e valuesEdit) window() *v2alpha1.MaintenanceWindow {
	if e.newCore.Spec.Upgrade == nil {
		return nil
	}
	return e.newCore.Spec.Upgrade.Window
}

// describeUpgradeStart says when the upgrade begins, as in "the upgrade begins, after its approval".
func (e valuesEdit) describeUpgradeStart() string {
	description := "the upgrade begins"

	if window := e.window(); window != nil {
		// The time in the status is valid only while spec.upgrade is unchanged.
		status := e.oldCore.Status.Upgrade
		hasNextWindow := status != nil && status.NextWindow != nil
		if hasNextWindow && apiequality.Semantic.DeepEqual(e.oldCore.Spec.Upgrade, e.newCore.Spec.Upgrade) {
			description += ", in the maintenance window at " + status.NextWindow.UTC().Format(time.RFC3339)
		} else {
			description += fmt.Sprintf(", in the maintenance window %q", window.Schedule)
		}
	}

	if e.awaitsApproval {
		description += ", after its approval"
	}
	return description
}
