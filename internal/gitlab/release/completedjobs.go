package release

import (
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

// maxCompletedJobs limits the length of status.completedJobs.
const maxCompletedJobs = 100

// seenJob caches the result of reading a Job, so that an unchanged Job is not read again.
type seenJob struct {
	resourceVersion string
	// entry is the Job's entry for status.completedJobs. Its name is empty if the Job gets no entry.
	entry v2alpha1.CompletedJob
}

// collectCompletedJobs returns status.completedJobs plus the Jobs that have succeeded since it was
// written. That list keeps the operator from running a Job again after the Job has been deleted.
// On an error, the entries found so far are returned too.
func (r Reader) collectCompletedJobs(
	ctx context.Context, inst Instance, status v2alpha1.ReleaseStatus,
) ([]v2alpha1.CompletedJob, error) {
	completed := slices.Clone(status.CompletedJobs)
	if !slices.Contains(status.RenderedKinds, Jobs) {
		return completed, nil
	}

	jobs, err := r.listJobMetadata(ctx, inst.Owner.Release)
	if err != nil {
		return completed, err
	}

	previouslySeen := r.memory.recall(inst.UID()).jobs
	seenJobs := map[string]seenJob{}
	for _, job := range jobs {
		isHook := job.Annotations["helm.sh/hook"] != ""
		if isHook || JobCompleted(completed, job.Name) || !metav1.IsControlledBy(&job, inst.Object) {
			continue
		}

		seen := previouslySeen[job.Name]
		if seen.resourceVersion != job.ResourceVersion {
			seen, err = r.readJob(ctx, &job)
			if err != nil {
				return completed, err
			}
		}
		seenJobs[job.Name] = seen

		isNewEntry := seen.entry.Name != "" && !JobCompleted(completed, seen.entry.Name)
		if isNewEntry && len(completed) < maxCompletedJobs {
			completed = append(completed, seen.entry)
		}
	}

	r.memory.update(inst.UID(), func(state *remembered) { state.jobs = seenJobs })
	return completed, nil
}

// listJobMetadata lists the Jobs of a release, from the metadata cache if there is one.
func (r Reader) listJobMetadata(ctx context.Context, key object.ReleaseKey) ([]metav1.PartialObjectMetadata, error) {
	ctx, cancel := context.WithTimeout(ctx, lookTimeout)
	defer cancel()

	list := &metav1.PartialObjectMetadataList{}
	list.SetGroupVersionKind(batchv1.SchemeGroupVersion.WithKind("JobList"))
	err := r.metadataReader().List(ctx, list, client.InNamespace(key.Namespace), client.MatchingLabels(key.Labels()))
	if err != nil {
		return nil, fmt.Errorf("list the Jobs of the release: %w", err)
	}

	return list.Items, nil
}

// readJob asks the API server whether a Job has succeeded. A Job that no longer exists gets no entry.
func (r Reader) readJob(ctx context.Context, job *metav1.PartialObjectMetadata) (seenJob, error) {
	live := &unstructured.Unstructured{}
	live.SetGroupVersionKind(batchv1.SchemeGroupVersion.WithKind("Job"))
	if err := r.Live.Get(ctx, client.ObjectKeyFromObject(job), live); client.IgnoreNotFound(err) != nil {
		return seenJob{}, fmt.Errorf("read Job %s: %w", job.Name, err)
	}

	return seenJob{resourceVersion: job.ResourceVersion, entry: completedJobEntry(live)}, nil
}

// completedJobEntry returns the status entry of a Job that has succeeded, and otherwise the zero value.
func completedJobEntry(live *unstructured.Unstructured) v2alpha1.CompletedJob {
	if state, _ := readiness.CheckJob(live); state != readiness.Complete {
		return v2alpha1.CompletedJob{}
	}

	// One Job of an upgrade does the work of the chart's migrations Job, and is recorded under that name.
	if upgrade.VersionOf(live) != "" {
		return v2alpha1.CompletedJob{Name: upgrade.ReplacedJobName(live)}
	}

	return v2alpha1.CompletedJob{Name: live.GetName(), Digest: live.GetAnnotations()[apply.AnnotationJobDigest]}
}

// completedAmong returns the entries whose Job is still rendered with the same digest. An entry without
// a digest matches by name alone, and gets the digest of the rendered Job.
func completedAmong(completed []v2alpha1.CompletedJob, rendered []*unstructured.Unstructured) []v2alpha1.CompletedJob {
	var matching []v2alpha1.CompletedJob
	for _, entry := range completed {
		for _, obj := range rendered {
			if !apply.IsJob(object.RefOf(obj)) || obj.GetName() != entry.Name {
				continue
			}

			digest := apply.JobDigest(obj)
			if entry.Digest == "" || entry.Digest == digest {
				matching = append(matching, v2alpha1.CompletedJob{Name: entry.Name, Digest: digest})
			}
		}
	}

	return matching
}

// JobCompleted reports whether the list has an entry for the named Job.
func JobCompleted(completed []v2alpha1.CompletedJob, name string) bool {
	return slices.ContainsFunc(completed, func(job v2alpha1.CompletedJob) bool { return job.Name == name })
}
