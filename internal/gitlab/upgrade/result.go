package upgrade

import (
	"encoding/json"
	"fmt"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/layout"
	"github.com/portcullis-operator/portcullis/internal/kube/readiness"
)

const (
	// annotationReport keeps the report on a Job that has succeeded, because its pod may be deleted.
	annotationReport = "operator.gitlab.com/upgrade-report"
	// exitCommandNotFound is the exit code of an entry point that does not find its command.
	exitCommandNotFound = 127
	// maxUnchecked limits how many skipped checks a warning names.
	maxUnchecked = 16
)

// Result describes the progress and the findings of a Job that runs before an upgrade: a preflight or a backup.
type Result struct {
	State readiness.State
	// At is the time at which the Job ended, or its creation time while it runs. It follows the operator's clock.
	At time.Time
	// Report is the termination message of the main container. It may hold secrets, so it must never be quoted.
	Report string
	// Evicted is true if the last pod was evicted. A Job that has failed for that reason can be replaced at once.
	Evicted bool
	// FilledDisk is true if a backup was evicted for a full disk, which also removes its log.
	FilledDisk bool
	// Stop is a JSON merge patch that stops the Job's remaining pods or saves its report.
	// It is nil if neither is needed.
	Stop []byte

	// Message explains why the Job is not complete.
	Message string
	// Logs continues Message. It tells how a failed container ended, and how to read its log.
	Logs string
	// Failures are the problems that the Job has found, each with its remedy. Without any, only Message is known.
	Failures []string
	// BatchedPending is true if a preflight has found pending batched background migrations.
	BatchedPending bool
	// Unchecked names the checks that the Job could not make.
	Unchecked []string

	// Archive is the address of a backup's archive.
	Archive string
	// Missing names the data that the archive does not contain, such as "lfs".
	Missing []string
	// NotVerified explains why a successful backup may not be restorable. It is empty if there is no such doubt.
	NotVerified string
	// Pooled is true if a backup dumped the database through PgBouncer.
	Pooled bool
}

// ResultOf evaluates a preflight or backup Job from its status, its pods and the report of its script.
func ResultOf(job *unstructured.Unstructured, pods []corev1.Pod) Result {
	progress := readiness.JudgeJob(job, pods)
	result := Result{
		State:   progress.State,
		Evicted: progress.Evicted,
		Message: progress.Message,
		Report:  job.GetAnnotations()[annotationReport],
	}

	endedAt := jobEndTime(job)
	if progress.Exit != nil {
		result.Report = progress.Exit.Message
		if endedAt.IsZero() { // A sidecar can keep the Job running after its main container has ended.
			endedAt = progress.Exit.FinishedAt.Time
		}
	}

	if job.GetLabels()[LabelPreparation] == string(v2alpha1.UpgradePreflight) {
		result.readPreflightReport(job, progress.Exit)
		result.addImagePulls(job, progress)
	} else {
		result.readBackupReport()
		result.limitEvictions(job, pods)
	}

	if result.State == readiness.Complete {
		result.Stop = completionPatch(job, progress, sanitizeReport(result.Report), endedAt)
	}
	if result.State == readiness.Failed && progress.Pod != nil && !result.FilledDisk {
		result.Logs = readiness.LastFailure([]corev1.Pod{withoutPullContainers(*progress.Pod)})
	}

	result.At = resultTime(job, result.State, endedAt)
	return result
}

// Warning returns the caveats of a Job that has passed, or "". It does not include Missing.
func (r Result) Warning() string {
	var warnings []string
	if r.NotVerified != "" {
		warnings = append(warnings, "the backup is not verified: "+r.NotVerified)
	}
	if len(r.Unchecked) > 0 {
		warnings = append(warnings, "not checked: "+strings.Join(firstN(r.Unchecked, maxUnchecked), ", "))
	}
	if r.Pooled {
		warnings = append(warnings,
			"the database was dumped through PgBouncer, which can break other clients: "+layout.PoolerRemedy)
	}

	return strings.Join(warnings, "; ")
}

// readPreflightReport adds the findings of the preflight script. The exit state of its container may be nil.
func (r *Result) readPreflightReport(job *unstructured.Unstructured, exit *corev1.ContainerStateTerminated) {
	r.Failures, r.Unchecked = Findings(job, r.Report)
	r.BatchedPending = hasPendingBatchedMigrations(r.Report)

	if exit != nil && exit.ExitCode == exitCommandNotFound {
		r.State = readiness.Complete
		r.Unchecked = []string{"PostgreSQL and Redis, because the image has no Ruby"}
	}
}

// addImagePulls keeps a preflight whose script has ended from passing until its pod has pulled all new images.
func (r *Result) addImagePulls(job *unstructured.Unstructured, progress readiness.JobResult) {
	jobState, jobMessage := readiness.CheckJob(job)
	if progress.Exit == nil || jobState == readiness.Complete {
		return
	}

	failures, pending := checkPulls(job, progress.Pod)
	r.Failures = append(r.Failures, failures...)
	if r.State != readiness.Complete {
		return
	}

	switch {
	case len(failures) > 0:
		r.State = readiness.Failed
		r.Message = "Job " + job.GetName() + " failed"
	case pending:
		r.State = jobState
		r.Message = jobMessage
	}
}

// completionPatch returns the patch that saves the report on a successful Job, or nil if nothing is left to do.
// If Kubernetes does not consider the Job complete, for example because of a sidecar, the patch also stops the Job.
func completionPatch(
	job *unstructured.Unstructured,
	progress readiness.JobResult,
	report string,
	endedAt time.Time,
) []byte {
	if progress.Stop != nil {
		return readiness.StopPatch(endedAt, map[string]string{annotationReport: report})
	}
	if report == job.GetAnnotations()[annotationReport] {
		return nil
	}

	quotedReport, _ := json.Marshal(report) // A string always encodes.
	return fmt.Appendf(nil, `{"metadata":{"annotations":{%q:%s}}}`, annotationReport, quotedReport)
}

// sanitizeReport keeps only the lines in the format of a report, because a container's other output may hold secrets.
func sanitizeReport(report string) string {
	var lines []string
	for line := range strings.SplitSeq(report, "\n") {
		if reportLine.MatchString(line) || archiveLine.MatchString(line) {
			lines = append(lines, line)
		}
	}
	return strings.Join(lines, "\n")
}

// resultTime returns the value of Result.At. The cluster's clock may differ from the operator's,
// so it adds the duration of the Job to the creation time that the operator recorded.
func resultTime(job *unstructured.Unstructured, state readiness.State, endedAt time.Time) time.Time {
	// Without a valid annotation the time is zero, and the result counts as old.
	createdAt, _ := time.Parse(time.RFC3339, job.GetAnnotations()[annotationCreated])

	duration := endedAt.Sub(job.GetCreationTimestamp().Time)
	if state == readiness.Running || duration <= 0 {
		return createdAt
	}
	return createdAt.Add(duration)
}

// jobEndTime returns when a Job completed or failed. It returns the zero time if no valid end time is recorded.
func jobEndTime(job *unstructured.Unstructured) time.Time {
	// A Job that the operator has stopped has this annotation in place of a condition.
	if succeededAt, err := time.Parse(time.RFC3339, job.GetAnnotations()[readiness.AnnotationSucceeded]); err == nil {
		return succeededAt
	}

	conditions, _, _ := unstructured.NestedSlice(job.Object, "status", "conditions")
	for _, entry := range conditions {
		condition, _ := entry.(map[string]any)
		isFinal := condition["type"] == "Complete" || condition["type"] == "Failed"
		if isFinal && condition["status"] == "True" {
			timestamp, _ := condition["lastTransitionTime"].(string)
			endedAt, _ := time.Parse(time.RFC3339, timestamp)
			return endedAt
		}
	}

	return time.Time{}
}

// firstN returns at most the first n items.
func firstN(items []string, n int) []string { return items[:min(len(items), n)] }
