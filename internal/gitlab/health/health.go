// Package health decides whether the workloads, Jobs and mounted Secrets of a release are healthy.
// The caller reads the cluster and passes its observations to Judge.
//
// The Ready and Available conditions, the critical alert, the gates of an upgrade and "portcullis status" all use
// the same Report, so that they agree with each other.
package health

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/kube/readiness"
	"github.com/portcullis-operator/portcullis/internal/kube/undo"
	"github.com/portcullis-operator/portcullis/internal/object"
)

// requestReconcileAdvice tells the user how to make the operator apply the release again.
const requestReconcileAdvice = "give the annotation " + v2alpha1.AnnotationReconcileRequest + " a new value"

// Facts is the observed state of one release.
type Facts struct {
	// Objects are all objects that the release should have, including the missing ones.
	Objects []Object
	// Autoscalers are the HorizontalPodAutoscalers and KEDA ScaledObjects in the release's namespace.
	// The caller has to list them only if NeedsAutoscalers returns true.
	Autoscalers []*unstructured.Unstructured
	// AutoscalersErr is the error from listing the autoscalers. If it is set, the list may be incomplete.
	AutoscalersErr error
	// Now is the time of the observation.
	Now time.Time
}

// State is the health of one object.
type State int

const (
	// Healthy means that a workload runs its declared pod template, or that a Job has succeeded.
	Healthy State = iota
	// Unreadable means that the object or its autoscaler could not be read, so its health is unknown.
	Unreadable
	// Missing means that the object does not exist.
	Missing
	// InProgress means that a workload is not rolled out, or that a Job has not finished.
	InProgress
	// Paused means that a user or another controller has paused a Deployment.
	Paused
	// Stopped means that a workload has zero replicas although it should have some.
	Stopped
	// Drifted means that a workload is rolled out, but a user or another controller has changed it.
	Drifted
	// Failed means that a Job has failed and is not retried.
	Failed
)

// Row is one object of a Report, with its health.
type Row struct {
	Object
	State State
	// Finding explains the state. A healthy object has no message.
	readiness.Finding
	// MissingKeys are the keys that pods need and that a Secret or ConfigMap does not provide.
	MissingKeys []string
	// Postponed is true if the update of a workload waits for a missing Secret, ConfigMap or key.
	Postponed bool
	// Stop is a patch that stops the sidecars of a Job whose main container has succeeded. It is nil otherwise.
	Stop []byte
}

// Judge checks the health of each object, and returns the results in the same order.
func Judge(facts Facts) Report {
	report := make(Report, 0, len(facts.Objects))
	for _, obj := range facts.Objects {
		row := facts.checkObject(obj)
		row.Object = obj
		row.Name = obj.displayName()
		row.Order = obj.FailureOrder()
		report = append(report, row)
	}
	return report
}

func (f Facts) checkObject(obj Object) Row {
	switch {
	case obj.Err != nil:
		message := fmt.Sprintf("%s cannot be read: %v", obj.displayName(), obj.Err)
		return unhealthyRow(Unreadable, readiness.Finding{Message: message})
	case obj.Live == nil:
		return checkMissing(obj)
	case obj.IsJob():
		return checkJob(obj)
	default:
		return f.checkWorkload(obj)
	}
}

// checkMissing returns the health of an object that does not exist.
func checkMissing(obj Object) Row {
	switch {
	case obj.Succeeded: // A completed Job may be cleaned up.
		return Row{State: Healthy}

	case obj.IsJob():
		return unhealthyRow(Missing, readiness.Finding{Message: readiness.Missing(obj.Ref)})

	case obj.IsWorkload():
		return unhealthyRow(Missing, readiness.Finding{
			Message: readiness.Missing(obj.Ref),
			Stuck:   true,
			Down:    !obj.NeverCreated,
		})

	default: // The object is a mounted Secret or ConfigMap.
		message := obj.displayName() + " was deleted, and new pods cannot start without it; " +
			"restore it, or, if the chart generates it, " + requestReconcileAdvice
		return unhealthyRow(Missing, readiness.Finding{Message: message, Stuck: true})
	}
}

// checkWorkload returns the health of an existing Deployment or StatefulSet.
func (f Facts) checkWorkload(workload Object) Row {
	rolledOut, progress := readiness.Check(workload.Live)
	componentStopped := f.isEssentialComponentStopped(workload)
	down := componentStopped || readiness.Down(workload.Live) || workload.hasUnavailableStorage()

	switch {
	case readiness.PausedByOthers(workload.Live):
		return unhealthyRow(Paused, readiness.Finding{Message: progress, Stuck: true, Down: down})

	case !rolledOut && !f.isOnlyAutoscaling(workload):
		finding := f.explainDelay(workload, progress)
		finding.Down = down
		return unhealthyRow(InProgress, finding)

	case workload.isStoppedExternally() && !f.canScaleToZero(workload):
		return f.checkStopped(workload)

	case componentStopped:
		message := workload.essentialComponent() +
			" is scaled to zero replicas; where an autoscaler manages it, start it again with kubectl scale"
		return unhealthyRow(Stopped, readiness.Finding{Message: message, Stuck: true, Down: true})

	default:
		return checkDrift(workload)
	}
}

// explainDelay adds the cause of a slow rollout to the message about its progress.
func (f Facts) explainDelay(workload Object, progress string) readiness.Finding {
	if jobName := f.awaitedMigrationsJob(workload); jobName != "" {
		return readiness.Finding{Message: progress + ": its pods wait for Job " + jobName}
	}
	return readiness.Finding{Message: workload.withCause(progress), Stuck: workload.Cause != ""}
}

// checkStopped returns the health of a workload that was scaled to zero outside of its release.
func (f Facts) checkStopped(workload Object) Row {
	componentStopped := f.isEssentialComponentStopped(workload)

	// An autoscaler that could not be read may have stopped the workload on purpose.
	if f.AutoscalersErr != nil && !componentStopped {
		message := fmt.Sprintf("%s has zero replicas, and its autoscaler cannot be read: %v",
			workload.displayName(), f.AutoscalersErr)
		return unhealthyRow(Unreadable, readiness.Finding{Message: message})
	}

	// Stopping any other workload leaves the release available, so that its add-ons keep being reconciled.
	requiredApps := []string{"gitaly", "praefect", "sidekiq"}
	down := componentStopped || slices.Contains(requiredApps, workload.App())

	message := fmt.Sprintf("%s is scaled to zero replicas; to start it, run: kubectl scale -n %s %s/%s --replicas=1",
		workload.displayName(), workload.Live.GetNamespace(), strings.ToLower(workload.Ref.GVK.Kind), workload.Ref.Name)
	return unhealthyRow(Stopped, readiness.Finding{Message: message, Stuck: true, Down: down})
}

// checkDrift looks for changes that another controller or "kubectl rollout undo" has made to a running workload.
func checkDrift(workload Object) Row {
	if workload.Contested {
		return unhealthyRow(Drifted, readiness.Finding{Message: DescribeContested(workload.Ref), Stuck: true})
	}

	undoFields := undo.Fields(workload.Live)
	if undoFields.Empty() {
		return Row{State: Healthy}
	}

	// A field set prints one path per line, each with a leading dot.
	firstPath, _, _ := strings.Cut(undoFields.String(), "\n")
	message := fmt.Sprintf(
		"%s has settings from kubectl rollout undo, such as %s; to remove them, which replaces its pods, %s",
		workload.displayName(), strings.TrimPrefix(firstPath, "."), requestReconcileAdvice)
	return unhealthyRow(Drifted, readiness.Finding{Message: message, Stuck: true})
}

// DescribeContested returns the cause and the next step for an object that another controller keeps changing.
func DescribeContested(ref object.Ref) string {
	return fmt.Sprintf(
		"another controller keeps changing %s %s; stop it, and the operator corrects the object within five minutes",
		ref.GVK.Kind, ref.Name)
}

func unhealthyRow(state State, finding readiness.Finding) Row {
	return Row{State: state, Finding: finding}
}
