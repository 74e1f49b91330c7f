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

// report stores the status.
func (p *pass) report(summary decision.Summary, upgraded decision.UpgradeResult) {
	s, old := &p.status, &p.core.Status
	p.reportUpgrade(summary.Ending, upgraded)
	if u := s.Upgrade; u != nil && u.Version != s.Version {
		p.hops.Enter(u.Version, u.Step, u.StepStartedAt.Time)
	}
	initialized := p.reportInitialized(summary.Ending.Initialized())
	s.UpgradeHops, s.Conditions = p.hops, []metav1.Condition{
		{Type: v2alpha1.ConditionUpgradeable, Reason: p.reason, Message: p.message, ObservedGeneration: p.core.Generation},
		{Type: v2alpha1.ConditionInitialized, Reason: initialized},
	}
	if initialized == v2alpha1.ReasonChartRendered {
		s.Conditions[1].Status = metav1.ConditionTrue
	}
	for _, c := range []*metav1.Condition{summary.HeldValues, summary.Keys} {
		if c == nil {
			continue
		}
		c.LastTransitionTime = metav1.NewTime(p.now)
		if before := apimeta.FindStatusCondition(old.Conditions, c.Type); before != nil && before.Status == c.Status {
			c.LastTransitionTime = before.LastTransitionTime
		}
		s.Conditions = append(s.Conditions, *c)
	}
	if progressOf(s) != progressOf(old) || p.reason != p.Model.reason || initialized != p.initializedReason() {
		p.writes++
	}
	p.core.Status, p.Model.reason, p.Model.message = *s, p.reason, p.message
}

// reportUpgrade sets status.upgrade, and the reason and the message that a person reads of it.
func (p *pass) reportUpgrade(end decision.Ending, upgraded decision.UpgradeResult) {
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
	if p.blocked = ""; message != p.message {
		p.blocked = message
	}
	return reason
}

func (m *Model) initializedReason() string {
	if c := apimeta.FindStatusCondition(m.core.Status.Conditions, v2alpha1.ConditionInitialized); c != nil {
		return c.Reason
	}
	return ""
}

// progressOf has the fields of a status whose change makes another reconcile worthwhile.
func progressOf(s *v2alpha1.GitLabCoreStatus) [4]string {
	out := [4]string{s.Version, s.TargetVersion}
	if u := s.Upgrade; u != nil {
		out[2], out[3] = u.Version, string(u.Step)
	}
	return out
}
