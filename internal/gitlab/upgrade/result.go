package upgrade

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/layout"
	"github.com/portcullis-operator/portcullis/internal/kube/readiness"
)

// annotationReport keeps the report of a Job that has succeeded, since its pod may be deleted.
const annotationReport = "operator.gitlab.com/upgrade-report"

// Result is how far a Job that runs before a hop has come.
type Result struct {
	State readiness.State
	// At is when it ended, or else when it was created, by the operator's clock.
	At time.Time
	// Report is the termination message of its container. It must not be quoted.
	Report string
	// NoInterpreter says that the image of a preflight has no Ruby, which counts as complete.
	NoInterpreter bool
	// Evicted says that its last pod was evicted. A Job that has failed for that reason can be replaced at once.
	Evicted bool
	// FilledDisk says that a backup was evicted for a full disk. Its container is gone, and so is its log.
	FilledDisk bool
	// Stop is a JSON merge patch that ends what is left of the Job and keeps its report, nil where both are done.
	Stop []byte
	// Message says why it is not complete. Logs goes after it, and says how a failed container
	// ended and how to read its log.
	Message, Logs string
	// Failures say what a Job that failed has found, and what to do. Without any, Message is all that is known.
	Failures []string
	// BatchedPending says that a preflight has found batched background migrations that are pending.
	BatchedPending bool
	// Unchecked names what it could not check.
	Unchecked []string
	// Archive is the address of a backup, and Missing what that leaves out.
	Archive string
	Missing []string
	// NotVerified says why it is not known whether a backup that succeeded can be restored from, empty where it is.
	NotVerified string
	// Pooled says that a backup dumped the database through PgBouncer.
	Pooled bool
}

// ResultOf judges a preflight or a backup by readiness.JudgeJob, and reads its report.
func ResultOf(job *unstructured.Unstructured, pods []corev1.Pod) Result {
	judged := readiness.JudgeJob(job, pods)
	out := Result{
		State:   judged.State,
		Evicted: judged.Evicted,
		Message: judged.Message,
		Report:  job.GetAnnotations()[annotationReport],
	}
	ended := endOf(job)
	if judged.Exit != nil {
		out.Report = judged.Exit.Message
		if ended.IsZero() {
			ended = judged.Exit.FinishedAt.Time
		}
	}
	if job.GetLabels()[LabelPreparation] == string(v2alpha1.UpgradePreflight) {
		out.readPreflight(job, judged)
	} else {
		out.readBackup(job, pods)
	}

	switch {
	case out.State == readiness.Complete && judged.Stop != nil:
		out.Stop = readiness.StopPatch(ended, map[string]string{annotationReport: knownLines(out.Report)})
	case out.State == readiness.Complete && knownLines(out.Report) != job.GetAnnotations()[annotationReport]:
		report, _ := json.Marshal(knownLines(out.Report)) // Strings always encode.
		out.Stop = fmt.Appendf(nil, `{"metadata":{"annotations":{%q:%s}}}`, annotationReport, report)
	case out.State == readiness.Failed && judged.Pod != nil && !out.FilledDisk:
		out.Logs = readiness.LastFailure([]corev1.Pod{withoutPulls(*judged.Pod)})
	}

	out.At, _ = time.Parse(time.RFC3339, job.GetAnnotations()[annotationCreated])
	if created := job.GetCreationTimestamp().Time; ended.After(created) && out.State != readiness.Running {
		out.At = out.At.Add(ended.Sub(created))
	}

	return out
}

// Warning says what a person should know of a Job that passed, empty for nothing. Missing is not part of it.
func (r Result) Warning() string {
	var parts []string
	if r.NotVerified != "" {
		parts = append(parts, "the backup is not verified: "+r.NotVerified)
	}
	if len(r.Unchecked) > 0 {
		parts = append(parts, "not checked: "+strings.Join(r.Unchecked[:min(len(r.Unchecked), 16)], ", "))
	}
	if r.Pooled {
		parts = append(
			parts,
			"the database was dumped through PgBouncer, which can break other clients: "+layout.PoolerRemedy,
		)
	}
	return strings.Join(parts, "; ")
}

func (r *Result) readPreflight(job *unstructured.Unstructured, judged readiness.JobResult) {
	r.Failures, r.Unchecked = Findings(job, r.Report)
	r.BatchedPending = reportHas(r.Report, "batched-pending")
	if judged.Exit != nil && judged.Exit.ExitCode == exitNotFound {
		r.State = readiness.Complete
		r.NoInterpreter = true
		r.Unchecked = []string{"PostgreSQL and Redis, because the image has no Ruby"}
	}

	own, message := readiness.CheckJob(job)
	if judged.Exit == nil || own == readiness.Complete {
		return
	}

	failures, pending := checkPulls(job, judged.Pod)
	switch r.Failures = append(r.Failures, failures...); {
	case r.State != readiness.Complete:
	case len(failures) > 0:
		r.State, r.Message = readiness.Failed, "Job "+job.GetName()+" failed"
	case pending:
		r.State = own
		r.Message = message
	}
}

// knownLines drops what is not a line of a report: other text that a container writes may hold secrets.
func knownLines(report string) string {
	return strings.Join(slices.DeleteFunc(strings.Split(report, "\n"), func(line string) bool {
		return !reportLine.MatchString(line) && !archiveLine.MatchString(line)
	}), "\n")
}

// endOf is when a Job completed or failed, zero before.
func endOf(job *unstructured.Unstructured) time.Time {
	if at, err := time.Parse(time.RFC3339, job.GetAnnotations()[readiness.AnnotationSucceeded]); err == nil {
		return at
	}
	conditions, _, _ := unstructured.NestedSlice(job.Object, "status", "conditions")
	for _, entry := range conditions {
		c, ok := entry.(map[string]any)
		if ok && c["status"] == "True" && (c["type"] == "Complete" || c["type"] == "Failed") {
			text, _ := c["lastTransitionTime"].(string)
			at, _ := time.Parse(time.RFC3339, text)
			return at
		}
	}
	return time.Time{}
}
