package gitlabcore

import (
	"context"
	"fmt"
	"slices"

	batchv1 "k8s.io/api/batch/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/release"
	"github.com/portcullis-operator/portcullis/internal/gitlab/upgrade"
	"github.com/portcullis-operator/portcullis/internal/kube/readiness"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/runtime/apply"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
)

// list reads the objects of the instance's namespace that have the labels.
func (r *Reconciler) list(ctx context.Context, p *pass, kind schema.GroupVersionKind, with map[string]string) ([]*unstructured.Unstructured, error) {
	list := &unstructured.UnstructuredList{}
	list.SetGroupVersionKind(kind)
	if err := r.Engine.Client.List(ctx, list, client.InNamespace(p.core.Namespace), client.MatchingLabels(with)); err != nil {
		return nil, fmt.Errorf("read the %s of the instance: %w", kind.Kind, err)
	}
	out := make([]*unstructured.Unstructured, len(list.Items))
	for i := range list.Items {
		out[i] = &list.Items[i]
	}
	return out, nil
}

// migrationJobs returns the Jobs that work on the database of the instance, from any creator: this resource, an earlier one
// of its name, or Helm.
func (r *Reconciler) migrationJobs(ctx context.Context, p *pass) ([]*unstructured.Unstructured, error) {
	jobs, err := r.list(ctx, p, batchv1.SchemeGroupVersion.WithKind("JobList"), nil)
	return slices.DeleteFunc(jobs, func(job *unstructured.Unstructured) bool {
		return !upgrade.Migrates(job) || !p.ofInstance(job)
	}), err
}

// ofInstance reports whether a live object belongs to the release, under this operator or under Helm.
func (p *pass) ofInstance(live *unstructured.Unstructured) bool {
	of, _ := object.ReleaseOf(live)
	return of == p.Owner.Release || apply.HelmOwns(p.Owner.Release, live)
}

func (r *Reconciler) deleteJob(ctx context.Context, p *pass, job *unstructured.Unstructured) error {
	c, err := r.Engine.ClientFor(p.core.Namespace)
	if err != nil {
		return fmt.Errorf("delete Job %s: %w", job.GetName(), err)
	}
	err = c.Delete(ctx, job, client.PropagationPolicy(metav1.DeletePropagationBackground), client.Preconditions{UID: new(job.GetUID())})
	if client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("delete Job %s: %w", job.GetName(), err)
	}
	return nil
}

// workingJobs returns the migrations Jobs that have not ended and have a running container.
func (r *Reconciler) workingJobs(ctx context.Context, p *pass) ([]*unstructured.Unstructured, outcome.Outcome) {
	jobs, err := r.migrationJobs(ctx, p)
	if err != nil {
		return nil, outcome.Fail{Reason: v2alpha1.ReasonDiscoveryFailed, Err: err}
	}
	return slices.DeleteFunc(jobs, func(job *unstructured.Unstructured) bool {
		return r.Engine.JudgeJob(ctx, job).State != readiness.Running || !r.Engine.JobActivity(ctx, job).Working
	}), outcome.Continue{}
}

// holdMigrations is for changes outside upgrades, which rename the migrations Job too: while the previous one is at work, it is
// not pruned and the new one is not created.
func (r *Reconciler) holdMigrations(ctx context.Context, p *pass, rendering release.Rendering) outcome.Outcome {
	wanted := upgrade.Split(rendering.Objects).Migrations
	if wanted == nil || p.core.Status.RanVersion() == "" {
		return outcome.Continue{}
	}
	done, o := r.replacingJob(ctx, p, wanted)
	if done != nil {
		p.Retain, p.Pick = append(p.Retain, object.RefOf(done)), atRestWithout(wanted)
	}
	if done != nil || o.Stops() {
		return o
	}
	working, o := r.workingJobs(ctx, p)
	working = slices.DeleteFunc(working, func(job *unstructured.Unstructured) bool {
		return job.GetName() == wanted.GetName() || upgrade.WaitsForBatched(job)
	})
	if len(working) > 0 {
		p.Keep = append(release.RefsOf(working), object.RefOf(wanted))
		p.Pick = atRestWithout(wanted)
	}
	return o
}

// replacingJob returns the Job of the last upgrade if it has done the work of the chart's migrations Job.
func (r *Reconciler) replacingJob(ctx context.Context, p *pass, wanted *unstructured.Unstructured) (*unstructured.Unstructured, outcome.Outcome) {
	jobs, err := r.migrationJobs(ctx, p)
	if err != nil {
		return nil, outcome.Fail{Reason: v2alpha1.ReasonDiscoveryFailed, Err: err}
	}
	if at := slices.IndexFunc(jobs, func(job *unstructured.Unstructured) bool { return upgrade.Replaces(job, wanted) }); at >= 0 {
		return jobs[at], outcome.Continue{}
	}
	return nil, outcome.Continue{}
}

func atRestWithout(job *unstructured.Unstructured) func([]*unstructured.Unstructured) []*unstructured.Unstructured {
	return func(objects []*unstructured.Unstructured) []*unstructured.Unstructured {
		return slices.DeleteFunc(upgrade.AtRest(objects), func(u *unstructured.Unstructured) bool { return object.RefOf(u) == object.RefOf(job) })
	}
}
