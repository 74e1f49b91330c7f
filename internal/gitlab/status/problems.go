package status

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/docs"
)

// reasonNotReconciled says that the conditions are about an earlier spec, or that there are none.
const reasonNotReconciled = "NotReconciled"

// problemsOf returns one problem for each reason among the conditions that is not a normal wait.
func (r *reader) problemsOf(kind string, o metav1.Object, conditions []metav1.Condition) []Problem {
	var out []Problem
	ready := apimeta.FindStatusCondition(conditions, v2alpha1.ConditionReady)
	if ready == nil || ready.ObservedGeneration != o.GetGeneration() {
		out = append(out, Problem{
			Severity: severityWarning,
			Kind:     kind,
			Name:     o.GetName(),
			Reason:   reasonNotReconciled,
			Cause:    fmt.Sprintf("the operator has not reported on generation %d yet", o.GetGeneration()),
			Remedy:   "If this lasts, check that the operator runs and watches this namespace",
			Commands: []string{
				r.kubectl("get", "pods", "--all-namespaces", "-l", "app.kubernetes.io/part-of=portcullis"),
			},
		})
	}

	for _, c := range summariesLast(conditions) {
		severity := severityOf(c)
		repeatsPatchesStopped := c.Type == v2alpha1.ConditionConfigWarning && c.Reason == v2alpha1.ReasonImagesHeldBack
		if severity == "" || repeatsPatchesStopped {
			continue
		}

		p := Problem{
			Severity: severity,
			Kind:     kind,
			Name:     o.GetName(),
			Reason:   c.Reason,
			Cause:    c.Message,
			Remedy:   docs.Remedy(c.Reason),
			Commands: r.commandsIn(c.Message, o.GetNamespace()),
		}
		if c.Type == v2alpha1.ConditionConfigWarning || c.Type == v2alpha1.ConditionChangeWarning {
			out = append(out, asWarning(p, c.Type))
			continue
		}

		// Ready and Stalled repeat another condition, at times in short.
		switch at := slices.IndexFunc(out, func(other Problem) bool {
			return other.Reason == p.Reason && !other.isFinding
		}); {
		case at < 0:
			out = append(out, p)
		case c.Type != v2alpha1.ConditionReady && c.Type != v2alpha1.ConditionStalled && len(p.Cause) > len(out[at].Cause):
			p.Severity = min(p.Severity, out[at].Severity)
			out[at] = p
		default:
			out[at].Severity = min(p.Severity, out[at].Severity)
		}
	}

	return out
}

// summariesLast moves Ready and Stalled behind the conditions that they repeat.
func summariesLast(conditions []metav1.Condition) []metav1.Condition {
	isSummary := func(c metav1.Condition) bool {
		return c.Type == v2alpha1.ConditionReady || c.Type == v2alpha1.ConditionStalled
	}
	isDetail := func(c metav1.Condition) bool { return !isSummary(c) }
	return slices.Concat(
		slices.DeleteFunc(slices.Clone(conditions), isSummary),
		slices.DeleteFunc(slices.Clone(conditions), isDetail),
	)
}

// asWarning adapts the problem of a condition that lists findings. Its reason is a finding code,
// and the remedy of a reason with that name is for a change that is blocked.
func asWarning(p Problem, conditionType string) Problem {
	p.Remedy = ""
	p.isFinding = true
	if conditionType == v2alpha1.ConditionChangeWarning {
		p.Remedy = "Check that you meant this change, and revert it if not. The warning blocks nothing, and goes away when other values or another version are applied"
	}
	if docs.Code(p.Reason) != "" {
		p.Commands = append(p.Commands, "portcullis explain "+p.Reason)
	}
	return p
}

// severityOf is empty for a condition that is as it should be.
func severityOf(c metav1.Condition) string {
	holds := c.Status == metav1.ConditionTrue
	abnormal := !holds
	severity := severityError
	switch c.Type {
	case v2alpha1.ConditionReconciling:
		abnormal = false
	case v2alpha1.ConditionStalled:
		abnormal = holds
	case v2alpha1.ConditionConfigWarning,
		v2alpha1.ConditionChangeWarning,
		v2alpha1.ConditionSuspended,
		v2alpha1.ConditionRestartRequired,
		v2alpha1.ConditionPatchesStopped:
		abnormal = holds
		severity = severityWarning
	case v2alpha1.ConditionProgressing:
		abnormal = !holds && c.Reason != v2alpha1.ReasonUpgradeComplete
		if strings.HasPrefix(c.Reason, v2alpha1.ReasonRetryingPrefix) {
			abnormal = true
			severity = severityWarning
		}
	}

	if !abnormal || (c.Type != v2alpha1.ConditionStalled && resolvesByItself(c.Reason)) {
		return ""
	}

	switch c.Reason {
	case v2alpha1.ReasonSuspended,
		v2alpha1.ReasonHelmRecordRemains,
		v2alpha1.ReasonCertificateExpiring,
		v2alpha1.ReasonRepositoryUnreachable,
		v2alpha1.ReasonWaitingForSecrets,
		v2alpha1.ReasonGitLabNotReady,
		v2alpha1.ReasonSiphonNotReady,
		v2alpha1.ReasonWaitingForApproval,
		v2alpha1.ReasonLossAccepted,
		v2alpha1.ReasonValuesHeld:
		return severityWarning
	}

	return severity
}

// resolvesByItself reports whether a reason is a normal wait. A workload that is stuck is reported from its pods.
func resolvesByItself(reason string) bool {
	switch reason {
	case v2alpha1.ReasonProgressing,
		v2alpha1.ReasonUpgrading,
		v2alpha1.ReasonHooksRunning,
		v2alpha1.ReasonChartPulling,
		v2alpha1.ReasonRenderPending,
		v2alpha1.ReasonTablesPending,
		v2alpha1.ReasonGitLabVersionPending,
		v2alpha1.ReasonSiphonStreamPending,
		v2alpha1.ReasonWaitingForWindow,
		v2alpha1.ReasonRestarting,
		v2alpha1.ReasonWorkloadsNotReady,
		string(v2alpha1.UpgradePreflight),
		string(v2alpha1.UpgradeBackup):
		return true
	}
	return false
}

const namePattern = `[a-z0-9](?:[a-z0-9.-]*[a-z0-9])?`

// suggested matches the commands that the operator writes into messages. A message can also quote a
// chart or a value, so no other command is passed on to the reader, who may have more rights than
// its author.
var suggested = regexp.MustCompile(`kubectl (?:` +
	`logs -n (` + namePattern + `) (?:job/)?` + namePattern + `(?: -c ` + namePattern + `)?(?: --previous| --all-containers)?` +
	`|delete job -n (` + namePattern + `) ` + namePattern +
	`|scale -n (` + namePattern + `) (?:deployment|statefulset)/` + namePattern + ` --replicas=1` +
	`|rollout (?:restart|resume) -n (` + namePattern + `)(?: (?:deployment|statefulset)/` + namePattern + `)+)`)

// commandsIn returns the commands of a message that stay in the namespace, those that read a log first.
func (r *reader) commandsIn(message, namespace string) []string {
	var reading, changing []string
	for _, m := range suggested.FindAllStringSubmatch(message, -1) {
		switch command := r.kubectl(strings.Fields(m[0])[1:]...); namespace {
		case m[1]:
			reading = append(reading, command)
		case m[2], m[3], m[4]:
			changing = append(changing, command)
		}
	}
	return slices.Compact(append(reading, changing...))
}

// defaultCommands are for a problem whose message has none.
func (r *reader) defaultCommands(p Problem, namespace string) []string {
	kind := strings.ToLower(p.Kind)
	switch p.Reason {
	case v2alpha1.ReasonSuspended:
		return []string{
			r.kubectl("patch", kind, "-n", namespace, p.Name, "--type", "merge", "-p", `'{"spec":{"suspend":false}}'`),
		}
	case v2alpha1.ReasonHelmRecordRemains:
		return []string{r.kubectl("delete", "secret", "-n", namespace, "-l", "owner=helm,name="+p.Name)}
	case v2alpha1.ReasonRenderFailed,
		v2alpha1.ReasonAdmissionRefused,
		v2alpha1.ReasonDuplicateObject,
		v2alpha1.ReasonValueRefused,
		v2alpha1.ReasonNoIndexerPool,
		v2alpha1.ReasonDowngradeRefused,
		v2alpha1.ReasonPreflightRejected,
		v2alpha1.ReasonGitLabMismatch:
		return []string{r.kubectl("edit", kind, "-n", namespace, p.Name)}
	case v2alpha1.ReasonReferenceNotFound, v2alpha1.ReasonValuesReferenceNotFound:
		return []string{r.kubectl("get", "secrets,configmaps", "-n", namespace)}
	case v2alpha1.ReasonHooksFailed, v2alpha1.ReasonInstanceUnhealthy:
		return []string{r.kubectl("get", "jobs,pods", "-n", namespace)}
	case v2alpha1.ReasonHooksBlocked:
		return []string{r.kubectl("get", "resourcequotas,limitranges,serviceaccounts", "-n", namespace)}
	case v2alpha1.ReasonClaimTerminating, v2alpha1.ReasonClaimLost:
		return []string{r.kubectl("get", "pvc", "-n", namespace)}
	case v2alpha1.ReasonScaledToZero:
		return []string{r.kubectl("get", "deployments", "-n", namespace)}
	case v2alpha1.ReasonGitLabNotFound,
		v2alpha1.ReasonGitLabNotReady,
		v2alpha1.ReasonSiphonNotFound,
		v2alpha1.ReasonSiphonNotReady:
		return []string{r.kubectl("get", "gitlabcores,siphons", "-n", namespace)}
	}

	return []string{r.kubectl("describe", kind, "-n", namespace, p.Name)}
}

func (r *reader) kubectl(words ...string) string {
	return strings.Join(slices.Concat([]string{"kubectl"}, r.query.KubectlFlags, words), " ")
}
