package gitlabcore

import (
	"context"
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/gitlab/decision"
	"github.com/portcullis-operator/portcullis/internal/gitlab/release"
	"github.com/portcullis-operator/portcullis/internal/gitlab/upgrade"
	"github.com/portcullis-operator/portcullis/internal/kube/readiness"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/runtime/apply"
)

// maxCauses is how many workloads are asked for a cause in one observation.
const maxCauses = 4

// withHealth adds the workloads and Jobs that are missing or not done. Before a hop these are all of the instance, Helm's
// included. Within one they are those that its step has applied, and the workloads that it has yet to prune.
func (ob observer) withHealth(ctx context.Context, inst instance, q hopQuery, seen hopObservation) (hopObservation, error) {
	var err error
	if seen.workloads, err = ob.ListOwn(ctx, inst.Instance, nil, release.Deployments, release.StatefulSets); err != nil {
		return seen, err
	}
	applied, err := ob.appliedWorkloads(ctx, inst, q)
	if err != nil {
		return seen, err
	}
	out := ob.workloadHealth(ctx, inst, q, seen.workloads)
	for _, live := range seen.jobs {
		ofStep := slices.ContainsFunc(applied, func(ref object.Ref) bool { return ref.GVK.Kind == "Job" && ref.Name == live.GetName() })
		if ofStep || !q.stepApplied && ordinaryJob(live) {
			result := ob.JudgeJob(ctx, live)
			seen.patches = append(seen.patches, release.JobPatch{Job: live, Patch: result.Stop})
			out = append(out, ob.jobHealth(ctx, live, result)...)
		}
	}
	for _, ref := range applied {
		completed := apply.IsJob(ref) && release.JobCompleted(q.completedJobs, ref.Name)
		if completed || byName(slices.Concat(seen.workloads, seen.jobs), ref.GVK.Kind, ref.Name) != nil {
			continue
		}
		if q.stepApplied {
			// Its labels, which say what waits for it, are gone with it. The next pass recreates it.
			seen.needsRender = true
			return seen, fmt.Errorf("%s %s was deleted after the step applied it", ref.GVK.Kind, ref.Name)
		}
		out = append(out, decision.Component{
			IsJob: ref.GVK.Kind == "Job", Finding: readiness.Finding{Name: ref.GVK.Kind + " " + ref.Name, Message: readiness.Missing(ref), Down: true},
		})
		seen.facts.WorkloadsMissing = seen.facts.WorkloadsMissing || ref.GVK.Kind != "Job"
	}
	if !q.stepApplied && len(seen.workloads) == 0 && !seen.facts.WorkloadsMissing {
		seen.facts.WorkloadsMissing = true
		out = append(out, decision.Component{Finding: readiness.Finding{Name: "webservice", Message: "no workload of the release exists", Down: true}})
	}
	seen.facts.NoWebservice = !slices.ContainsFunc(seen.workloads, func(w *unstructured.Unstructured) bool { return appOf(w) == "webservice" })
	if !q.stepApplied && scaledToZero(seen.workloads) {
		out = append(out, decision.Component{Finding: readiness.Finding{Name: "webservice", Message: "webservice is scaled to zero replicas", Stuck: true}})
	}
	seen.facts.Unhealthy = out
	return seen, nil
}

// workloadHealth returns the live workloads that are not rolled out, are stopped, or are not as they were applied.
func (ob observer) workloadHealth(ctx context.Context, inst instance, q hopQuery, workloads []*unstructured.Unstructured) []decision.Component {
	var out []decision.Component
	contested := ob.ContestedDrift(ctx, inst.Instance)
	for _, live := range workloads {
		if q.stepApplied && apply.HelmOwns(inst.Owner.Release, live) {
			continue
		}
		c := decision.Component{App: appOf(live), Paused: readiness.PausedByOthers(live)}
		ready, message := readiness.Check(live)
		stopped, isStopped := ob.Stopped(ctx, live)
		// Within an upgrade a person may stop webservice and Sidekiq, which then cannot run on the wrong schema.
		mayStop := q.stepApplied && slices.Contains(upgrade.Components(), c.App)
		switch ref := object.RefOf(live); {
		case !ready:
			c.Finding = ob.Finding(ctx, live, message, len(out) < maxCauses)
		case isStopped && !mayStop:
			c.Finding = stopped
		case slices.Contains(contested, ref):
			c.Finding = readiness.Finding{Name: live.GetKind() + " " + live.GetName(), Message: release.DescribeContested(ref), Stuck: true}
		default:
			continue
		}
		out = append(out, c)
	}
	return out
}

// appliedWorkloads returns the workloads and Jobs that were applied last.
func (ob observer) appliedWorkloads(ctx context.Context, inst instance, q hopQuery) ([]object.Ref, error) {
	if known, applied := ob.RememberedWorkloads(inst.Instance); applied {
		return known, nil
	}
	objects, err := ob.LastApplied(ctx, inst.Instance)
	if err == nil && len(objects) == 0 && !q.stepApplied {
		// The inventory also lists Jobs that were never created or are rightly gone.
		listed, unread := ob.Inventory(ctx, inst.Instance)
		return slices.DeleteFunc(listed, func(ref object.Ref) bool {
			return ref.GVK.Group != "apps" || ref.GVK.Kind != "Deployment" && ref.GVK.Kind != "StatefulSet"
		}), unread
	}
	return slices.DeleteFunc(release.RefsOf(objects), func(ref object.Ref) bool {
		return !slices.Contains([]string{"Deployment", "StatefulSet", "Job"}, ref.GVK.Kind) || ref.Namespace != "" && ref.Namespace != inst.Core.Namespace
	}), err
}

// ordinaryJob reports whether a Job is one that the chart renders for the running version.
func ordinaryJob(job *unstructured.Unstructured) bool {
	return upgrade.VersionOf(job) == "" && job.GetAnnotations()["helm.sh/hook"] == "" && !upgrade.WaitsForBatched(job)
}

// jobHealth is empty for a Job that has succeeded.
func (ob observer) jobHealth(ctx context.Context, live *unstructured.Unstructured, result readiness.JobResult) []decision.Component {
	name := live.GetName()
	switch result.State {
	case readiness.Failed:
		return []decision.Component{{
			IsJob: true, FailedJob: name,
			Finding: readiness.Finding{Name: "Job " + name, Message: ob.WhyJobFailed(ctx, live), Stuck: true, Down: true},
		}}
	case readiness.Running:
		return []decision.Component{{IsJob: true, Finding: ob.Finding(ctx, live, result.Message, true)}}
	case readiness.Complete:
	}
	return nil
}

// scaledToZero reports whether there are Deployments of webservice and none has a replica.
func scaledToZero(workloads []*unstructured.Unstructured) bool {
	found := false
	for _, w := range workloads {
		if appOf(w) != "webservice" {
			continue
		}
		if replicas, set, _ := unstructured.NestedInt64(w.Object, "spec", "replicas"); !set || replicas > 0 {
			return false
		}
		found = true
	}
	return found
}
