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

// recoverVersion gives the instance the version that the namespace knows of, if that is ahead of
// the status: the resource was re-created or restored, or Helm installed the instance.
func (ob observer) recoverVersion(ctx context.Context, stored release.Instance) (instance, decision.Ending) {
	inst := instance{Instance: stored}
	inst.Core = inst.Stored()
	if inst.Suspended() {
		return inst, release.Suspension()
	}

	inst.RecordRead = ob.data.RecordCurrent(ctx, inst.Core)
	if inst.RecordRead {
		return inst, decision.Ending{}
	}

	found, err := ob.findVersion(ctx, inst)
	switch {
	case err != nil:
		return inst, decision.ReadFailed(err)
	case found.Problem != "":
		return inst, decision.Planning.End(outcome.Refuse{
			Reason:  v2alpha1.ReasonVersionUnresolved,
			Message: found.Problem,
		})
	case found.Source == "":
		inst.RecordRead = true
	default:
		inst.Recovered = true
		inst.Core = inst.Core.DeepCopy()
		found.Restore(&inst.Core.Status)
	}

	return inst, decision.Ending{}
}

func (ob observer) findVersion(ctx context.Context, inst instance) (plan.Recovery, error) {
	names, err := ob.chartInfos(ctx, inst.Core)
	if err != nil {
		return plan.Recovery{}, err
	}

	found, err := plan.Recover(ctx, ob.reviewer.Facts, inst.Core, names...)
	if err != nil || found.Source == "" || strings.HasSuffix(found.Source, version.RecordName("")) {
		return found, err
	}

	// The chart's ConfigMap has the new version from the first step of a hop on. An unfinished hop is repeated.
	interrupted, err := ob.interrupted(ctx, inst)
	if interrupted {
		found.Record = version.Record{
			Attempted: found.Version,
			Upgrade: &v2alpha1.UpgradeStatus{
				Version:       found.Version,
				GitLabVersion: found.GitLabVersion,
				Hop:           1,
				Hops:          1,
				Step:          upgrade.Steps()[0],
				StepStartedAt: metav1.NewTime(inst.Now),
			},
		}
	}

	return found, err
}

// chartInfos finds the chart's ConfigMap where nameOverride has renamed it, for a resource that knows no version.
func (ob observer) chartInfos(ctx context.Context, core *v2alpha1.GitLabCore) ([]string, error) {
	if core.Status.RanVersion() != "" {
		return nil, nil
	}

	list := &metav1.PartialObjectMetadataList{}
	list.SetGroupVersionKind(corev1.SchemeGroupVersion.WithKind("ConfigMapList"))
	err := ob.Live.List(ctx, list, client.InNamespace(core.Namespace), client.MatchingLabels{"release": core.Name})
	if err != nil {
		return nil, fmt.Errorf("look for the version of an existing instance: %w", err)
	}

	var names []string
	for _, o := range list.Items {
		if strings.HasSuffix(o.Name, "-chart-info") && o.Name != version.ChartInfoName(core.Name) {
			names = append(names, o.Name)
		}
	}

	return names, nil
}

// interrupted reports whether the objects of the release are in the middle of an upgrade.
func (ob observer) interrupted(ctx context.Context, inst instance) (bool, error) {
	jobs, err := ob.migrationJobs(ctx, inst)
	if err != nil {
		return false, err
	}
	deployments, err := ob.List(ctx, inst.Instance, inst.Owner.Release.Labels(), release.Deployments)
	return slices.ContainsFunc(slices.Concat(jobs, deployments), upgrade.Interrupted), err
}

// startsRecorded reports whether a restored instance runs its recorded version although it cannot
// go to the one that it asks for. It does where that is a later one and GitLab is down. A lower one
// may be that of a database which was restored on purpose, and running pods must not get values
// that are meant for another chart.
func (ob observer) startsRecorded(ctx context.Context, inst instance, asked string) (bool, error) {
	if later := (version.Record{Attempted: asked}).Ahead(version.RecordOf(&inst.Core.Status)); !later {
		return false, nil
	}
	webservices, err := ob.ListOwn(
		ctx,
		inst.Instance,
		map[string]string{upgrade.LabelComponent: "webservice"},
		release.Deployments,
	)
	return len(webservices) == 0, err
}

// storeRecovered writes a recovered version into the status, and returns the deployment with the
// instance as it is stored then. That waits until the spec has passed the checks of a new resource,
// so that a hand-written record cannot buy the leniency of a running release.
func (r *Reconciler) storeRecovered(ctx context.Context, req deployRequest, prepared deployment) deployment {
	inst := prepared.inst
	if !inst.Recovered || prepared.result.Stops() {
		return prepared
	}
	if lost := req.data.KeysVerdict.Outcome; lost.Stops() {
		return prepared.endAt(decision.Preparing.End(lost))
	}

	after := inst.Stored().DeepCopy()
	after.Status.ReleaseStatus = prepared.result.Checkpoint.Over(inst.OldStatus)
	version.RecordOf(&inst.Core.Status).Restore(&after.Status)
	after.Status.TargetVersion = req.finalVersion
	_, err := reconciler.WriteStatus(ctx, r.Engine.Client, prepared.result.Checkpoint.Base(inst.Instance), after)
	if err != nil {
		return prepared.endAt(decision.Recording.Fail(v2alpha1.ReasonRecordFailed, err))
	}

	stored := release.NewInstance(plan.OfGitLabCore(after), v2alpha1.KindGitLabCore, inst.Now)
	return deployment{
		inst:   instance{Instance: stored, Core: after, RecordRead: true},
		result: release.Result{Check: prepared.result.Check},
	}
}
