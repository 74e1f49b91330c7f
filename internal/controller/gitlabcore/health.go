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

// observeHealth adds the workloads and Jobs that are missing or not done. Before a hop these are all of the instance, Helm's
// included. Within one they are those that its step has applied, and the workloads that it has yet to prune.
func (u *upgrader) observeHealth(ctx context.Context, o *decision.Observation) error {
	var err error
	if u.workloads, err = u.listOfInstance(ctx, u.p, nil, workloadLists()...); err != nil {
		return err
	}
	applied, err := u.appliedWorkloads(ctx)
	if err != nil {
		return err
	}
	out := u.workloadHealth(ctx)
	for _, live := range u.jobs {
		ofStep := slices.ContainsFunc(applied, func(ref object.Ref) bool { return ref.GVK.Kind == "Job" && ref.Name == live.GetName() })
		if ofStep || !u.stepApplied && ordinaryJob(live) {
			out = append(out, u.jobHealth(ctx, live)...)
		}
	}
	for _, ref := range applied {
		if byName(slices.Concat(u.workloads, u.jobs), ref.GVK.Kind, ref.Name) != nil || apply.IsJob(ref) && u.p.JobCompleted(ref.Name) {
			continue
		}
		if u.stepApplied {
			// Its labels, which say what waits for it, are gone with it. The next pass recreates it.
			u.Engine.Memory.ForceFullPass(u.p.core.UID)
			return fmt.Errorf("%s %s was deleted after the step applied it", ref.GVK.Kind, ref.Name)
		}
		out = append(out, decision.Component{
			IsJob: ref.GVK.Kind == "Job", Finding: readiness.Finding{Name: ref.GVK.Kind + " " + ref.Name, Message: readiness.Missing(ref), Down: true},
		})
		o.WorkloadsMissing = o.WorkloadsMissing || ref.GVK.Kind != "Job"
	}
	if !u.stepApplied && len(u.workloads) == 0 && !o.WorkloadsMissing {
		o.WorkloadsMissing = true
		out = append(out, decision.Component{Finding: readiness.Finding{Name: "webservice", Message: "no workload of the release exists", Down: true}})
	}
	o.NoWebservice = !slices.ContainsFunc(u.workloads, func(w *unstructured.Unstructured) bool { return appOf(w) == "webservice" })
	if !u.stepApplied && scaledToZero(u.workloads) {
		out = append(out, decision.Component{Finding: readiness.Finding{Name: "webservice", Message: "webservice is scaled to zero replicas", Stuck: true}})
	}
	o.Unhealthy = out
	return nil
}

// workloadHealth returns the live workloads that are not rolled out, are stopped, or are not as they were applied.
func (u *upgrader) workloadHealth(ctx context.Context) []decision.Component {
	var out []decision.Component
	contested := u.Engine.ContestedDrift(ctx, u.p.Pass)
	for _, live := range u.workloads {
		if u.stepApplied && apply.HelmOwns(u.p.Owner.Release, live) {
			continue
		}
		c := decision.Component{App: appOf(live), Paused: readiness.PausedByOthers(live)}
		ready, message := readiness.Check(live)
		stopped, isStopped := u.Engine.Stopped(ctx, live)
		// Within an upgrade a person may stop webservice and Sidekiq, which then cannot run on the wrong schema.
		mayStop := u.stepApplied && slices.Contains(upgrade.Components(), c.App)
		switch ref := object.RefOf(live); {
		case !ready:
			c.Finding = u.Engine.Finding(ctx, live, message, len(out) < maxCauses)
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
func (u *upgrader) appliedWorkloads(ctx context.Context) ([]object.Ref, error) {
	if digest, known := u.Engine.Memory.Last(u.p.core.UID); digest != "" {
		return known, nil
	}
	objects, err := u.Engine.LastApplied(ctx, u.p.Pass)
	if err == nil && len(objects) == 0 && !u.stepApplied {
		// The inventory also lists Jobs that were never created or are rightly gone.
		listed, unread := u.Engine.Inventory(ctx, u.p.Pass)
		return slices.DeleteFunc(listed, func(ref object.Ref) bool {
			return ref.GVK.Group != "apps" || ref.GVK.Kind != "Deployment" && ref.GVK.Kind != "StatefulSet"
		}), unread
	}
	return slices.DeleteFunc(release.RefsOf(objects), func(ref object.Ref) bool {
		return !slices.Contains([]string{"Deployment", "StatefulSet", "Job"}, ref.GVK.Kind) || ref.Namespace != "" && ref.Namespace != u.p.core.Namespace
	}), err
}

// ordinaryJob reports whether a Job is one that the chart renders for the running version.
func ordinaryJob(job *unstructured.Unstructured) bool {
	return upgrade.VersionOf(job) == "" && job.GetAnnotations()["helm.sh/hook"] == "" && !upgrade.WaitsForBatched(job)
}

// jobHealth is empty for a Job that has succeeded.
func (u *upgrader) jobHealth(ctx context.Context, live *unstructured.Unstructured) []decision.Component {
	result, name := u.Engine.JudgeJob(ctx, live), live.GetName()
	switch result.State {
	case readiness.Failed:
		return []decision.Component{{
			IsJob: true, FailedJob: name,
			Finding: readiness.Finding{Name: "Job " + name, Message: u.Engine.WhyJobFailed(ctx, live), Stuck: true, Down: true},
		}}
	case readiness.Running:
		return []decision.Component{{IsJob: true, Finding: u.Engine.Finding(ctx, live, result.Message, true)}}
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
