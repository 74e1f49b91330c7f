package status

import (
	"cmp"
	"context"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/portcullis-operator/portcullis/internal/kube/readiness"
)

const (
	kindJob = "Job"

	componentStuck       = "Stuck"
	componentFailed      = "Failed"
	componentUnavailable = "Unavailable"
)

// component describes a workload, with its problem if it has one. A Job that completed is not shown.
func (r *reader) component(ctx context.Context, live *unstructured.Unstructured) (c Component, problem *Problem, shown bool) {
	c = Component{Kind: live.GetKind(), Name: live.GetName()}
	var message string
	if c.Kind == kindJob {
		var state readiness.State
		if state, message = readiness.CheckJob(live); state == readiness.Complete {
			return c, nil, false
		}
		if c.State = string(Running); state == readiness.Failed {
			c.State = componentFailed
		}
	} else {
		var ready bool
		ready, message = readiness.Check(live)
		if c.count(live, ready); ready {
			return c, nil, true
		}
	}
	if readiness.PausedByOthers(live) {
		return c, &Problem{Severity: severityError, Kind: c.Kind, Name: c.Name, Reason: "Paused", Cause: message, Commands: r.commandsIn(message, live.GetNamespace())}, true
	}
	pods := r.podsOf(ctx, live)
	cause := cmp.Or(readiness.Refused(live), readiness.StuckTerminating(live, pods, r.query.Now), readiness.Cause(pods))
	problem = &Problem{Severity: severityError, Kind: c.Kind, Name: c.Name, Cause: readiness.Explain(message, cause), Commands: []string{r.inspect(live, pods)}}
	switch {
	case c.State == componentFailed:
	case cause != "":
		c.State = componentStuck
	case c.State == componentUnavailable:
		problem.Severity = severityWarning // Its pods may only be starting.
	default:
		return c, nil, true
	}
	problem.Reason = c.State
	return c, problem, true
}

func (c *Component) count(live *unstructured.Unstructured, ready bool) {
	desired, set, _ := unstructured.NestedInt64(live.Object, "spec", "replicas")
	if c.Desired = desired; !set {
		c.Desired = 1
	}
	c.Available, _, _ = unstructured.NestedInt64(live.Object, "status", "availableReplicas")
	c.Updated, _, _ = unstructured.NestedInt64(live.Object, "status", "updatedReplicas")
	switch paused, _, _ := unstructured.NestedBool(live.Object, "spec", "paused"); {
	case readiness.Down(live):
		c.State = componentUnavailable
	case paused:
		c.State = "Paused"
	case !ready:
		c.State = "RollingOut"
	case c.Desired == 0:
		c.State = "ScaledToZero"
	default:
		c.State = "Ready"
	}
}

// withWorkloadProblem adds the problem of a workload. Where a condition reports the same Job, it only adds the command for its log.
// A failed Job that no condition names is a leftover that holds nothing up.
func withWorkloadProblem(problems []Problem, c Component, p *Problem) []Problem {
	if p == nil {
		return problems
	}
	at := slices.IndexFunc(problems, func(other Problem) bool {
		return c.Kind == kindJob && other.Kind != kindJob && strings.Contains(other.Cause, c.Name)
	})
	if at < 0 {
		if c.State == componentFailed {
			p.Severity = severityWarning
		}
		return append(problems, *p)
	}
	if !slices.ContainsFunc(problems[at].Commands, func(command string) bool { return strings.Contains(command, " logs ") }) {
		problems[at].Commands = slices.Concat(p.Commands, problems[at].Commands)
	}
	return problems
}

func (r *reader) podsOf(ctx context.Context, live *unstructured.Unstructured) []corev1.Pod {
	raw, _, _ := unstructured.NestedMap(live.Object, "spec", "selector")
	var written metav1.LabelSelector
	if err := runtime.DefaultUnstructuredConverter.FromUnstructured(raw, &written); err != nil {
		return nil
	}
	selector, err := metav1.LabelSelectorAsSelector(&written)
	if err != nil || selector.Empty() {
		return nil
	}
	return decode[corev1.Pod](r, r.list(ctx, corev1.SchemeGroupVersion.WithResource("pods"), live.GetNamespace(), selector.String()))
}

// inspect returns the command that tells most about a workload: the log of a container that failed, or the events of a pod that does not start.
func (r *reader) inspect(live *unstructured.Unstructured, pods []corev1.Pod) string {
	namespace := live.GetNamespace()
	if pod := readiness.Blamed(pods); pod != nil {
		for _, s := range slices.Concat(pod.Status.InitContainerStatuses, pod.Status.ContainerStatuses) {
			if ended := s.State.Terminated; ended != nil && ended.ExitCode != 0 {
				return r.kubectl("logs", "-n", namespace, pod.Name, "-c", s.Name)
			}
			if waiting := s.State.Waiting; waiting != nil && waiting.Reason == "CrashLoopBackOff" {
				return r.kubectl("logs", "-n", namespace, pod.Name, "-c", s.Name, "--previous")
			}
		}
		return r.kubectl("describe", "pod", "-n", namespace, pod.Name)
	}
	if pods = readiness.Current(pods); len(pods) > 0 {
		return r.kubectl("describe", "pod", "-n", namespace, pods[0].Name)
	}
	return r.kubectl("describe", strings.ToLower(live.GetKind()), "-n", namespace, live.GetName())
}
