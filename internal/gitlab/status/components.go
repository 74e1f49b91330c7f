package status

import (
	"context"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/health"
	"github.com/portcullis-operator/portcullis/internal/gitlab/inventory"
	"github.com/portcullis-operator/portcullis/internal/kube/readiness"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/values"
)

const (
	kindJob = "Job"

	componentStuck       = "Stuck"
	componentMissing     = "Missing"
	componentPaused      = "Paused"
	componentFailed      = "Failed"
	componentUnavailable = "Unavailable"
)

// judge returns the health of the workloads and Jobs that a resource has or should have.
func (r *reader) judge(ctx context.Context, kind string, owner resource) health.Report {
	facts := health.Facts{Now: r.query.Now}
	for _, live := range ofRelease(r.workloads, kind, owner) {
		o := health.Object{Ref: object.RefOf(live), Live: live}
		if o.Unfinished() {
			o.Pods = readiness.OwnPods(live, r.podsOf(ctx, live))
			o.PodsKnown = len(o.Pods) > 0
			r.diagnoses[o.Ref] = r.diagnose(ctx, o)
			o.Cause = r.diagnoses[o.Ref].Cause
		}
		facts.Objects = append(facts.Objects, o)
	}

	for _, ref := range r.expected(ctx, kind, owner) {
		exists := slices.ContainsFunc(facts.Objects, func(o health.Object) bool { return o.Ref == ref })
		if o := (health.Object{Ref: ref}); o.IsWorkload() && !exists {
			facts.Objects = append(facts.Objects, o)
		}
	}

	if facts.NeedsAutoscalers() {
		for _, kind := range object.AutoscalerKinds() {
			plural, _ := apimeta.UnsafeGuessKindToResource(kind)
			for _, autoscaler := range r.list(ctx, plural, owner.GetNamespace(), "") {
				facts.Autoscalers = append(facts.Autoscalers, &autoscaler)
			}
		}
	}

	return health.Judge(facts)
}

// expected returns the inventory of a resource that the operator finds unavailable. During an install or an upgrade it
// also lists objects that are yet to come or were pruned, so it is not used then.
func (r *reader) expected(ctx context.Context, kind string, owner resource) []object.Ref {
	status := owner.GetReleaseStatus()
	atRest := status.Version != "" && status.RanVersion() == status.Version
	if !atRest || !r.workloadsKnown || apimeta.IsStatusConditionTrue(status.Conditions, v2alpha1.ConditionAvailable) {
		return nil
	}

	name := inventory.Name(object.ReleaseKey{Name: owner.GetName(), Kind: strings.ToLower(kind)})
	options := metav1.ListOptions{FieldSelector: fields.OneTermEqualSelector("metadata.name", name).String()}
	listed := r.listWith(ctx, corev1.SchemeGroupVersion.WithResource("configmaps"), owner.GetNamespace(), options)
	for _, record := range decode[corev1.ConfigMap](r, listed) {
		if record.Name == name {
			return inventory.Parse(&record)
		}
	}

	return nil
}

// componentOf describes a workload or a Job.
func componentOf(row health.Row) Component {
	c := Component{Kind: row.Ref.GVK.Kind, Name: row.Ref.Name, State: stateOf(row)}
	if row.IsWorkload() && row.Live != nil {
		c.Desired = readiness.Replicas(row.Live)
		c.Available, _, _ = unstructured.NestedInt64(row.Live.Object, "status", "availableReplicas")
		c.Updated, _, _ = unstructured.NestedInt64(row.Live.Object, "status", "updatedReplicas")
	}
	return c
}

func stateOf(row health.Row) string {
	switch {
	case row.State == health.Missing:
		return componentMissing
	case row.State == health.Failed:
		return componentFailed
	case row.State == health.InProgress && row.Stuck:
		return componentStuck
	case row.IsJob():
		return string(Running)
	case row.State != health.Healthy && readiness.Down(row.Live):
		return componentUnavailable
	case values.At(row.Live.Object, "spec", "paused") == true:
		return componentPaused
	case row.State == health.InProgress:
		return "RollingOut"
	case readiness.Replicas(row.Live) == 0:
		return "ScaledToZero"
	}

	return "Ready"
}

// problemOf is nil for a row that is healthy, only takes its time, or has a reason of its own in the conditions.
func (r *reader) problemOf(row health.Row) *Problem {
	p := &Problem{
		Severity: severityError,
		Kind:     row.Ref.GVK.Kind,
		Name:     row.Ref.Name,
		Reason:   stateOf(row),
		Cause:    row.Message,
	}
	p.workload = row.Finding
	switch {
	case row.State == health.Paused:
		p.Reason = componentPaused
		p.Commands = r.commandsIn(row.Message, row.Ref.Namespace)
	case row.State == health.Missing:
		p.Commands = []string{r.kubectl("get", "deployments,statefulsets", "-n", row.Ref.Namespace)}
	case p.Reason == componentUnavailable:
		p.Severity = severityWarning // Its pods may only be starting.
		p.Commands = []string{r.inspect(row)}
	case p.Reason == componentFailed, p.Reason == componentStuck:
		p.Commands = []string{r.inspect(row)}
	default:
		return nil
	}

	return p
}

// withWorkloadProblem adds the problem of a workload. Where a condition reports the same Job, it
// only adds the command for its log. A failed Job that no condition names is a leftover that holds
// nothing up.
func withWorkloadProblem(problems []Problem, c Component, p *Problem) []Problem {
	if p == nil {
		return problems
	}

	at := slices.IndexFunc(problems, func(other Problem) bool {
		return c.Kind == kindJob && other.workload.Name == "" && strings.Contains(other.Cause, c.Name)
	})
	if at < 0 {
		if c.State == componentFailed {
			p.Severity = severityWarning
		}
		return append(problems, *p)
	}
	if !slices.ContainsFunc(problems[at].Commands, func(command string) bool {
		return strings.Contains(command, " logs ")
	}) {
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
	return decode[corev1.Pod](
		r,
		r.list(ctx, corev1.SchemeGroupVersion.WithResource("pods"), live.GetNamespace(), selector.String()),
	)
}
