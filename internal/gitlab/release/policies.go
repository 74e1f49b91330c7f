package release

import (
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
)

// CheckPolicies returns the finding code that blocks a plan if the plan adds a policy violation to a
// running release. Existing violations block nothing, and neither do the rules of a new or edited policy.
// An upgrade that is under way, for which upgradePart is not empty, is never blocked.
func (inst Instance) CheckPolicies(planned plan.Plan, upgradePart string) []finding.Code {
	if upgradePart != "" || len(inst.newlyBrokenRules(planned)) == 0 {
		return nil
	}
	return []finding.Code{finding.PolicyViolated}
}

// policiesAfter returns the new status.policies for a plan. That field records the rules that the running
// release breaks and their offenders, which are the places in the release that break them.
func (inst Instance) policiesAfter(planned plan.Plan, upgradePart string) *v2alpha1.PolicyStatus {
	// A new release that breaks a rule is refused, so there are no running offenders to record.
	if !inst.Ran() && len(planned.BrokenRules) > 0 {
		return inst.OldStatus.Policies
	}

	record := inst.recordedPolicies()
	if len(inst.CheckPolicies(planned, upgradePart)) > 0 {
		record.Refused = inst.newlyBrokenRules(planned)
		return &record
	}

	identities := policyIdentities(planned)
	if len(identities) == 0 {
		return nil
	}

	// The offenders are unknown after a failed render, for example. Without the old record, the running
	// offenders would count as new once the release can be checked again.
	if slices.Contains(planned.Offenders, plan.OffendersUnknown) {
		return inst.OldStatus.Policies
	}

	// A step of an upgrade does not render the final objects, so only the rules are recorded.
	if upgradePart != "" {
		broken := slices.Concat(record.Broken, planned.BrokenRules)
		slices.Sort(broken)
		return &v2alpha1.PolicyStatus{Evaluated: identities, Broken: slices.Compact(broken)}
	}

	return &v2alpha1.PolicyStatus{Evaluated: identities, Broken: planned.BrokenRules, Offenders: planned.Offenders}
}

// newlyBrokenRules returns the rules, each as "POLICY/RULE", for which a plan adds an offender.
func (inst Instance) newlyBrokenRules(planned plan.Plan) []string {
	record := inst.recordedPolicies()
	identities := policyIdentities(planned)

	var rules []string
	for _, rule := range planned.BrokenRules {
		// A new or edited policy excuses its rules, unless they have already blocked a change.
		enforced := isPolicyUnchanged(rule, identities, record.Evaluated) || slices.Contains(record.Refused, rule)
		if enforced && hasNewOffender(record, rule, planned.Offenders) {
			rules = append(rules, rule)
		}
	}

	return rules
}

// isPolicyUnchanged reports whether the policy of a rule still has its recorded identity. Other policies
// do not count, because the owner of a resource can change which of them apply by editing its labels.
func isPolicyUnchanged(rule string, current, recorded []string) bool {
	policyName, _, _ := strings.Cut(rule, "/")
	return slices.ContainsFunc(current, func(identity string) bool {
		return strings.HasPrefix(identity, policyName+"@") && slices.Contains(recorded, identity)
	})
}

// hasNewOffender reports whether a broken rule has an offender that the record does not cover.
func hasNewOffender(record v2alpha1.PolicyStatus, rule string, offenders []string) bool {
	if !slices.Contains(record.Broken, rule) {
		return true
	}

	// A rule that is recorded without its offenders, as older operators did, covers all of them.
	recorded := offendersOfRule(record.Offenders, rule)
	if len(recorded) == 0 {
		return false
	}

	isRecorded := finding.ExistingOffenders(recorded, offendersOfRule(offenders, rule))
	return slices.Contains(isRecorded, false)
}

func offendersOfRule(offenders []string, rule string) []string {
	var matching []string
	for _, offender := range offenders {
		if finding.ParseOffender(offender).Rule == rule {
			matching = append(matching, offender)
		}
	}
	return matching
}

// recordedPolicies returns a copy of status.policies, or the zero value if it is not set.
func (inst Instance) recordedPolicies() v2alpha1.PolicyStatus {
	if inst.OldStatus.Policies == nil {
		return v2alpha1.PolicyStatus{}
	}
	return *inst.OldStatus.Policies
}

// policyIdentities returns "NAME@IDENTITY" for each policy of a plan. Editing a policy changes its identity.
func policyIdentities(planned plan.Plan) []string { return planned.Policies.Identities() }
