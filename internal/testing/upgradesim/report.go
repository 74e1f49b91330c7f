package upgradesim

import (
	"cmp"

	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/decision"
	"github.com/portcullis-operator/portcullis/internal/runtime/condition"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
)

// report stores the status at the end of a reconcile. A status that shows progress counts as a write.
func (p *pass) report(summary decision.Summary, upgraded decision.UpgradeResult) {
	status, stored := &p.status, &p.core.Status
	status.RequestedVersion = summary.Request
	p.reportUpgrade(summary, upgraded)
	if hop := status.Upgrade; hop != nil && hop.Version != status.Version {
		p.hops.Enter(hop.Version, hop.Step, hop.StepStartedAt.Time)
	}

	initialized := p.reportInitialized(summary.Ending.Initialized())
	status.UpgradeHops = p.hops
	status.Conditions = []metav1.Condition{
		{
			Type:               v2alpha1.ConditionUpgradeable,
			Reason:             p.reason,
			Message:            p.message,
			ObservedGeneration: p.core.Generation,
		},
		{Type: v2alpha1.ConditionInitialized, Reason: initialized},
	}
	if initialized == v2alpha1.ReasonChartRendered {
		status.Conditions[1].Status = metav1.ConditionTrue
	}

	for _, c := range []*metav1.Condition{summary.HeldValues, summary.Keys} {
		if c == nil {
			continue
		}
		c.LastTransitionTime = metav1.NewTime(p.now)
		before := apimeta.FindStatusCondition(stored.Conditions, c.Type)
		if before != nil && before.Status == c.Status {
			c.LastTransitionTime = before.LastTransitionTime
		}
		status.Conditions = append(status.Conditions, *c)
	}
	if progressOf(status) != progressOf(stored) || p.reason != p.Model.reason || initialized != p.initializedReason() {
		p.writes++
	}

	p.core.Status = *status
	p.Model.reason = p.reason
	p.Model.message = p.message
}

// reportUpgrade sets status.upgrade, and the reason and the message that a person reads of it.
func (p *pass) reportUpgrade(summary decision.Summary, upgraded decision.UpgradeResult) {
	end := summary.Ending
	var begun *v2alpha1.UpgradeStatus
	if upgraded.Kind != "" {
		begun = decision.BegunHop(&p.core.Status, &upgraded.Upgrade, end.Stage, p.status.LastAttemptedVersion)
		why := condition.Rule{}.From(upgraded.Outcome)
		p.message = cmp.Or(why.Message, p.message)
		switch {
		case begun == nil && !upgraded.Holds():
			p.reason = v2alpha1.ReasonProgressing
		case why.Reason == "" || why.Reason == v2alpha1.ReasonUpgrading:
			p.reason = string(upgraded.Upgrade.Step)
		default:
			p.reason = why.Reason
		}
	} else if refusal, refused := end.Outcome.(outcome.Refuse); refused {
		p.message = refusal.Message
	}
	if upgraded.Holds() {
		p.failure = upgraded.Failure
	}

	p.status.Upgrade = upgraded.Status(&p.core.Status, &p.status.ReleaseStatus, begun, p.now)
}

// reportInitialized returns the reason of the condition Initialized. After a failure the hooks have to run again.
func (p *pass) reportInitialized(initialized outcome.Outcome) string {
	reason, message := p.initializedReason(), ""
	switch o := initialized.(type) {
	case outcome.Continue:
		reason = v2alpha1.ReasonChartRendered
	case outcome.Wait:
		reason, message = string(o.Reason), o.Message
	case outcome.Refuse:
		reason = string(o.Reason)
	case outcome.Fail:
		reason, message = string(o.Reason), o.Err.Error()
	}
	if decision.ShouldRerunHooks(initialized) {
		p.status.HooksGeneration = 0
	}

	p.blocked = ""
	if message != p.message {
		p.blocked = message
	}
	return reason
}

// initializedReason returns the stored reason of the condition Initialized, if any.
func (m *Model) initializedReason() string {
	if c := apimeta.FindStatusCondition(m.core.Status.Conditions, v2alpha1.ConditionInitialized); c != nil {
		return c.Reason
	}
	return ""
}

// progressOf has the fields of a status whose change makes another reconcile worthwhile.
func progressOf(status *v2alpha1.GitLabCoreStatus) [4]string {
	out := [4]string{status.Version, status.TargetVersion}
	if hop := status.Upgrade; hop != nil {
		out[2], out[3] = hop.Version, string(hop.Step)
	}
	return out
}
