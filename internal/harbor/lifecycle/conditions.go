package lifecycle

import (
	"cmp"
	"context"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/harbor/rules"
	"github.com/portcullis-operator/portcullis/internal/runtime/condition"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
	"github.com/portcullis-operator/portcullis/internal/runtime/reconciler"
)

func (r *Reconciler[P, R]) at(p *pass[P, R]) condition.Pass {
	return condition.Pass{Generation: p.object.GetGeneration(), Now: r.Now()}
}

// flag sets a condition that is present only while it applies. An empty message removes it.
func (r *Reconciler[P, R]) flag(p *pass[P, R], conditionType, reason, message string) {
	status := p.object.GetHarborStatus()
	if message == "" {
		status.Conditions = condition.Without(status.Conditions, conditionType)
		return
	}
	status.Conditions = condition.Merge(status.Conditions, r.at(p), metav1.Condition{
		Type:    conditionType,
		Status:  metav1.ConditionTrue,
		Reason:  reason,
		Message: message,
	})
}

// markReconciling withdraws Ready from a new generation before Harbor is asked, which can take long.
func (r *Reconciler[P, R]) markReconciling(ctx context.Context, p *pass[P, R]) outcome.Outcome {
	status := p.object.GetHarborStatus()
	ready := apimeta.FindStatusCondition(status.Conditions, condition.Ready)
	if ready != nil && ready.ObservedGeneration == p.object.GetGeneration() {
		return outcome.Continue{}
	}
	status.Conditions = condition.Summarise(status.Conditions, r.at(p), condition.Summary{
		Outcome: outcome.Wait{Reason: v1alpha1.ReasonReconciling, Message: "comparing the spec with Harbor"},
	})
	return r.record(ctx, p)
}

// suspend reports that nothing is done. As in Flux, Ready keeps its last value.
func (r *Reconciler[P, R]) suspend(ctx context.Context, p *pass[P, R]) error {
	const message = "spec.suspend is set: Harbor is neither read nor changed"
	r.flag(p, v1alpha1.ConditionSuspended, v1alpha1.ReasonSuspended, message)
	status := p.object.GetHarborStatus()
	status.Conditions, status.ObservedGeneration = condition.Without(
		status.Conditions,
		condition.Reconciling,
	), p.object.GetGeneration()
	if apimeta.FindStatusCondition(status.Conditions, condition.Ready) == nil {
		status.Conditions = condition.Merge(status.Conditions, r.at(p), metav1.Condition{
			Type:    condition.Ready,
			Status:  metav1.ConditionUnknown,
			Reason:  v1alpha1.ReasonSuspended,
			Message: message,
		})
	}
	if !apimeta.IsStatusConditionTrue(status.Conditions, condition.Ready) &&
		!apimeta.IsStatusConditionTrue(status.Conditions, condition.Stalled) {
		// Flux would wait for it until its timeout, and hold back the commit that resumes it.
		status.Conditions = condition.Merge(status.Conditions, r.at(p), metav1.Condition{
			Type:    condition.Stalled,
			Status:  metav1.ConditionTrue,
			Reason:  v1alpha1.ReasonSuspended,
			Message: message,
		})
	}

	_, err := reconciler.WriteStatus(ctx, r.Client, p.before, p.object)
	return err
}

// warnMisread reports stored rules that Harbor misreads. They stay in effect: they may be older than the check.
func (r *Reconciler[P, R]) warnMisread(ctx context.Context, p *pass[P, R]) {
	message := describe(append(rules.Misread(p.object), r.labelFilters(ctx, p.object)...))
	was := apimeta.FindStatusCondition(p.object.GetHarborStatus().Conditions, v1alpha1.ConditionSpecWarning)
	if message != "" && (was == nil || was.Message != message) {
		r.emit(p.object, corev1.EventTypeWarning, string(finding.RuleMisread), message)
	}
	r.flag(p, v1alpha1.ConditionSpecWarning, string(finding.RuleMisread), message)
}

// labelFilters checks a ReplicationPolicy against a source in its own namespace. The webhook cannot read that Registry.
func (r *Reconciler[P, R]) labelFilters(ctx context.Context, o client.Object) []finding.Fault {
	policy, replicates := o.(*v1alpha1.ReplicationPolicy)
	if !replicates || policy.Spec.SourceRegistryRef == nil {
		return nil
	}
	ref := policy.Spec.SourceRegistryRef
	key := client.ObjectKey{Namespace: cmp.Or(ref.Namespace, policy.Namespace), Name: ref.Name}
	var source v1alpha1.Registry
	if key.Namespace != policy.Namespace || r.Client.Get(ctx, key, &source) != nil {
		return nil // The condition Ready reports a source that cannot be read.
	}
	return rules.LabelFilters(policy.Spec, string(source.Spec.Type))
}

// refuseMisread keeps a rule that the webhook would have refused from reaching Harbor for the first time.
func refuseMisread(o Managed) outcome.Outcome {
	refused := slices.DeleteFunc(rules.Misread(o), func(f finding.Fault) bool { return f.Severity != finding.Error })
	if len(refused) == 0 {
		return outcome.Continue{}
	}
	return outcome.Refuse{Reason: v1alpha1.ReasonInvalidSpec, Message: describe(refused)}
}

func describe(findings []finding.Fault) string {
	lines := make([]string, 0, len(findings))
	for _, f := range findings {
		lines = append(lines, f.Field+": "+f.Text())
	}
	return condition.Join(lines)
}

// emit sends an event, cut to the length that the API server accepts.
func (r *Reconciler[P, R]) emit(about runtime.Object, eventType, reason, message string) {
	const maxNote = 1024
	r.Events.Eventf(
		about,
		nil,
		eventType,
		reason,
		"Reconcile",
		"%s",
		strings.ToValidUTF8(message[:min(len(message), maxNote)], ""),
	)
}
