package lifecycle

import (
	"context"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/harbor/rules"
	"github.com/portcullis-operator/portcullis/internal/runtime/condition"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
	"github.com/portcullis-operator/portcullis/internal/runtime/reconciler"
)

// maxEventNoteBytes is the longest event message that the API server accepts.
const maxEventNoteBytes = 1024

// markReconciling withdraws the Ready condition when the spec has a new generation. It writes the status at once,
// because the requests to Harbor that follow can take a long time.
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

// suspend writes the status of a resource that has spec.suspend set. As in Flux, Ready keeps its last value.
func (r *Reconciler[P, R]) suspend(ctx context.Context, p *pass[P, R]) error {
	const message = "spec.suspend is set: Harbor is neither read nor changed"
	r.flag(p, v1alpha1.ConditionSuspended, v1alpha1.ReasonSuspended, message)

	status := p.object.GetHarborStatus()
	status.Conditions = condition.Without(status.Conditions, condition.Reconciling)
	status.ObservedGeneration = p.object.GetGeneration()

	if apimeta.FindStatusCondition(status.Conditions, condition.Ready) == nil {
		status.Conditions = condition.Merge(status.Conditions, r.at(p), metav1.Condition{
			Type:    condition.Ready,
			Status:  metav1.ConditionUnknown,
			Reason:  v1alpha1.ReasonSuspended,
			Message: message,
		})
	}

	// Without Stalled, Flux would wait for the resource until its timeout, and delay the commit that resumes it.
	isReady := apimeta.IsStatusConditionTrue(status.Conditions, condition.Ready)
	isStalled := apimeta.IsStatusConditionTrue(status.Conditions, condition.Stalled)
	if !isReady && !isStalled {
		r.flag(p, condition.Stalled, v1alpha1.ReasonSuspended, message)
	}

	_, err := reconciler.WriteStatus(ctx, r.Client, p.before, p.object)
	return err
}

// warnMisread sets the SpecWarning condition for rules that Harbor interprets differently from how they read.
// The rules stay in effect, because the resource may be older than the webhook's check.
func (r *Reconciler[P, R]) warnMisread(ctx context.Context, p *pass[P, R]) {
	findings := rules.Misread(p.object)
	findings = append(findings, r.checkReplication(ctx, p.object)...)
	message := joinFindings(findings)

	previous := apimeta.FindStatusCondition(p.object.GetHarborStatus().Conditions, v1alpha1.ConditionSpecWarning)
	isNew := previous == nil || previous.Message != message
	if message != "" && isNew {
		r.emit(p.object, corev1.EventTypeWarning, string(finding.RuleMisread), message)
	}

	r.flag(p, v1alpha1.ConditionSpecWarning, string(finding.RuleMisread), message)
}

// checkReplication reports what a ReplicationPolicy cannot do with its source Registry or its destination Project.
// The check is made here because the webhook cannot read those resources. Other namespaces are not read.
func (r *Reconciler[P, R]) checkReplication(ctx context.Context, resource client.Object) []finding.Fault {
	if _, isPolicy := resource.(*v1alpha1.ReplicationPolicy); !isPolicy {
		return nil
	}

	content, err := runtime.DefaultUnstructuredConverter.ToUnstructured(resource)
	if err != nil {
		return nil // The resource was decoded from this form.
	}
	policy := &unstructured.Unstructured{Object: content}
	policy.SetKind(r.Kind.Name)

	return rules.WithReferences(policy, nil, func(kind, namespace, name string) map[string]any {
		if name == "" || namespace != policy.GetNamespace() {
			return nil
		}

		referenced := &unstructured.Unstructured{}
		referenced.SetGroupVersionKind(v1alpha1.GroupVersion.WithKind(kind))
		if err := r.Client.Get(ctx, client.ObjectKey{Namespace: namespace, Name: name}, referenced); err != nil {
			return nil // Ready reports a source that cannot be read, and the destination needs no resource.
		}
		return referenced.Object
	})
}

// refuseMisread keeps a rule that the webhook would have rejected from reaching Harbor for the first time.
func refuseMisread(resource Managed) outcome.Outcome {
	rejected := slices.DeleteFunc(rules.Misread(resource), func(fault finding.Fault) bool {
		return fault.Severity != finding.Error
	})
	if len(rejected) == 0 {
		return outcome.Continue{}
	}

	return outcome.Refuse{Reason: v1alpha1.ReasonInvalidSpec, Message: joinFindings(rejected)}
}

// joinFindings formats findings as the message of one condition.
func joinFindings(findings []finding.Fault) string {
	lines := make([]string, 0, len(findings))
	for _, fault := range findings {
		lines = append(lines, fault.Field+": "+fault.Text())
	}
	return condition.Join(lines)
}

// flag sets a condition to True, or removes the condition if the message is empty.
// It is meant for conditions that are present only while they apply, such as Suspended.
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

// at returns the generation and the time with which conditions are stamped.
func (r *Reconciler[P, R]) at(p *pass[P, R]) condition.Pass {
	return condition.Pass{Generation: p.object.GetGeneration(), Now: r.Now()}
}

// readyReason returns the reason of the Ready condition, or "" if the resource has no such condition.
func readyReason(resource Managed) string {
	ready := apimeta.FindStatusCondition(resource.GetHarborStatus().Conditions, condition.Ready)
	if ready == nil {
		return ""
	}
	return ready.Reason
}

// emit sends an event, with the message truncated to the length that the API server accepts.
func (r *Reconciler[P, R]) emit(regarding runtime.Object, eventType, reason, message string) {
	note := message[:min(len(message), maxEventNoteBytes)]
	note = strings.ToValidUTF8(note, "") // The cut may have split a character.
	r.Events.Eventf(regarding, nil, eventType, reason, "Reconcile", "%s", note)
}
