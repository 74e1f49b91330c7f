package release

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	batchv1 "k8s.io/api/batch/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/upgrade"
	"github.com/portcullis-operator/portcullis/internal/kube/readiness"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/runtime/apply"
)

// maxCompletedJobs bounds the list in the status.
const maxCompletedJobs = 100

// seenJob is a Job at one resource version. Completed has no name unless the Job has done the work of a rendered Job.
type seenJob struct {
	resourceVersion string
	completed       v2alpha1.CompletedJob
}

// completedAmong returns the entries that are about one of the rendered Jobs, each with its digest.
func completedAmong(completed []v2alpha1.CompletedJob, rendered []*unstructured.Unstructured) []v2alpha1.CompletedJob {
	var out []v2alpha1.CompletedJob
	for _, entry := range completed {
		for _, o := range rendered {
			if !apply.IsJob(object.RefOf(o)) || o.GetName() != entry.Name {
				continue
			}
			if digest := apply.JobDigest(o); entry.Digest == "" || entry.Digest == digest {
				out = append(out, v2alpha1.CompletedJob{Name: entry.Name, Digest: digest})
			}
		}
	}
	return out
}

// JobCompleted reports whether a list has a Job of that name.
func JobCompleted(completed []v2alpha1.CompletedJob, name string) bool {
	return slices.ContainsFunc(completed, func(job v2alpha1.CompletedJob) bool { return job.Name == name })
}

// completedJobs returns the Jobs of a status and those that have succeeded since, also with an
// error. It reads only Jobs that changed.
func (r Reader) completedJobs(
	ctx context.Context,
	inst Instance,
	status v2alpha1.ReleaseStatus,
) ([]v2alpha1.CompletedJob, error) {
	completed := slices.Clone(status.CompletedJobs)
	kind := batchv1.SchemeGroupVersion.WithKind("Job")
	if !slices.Contains(status.RenderedKinds, object.KindKey(kind)) {
		return completed, nil
	}

	cached := &metav1.PartialObjectMetadataList{}
	cached.SetGroupVersionKind(batchv1.SchemeGroupVersion.WithKind("JobList"))
	limited, cancel := context.WithTimeout(ctx, lookTimeout)
	defer cancel()
	reader := cmp.Or[client.Reader](r.metadata, r.Live)
	if err := reader.List(
		limited,
		cached,
		client.InNamespace(inst.Owner.Release.Namespace),
		client.MatchingLabels(inst.Owner.Release.Labels()),
	); err != nil {
		return completed, fmt.Errorf("list the Jobs of the release: %w", err)
	}

	before := r.memory.recall(inst.UID()).jobs
	now := map[string]seenJob{}
	for _, job := range cached.Items {
		if JobCompleted(completed, job.Name) || job.Annotations["helm.sh/hook"] != "" ||
			!metav1.IsControlledBy(&job, inst.Object) {
			continue
		}

		seen := before[job.Name]
		if seen.resourceVersion != job.ResourceVersion {
			live := &unstructured.Unstructured{}
			live.SetGroupVersionKind(kind)
			if err := r.Live.Get(ctx, client.ObjectKeyFromObject(&job), live); client.IgnoreNotFound(err) != nil {
				return completed, fmt.Errorf("read Job %s: %w", job.Name, err)
			}
			seen = seenJob{resourceVersion: job.ResourceVersion, completed: completedBy(live)}
		}

		now[job.Name] = seen
		if seen.completed.Name != "" && !JobCompleted(completed, seen.completed.Name) &&
			len(completed) < maxCompletedJobs {
			completed = append(completed, seen.completed)
		}
	}

	r.memory.update(inst.UID(), func(known *remembered) { known.jobs = now })
	return completed, nil
}

// completedBy returns the rendered Job whose work a live Job has done. One Job of an upgrade stands
// for the chart's migrations.
func completedBy(live *unstructured.Unstructured) v2alpha1.CompletedJob {
	if state, _ := readiness.CheckJob(live); state != readiness.Complete {
		return v2alpha1.CompletedJob{}
	}
	if upgrade.VersionOf(live) != "" {
		return v2alpha1.CompletedJob{Name: upgrade.ReplacedBy(live)}
	}
	return v2alpha1.CompletedJob{Name: live.GetName(), Digest: live.GetAnnotations()[apply.AnnotationJobDigest]}
}
