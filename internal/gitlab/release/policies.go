package release

import (
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
)

// CheckPolicies returns the code that stops a plan although the release ran: it breaks a rule that what runs keeps, and the policy is as it
// was, so that what is new is the release. Rules that came later, and those that what runs breaks already, stop nothing, and an
// upgrade under way is never stopped.
func (p *Pass) CheckPolicies(pl plan.Plan) []finding.Code {
	if p.Part != "" || len(p.newlyBroken(pl)) == 0 {
		return nil
	}
	return []finding.Code{finding.PolicyViolated}
}

// NotePolicies is CheckPolicies for the plan that the pass applies. It puts on record which rules that breaks.
func (p *Pass) NotePolicies(pl plan.Plan) []finding.Code {
	stops := p.CheckPolicies(pl)
	switch evaluated := evaluated(pl); {
	case !p.Ran() && len(pl.BrokenRules) > 0:
		// It is refused in any case, and nothing runs that could be on record.
	case len(stops) > 0:
		record := p.recorded()
		record.Refused = p.newlyBroken(pl)
		p.NewStatus.Policies = &record
	case len(evaluated) == 0:
		p.NewStatus.Policies = nil
	default:
		p.NewStatus.Policies = &v2alpha1.PolicyStatus{Evaluated: evaluated, Broken: pl.BrokenRules}
	}
	return stops
}

// newlyBroken returns the rules that a plan breaks and what is on record does not. A rule is excused where its own policy is another one since:
// which others apply depends on labels of the resource, and says nothing.
func (p *Pass) newlyBroken(pl plan.Plan) []string {
	record, now := p.recorded(), evaluated(pl)
	return slices.DeleteFunc(slices.Clone(pl.BrokenRules), func(rule string) bool {
		policy, _, _ := strings.Cut(rule, "/")
		same := slices.ContainsFunc(now, func(state string) bool {
			return strings.HasPrefix(state, policy+"@") && slices.Contains(record.Evaluated, state)
		})
		return !slices.Contains(record.Refused, rule) && (!same || slices.Contains(record.Broken, rule))
	})
}

func (p *Pass) recorded() v2alpha1.PolicyStatus {
	if p.OldStatus.Policies == nil {
		return v2alpha1.PolicyStatus{}
	}
	return *p.OldStatus.Policies
}

// evaluated names the policies of a plan in their states.
func evaluated(pl plan.Plan) []string { return pl.Policies.Identities() }
