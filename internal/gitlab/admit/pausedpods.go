package admit

import (
	"context"
	"fmt"
	"slices"

	apimeta "k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlab/decision"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/gitlab/upgrade"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/layout"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/versioning"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// The messages name no Deployment and no Secret, because those names can come from valuesFrom.
const (
	newDeploymentMessage = "the values add a Deployment of webservice or Sidekiq, " +
		"which gets no pods until the upgrade reaches the stage Rollout"
	newSecretMessage = "the values change a Secret for PostgreSQL or Redis, but webservice and Sidekiq keep " +
		"the Secrets from before the upgrade until the stage Rollout, so a replaced pod may not start"
)

// checkPausedPods warns of values that cannot reach webservice and Sidekiq while an upgrade pauses their Deployments.
// It refuses nothing, because the edit may be the rescue of a failed migration.
func checkPausedPods(ctx context.Context, s *subject) ([]finding.Fault, error) {
	// The reconciler and "plan upgrade" review a stored spec, and not an edit.
	core := s.core()
	if core == nil || s.hasCallerInputs() {
		return nil, nil
	}

	if begun := core.Status.BegunHop(); begun != nil && begun.Step == v2alpha1.UpgradePreMigrations {
		deploymentFix := finding.Fix{Do: "revert the edit, and apply it after the upgrade"}
		secretFix := finding.Fix{
			Do: "unless this edit goes back to those Secrets, keep them until then, with the current passwords of " +
				"the users from before the upgrade, and replace the pods one at a time",
		}
		return s.additionsDuringPause(ctx).warnings(deploymentFix, secretFix), nil
	}

	if !s.valuesComeWithUpgrade(ctx) {
		return nil, nil
	}

	valuesFirst := finding.Fix{Do: fmt.Sprintf(
		"apply the values first, with spec.version still at chart %s, and raise the version once the instance is Ready",
		core.Status.Version)}
	return s.additionsBeforePause(ctx).warnings(valuesFirst, valuesFirst), nil
}

// valuesComeWithUpgrade reports whether an upgrade is the first to apply the values, instead of the running chart.
func (s *subject) valuesComeWithUpgrade(ctx context.Context) bool {
	core := s.core()
	status := &core.Status
	if !decision.Cancelable(status) || !versioning.Older(status.Version, s.plan.Target) {
		return false
	}
	if s.hasCallerBaseline() {
		return true // The CLI compares two revisions, and the base revision has the running version.
	}

	oldCore, isUpdate := s.oldResource.(*v2alpha1.GitLabCore)
	if !isUpdate {
		return false
	}

	appliesNoValues := oldCore.Spec.Suspend || decision.ValuesPostponed(status) || runsPreflightOrBackup(status)
	return appliesNoValues || hasVersionChanged(oldCore, core) || s.startsRejectedUpgrade(ctx, oldCore)
}

// startsRejectedUpgrade reports whether the edit makes a rejected chart render, and its upgrade waits for nothing else.
func (s *subject) startsRejectedUpgrade(ctx context.Context, oldCore *v2alpha1.GitLabCore) bool {
	rendersRejectedChart := oldCore.Status.RejectedVersion == s.plan.Target && s.plan.Rendered != nil
	if !rendersRejectedChart || s.describeEdit(oldCore).waitsAtGate() {
		return false
	}

	stored := s.baseline.Plan(ctx)
	return stored != nil && stored.Rendered == nil
}

func runsPreflightOrBackup(status *v2alpha1.GitLabCoreStatus) bool {
	progressing := apimeta.FindStatusCondition(status.Conditions, v2alpha1.ConditionProgressing)
	if progressing == nil {
		return false
	}

	step := v2alpha1.UpgradeStep(progressing.Reason)
	return step == v2alpha1.UpgradePreflight || step == v2alpha1.UpgradeBackup
}

// additionsBeforePause compares the values with the existing Deployments, so it also sees values that still wait.
func (s *subject) additionsBeforePause(ctx context.Context) railsAdditions {
	applied, _ := s.applied(ctx) // checkHazards reports a failed read.

	// Most upgrades add nothing, and need no further render.
	if s.plan.Rendered != nil && findRailsAdditions(applied.Objects, &s.plan) == (railsAdditions{}) {
		return railsAdditions{}
	}
	if s.plan.Rendered == nil && (!isChartPending(s.plan.Inputs) || s.changesOnlyVersion()) {
		return railsAdditions{}
	}

	// The running chart shows the effect of the values alone, without a rename by the new chart.
	return findRailsAdditions(applied.Objects, s.plan.Running(ctx, s.Tools, s.Facts, nil))
}

// additionsDuringPause compares the edit with the stored spec. The existing Deployments do not show the Secrets of the
// old pods, because a paused Deployment already has its new template.
func (s *subject) additionsDuringPause(ctx context.Context) railsAdditions {
	if s.plan.Rendered == nil || s.changesOnlyVersion() {
		return railsAdditions{}
	}

	stored, edited := s.baseline.Plan(ctx), &s.plan
	if stored == nil {
		return railsAdditions{}
	}

	// The same chart has to render both, so that a rename by a chart does not count.
	if stored.Target != edited.Target {
		stored = stored.Running(ctx, s.Tools, s.Facts, nil)
		edited = edited.Running(ctx, s.Tools, s.Facts, nil)
	}
	if stored.Rendered == nil {
		return railsAdditions{}
	}

	// An edit that is reverted brings back a Deployment that still exists.
	applied, _ := s.applied(ctx) // checkHazards reports a failed read.
	known := slices.Concat(stored.Rendered.Objects, applied.Objects)

	return railsAdditions{
		deployment: findRailsAdditions(known, edited).deployment,
		secret:     findRailsAdditions(stored.Rendered.Objects, edited).secret,
	}
}

// railsAdditions says which additions to webservice and Sidekiq have to wait for the end of a pause.
type railsAdditions struct {
	// deployment is true if there is a new Deployment.
	deployment bool
	// secret is true if the pods read a new Secret or key to connect to PostgreSQL or Redis.
	secret bool
}

// findRailsAdditions compares a plan with earlier objects. It finds nothing if either side is unknown, or if the plan
// has no migrations, because an upgrade then pauses nothing.
func findRailsAdditions(earlier []*unstructured.Unstructured, next *plan.Plan) railsAdditions {
	oldDeployments := upgrade.Split(earlier).Workloads
	if len(oldDeployments) == 0 || next.Rendered == nil {
		return railsAdditions{}
	}

	parts := upgrade.Split(next.Rendered.Objects)
	if parts.Migrations == nil {
		return railsAdditions{}
	}

	isNewDeployment := func(deployment *unstructured.Unstructured) bool {
		hasSameName := func(old *unstructured.Unstructured) bool { return old.GetName() == deployment.GetName() }
		return !slices.ContainsFunc(oldDeployments, hasSameName)
	}

	oldFiles := connectionFiles(oldDeployments)
	isNewFile := func(file layout.SecretFile) bool { return !slices.Contains(oldFiles, file) }

	return railsAdditions{
		deployment: slices.ContainsFunc(parts.Workloads, isNewDeployment),
		secret:     slices.ContainsFunc(connectionFiles(parts.Workloads), isNewFile),
	}
}

// connectionFiles returns the passwords and certificates with which the Deployments connect to PostgreSQL and Redis.
func connectionFiles(deployments []*unstructured.Unstructured) []layout.SecretFile {
	var files []layout.SecretFile
	for _, deployment := range deployments {
		podSpec, _ := values.At(deployment.Object, "spec", "template", "spec").(map[string]any)
		for _, file := range layout.SecretFiles(podSpec) {
			if file.IsForPostgreSQLOrRedis() {
				files = append(files, file)
			}
		}
	}
	return files
}

// warnings returns one warning for each kind of addition.
func (a railsAdditions) warnings(deploymentFix, secretFix finding.Fix) []finding.Fault {
	var faults []finding.Fault
	if a.deployment {
		faults = append(faults, pauseWarning(newDeploymentMessage).WithFix(deploymentFix))
	}
	if a.secret {
		faults = append(faults, pauseWarning(newSecretMessage).WithFix(secretFix))
	}
	return faults
}

func pauseWarning(message string) finding.Fault {
	return finding.Fault{
		Severity:   finding.Warning,
		Code:       finding.ChangePostponed,
		Field:      "spec",
		Message:    message,
		Transition: true,
	}
}
