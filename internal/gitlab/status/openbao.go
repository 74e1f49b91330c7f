package status

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/layout"
	"github.com/portcullis-operator/portcullis/internal/kube/readiness"
)

// labelOpenBaoActive is set by each OpenBao pod on itself. GitLab calls the Service that selects the value "true".
const labelOpenBaoActive = "openbao-active"

// addOpenBaoWarning warns unless exactly one of OpenBao's ready pods is labelled active.
// The pods pass their probes without a leader, so no condition shows that GitLab cannot use OpenBao.
func (r *reader) addOpenBaoWarning(ctx context.Context, instance *Instance, core *v2alpha1.GitLabCore) {
	for _, workload := range objectsOfRelease(r.workloads, v2alpha1.KindGitLabCore, core) {
		if workload.GetKind() == kindJob || layout.ComponentOf(workload) != layout.OpenBao {
			continue
		}

		pods := slices.DeleteFunc(r.listPods(ctx, workload), isOutOfService)
		if len(pods) > 0 && countActivePods(pods) != 1 {
			instance.Problems = append(instance.Problems, r.openBaoLeaderProblem(workload, pods))
		}
	}
}

// openBaoLeaderProblem describes ready pods without a single leader. If no pod has the label, the Role is missing.
func (r *reader) openBaoLeaderProblem(workload *unstructured.Unstructured, pods []corev1.Pod) Problem {
	name := workload.GetName()
	namespace := workload.GetNamespace()
	problem := Problem{Severity: severityWarning, Kind: workload.GetKind(), Name: name, Reason: componentUnavailable}

	hasLabel := func(pod corev1.Pod) bool { return pod.Labels[labelOpenBaoActive] != "" }
	if slices.ContainsFunc(pods, hasLabel) {
		problem.Cause = fmt.Sprintf("%d ready OpenBao pods have the label %s=true, and GitLab needs exactly one",
			countActivePods(pods), labelOpenBaoActive)
		problem.Remedy = "If this lasts, read OpenBao's log. If it refuses a modified audit device, revert that change"
		problem.Commands = []string{r.kubectl("logs", "-n", namespace, kubectlName(problem.Kind, name))}
		return problem
	}

	// A Role with the name of the workload may already exist, with other rights or for another account.
	role := name + "-leader"
	rights := layout.OpenBaoRole()
	subject := namespace + ":" + cmp.Or(pods[0].Spec.ServiceAccountName, "default")
	problem.Cause = "no ready OpenBao pod has the label " + labelOpenBaoActive + ", so GitLab cannot reach OpenBao"
	problem.Remedy = "Let OpenBao's ServiceAccount get and patch pods, so that they can label themselves"
	problem.Commands = []string{
		r.kubectl("create", "role", role, "-n", namespace, "--verb="+rights.Verbs, "--resource="+rights.Resource),
		r.kubectl("create", "rolebinding", role, "-n", namespace, "--role="+role, "--serviceaccount="+subject),
	}
	return problem
}

func countActivePods(pods []corev1.Pod) int {
	count := 0
	for _, pod := range pods {
		if pod.Labels[labelOpenBaoActive] == "true" {
			count++
		}
	}
	return count
}

// isOutOfService reports whether a Service leaves a pod out, whatever its labels.
func isOutOfService(pod corev1.Pod) bool {
	return !readiness.PodReady(&pod) || pod.DeletionTimestamp != nil
}
