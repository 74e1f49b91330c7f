package status

import (
	"cmp"
	"slices"
	"strings"

	apimeta "k8s.io/apimachinery/pkg/api/meta"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/health"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/layout"
	"github.com/portcullis-operator/portcullis/internal/kube/readiness"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// appendWorkloadProblems adds the problems of a release's workloads and Jobs to the problems from its conditions.
// The added problems are sorted so that the likely cause of the others comes first.
func (r *reader) appendWorkloadProblems(problems []Problem, report health.Report) []Problem {
	firstAdded := len(problems)

	for _, row := range report {
		problem, found := r.workloadProblem(row, report)
		if !found {
			continue
		}

		if problem.Kind == kindJob {
			problems = mergeJobProblem(problems, problem)
		} else {
			problems = append(problems, problem)
		}
	}

	slices.SortStableFunc(problems[firstAdded:], func(a, b Problem) int {
		return readiness.CompareFindings(a.workload, b.workload)
	})
	return problems
}

// workloadProblem returns the problem of a workload or Job. It finds none if the object is healthy, is making
// normal progress, or is in a state that the release's conditions already report.
func (r *reader) workloadProblem(row health.Row, report health.Report) (problem Problem, found bool) {
	state := componentState(row)
	problem = Problem{
		Severity: severityError,
		Kind:     row.Ref.GVK.Kind,
		Name:     row.Ref.Name,
		Reason:   state,
		Cause:    row.Message,
		workload: row.Finding,
	}

	switch {
	case row.State == health.Paused:
		problem.Reason = componentPaused
		problem.Commands = r.extractCommands(row.Message, row.Ref.Namespace)
	case state == componentMissing:
		problem.Commands = []string{r.kubectl("get", "deployments,statefulsets", "-n", row.Ref.Namespace)}
	case state == componentUnavailable:
		problem.Severity = severityWarning // The pods may only be starting.
		problem.Commands = []string{r.inspectCommand(row)}
		problem = r.explainMissingPods(problem, row, report)
	case state == componentFailed:
		problem.Commands = []string{r.inspectCommand(row)}
	case state == componentStuck:
		problem.Remedy = r.diagnoses[row.Ref].Remedy
		problem.isPausedOutage = row.Down && readiness.Paused(row.Live)
		problem.Commands = []string{r.nextCommand(row)}
		problem = r.explainMissingAccount(problem, row)
	default:
		return Problem{}, false
	}

	return problem, true
}

// explainMissingAccount extends the advice for a missing ServiceAccount if the pods would next fail without a Role.
func (r *reader) explainMissingAccount(problem Problem, row health.Row) Problem {
	if r.diagnoses[row.Ref].Resource != readiness.ServiceAccounts {
		return problem
	}

	role, needsRole := layout.RoleOf(row.Live)
	account := values.StringAt(row.Live.Object, "spec", "template", "spec", "serviceAccountName")
	if !needsRole || account == "" {
		return problem
	}

	problem.Remedy = "Create the ServiceAccount with its Role and RoleBinding, or correct its name in the chart values"
	problem.Commands = nil
	for _, arguments := range role.AccountCommands(row.Ref.Namespace, account) {
		problem.Commands = append(problem.Commands, r.kubectl(arguments))
	}
	return problem
}

// mergeJobProblem adds the problem of a Job to a list. If a condition already reports that Job, the condition's
// problem only gains the command that inspects the Job, and the remedy for the Job's cause if that is known.
func mergeJobProblem(problems []Problem, job Problem) []Problem {
	index := slices.IndexFunc(problems, func(other Problem) bool {
		isFromCondition := other.workload.Name == ""
		return isFromCondition && strings.Contains(other.Cause, job.Name)
	})
	if index < 0 {
		// A failed Job that no condition names is a leftover, and blocks nothing.
		if job.Reason == componentFailed {
			job.Severity = severityWarning
		}
		return append(problems, job)
	}

	existing := &problems[index]
	existing.Remedy = cmp.Or(job.Remedy, existing.Remedy)
	if !slices.ContainsFunc(existing.Commands, isLogsCommand) {
		existing.Commands = slices.Concat(job.Commands, existing.Commands)
	}
	return problems
}

func isLogsCommand(command string) bool {
	return strings.Contains(command, " logs ")
}

// nextCommand returns the kubectl command that frees a stuck workload or Job, or else shows why it is stuck.
func (r *reader) nextCommand(row health.Row) string {
	if pods := r.diagnoses[row.Ref].BlockingPods; len(pods) > 0 {
		return r.kubectl(slices.Concat([]string{"delete", "pod", "-n", row.Ref.Namespace}, pods)...)
	}
	return r.inspectCommand(row)
}

// inspectCommand returns the kubectl command that best shows why a workload or Job is unhealthy.
func (r *reader) inspectCommand(row health.Row) string {
	namespace := row.Ref.Namespace
	diagnosis := r.diagnoses[row.Ref]

	switch {
	case diagnosis.Resource != "":
		return r.kubectl("describe", diagnosis.Resource, "-n", namespace)
	case diagnosis.LostNode != "":
		return r.kubectl("describe", "node", diagnosis.LostNode)
	case diagnosis.PreviousLog:
		return r.kubectl("logs", "-n", namespace, diagnosis.Pod, "-c", diagnosis.Container, "--previous")
	case diagnosis.Container != "":
		return r.kubectl("logs", "-n", namespace, diagnosis.Pod, "-c", diagnosis.Container)
	case diagnosis.Pod != "":
		return r.kubectl("describe", "pod", "-n", namespace, diagnosis.Pod)
	}

	// The diagnosis names no pod, so fall back to the first one that is unready or terminating.
	for _, pod := range readiness.WithoutEndedPods(row.Pods) {
		if !readiness.PodReady(&pod) || pod.DeletionTimestamp != nil {
			return r.kubectl("describe", "pod", "-n", namespace, pod.Name)
		}
	}

	return r.kubectl("describe", strings.ToLower(row.Ref.GVK.Kind), "-n", namespace, row.Ref.Name)
}

// adviseLongerDeadline replaces the advice for migrations that have timed out. The usual advice is to read the log
// and repeat the Job, but the new Job would reach the same deadline.
func (r *reader) adviseLongerDeadline(problems []Problem, report health.Report, owner releaseOwner) {
	timedOutJobs := report.Unhealthy().Where(health.Row.MigrationsTimedOut)

	for _, job := range timedOutJobs {
		for i := range problems {
			problem := &problems[i]
			if !strings.Contains(problem.Cause, job.Message) {
				continue
			}

			problem.Remedy = "Raise `" + health.MigrationsDeadlineSetting + "` in the chart values. " +
				"If no new Job starts, delete the failed Job"
			problem.Commands = []string{r.kubectl("edit", "gitlabcore", "-n", owner.GetNamespace(), owner.GetName())}
		}
	}
}

// escalateChangedSecret turns the SecretChanged warning into an error if pods with the old Secret are failing.
func (r *reader) escalateChangedSecret(problems []Problem, report health.Report, owner releaseOwner) {
	problem := findProblem(problems, v2alpha1.ReasonSecretChanged)
	if problem == nil || !r.hasFailureWithOldSecret(report, owner) {
		return
	}
	problem.Severity = severityError

	// The restarted pods would wait for the failed migrations, so that Job has to run again too.
	for _, row := range report {
		if row.IsMigrations() && row.State == health.Failed {
			deleteJob := r.kubectl("delete", "job", "-n", row.Ref.Namespace, row.Ref.Name)
			problem.Commands = append(problem.Commands, deleteJob)
		}
	}
}

// hasFailureWithOldSecret reports whether a workload that the RestartRequired condition names has a failing pod
// from before the Secret changed.
func (r *reader) hasFailureWithOldSecret(report health.Report, owner releaseOwner) bool {
	conditions := owner.GetReleaseStatus().Conditions
	restart := apimeta.FindStatusCondition(conditions, v2alpha1.ConditionRestartRequired)
	if restart == nil {
		return false
	}

	return slices.ContainsFunc(report, func(row health.Row) bool {
		name := kubectlName(row.Ref.GVK.Kind, row.Ref.Name)
		return row.FailsWithOldSecret(restart, r.query.Now) && strings.Contains(restart.Message, name)
	})
}
