package crosscheck

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"

	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/references"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// checkRunAsNonRoot reports a container that has both "runAsNonRoot: true" and "runAsUser: 0".
// The API server accepts this combination, but the kubelet refuses to start the container.
func checkRunAsNonRoot(workload *node) []Problem {
	var problems []Problem
	for _, container := range workload.pod.Containers() {
		nonRootPath := securityContextPath(workload.pod, container, "runAsNonRoot")
		userPath := securityContextPath(workload.pod, container, "runAsUser")
		forbidsRoot, _ := workload.valueAt(nonRootPath...).(bool)
		if !forbidsRoot || workload.textAt(userPath...) != "0" {
			continue
		}

		// The subject is the container that sets the user. A pod spec has no name, so its setting is reported once.
		containerOrPodSpec := workload.valueAt(userPath[:len(userPath)-2]...)
		name := values.StringAt(container.Spec, "name")

		problems = append(problems, Problem{
			Code:    finding.RunsAsRoot,
			Path:    userPath,
			Subject: values.StringAt(containerOrPodSpec, "name"),
			Rule:    fmt.Sprintf("is 0 while runAsNonRoot is true, so the kubelet never starts container %q", name),
			Remedy:  "choose another user",
			Fixes:   []finding.Fix{{Do: "set runAsNonRoot to false for the container"}},
		})
	}

	return problems
}

// securityContextPath returns the path of the effective setting. The container's setting overrides the pod's.
func securityContextPath(pod references.Pod, container references.Container, field string) values.Path {
	if values.At(container.Spec, "securityContext", field) != nil {
		return joinPath(container.Path, "securityContext", field)
	}
	return pod.SpecPath("securityContext", field)
}

// checkScaleTargetKind reports an autoscaler whose target has a misspelled kind, such as "DeployMent".
func checkScaleTargetKind(autoscaler *node) []Problem {
	apiVersion := autoscaler.textAt("spec", "scaleTargetRef", "apiVersion")
	if !autoscaler.isAutoscaler() || !strings.HasPrefix(apiVersion, "apps/") {
		return nil
	}

	path := values.Path{"spec", "scaleTargetRef", "kind"}
	targetKind := autoscaler.textAt(path...)

	for _, kind := range []string{"Deployment", "StatefulSet", "ReplicaSet"} {
		// The REST mapper also accepts each kind in lower case.
		lowerKind := strings.ToLower(kind)
		if targetKind == kind || targetKind == lowerKind {
			continue
		}

		if references.EditDistance(strings.ToLower(targetKind), lowerKind) <= references.MaxEdits {
			rule := fmt.Sprintf("is %q, which is not a kind of %s, so nothing is scaled", targetKind, apiVersion)
			return []Problem{{
				Code:       finding.ReferenceMissing,
				Path:       path,
				Subject:    targetKind,
				Rule:       rule,
				Remedy:     finding.DidYouMean(kind),
				Suggestion: kind,
			}}
		}
	}

	return nil
}

// checkDisruptionBudget reports a PodDisruptionBudget that selects no pods or never allows an eviction.
// For example, "minAvailable: 60%" of two replicas rounds up to both pods, so node drains hang.
func (c *Cluster) checkDisruptionBudget(budget *node) []Problem {
	if !budget.isKind("PodDisruptionBudget.policy") {
		return nil
	}

	sel, known := budget.labelSelector()
	if !known {
		return nil
	}

	namespace := c.namespace(budget.id.Namespace)
	workloads := namespace.workloads.find(sel)
	if len(workloads) == 0 {
		candidates := namespace.workloads.objects
		return c.explainUnmatchedSelector(budget, sel, candidates, "pod", "the budget protects nothing")
	}

	podCount, known := c.countPods(workloads)
	if !known || podCount == 0 {
		return nil
	}

	maxUnavailable, ok := resolveIntOrPercent(budget.textAt("spec", "maxUnavailable"), podCount, roundUp)
	if ok && maxUnavailable == 0 {
		return []Problem{newMaxUnavailableProblem(workloads[0])}
	}

	minAvailable, ok := resolveIntOrPercent(budget.textAt("spec", "minAvailable"), podCount, roundUp)
	if !ok || minAvailable < podCount {
		return nil
	}

	// Further pods, from an operator or from a release that was not rendered, could allow an eviction.
	if sel.maySelectOperatorObjects(namespace) {
		return nil
	}
	problem := newMinAvailableProblem(budget, workloads[0], podCount)
	problem.Gap = c.findSelectedRelease(sel, budget.id.Namespace)
	return []Problem{problem}
}

// newMaxUnavailableProblem describes a budget that allows no unavailable pod. The message names no workload, so that
// a repository which does this everywhere gets one merged finding.
func newMaxUnavailableProblem(workload *node) Problem {
	return Problem{
		Code:   finding.DrainBlocked,
		Path:   values.Path{"spec", "maxUnavailable"},
		Other:  workload.Unstructured,
		Rule:   "never allows evicting a pod, so node drains hang",
		Remedy: "allow at least 1",
		Fixes:  []finding.Fix{{Do: "add an ignore if drains are meant to wait for a person"}},
	}
}

// newMinAvailableProblem describes a budget that requires all of its pods to be available.
func newMinAvailableProblem(budget, workload *node, podCount int) Problem {
	pods := "the only pod"
	if podCount > 1 {
		pods = fmt.Sprintf("any of the %d pods", podCount)
	}

	path := values.Path{"spec", "minAvailable"}
	value := budget.textAt(path...)
	return Problem{
		Code:   finding.DrainBlocked,
		Path:   path,
		Other:  workload.Unstructured,
		Rule:   fmt.Sprintf("is %s, which never allows evicting %s of %s, so node drains hang", value, pods, workload),
		Remedy: "add a replica",
		Fixes:  []finding.Fix{{Do: "set maxUnavailable: 1 instead"}},
	}
}

// countPods returns the minimum number of pods that the workloads run together, not counting Jobs.
func (c *Cluster) countPods(workloads []*node) (count int, known bool) {
	// The files may declare one workload for several environments. Only its largest version counts.
	replicasByID := map[object.ID]int{}
	for _, workload := range workloads {
		if workload.isJobOrCronJob() {
			continue
		}

		replicas, ok := c.minReplicas(workload)
		if !ok {
			return 0, false
		}
		replicasByID[workload.id] = max(replicasByID[workload.id], replicas)
	}

	for _, replicas := range replicasByID {
		count += replicas
	}
	return count, true
}

// minReplicas returns the lowest number of pods that a workload runs, taking its autoscaler into account.
// The number is not known for Jobs and DaemonSets, or if the field is not an integer.
func (c *Cluster) minReplicas(workload *node) (replicas int, known bool) {
	if workload.pod.Spec == nil || workload.isJobOrCronJob() || workload.isKind("DaemonSet.apps") {
		return 0, false
	}

	var setting any
	autoscaler := c.namespace(workload.id.Namespace).autoscalers[workload.id]
	switch {
	case autoscaler == nil:
		setting = workload.valueAt("spec", "replicas")
	case autoscaler.id.Group == "keda.sh":
		setting = autoscaler.valueAt("spec", "minReplicaCount")
		if setting == nil {
			return 0, true // KEDA scales to zero by default.
		}
	default:
		setting = autoscaler.valueAt("spec", "minReplicas")
	}

	const defaultReplicas = "1"
	replicas, err := strconv.Atoi(cmp.Or(references.ScalarText(setting), defaultReplicas))
	return replicas, err == nil
}

// The rounding modes of resolveIntOrPercent.
const (
	roundUp   = true
	roundDown = false
)

// resolveIntOrPercent converts a value such as "1" or "25%" to a share of total. It returns false for any other text.
func resolveIntOrPercent(text string, total int, shouldRoundUp bool) (int, bool) {
	value := intstr.Parse(text)
	count, err := intstr.GetScaledValueFromIntOrPercent(&value, total, shouldRoundUp)
	return count, err == nil
}
