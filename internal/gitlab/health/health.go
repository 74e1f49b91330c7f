// Package health judges the workloads, Jobs and mounted Secrets that a release should have. It reads no cluster.
//
// The conditions Ready and Available, the critical alert, the gates of an upgrade and the command status all use the
// result of Judge.
package health

import (
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/kube/readiness"
	"github.com/portcullis-operator/portcullis/internal/kube/undo"
	"github.com/portcullis-operator/portcullis/internal/object"
)

// Facts are the observations of one release.
type Facts struct {
	Objects []Object
	// Autoscalers are those of the namespace, and AutoscalersErr says that there may be more. They are needed only if
	// NeedsAutoscalers says so.
	Autoscalers    []*unstructured.Unstructured
	AutoscalersErr error
	Now            time.Time
}

// Object is a Deployment, StatefulSet, Job or Secret that the release should have.
type Object struct {
	Ref object.Ref
	// Live is nil if the object does not exist, or if Err says why it cannot be read.
	Live *unstructured.Unstructured
	Err  error
	// Pods and Cause, the cluster's word on the delay, are needed only for an object that is Unfinished.
	Pods      []corev1.Pod
	PodsKnown bool
	Cause     string
	// Succeeded says that a Job is on record as complete, so that it may be gone.
	Succeeded bool
	// WasRolledOut says that a workload was healthy before, and only its replicas have changed since.
	WasRolledOut bool
	// NeverCreated says that a change has added it, and the API server has refused it so far.
	NeverCreated bool
	// Contested says that another controller keeps changing it.
	Contested bool
}

// State is the verdict on one object.
type State int

const (
	// Healthy runs the declared template, or has succeeded.
	Healthy State = iota
	// Unreadable could not be judged.
	Unreadable
	// Missing does not exist.
	Missing
	// InProgress is a workload that is not rolled out, or a Job that has not ended.
	InProgress
	// Paused is a Deployment that others have paused.
	Paused
	// Stopped has zero replicas, and should have some.
	Stopped
	// Drifted is rolled out with a template that others have changed.
	Drifted
	// Failed is a Job that has failed for good.
	Failed
)

// Row is an object with its verdict.
type Row struct {
	Object
	State State
	// Finding is zero for a healthy object.
	readiness.Finding
	// MissingKeys are the keys that pods need and that a Secret does not provide.
	MissingKeys []string
	// Stop is the patch that ends the sidecars of a Job, or nil.
	Stop []byte
}

// Judge gives each object its row.
func Judge(facts Facts) Report {
	report := make(Report, 0, len(facts.Objects))
	for _, o := range facts.Objects {
		row := facts.judge(o)
		row.Object = o
		row.Name = o.name()
		row.Order = o.FailureOrder()
		report = append(report, row)
	}
	return report
}

func (f Facts) judge(o Object) Row {
	switch {
	case o.Err != nil:
		return unhealthy(Unreadable, readiness.Finding{Message: fmt.Sprintf("%s cannot be read: %v", o.name(), o.Err)})
	case o.Live == nil:
		return judgeMissing(o)
	case o.IsJob():
		return judgeJob(o)
	}
	return f.judgeWorkload(o)
}

func unhealthy(state State, finding readiness.Finding) Row {
	return Row{State: state, Finding: finding}
}

func judgeMissing(o Object) Row {
	switch {
	case o.Succeeded:
		return Row{}
	case o.IsJob():
		return unhealthy(Missing, readiness.Finding{Message: readiness.Missing(o.Ref)})
	case o.IsWorkload():
		return unhealthy(Missing, readiness.Finding{
			Message: readiness.Missing(o.Ref),
			Stuck:   true,
			Down:    !o.NeverCreated,
		})
	}

	return unhealthy(Missing, readiness.Finding{
		Stuck: true,
		Message: o.name() +
			" was deleted, and new pods cannot start without it; restore it, or, if the chart generates it, " + requestReconcile,
	})
}

const requestReconcile = "give the annotation " + v2alpha1.AnnotationReconcileRequest + " a new value"

func (f Facts) judgeWorkload(o Object) Row {
	rolledOut, message := readiness.Check(o.Live)
	down := readiness.Down(o.Live) || o.missesStorage()
	switch {
	case readiness.PausedByOthers(o.Live):
		return unhealthy(Paused, readiness.Finding{Message: message, Stuck: true, Down: down || f.componentStopped(o)})
	case !rolledOut && !f.onlyScales(o):
		finding := f.explainDelay(o, message)
		finding.Down = down || f.componentStopped(o)
		return unhealthy(InProgress, finding)
	case o.stoppedByOthers() && !f.mayIdle(o):
		return f.judgeStopped(o)
	case f.componentStopped(o):
		return unhealthy(Stopped, readiness.Finding{
			Stuck: true,
			Down:  true,
			Message: o.essentialComponent() +
				" is scaled to zero replicas; where an autoscaler manages it, start it again with kubectl scale",
		})
	case o.Contested:
		return unhealthy(Drifted, readiness.Finding{Message: DescribeContested(o.Ref), Stuck: true})
	}

	if undone := undo.Fields(o.Live); !undone.Empty() {
		first, _, _ := strings.Cut(undone.String(), "\n")
		return unhealthy(Drifted, readiness.Finding{
			Stuck: true,
			Message: fmt.Sprintf(
				"%s has settings from kubectl rollout undo, such as %s; to remove them, which replaces its pods, %s",
				o.name(), strings.TrimPrefix(first, "."), requestReconcile),
		})
	}

	return Row{}
}

// explainDelay says why a workload is not rolled out. Progress says how far it is.
func (f Facts) explainDelay(o Object, progress string) readiness.Finding {
	if job := f.awaitedMigrations(o); job != "" {
		return readiness.Finding{Message: progress + ": its pods wait for Job " + job}
	}
	return readiness.Finding{Message: o.withCause(progress), Stuck: o.Cause != ""}
}

// withCause puts the failure of a pod first, because Ready shows only the start of a message. A refusal to create pods
// names no pod, so it follows the name of the workload.
func (o Object) withCause(progress string) string {
	if o.Cause == "" || len(o.Pods) == 0 || readiness.Refused(o.Live) != "" {
		return readiness.Explain(progress, o.Cause)
	}
	return o.Cause + ". " + progress
}

func (f Facts) judgeStopped(o Object) Row {
	if f.AutoscalersErr != nil && !f.componentStopped(o) {
		return unhealthy(Unreadable, readiness.Finding{
			Message: fmt.Sprintf(
				"%s has zero replicas, and its autoscaler cannot be read: %v",
				o.name(),
				f.AutoscalersErr,
			),
		})
	}

	// Any other stopped workload leaves the release available, so that its add-ons go on.
	down := f.componentStopped(o) || slices.Contains([]string{"gitaly", "praefect", "sidekiq"}, o.App())
	return unhealthy(Stopped, readiness.Finding{
		Stuck: true,
		Down:  down,
		Message: fmt.Sprintf(
			"%s is scaled to zero replicas; to start it, run: kubectl scale -n %s %s/%s --replicas=1",
			o.name(), o.Live.GetNamespace(), strings.ToLower(o.Ref.GVK.Kind), o.Ref.Name),
	})
}

// DescribeContested gives the cause and the next step for an object that another controller keeps changing.
func DescribeContested(ref object.Ref) string {
	return fmt.Sprintf(
		"another controller keeps changing %s %s; stop it, and the operator corrects the object within five minutes",
		ref.GVK.Kind,
		ref.Name,
	)
}

// Unfinished reports whether the verdict on an object depends on its pods.
func (o Object) Unfinished() bool {
	if o.Live == nil {
		return false
	}
	if o.IsJob() {
		state, _ := readiness.CheckJob(o.Live)
		return state != readiness.Complete
	}
	rolledOut, _ := readiness.Check(o.Live)
	return !rolledOut
}

// IsJob reports whether the object is a Job.
func (o Object) IsJob() bool { return o.Ref.GVK.Group == "batch" && o.Ref.GVK.Kind == "Job" }

// IsSecret reports whether the object is a Secret.
func (o Object) IsSecret() bool { return o.Ref.GVK.Kind == "Secret" }

// IsWorkload reports whether the object is a Deployment or a StatefulSet.
func (o Object) IsWorkload() bool {
	hasReplicas := o.Ref.GVK.Kind == "Deployment" || o.Ref.GVK.Kind == "StatefulSet"
	return o.Ref.GVK.Group == "apps" && hasReplicas
}

// App is the label app of a live workload, such as gitaly. It is empty for any other object.
func (o Object) App() string { return o.label("app") }

func (o Object) label(name string) string {
	if o.Live == nil || !o.IsWorkload() {
		return ""
	}
	return o.Live.GetLabels()[name]
}

func (o Object) name() string { return o.Ref.GVK.Kind + " " + o.Ref.Name }
