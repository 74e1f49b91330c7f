package gitlabcore

import (
	"context"
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/gitlab/decision"
	"github.com/portcullis-operator/portcullis/internal/gitlab/health"
	"github.com/portcullis-operator/portcullis/internal/gitlab/release"
	"github.com/portcullis-operator/portcullis/internal/gitlab/upgrade"
	"github.com/portcullis-operator/portcullis/internal/kube/readiness"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/runtime/apply"
)

// observeComponents adds the unhealthy objects to the input of a decision. Before a hop these are all of the instance,
// Helm's included. Within one they are those that its step has applied, and the workloads that it has yet to prune.
func (ob observer) observeComponents(
	ctx context.Context,
	inst instance,
	q hopQuery,
	seen hopObservation,
) (hopObservation, error) {
	var err error
	seen.workloads, err = ob.ListOwn(ctx, inst.Instance, nil, release.Deployments, release.StatefulSets)
	if err != nil {
		return seen, err
	}

	query := release.HealthQuery{CompletedJobs: q.completedJobs}
	if query.Expected, err = ob.Expected(ctx, inst.Instance); err != nil {
		return seen, err
	}

	query.Live = slices.DeleteFunc(
		slices.Concat(seen.workloads, seen.jobs),
		func(live *unstructured.Unstructured) bool {
			if live.GetKind() != "Job" {
				return q.stepApplied && apply.HelmOwns(inst.Owner.Release, live)
			}
			ofRunningVersion := !q.stepApplied && ordinaryJob(live)
			return !ofRunningVersion && !slices.Contains(query.Expected, object.RefOf(live))
		},
	)
	report := ob.Health(ctx, inst.Instance, query)
	seen.patches = append(seen.patches, release.StopPatches(report)...)
	for _, row := range report.Unhealthy() {
		if q.stepApplied && row.Live == nil && !row.IsSecret() {
			// Its labels, which say what waits for it, are gone with it. The next pass recreates it.
			seen.needsRender = true
			return seen, fmt.Errorf("after the step applied it, %s", row.Message)
		}
		if closesGates(row, seen.facts) {
			seen.facts.Unhealthy = append(seen.facts.Unhealthy, componentOf(row))
		}
	}

	seen.facts.WorkloadsMissing = len(report.Workloads(health.Missing)) > 0
	if !q.stepApplied && len(seen.workloads) == 0 && !seen.facts.WorkloadsMissing {
		seen.facts.WorkloadsMissing = true
		none := readiness.Finding{Name: "webservice", Message: "no workload of the release exists", Down: true}
		seen.facts.Unhealthy = append(seen.facts.Unhealthy, decision.Component{Finding: none})
	}

	seen.facts.NoWebservice = !slices.ContainsFunc(seen.workloads, func(w *unstructured.Unstructured) bool {
		return appOf(w) == "webservice"
	})
	return seen, nil
}

// closesGates has the two exceptions to the rule that an upgrade waits for every unhealthy row.
func closesGates(row health.Row, facts decision.Observation) bool {
	if row.IsSecret() { // A missing reference blocks the preflight, whose message has the field.
		return facts.Unresolved == ""
	}
	// Within an upgrade a person may stop webservice and Sidekiq, which then cannot run on the wrong schema.
	mayStop := facts.StepApplied && slices.Contains(upgrade.Components(), row.App())
	hasNoReplicas := row.State == health.Stopped || row.State == health.Unreadable
	return !mayStop || !hasNoReplicas
}

func componentOf(row health.Row) decision.Component {
	c := decision.Component{
		Finding: row.Finding,
		App:     row.App(),
		Paused:  row.State == health.Paused,
		IsJob:   row.IsJob(),
	}
	if row.State == health.Failed {
		c.FailedJob = row.Ref.Name
	}
	return c
}

// ordinaryJob reports whether a Job is one that the chart renders for the running version.
func ordinaryJob(job *unstructured.Unstructured) bool {
	return upgrade.VersionOf(job) == "" && job.GetAnnotations()["helm.sh/hook"] == "" && !upgrade.WaitsForBatched(job)
}
