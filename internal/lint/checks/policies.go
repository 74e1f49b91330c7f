package checks

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/policy"
)

// maxNamedReleases limits the number of releases that one note lists.
const maxNamedReleases = 20

// coverageGap says that a ReleasePolicy was not fully evaluated. Releases with an equal gap share one note.
type coverageGap struct {
	policyName string
	// effect stands between the policy and the releases in the note, such as "does not cover".
	effect string
	reason string
}

// notePolicyCoverage adds a note to the summary if a ReleasePolicy seems to cover releases for which it was not fully
// evaluated. Without the note, users would assume that those releases have passed the policy.
func notePolicyCoverage(_ context.Context, cluster *lint.Cluster) error {
	if cluster.Policies == nil {
		return nil
	}

	releasesByGap := map[coverageGap][]string{}
	for _, entry := range cluster.Entries {
		if entry.Release == nil || entry.Release.GitOps == nil {
			continue
		}

		subject := entry.Release.GitOps.PolicySubject(entry.Object)
		policies := cluster.Policies(subject.GetNamespace())
		for _, gap := range findCoverageGaps(policies, policy.TargetOf(subject), entry.Release) {
			releasesByGap[gap] = append(releasesByGap[gap], policySubjectName(subject))
		}
	}

	for gap, names := range releasesByGap {
		note := fmt.Sprintf("ReleasePolicy %s %s %s: %s", gap.policyName, gap.effect, listReleases(names), gap.reason)
		cluster.Notes = append(cluster.Notes, note)
	}

	return nil
}

// findCoverageGaps returns the policies whose wildcard skips a release, and those that need its missing output.
func findCoverageGaps(policies policy.Set, target policy.Target, release *lint.Release) []coverageGap {
	var gaps []coverageGap
	for _, candidate := range policies.Policies {
		if candidate.Skips(target) {
			gaps = append(gaps, coverageGap{
				policyName: candidate.Name,
				effect:     "does not cover",
				reason: `"*" selects only the GitLab kinds; ` +
					"helmreleases and applications must be named in resourceRules",
			})
		}
	}

	for _, matching := range policies.For(target).Policies {
		if matching.NeedsObjects() && release.Rendered == nil {
			gaps = append(gaps, coverageGap{
				policyName: matching.Name,
				effect:     "did not check the objects of",
				reason:     "not rendered",
			})
		}
	}

	return gaps
}

// policySubjectName returns "Kind namespace/name", without the kind or the namespace if they are empty.
func policySubjectName(subject *unstructured.Unstructured) string {
	namespacedName := strings.TrimPrefix(subject.GetNamespace()+"/"+subject.GetName(), "/")
	return strings.TrimSpace(subject.GetKind() + " " + namespacedName)
}

// listReleases joins the distinct names in sorted order, up to maxNamedReleases. It modifies the slice.
func listReleases(names []string) string {
	slices.Sort(names)
	names = slices.Compact(names)

	if omitted := len(names) - maxNamedReleases; omitted > 0 {
		names = append(names[:maxNamedReleases], fmt.Sprintf("and %d more", omitted))
	}

	return strings.Join(names, ", ")
}
