package gitlabcore

import (
	"context"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/decision"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/gitlab/release"
	"github.com/portcullis-operator/portcullis/internal/gitlab/upgrade"
	"github.com/portcullis-operator/portcullis/internal/gitlab/version"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
	"github.com/portcullis-operator/portcullis/internal/runtime/reconciler"
)

// recoverVersion finds the chart version of an instance whose status is missing or outdated. That happens
// when the GitLabCore was re-created or restored from a backup, or when Helm installed the instance.
// Without the real version, the operator could apply an old chart to a migrated database.
//
// The recovered version is set on a copy of the resource. storeRecovered writes it to the cluster later.
func (ob observer) recoverVersion(ctx context.Context, stored release.Instance) (instance, decision.Ending) {
	inst := instance{Instance: stored}
	inst.Core = inst.Stored()
	if inst.Suspended() {
		return inst, release.Suspension()
	}

	if ob.data.RecordCurrent(ctx, inst.Core) {
		inst.RecordRead = true
		return inst, decision.Ending{}
	}

	recovery, err := ob.findRunningVersion(ctx, inst)
	if err != nil {
		return inst, decision.ReadFailed(err)
	}
	if recovery.Problem != "" {
		refusal := outcome.Refuse{Reason: v2alpha1.ReasonVersionUnresolved, Message: recovery.Problem}
		return inst, decision.Planning.End(refusal)
	}

	statusIsCurrent := recovery.Source == ""
	if statusIsCurrent {
		inst.RecordRead = true
		return inst, decision.Ending{}
	}

	inst.Recovered = true
	inst.Core = inst.Core.DeepCopy()
	recovery.Restore(&inst.Core.Status)

	return inst, decision.Ending{}
}

// findRunningVersion looks for a version that is ahead of the status. It can come from two ConfigMaps:
// the operator's version record, or the chart-info ConfigMap that the chart renders.
func (ob observer) findRunningVersion(ctx context.Context, inst instance) (plan.Recovery, error) {
	chartInfoNames, err := ob.findRenamedChartInfos(ctx, inst.Core)
	if err != nil {
		return plan.Recovery{}, err
	}

	recovery, err := plan.Recover(ctx, ob.reviewer.Facts, inst.Core, chartInfoNames...)
	if err != nil {
		return plan.Recovery{}, err
	}

	recordSuffix := version.RecordName("")
	fromChartInfo := recovery.Source != "" && !strings.HasSuffix(recovery.Source, recordSuffix)
	if !fromChartInfo {
		return recovery, nil
	}

	// The chart-info ConfigMap gets the new version in the first step of an upgrade, so it does not prove
	// that the upgrade has finished. An interrupted upgrade is repeated from its first step.
	interrupted, err := ob.isUpgradeInterrupted(ctx, inst)
	if err != nil {
		return plan.Recovery{}, err
	}
	if interrupted {
		recovery.Record = version.Record{
			Attempted: recovery.Version,
			Upgrade: &v2alpha1.UpgradeStatus{
				Version:       recovery.Version,
				GitLabVersion: recovery.GitLabVersion,
				Hop:           1,
				Hops:          1,
				Step:          upgrade.Steps()[0],
				StepStartedAt: metav1.NewTime(inst.Now),
			},
		}
	}

	return recovery, nil
}

// findRenamedChartInfos returns the names of the release's chart-info ConfigMaps that nameOverride has
// renamed. It searches only if the status has no version at all.
func (ob observer) findRenamedChartInfos(ctx context.Context, core *v2alpha1.GitLabCore) ([]string, error) {
	if core.Status.RanVersion() != "" {
		return nil, nil
	}

	list := &metav1.PartialObjectMetadataList{}
	list.SetGroupVersionKind(corev1.SchemeGroupVersion.WithKind("ConfigMapList"))
	err := ob.Live.List(ctx, list, client.InNamespace(core.Namespace), client.MatchingLabels{"release": core.Name})
	if err != nil {
		return nil, fmt.Errorf("look for the version of an existing instance: %w", err)
	}

	defaultName := version.ChartInfoName(core.Name)
	var names []string
	for _, configMap := range list.Items {
		if strings.HasSuffix(configMap.Name, "-chart-info") && configMap.Name != defaultName {
			names = append(names, configMap.Name)
		}
	}

	return names, nil
}

// isUpgradeInterrupted reports whether the live objects show an unfinished upgrade, for example by a paused
// webservice Deployment.
func (ob observer) isUpgradeInterrupted(ctx context.Context, inst instance) (bool, error) {
	jobs, err := ob.listMigrationJobs(ctx, inst)
	if err != nil {
		return false, err
	}

	deployments, err := ob.List(ctx, inst.Instance, inst.Owner.Release.Labels(), release.Deployments)
	if err != nil {
		return false, err
	}

	return slices.ContainsFunc(slices.Concat(jobs, deployments), upgrade.Interrupted), nil
}

// checkRecoveredFallback decides whether an instance may run its recovered version while it cannot move to
// the requested version. If it may not, the returned ending stops the reconcile.
func (ob observer) checkRecoveredFallback(ctx context.Context, inst instance, goal target) decision.Ending {
	if isAutomaticUpgradeDelayed(inst.Core, goal.upgradeable, decision.Action{}) {
		return decision.Ending{}
	}

	// An older version in the spec may belong to a database that the user has restored on purpose.
	requested := version.Record{Attempted: goal.requestedVersion()}
	if !requested.IsAheadOf(version.RecordOf(&inst.Core.Status)) {
		return decision.Planning.End(goal.upgradeable)
	}

	// Running pods must not get values that are meant for another chart, so GitLab has to be down.
	selector := map[string]string{upgrade.LabelComponent: componentWebservice}
	webservices, err := ob.ListOwn(ctx, inst.Instance, selector, release.Deployments)
	if err != nil {
		return decision.ReadFailed(err)
	}
	if len(webservices) > 0 {
		return decision.Planning.End(goal.upgradeable)
	}

	return decision.Ending{}
}

// storeRecovered writes a recovered version into the status, and returns a deployment with the updated instance.
//
// A running release is checked more leniently than a new one. The version is therefore stored only after
// the spec has passed the checks for a new release, so that a forged version record cannot bypass them.
func (r *Reconciler) storeRecovered(ctx context.Context, req deployRequest, prepared deployment) deployment {
	inst := prepared.inst
	if !inst.Recovered || prepared.result.Stops() {
		return prepared
	}
	if keysOutcome := req.data.KeysVerdict.Outcome; keysOutcome.Stops() {
		return prepared.endAt(decision.Preparing.End(keysOutcome))
	}

	checkpoint := prepared.result.Checkpoint
	updated := inst.Stored().DeepCopy()
	updated.Status.ReleaseStatus = checkpoint.Overlay(inst.OldStatus)
	version.RecordOf(&inst.Core.Status).Restore(&updated.Status)
	updated.Status.TargetVersion = req.finalVersion

	if _, err := reconciler.WriteStatus(ctx, r.Engine.Client, checkpoint.Base(inst.Instance), updated); err != nil {
		return prepared.endAt(decision.Recording.Fail(v2alpha1.ReasonRecordFailed, err))
	}

	stored := release.NewInstance(plan.OfGitLabCore(updated), v2alpha1.KindGitLabCore, inst.Now)
	return deployment{
		inst:   instance{Instance: stored, Core: updated, RecordRead: true},
		result: release.Result{Check: prepared.result.Check},
	}
}
