package release

import (
	"context"
	"fmt"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/kube/readiness"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/runtime/apply"
	"github.com/portcullis-operator/portcullis/internal/runtime/condition"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
	"github.com/portcullis-operator/portcullis/internal/runtime/reconciler"
)

// Workloads returns the Deployments, StatefulSets and Jobs among what was applied: what readiness is judged by.
func Workloads(changes apply.ChangeSet) []object.Ref {
	var out []object.Ref
	for _, c := range changes {
		switch object.KindKey(c.Ref.GVK) {
		case Deployments, StatefulSets, Jobs:
			if c.Action != apply.Excluded {
				out = append(out, c.Ref)
			}
		}
	}
	return out
}

// Running returns the Deployments and StatefulSets of a release as the cluster has them, whoever applied them and
// whenever: what readiness is judged by in a pass that applies nothing.
func (r Reader) Running(ctx context.Context, owner apply.Owner) ([]object.Ref, error) {
	var out []object.Ref
	for _, kind := range []string{"Deployment", "StatefulSet"} {
		gvk := appsv1.SchemeGroupVersion.WithKind(kind)
		list := &metav1.PartialObjectMetadataList{}
		list.SetGroupVersionKind(gvk.GroupVersion().WithKind(kind + "List"))
		err := r.Live.List(ctx, list, client.InNamespace(owner.Release.Namespace), client.MatchingLabels(owner.Release.Labels()))
		if err != nil {
			return nil, fmt.Errorf("list every %s of %s: %w", kind, owner.Release, err)
		}
		for _, o := range list.Items {
			out = append(out, object.Ref{GVK: gvk, Namespace: o.Namespace, Name: o.Name})
		}
	}
	return out, nil
}

// Rollout is how far the workloads of a release are.
type Rollout struct {
	// Available is Continue when every Deployment and StatefulSet is rolled out. One that is not is a wait: it gets ready, or says
	// why not, without the resource being changed.
	Available outcome.Outcome
	// Jobs is Continue unless a Job failed for good, or cannot run.
	Jobs outcome.Outcome
	// Down says that a workload has no available pod, so that the release does not serve.
	Down bool
	// replicas counts the desired pods of the components that the release cannot serve without.
	replicas map[string]int64
	// stopped describes the workloads that are scaled to zero against the values.
	stopped []readiness.Finding
	// contested are the objects that another controller has changed and that are left to it.
	contested []object.Ref
	// patches end the sidecars of the Jobs that have succeeded.
	patches []JobPatch
}

// done reports whether there is nothing left to look at until a workload changes.
func (r Rollout) done() bool { return !r.Available.Stops() && !r.Jobs.Stops() && len(r.stopped) == 0 }

// maxCauses is how many workloads are asked for a cause in one pass.
const maxCauses = 10

// Readiness judges the live workloads and names all that are not rolled out, the worst first, with what the cluster gives as
// the cause.
func (r Reader) Readiness(ctx context.Context, workloads []object.Ref) Rollout {
	out := Rollout{Available: outcome.Continue{}, Jobs: outcome.Continue{}, replicas: map[string]int64{}}
	var found, jobs []readiness.Finding
	for _, ref := range workloads {
		live := &unstructured.Unstructured{}
		live.SetGroupVersionKind(ref.GVK)
		err := r.Live.Get(ctx, client.ObjectKey{Namespace: ref.Namespace, Name: ref.Name}, live)
		switch {
		case apierrors.IsNotFound(err) && ref.GVK.Kind == "Job": // The next full pass creates it.
		case apierrors.IsNotFound(err):
			found = append(found, readiness.Finding{Name: ref.GVK.Kind + " " + ref.Name, Message: readiness.Missing(ref), Stuck: true, Down: true})
		case err != nil:
			out.Available = outcome.Fail{Reason: v2alpha1.ReasonWorkloadsNotReady, Err: fmt.Errorf("read %s: %w", ref, err)}
			return out
		case ref.GVK.Kind == "Job":
			result := r.JudgeJob(ctx, live)
			out.patches = append(out.patches, JobPatch{Job: live, Patch: result.Stop})
			f, o := r.checkJob(ctx, live, result)
			if o.Stops() {
				jobs = append(jobs, f)
			}
			if _, failed := out.Jobs.(outcome.Refuse); !failed && o.Stops() {
				out.Jobs = o
			}
		default:
			out.count(live)
			if f, stopped := r.Stopped(ctx, live); stopped {
				out.stopped = append(out.stopped, f)
			}
			if ready, message := readiness.Check(live); !ready {
				found = append(found, r.Finding(ctx, live, message, len(found) < maxCauses))
			}
		}
	}
	if len(found) > 0 {
		for _, f := range found {
			out.Down = out.Down || f.Down
		}
		out.Available = notReady(condition.Join(readiness.Findings(append(found, jobs...))))
	}
	return out
}

// Finding says what is known of a workload that is not rolled out. Ask looks for the cause.
func (r Reader) Finding(ctx context.Context, live *unstructured.Unstructured, message string, ask bool) readiness.Finding {
	cause := ""
	paused := readiness.PausedByOthers(live)
	if ask && !paused {
		var now time.Time
		if r.now != nil {
			now = r.now()
		}
		cause = causeAt(ctx, r.Live, live, now)
	}
	return readiness.Finding{
		Name: live.GetKind() + " " + live.GetName(), Message: readiness.Explain(message, cause), Stuck: cause != "" || paused, Down: readiness.Down(live),
	}
}

// checkJob says whether a Job that is part of the release gets to its end. One that failed for good stays as it is until a person
// deletes it: its name is free then, and the next pass creates it.
func (r Reader) checkJob(ctx context.Context, live *unstructured.Unstructured, result readiness.JobResult) (readiness.Finding, outcome.Outcome) {
	state, message := result.State, result.Message
	f := readiness.Finding{Name: "Job " + live.GetName(), Message: message, Stuck: true, Down: true}
	switch state {
	case readiness.Failed:
		f.Message = readiness.WithRerun(r.WhyJobFailed(ctx, live), live.GetNamespace(), live.GetName())
		return f, outcome.Refuse{Reason: v2alpha1.ReasonJobFailed, Message: f.Message}
	case readiness.Running:
		if cause := Cause(ctx, r.Live, live); cause != "" {
			f.Message = readiness.Explain(message, cause)
			return f, notReady(f.Message)
		}
	case readiness.Complete:
	}
	return f, outcome.Continue{}
}

// WhyJobFailed says why a Job failed for good.
func (r Reader) WhyJobFailed(ctx context.Context, live *unstructured.Unstructured) string {
	pods := r.Pods(ctx, live)
	message := readiness.JudgeJob(live, pods).Message
	if last := readiness.LastFailure(pods); last != "" {
		message += last
	} else {
		message = readiness.Explain(message, Cause(ctx, r.Live, live))
	}
	return message
}

// JobProgress says how far a running Job is, and whether it failed before and is being tried again.
func (r Reader) JobProgress(ctx context.Context, live *unstructured.Unstructured) (message string, retrying bool) {
	pods := r.Pods(ctx, live)
	message = readiness.JudgeJob(live, pods).Message
	if attempts := readiness.Attempts(live, pods); attempts != "" {
		return readiness.Explain(message, attempts), true
	}
	return readiness.Explain(message, Cause(ctx, r.Live, live)), false
}

func notReady(message string) outcome.Outcome {
	return outcome.Wait{Reason: v2alpha1.ReasonWorkloadsNotReady, Message: message, After: reconciler.Interval}
}
