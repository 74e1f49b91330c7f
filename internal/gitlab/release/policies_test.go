package release

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/policy"
)

func TestWhatAPolicyStopsOfAReleaseThatRan(t *testing.T) {
	set := func(generation string) policy.Set {
		return policy.Set{Policies: []*policy.Policy{{Name: "a", Identity: generation}}}
	}
	breaking := func(generation string, broken ...string) plan.Plan {
		return plan.Plan{Inputs: plan.Inputs{Policies: set(generation)}, BrokenRules: broken}
	}
	on := func(generation string, broken, refused []string) *v2alpha1.PolicyStatus {
		return &v2alpha1.PolicyStatus{Evaluated: policyIdentities(breaking(generation)), Broken: broken, Refused: refused}
	}
	one, other := []string{"a/1"}, []string{"a/2"}
	for name, c := range map[string]struct {
		before, want *v2alpha1.PolicyStatus
		plan         plan.Plan
		never, hop   bool
		stops        bool
	}{
		"nothing that keeps its rules":                           {before: on("1", nil, nil), plan: breaking("1"), want: on("1", nil, nil)},
		"a rule that is broken now and was not":                  {before: on("1", nil, nil), plan: breaking("1", "a/1"), want: on("1", nil, one), stops: true},
		"no rule that what runs breaks":                          {before: on("1", one, nil), plan: breaking("1", "a/1"), want: on("1", one, nil)},
		"another rule than the one that what runs breaks":        {before: on("1", one, nil), plan: breaking("1", "a/1", "a/2"), want: on("1", one, other), stops: true},
		"no rule of a policy that came later":                    {plan: breaking("1", "a/1"), want: on("1", one, nil)},
		"no rule of a policy that changed":                       {before: on("1", nil, nil), plan: breaking("2", "a/1"), want: on("2", one, nil)},
		"what was refused, although another policy changed":      {before: on("1", nil, one), plan: breaking("2", "a/1"), want: on("1", nil, one), stops: true},
		"nothing once the value is right again":                  {before: on("1", nil, one), plan: breaking("1"), want: on("1", nil, nil)},
		"no upgrade under way":                                   {before: on("1", nil, nil), plan: breaking("1", "a/1"), hop: true, want: on("1", one, nil)},
		"and nothing is on record for what never ran":            {plan: breaking("1", "a/1"), never: true},
		"and nothing is on record without policies any more":     {before: on("1", one, nil), plan: plan.Plan{}},
		"and what never ran has a record once it keeps them all": {plan: breaking("1"), never: true, want: on("1", nil, nil)},
	} {
		t.Run(name, func(t *testing.T) {
			p := Instance{OldStatus: v2alpha1.ReleaseStatus{Version: "10.4.1", Policies: c.before}}
			if c.never {
				p.OldStatus.Version = ""
			}
			part := ""
			if c.hop {
				part = "Step"
			}
			if stops := len(p.CheckPolicies(c.plan, part)) > 0; stops != c.stops {
				t.Errorf("it stops the release: %v", stops)
			}
			if diff := cmp.Diff(c.want, p.policiesAfter(c.plan, part)); diff != "" {
				t.Errorf("on record (-want +got):\n%s", diff)
			}
		})
	}
}

// Which policies apply follows from labels that the owner of a release sets.
func TestAnotherPolicyExcusesNoRuleOfThisOne(t *testing.T) {
	one := &policy.Policy{Name: "a", Identity: "1"}
	both := []*policy.Policy{one, {Name: "b", Identity: "1"}}
	p := Instance{OldStatus: v2alpha1.ReleaseStatus{Version: "10.4.1", Policies: &v2alpha1.PolicyStatus{Evaluated: []string{"a@1"}}}}
	if len(p.CheckPolicies(plan.Plan{Inputs: plan.Inputs{Policies: policy.Set{Policies: both}}, BrokenRules: []string{"a/1"}}, "")) == 0 {
		t.Error("a rule that is broken now is taken for one that came later")
	}
}

func TestTheReconcilerComparesOffenders(t *testing.T) {
	const web, api, shell = "a/1#web.x.c", "a/1#api.x.c", "a/1#shell.x.c"
	status := v2alpha1.ReleaseStatus{Version: "10.4.1", Policies: &v2alpha1.PolicyStatus{Evaluated: []string{"a@1"}, Broken: []string{"a/1"}}}
	for _, step := range []struct {
		name, part string
		offenders  []string
		stops      bool
	}{
		{name: "a record of an older version", offenders: []string{web, api}},
		{name: "a third offender", offenders: []string{web, api, shell}, stops: true},
		{name: "it is taken back", offenders: []string{web, api}},
		{name: "one is fixed", offenders: []string{api}},
		{name: "a render fails", offenders: []string{plan.OffendersUnknown}},
		{name: "the fixed one returns", offenders: []string{web, api}, stops: true},
		{name: "the remaining one still runs", offenders: []string{api}},
		{name: "a step of an upgrade", part: "Step", offenders: []string{shell}},
		{name: "the end of the upgrade", offenders: []string{api}},
	} {
		pl := plan.Plan{Inputs: plan.Inputs{Policies: policy.Set{Policies: []*policy.Policy{{Name: "a", Identity: "1"}}}}, Offenders: step.offenders}
		if step.offenders[0] != plan.OffendersUnknown {
			pl.BrokenRules = []string{"a/1"}
		}
		p := Instance{OldStatus: status}
		if stops := len(p.CheckPolicies(pl, step.part)) > 0; stops != step.stops {
			t.Errorf("%s: stops = %v", step.name, stops)
		}
		status.Policies = p.policiesAfter(pl, step.part)
	}
}
