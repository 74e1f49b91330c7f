package gitlabsecrets

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	ctrl "sigs.k8s.io/controller-runtime"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/secretgen"
	"github.com/portcullis-operator/portcullis/internal/runtime/condition"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
	"github.com/portcullis-operator/portcullis/internal/runtime/reconciler"
)

// verdict is the outcome of a pass that knows what is there. What passes by itself comes before what needs a person, so
// that the next look is not put off.
func (p *pass) verdict(f failures) outcome.Outcome {
	switch {
	case len(f.broken) > 0:
		return failed(errors.New(condition.Join(append(f.broken, f.refused...))))
	case len(f.ending) > 0:
		return outcome.Wait{Reason: v2alpha1.ReasonProgressing, After: reconciler.Interval, Message: "the namespace is being deleted; no Secret is created in it"}
	case len(f.outdated) > 0:
		return outcome.Wait{Reason: v2alpha1.ReasonProgressing, After: reconciler.FirstRetry, Message: fmt.Sprintf(
			"another writer changed Secret %s; reconciling again", strings.Join(f.outdated, ", "))}
	case len(f.refused) > 0:
		return outcome.Refuse{Reason: v2alpha1.ReasonApplyFailed, Message: condition.Join(append(f.refused, p.reports()...))}
	}
	if reports := p.reports(); len(reports) > 0 {
		return outcome.Refuse{Reason: v2alpha1.ReasonUnitsReported, Message: condition.Join(reports)}
	}
	for _, s := range p.plan.Secrets {
		if !s.Ready {
			return outcome.Wait{Reason: v2alpha1.ReasonProgressing, After: reconciler.Interval, Message: fmt.Sprintf(
				"Secret %s does not hold what was written to it; another writer may have removed it", s.Name)}
		}
	}
	return outcome.Continue{}
}

// reports says what is left to a person, each once however many Secrets it is about.
func (p *pass) reports() []string {
	reports := p.plan.Reports()
	out := make([]string, 0, len(reports))
	for _, r := range reports {
		out = append(out, r.String())
	}
	return out
}

// reported are the units of one Secret that are left to a person, each once.
func reported(s secretgen.SecretPlan) []v2alpha1.ReportedUnit {
	var out []v2alpha1.ReportedUnit
	for _, d := range s.Decisions {
		known := slices.ContainsFunc(out, func(u v2alpha1.ReportedUnit) bool { return u.Unit == d.Unit.Name })
		if d.Action == secretgen.Report && !known {
			out = append(out, v2alpha1.ReportedUnit{Unit: d.Unit.Name, Reason: string(d.Reason), Message: d.Message})
		}
	}
	return out
}

// report writes the status, once, tells people what began, and says when to reconcile again. What needs a person is looked at
// every interval all the same: no watch tells that a permission was granted.
func (r *Reconciler) report(ctx context.Context, p *pass, o outcome.Outcome) (ctrl.Result, error) {
	after := p.resource.DeepCopy()
	after.Status = p.status(o)
	reported, result, err := reconciler.Report(ctx, r.Client, p.resource, after, o, reconciler.Interval)
	if reported {
		r.sendEvents(p, after)
		r.warnOfExpiry(p, after)
		r.expirations.note(p)
		r.remember(p, after, o)
	}
	if err != nil {
		return result, fmt.Errorf("reconcile GitLabSecrets %s/%s: %w", p.resource.Namespace, p.resource.Name, err)
	}
	return result, nil
}

// status computes the whole status. A pass that learned nothing leaves the Secrets, and the record, as they were.
func (p *pass) status(o outcome.Outcome) v2alpha1.GitLabSecretsStatus {
	at := condition.Pass{Generation: p.resource.Generation, Now: p.now}
	next := *p.resource.Status.DeepCopy()
	if p.decided {
		next.Secrets = p.secrets()
		next.Conditions = p.withValidity(next.Conditions, at)
	}
	summary := condition.Summary{
		Outcome: o, Done: v2alpha1.ReasonSecretsReady,
		DoneMessage: fmt.Sprintf("all %d declared Secrets exist", len(next.Secrets)),
	}
	next.Conditions = condition.SummariseWithSuspension(next.Conditions, at, summary, p.resource.Spec.Suspend)
	if request := p.resource.Annotations[v2alpha1.AnnotationReconcileRequest]; request != "" && !p.resource.Spec.Suspend {
		next.LastHandledReconcileAt = request
	}
	next.ObservedGeneration = condition.ObservedGeneration(next.ObservedGeneration, at, o)
	return next
}

// secrets is the state of each declared Secret, with the record of what was ready once.
func (p *pass) secrets() []v2alpha1.SecretStatus {
	record := secretgen.Record(p.resource.Spec, p.plan, p.readyUnits())
	out := make([]v2alpha1.SecretStatus, 0, len(p.plan.Secrets))
	for _, s := range p.plan.Secrets {
		out = append(out, v2alpha1.SecretStatus{Name: s.Name, Ready: s.Ready, ReadyUnits: record[s.Name], Reported: reported(s)})
	}
	return out
}
