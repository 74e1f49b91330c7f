package release

import (
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
)

// CheckPolicies returns the code that stops a plan although the release ran: it has an offender that what runs does not have, and the policy is as it
// was, so that what is new is the release. Rules that came later, and offenders that run already, stop nothing, and an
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
	case slices.Contains(pl.Offenders, plan.OffendersUnknown):
		// The record stays, or the offenders that run would count as new once the release can be checked again.
	case p.Part != "":
		// A step of an upgrade does not render the objects of its end, so only rules are recorded.
		broken := slices.Concat(p.recorded().Broken, pl.BrokenRules)
		slices.Sort(broken)
		p.NewStatus.Policies = &v2alpha1.PolicyStatus{Evaluated: evaluated, Broken: slices.Compact(broken)}
	default:
		p.NewStatus.Policies = &v2alpha1.PolicyStatus{Evaluated: evaluated, Broken: pl.BrokenRules, Offenders: pl.Offenders}
	}
	return stops
}

// newlyBroken returns the rules for which a plan has an offender that is not on record. A rule is excused where its own policy is another one since:
// which others apply depends on labels of the resource, and says nothing.
func (p *Pass) newlyBroken(pl plan.Plan) []string {
	record, now := p.recorded(), evaluated(pl)
	return slices.DeleteFunc(slices.Clone(pl.BrokenRules), func(rule string) bool {
		name, _, _ := strings.Cut(rule, "/")
		same := slices.ContainsFunc(now, func(state string) bool {
			return strings.HasPrefix(state, name+"@") && slices.Contains(record.Evaluated, state)
		})
		return !same && !slices.Contains(record.Refused, rule) || onRecord(record, rule, pl.Offenders)
	})
}

// onRecord reports whether every offender of a rule runs already. A record without its offenders, as older versions wrote, covers all.
func onRecord(record v2alpha1.PolicyStatus, rule string, offenders []string) bool {
	ofRule := func(all []string) []string {
		return slices.DeleteFunc(slices.Clone(all), func(o string) bool { return finding.ParseOffender(o).Rule != rule })
	}
	before := ofRule(record.Offenders)
	return slices.Contains(record.Broken, rule) && (len(before) == 0 || !slices.Contains(finding.ExistingOffenders(before, ofRule(offenders)), false))
}

func (p *Pass) recorded() v2alpha1.PolicyStatus {
	if p.OldStatus.Policies == nil {
		return v2alpha1.PolicyStatus{}
	}
	return *p.OldStatus.Policies
}

// evaluated names the policies of a plan in their states.
func evaluated(pl plan.Plan) []string { return pl.Policies.Identities() }
