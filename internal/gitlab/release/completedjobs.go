package release

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	batchv1 "k8s.io/api/batch/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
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

// JobCompleted reports whether the status has a Job of that name as succeeded.
func (p *Pass) JobCompleted(name string) bool {
	return slices.ContainsFunc(p.NewStatus.CompletedJobs, func(job v2alpha1.CompletedJob) bool { return job.Name == name })
}

// recordCompletedJobs adds the Jobs that have succeeded to the status, whatever else the reconcile did. It reads only those that changed.
func (e *Engine) recordCompletedJobs(ctx context.Context, p *Pass) error {
	kind := batchv1.SchemeGroupVersion.WithKind("Job")
	if !slices.Contains(p.NewStatus.RenderedKinds, object.KindKey(kind)) {
		return nil
	}
	cached := &metav1.PartialObjectMetadataList{}
	cached.SetGroupVersionKind(batchv1.SchemeGroupVersion.WithKind("JobList"))
	limited, cancel := context.WithTimeout(ctx, lookTimeout)
	defer cancel()
	reader := cmp.Or[client.Reader](e.Metadata, e.Client)
	if err := reader.List(limited, cached, client.InNamespace(p.Owner.Release.Namespace), client.MatchingLabels(p.Owner.Release.Labels())); err != nil {
		return fmt.Errorf("list the Jobs of the release: %w", err)
	}
	before := e.Memory.seenJobs(p.Object.GetUID())
	now := map[string]seenJob{}
	for _, job := range cached.Items {
		if p.JobCompleted(job.Name) || job.Annotations["helm.sh/hook"] != "" || !metav1.IsControlledBy(&job, p.Object) {
			continue
		}
		seen := before[job.Name]
		if seen.resourceVersion != job.ResourceVersion {
			live := &unstructured.Unstructured{}
			live.SetGroupVersionKind(kind)
			if err := e.Client.Get(ctx, client.ObjectKeyFromObject(&job), live); client.IgnoreNotFound(err) != nil {
				return fmt.Errorf("read Job %s: %w", job.Name, err)
			}
			seen = seenJob{resourceVersion: job.ResourceVersion, completed: completedBy(live)}
		}
		now[job.Name] = seen
		if seen.completed.Name != "" && !p.JobCompleted(seen.completed.Name) && len(p.NewStatus.CompletedJobs) < maxCompletedJobs {
			p.NewStatus.CompletedJobs = append(p.NewStatus.CompletedJobs, seen.completed)
		}
	}
	e.Memory.setSeenJobs(p.Object.GetUID(), now)
	return nil
}

// completedBy returns the rendered Job whose work a live Job has done. One Job of an upgrade stands for the chart's migrations.
func completedBy(live *unstructured.Unstructured) v2alpha1.CompletedJob {
	if state, _ := readiness.CheckJob(live); state != readiness.Complete {
		return v2alpha1.CompletedJob{}
	}
	if upgrade.VersionOf(live) != "" {
		return v2alpha1.CompletedJob{Name: upgrade.ReplacedBy(live)}
	}
	return v2alpha1.CompletedJob{Name: live.GetName(), Digest: live.GetAnnotations()[apply.AnnotationJobDigest]}
}

func (m *Memory) seenJobs(owner types.UID) map[string]seenJob {
	m.mu.Lock()
	defer m.mu.Unlock()
	if known := m.owners[owner]; known != nil {
		return known.jobs
	}
	return nil
}

func (m *Memory) setSeenJobs(owner types.UID, jobs map[string]seenJob) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if known := m.owners[owner]; known != nil {
		known.jobs = jobs
	}
}
