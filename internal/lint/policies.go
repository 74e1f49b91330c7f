package lint

import (
	"context"

	"github.com/portcullis-operator/portcullis/internal/gitops"
	"github.com/portcullis-operator/portcullis/internal/policy"
)

// WithPolicies returns checkers that apply Request.Policies to Flux and Argo CD releases. The operator's kinds apply them anyway.
func (c Checkers) WithPolicies() Checkers {
	out := make(Checkers, len(c))
	for i, checker := range c {
		out[i] = policed{checker}
	}
	return out
}

type policed struct{ Checker }

func (p policed) Check(ctx context.Context, req Request) ([]Outcome, error) {
	covered := func(r *Release) bool {
		return r != nil && r.GitOps != nil && len(req.Policies.For(policy.TargetOf(r.GitOps.PolicySubject(req.Object))).Policies) > 0
	}
	outcomes, err := p.Checker.Check(ctx, req)
	for i, o := range outcomes {
		if r := o.Release; !o.Skipped && covered(r) {
			checked := gitops.Outcome{Release: *r.GitOps, Checked: gitops.Checked{Rendered: r.Rendered, Input: r.Check, Tools: r.Tools}}
			checked.Effective, checked.Missing = r.Effective, r.Missing
			found, err := checked.CheckPolicies(ctx, req.Policies, req.Object, nil)
			if err != nil {
				return nil, err
			}
			outcomes[i].Faults = append(outcomes[i].Faults, found...)
		}
	}
	return outcomes, err
}
