package lint

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/gitops"
	"github.com/portcullis-operator/portcullis/internal/policy"
)

// maxNamedReleases is how many releases one note names.
const maxNamedReleases = 20

// WithPolicies returns checkers that apply Request.Policies to Flux and Argo CD releases. The operator's kinds apply them anyway.
func (c Checkers) WithPolicies() Checkers {
	out := make(Checkers, len(c))
	for i, checker := range c {
		out[i] = policed{checker}
	}
	return out
}

type policed struct{ Checker }

// Check never skips a covered release: the policy may have changed although the release has not.
func (p policed) Check(ctx context.Context, req Request) ([]Outcome, error) {
	covered := func(r *Release) bool {
		return r != nil && r.GitOps != nil && len(req.Policies.For(policy.TargetOf(r.GitOps.PolicySubject(req.Object))).Policies) > 0
	}
	if skip := req.Skip; skip != nil {
		req.Skip = func(r *Release) bool { return !covered(r) && skip(r) }
	}
	outcomes, err := p.Checker.Check(ctx, req)
	for i, o := range outcomes {
		if r := o.Release; covered(r) {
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

// PolicyCoverage returns a Step that names the releases which a policy seems to cover and was not, or not fully, evaluated for.
func PolicyCoverage(policies func(cluster, namespace string) policy.Set) Step {
	return func(_ context.Context, cluster *Cluster) error {
		releases := map[coverageGap][]string{}
		for _, e := range cluster.Entries {
			if e.Release == nil || e.Release.GitOps == nil {
				continue
			}
			subject := e.Release.GitOps.PolicySubject(e.Object)
			name := strings.TrimSpace(subject.GetKind() + " " + strings.TrimPrefix(subject.GetNamespace()+"/"+subject.GetName(), "/"))
			for _, gap := range coverageGaps(policies(e.Cluster, subject.GetNamespace()), policy.TargetOf(subject), e.Release) {
				releases[gap] = append(releases[gap], name)
			}
		}
		for gap, names := range releases {
			slices.Sort(names)
			if names = slices.Compact(names); len(names) > maxNamedReleases {
				names = append(names[:maxNamedReleases], fmt.Sprintf("and %d more", len(names)-maxNamedReleases))
			}
			cluster.Notes = append(cluster.Notes, fmt.Sprintf("ReleasePolicy %s %s %s: %s", gap.policy, gap.what, strings.Join(names, ", "), gap.why))
		}
		return nil
	}
}

type coverageGap struct{ policy, what, why string }

func coverageGaps(set policy.Set, target policy.Target, release *Release) []coverageGap {
	var out []coverageGap
	for _, p := range set.Policies {
		if p.Skips(target) {
			out = append(out, coverageGap{p.Name, "does not cover", `"*" selects only the GitLab kinds; helmreleases and applications must be named in resourceRules`})
		}
	}
	for _, p := range set.For(target).Policies {
		if p.NeedsObjects() && release.Rendered == nil {
			out = append(out, coverageGap{p.Name, "did not check the objects of", "not rendered"})
		}
	}
	return out
}
