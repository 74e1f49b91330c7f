package gitlabcore

import (
	"context"
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/decision"
	"github.com/portcullis-operator/portcullis/internal/gitlab/health"
	"github.com/portcullis-operator/portcullis/internal/gitlab/release"
	"github.com/portcullis-operator/portcullis/internal/gitlab/upgrade"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/layout"
	"github.com/portcullis-operator/portcullis/internal/kube/readiness"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/runtime/apply"
)

// componentWebservice is the component label of the workloads that serve GitLab's UI and API.
const componentWebservice = "webservice"

// observeHealth adds the unhealthy workloads, Jobs and Secrets to the observation of an upgrade, which
// decides from them whether it may begin or go on to its next step.
func (ob observer) observeHealth(ctx context.Context, inst instance, query hopQuery, observed *hopObservation) error {
	workloads, err := ob.ListOwn(ctx, inst.Instance, nil, release.Deployments, release.StatefulSets)
	if err != nil {
		return err
	}
	observed.workloads = workloads

	expected, err := ob.Expected(ctx, inst.Instance)
	if err != nil {
		return err
	}

	healthReport := ob.Health(ctx, inst.Instance, release.HealthQuery{
		Expected:      expected,
		Live:          observed.objectsToCheck(inst.Owner.Release, expected),
		CompletedJobs: query.completedJobs,
	})
	observed.patches = append(observed.patches, release.StopPatches(healthReport)...)

	facts := &observed.facts
	for _, row := range healthReport.Unhealthy() {
		if query.stepApplied && row.Live == nil && !row.IsMount() {
			// Without the object's labels, the upgrade cannot tell whether this step waits for it.
			// The next reconcile creates the object again.
			observed.needsRender = true
			return fmt.Errorf("after the step applied it, %s", row.Message)
		}
		if blocksUpgrade(row, *facts) {
			facts.Unhealthy = append(facts.Unhealthy, unhealthyComponent(row))
		}
	}

	facts.NoWebservice = findComponent(workloads, componentWebservice) == nil
	facts.WorkloadsMissing = len(healthReport.Workloads(health.Missing)) > 0

	// If no workload exists and none is expected, the report has no complaint although GitLab is down.
	if !query.stepApplied && len(workloads) == 0 && !facts.WorkloadsMissing {
		outage := readiness.Finding{Name: componentWebservice, Message: "no workload of the release exists", Down: true}
		facts.WorkloadsMissing = true
		facts.Unhealthy = append(facts.Unhealthy, decision.Component{Finding: outage})
	}

	if err := ob.observeUncheckedPods(ctx, inst, facts); err != nil {
		return err
	}
	return ob.observeRetiredPods(ctx, inst, facts)
}

// observeUncheckedPods keeps an upgrade that deletes a server from beginning right after a restart. A postponed
// Deployment looks rolled out at that moment, although its pods may use the server.
func (ob observer) observeUncheckedPods(ctx context.Context, inst instance, facts *decision.Observation) error {
	if facts.RemovedServer == "" {
		return nil
	}

	isUnchecked, err := ob.MayHaveForgottenPostponed(ctx, inst.Instance)
	if isUnchecked {
		const message = "the operator has just started, and looks at the pods again within a minute"
		unchecked := readiness.Finding{Name: componentWebservice, Message: message}
		facts.Unhealthy = append(facts.Unhealthy, decision.Component{Finding: unchecked, HasOldPods: true})
	}
	return err
}

// observeRetiredPods makes the remaining migrations wait for the deleted pods of Sidekiq, whose code cannot run
// with them. The status of a Deployment does not count such pods.
func (ob observer) observeRetiredPods(ctx context.Context, inst instance, facts *decision.Observation) error {
	hop := inst.Core.Status.BegunHop()
	if !facts.StepApplied || hop == nil || hop.Step != v2alpha1.UpgradeMigrations {
		return nil
	}

	podNames, err := ob.RetiredSidekiqPods(ctx, inst.Instance)
	if err != nil {
		return err
	}
	for _, podName := range podNames {
		name := "Pod " + podName
		working := readiness.Finding{Name: name, Message: name + " of Sidekiq has not stopped yet"}
		facts.Unhealthy = append(facts.Unhealthy, decision.Component{Finding: working, App: layout.Sidekiq})
	}
	return nil
}

// objectsToCheck returns the live workloads and Jobs whose health matters to the upgrade.
//
// Before the first step, that is the whole running version, even if Helm installed it. Afterwards, it is
// the objects that the step has applied, and the workloads that the operator has yet to prune.
func (o *hopObservation) objectsToCheck(key object.ReleaseKey, expected []object.Ref) []*unstructured.Unstructured {
	var objects []*unstructured.Unstructured
	for _, workload := range o.workloads {
		leftByHelm := o.facts.StepApplied && apply.HelmOwns(key, workload)
		if !leftByHelm {
			objects = append(objects, workload)
		}
	}

	for _, job := range o.jobs {
		inRunningVersion := !o.facts.StepApplied && isRegularJob(job)
		if inRunningVersion || slices.Contains(expected, object.RefOf(job)) {
			objects = append(objects, job)
		}
	}

	return objects
}

// isRegularJob reports whether a Job is neither a hook nor part of an upgrade.
func isRegularJob(job *unstructured.Unstructured) bool {
	isHook := job.GetAnnotations()["helm.sh/hook"] != ""
	isUpgradeJob := upgrade.VersionOf(job) != "" || upgrade.WaitsForBatched(job)
	return !isHook && !isUpgradeJob
}

// blocksUpgrade reports whether an unhealthy object counts against the upgrade. There are two exceptions.
func blocksUpgrade(row health.Row, facts decision.Observation) bool {
	// An unresolved reference in the spec already blocks the preflight, whose message also names the field.
	if row.IsSecret() {
		return facts.Unresolved == ""
	}

	// During an upgrade, a user may stop webservice and Sidekiq, which then cannot run on the wrong schema.
	mayBeStopped := facts.StepApplied && slices.Contains(upgrade.Components(), row.App())
	hasNoReplicas := row.State == health.Stopped || row.State == health.Unreadable
	stoppedByUser := mayBeStopped && hasNoReplicas
	return !stoppedByUser
}

// unhealthyComponent converts a row of the health report into an input of the upgrade decision.
func unhealthyComponent(row health.Row) decision.Component {
	component := decision.Component{
		Finding:   row.Finding,
		App:       row.App(),
		Paused:    row.State == health.Paused,
		Postponed: row.Postponed,
		IsJob:     row.IsJob(),
	}
	if row.State == health.Failed {
		component.FailedJob = row.Ref.Name
	}
	if row.Live != nil && row.Live.GetKind() == "Deployment" {
		component.HasOldPods = row.Postponed || readiness.HasOldPods(row.Live)
	}
	return component
}

// findComponent returns the first workload with the given component label, or nil.
func findComponent(workloads []*unstructured.Unstructured, component string) *unstructured.Unstructured {
	for _, workload := range workloads {
		if workload.GetLabels()[upgrade.LabelComponent] == component {
			return workload
		}
	}
	return nil
}
