package status

import (
	"context"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/fields"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/health"
	"github.com/portcullis-operator/portcullis/internal/kube/readiness"
)

// diagnose finds out why a workload or Job is stuck, as the operator does.
func (r *reader) diagnose(ctx context.Context, o health.Object) readiness.Diagnosis {
	facts := readiness.PodFacts{Pods: o.Pods, Now: r.query.Now}
	facts.Events = func(selector fields.Set) []corev1.Event {
		options := metav1.ListOptions{FieldSelector: selector.String(), Limit: readiness.MaxEvents}
		listed := r.listWith(ctx, corev1.SchemeGroupVersion.WithResource("events"), o.Ref.Namespace, options)
		return decode[corev1.Event](r, listed)
	}
	return facts.Diagnose(o.Live)
}

// inspect returns the command that tells most about a workload or Job.
func (r *reader) inspect(row health.Row) string {
	namespace := row.Ref.Namespace
	diagnosis := r.diagnoses[row.Ref]

	switch {
	case diagnosis.LostNode != "":
		return r.kubectl("describe", "node", diagnosis.LostNode)
	case diagnosis.PreviousLog:
		return r.kubectl("logs", "-n", namespace, diagnosis.Pod, "-c", diagnosis.Container, "--previous")
	case diagnosis.Container != "":
		return r.kubectl("logs", "-n", namespace, diagnosis.Pod, "-c", diagnosis.Container)
	case diagnosis.Pod != "":
		return r.kubectl("describe", "pod", "-n", namespace, diagnosis.Pod)
	}

	for _, pod := range readiness.Current(row.Pods) {
		if !readiness.PodReady(&pod) || pod.DeletionTimestamp != nil {
			return r.kubectl("describe", "pod", "-n", namespace, pod.Name)
		}
	}

	return r.kubectl("describe", strings.ToLower(row.Ref.GVK.Kind), "-n", namespace, row.Ref.Name)
}

// adviseOnDeadline replaces the advice to read the log and repeat the Job, which would only reach the deadline again.
func (r *reader) adviseOnDeadline(problems []Problem, report health.Report, owner resource) {
	for _, job := range report.Unhealthy().Where(health.Row.MigrationsTimedOut) {
		for i := range problems {
			if problem := &problems[i]; strings.Contains(problem.Cause, job.Message) {
				problem.Remedy = "Raise `" + health.MigrationsDeadlineSetting + "` in the chart values. " +
					"If no new Job starts, delete the failed Job"
				problem.Commands = []string{
					r.kubectl("edit", "gitlabcore", "-n", owner.GetNamespace(), owner.GetName()),
				}
			}
		}
	}
}

// escalateChangedSecret makes SecretChanged an error if pods fail that still hold the old Secret.
func (r *reader) escalateChangedSecret(problems []Problem, report health.Report, owner resource) {
	restart := apimeta.FindStatusCondition(owner.GetReleaseStatus().Conditions, v2alpha1.ConditionRestartRequired)
	podsFail := slices.ContainsFunc(report, func(row health.Row) bool {
		workload := strings.ToLower(row.Ref.GVK.Kind) + "/" + row.Ref.Name
		return row.FailsWithOldSecret(restart, r.query.Now) && strings.Contains(restart.Message, workload)
	})
	at := slices.IndexFunc(problems, func(p Problem) bool { return p.Reason == v2alpha1.ReasonSecretChanged })
	if !podsFail || at < 0 {
		return
	}

	changed := &problems[at]
	changed.Severity = severityError

	// The restarted pods would wait for the failed migrations.
	for _, row := range report {
		if row.IsMigrations() && row.State == health.Failed {
			changed.Commands = append(
				changed.Commands,
				r.kubectl("delete", "job", "-n", row.Ref.Namespace, row.Ref.Name),
			)
		}
	}
}
