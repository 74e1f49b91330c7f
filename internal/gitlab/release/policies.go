package release

import (
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
)

// CheckPolicies returns the code that stops a plan although the release ran: it has an offender
// that what runs does not have, and the policy is as it was, so that what is new is the release.
// Rules that came later, and offenders that run already, stop nothing, and an upgrade under way is
// never stopped.
func (inst Instance) CheckPolicies(pl plan.Plan, part string) []finding.Code {
	if part != "" || len(inst.newlyBroken(pl)) == 0 {
		return nil
	}
	return []finding.Code{finding.PolicyViolated}
}

// policiesAfter returns status.policies for the plan that a reconcile applies.
func (inst Instance) policiesAfter(pl plan.Plan, part string) *v2alpha1.PolicyStatus {
	switch evaluated := evaluated(pl); {
	case !inst.Ran() && len(pl.BrokenRules) > 0:
		// It is refused in any case, and nothing runs that could be on record.
	case len(inst.CheckPolicies(pl, part)) > 0:
		record := inst.recorded()
		record.Refused = inst.newlyBroken(pl)
		return &record
	case len(evaluated) == 0:
		return nil
	case slices.Contains(pl.Offenders, plan.OffendersUnknown):
		// The record stays, or the offenders that run would count as new once the release can be checked again.
	case part != "":
		// A step of an upgrade does not render the objects of its end, so only rules are recorded.
		broken := slices.Concat(inst.recorded().Broken, pl.BrokenRules)
		slices.Sort(broken)
		return &v2alpha1.PolicyStatus{Evaluated: evaluated, Broken: slices.Compact(broken)}
	default:
		return &v2alpha1.PolicyStatus{Evaluated: evaluated, Broken: pl.BrokenRules, Offenders: pl.Offenders}
	}

	return inst.OldStatus.Policies
}

// newlyBroken returns the rules for which a plan has an offender that is not on record. A rule is
// excused where its own policy is another one since: which others apply depends on labels of the
// resource, and says nothing.
func (inst Instance) newlyBroken(pl plan.Plan) []string {
	record := inst.recorded()
	now := evaluated(pl)
	return slices.DeleteFunc(slices.Clone(pl.BrokenRules), func(rule string) bool {
		name, _, _ := strings.Cut(rule, "/")
		same := slices.ContainsFunc(now, func(state string) bool {
			return strings.HasPrefix(state, name+"@") && slices.Contains(record.Evaluated, state)
		})
		return (!same && !slices.Contains(record.Refused, rule)) || onRecord(record, rule, pl.Offenders)
	})
}

// onRecord reports whether every offender of a rule runs already. A record without its offenders,
// as older versions wrote, covers all.
func onRecord(record v2alpha1.PolicyStatus, rule string, offenders []string) bool {
	ofRule := func(all []string) []string {
		return slices.DeleteFunc(slices.Clone(all), func(o string) bool {
			return finding.ParseOffender(o).Rule != rule
		})
	}
	before := ofRule(record.Offenders)
	return slices.Contains(record.Broken, rule) &&
		(len(before) == 0 || !slices.Contains(finding.ExistingOffenders(before, ofRule(offenders)), false))
}

func (inst Instance) recorded() v2alpha1.PolicyStatus {
	if inst.OldStatus.Policies == nil {
		return v2alpha1.PolicyStatus{}
	}
	return *inst.OldStatus.Policies
}

// evaluated names the policies of a plan in their states.
func evaluated(pl plan.Plan) []string { return pl.Policies.Identities() }
