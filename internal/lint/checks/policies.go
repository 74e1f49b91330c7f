package checks

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/policy"
)

// maxNamedReleases is how many releases one note names.
const maxNamedReleases = 20

// policyCoverage names the releases which a policy seems to cover and was not, or not fully, evaluated for.
func policyCoverage(_ context.Context, cluster *lint.Cluster) error {
	if cluster.Policies == nil {
		return nil
	}

	releases := map[coverageGap][]string{}
	for _, e := range cluster.Entries {
		if e.Release == nil || e.Release.GitOps == nil {
			continue
		}
		subject := e.Release.GitOps.PolicySubject(e.Object)
		name := strings.TrimSpace(
			subject.GetKind() + " " + strings.TrimPrefix(subject.GetNamespace()+"/"+subject.GetName(), "/"),
		)
		for _, gap := range coverageGaps(cluster.Policies(subject.GetNamespace()), policy.TargetOf(subject), e.Release) {
			releases[gap] = append(releases[gap], name)
		}
	}

	for gap, names := range releases {
		slices.Sort(names)
		names = slices.Compact(names)
		if len(names) > maxNamedReleases {
			names = append(names[:maxNamedReleases], fmt.Sprintf("and %d more", len(names)-maxNamedReleases))
		}
		cluster.Notes = append(
			cluster.Notes,
			fmt.Sprintf("ReleasePolicy %s %s %s: %s", gap.policy, gap.what, strings.Join(names, ", "), gap.why),
		)
	}

	return nil
}

type coverageGap struct{ policy, what, why string }

func coverageGaps(set policy.Set, target policy.Target, release *lint.Release) []coverageGap {
	var out []coverageGap
	for _, p := range set.Policies {
		if p.Skips(target) {
			out = append(
				out,
				coverageGap{
					p.Name,
					"does not cover",
					`"*" selects only the GitLab kinds; helmreleases and applications must be named in resourceRules`,
				},
			)
		}
	}
	for _, p := range set.For(target).Policies {
		if p.NeedsObjects() && release.Rendered == nil {
			out = append(out, coverageGap{p.Name, "did not check the objects of", "not rendered"})
		}
	}
	return out
}
