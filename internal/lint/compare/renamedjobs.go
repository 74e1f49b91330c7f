package compare

import (
	"slices"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/kube/diff"
)

// maxRenameCandidates bounds the search for the old name of one Job. Both revisions list their Jobs in the same order,
// so the old name is among the first that are not paired yet.
const maxRenameCandidates = 32

// findRenamedJobs pairs the hooks and Jobs that only get a new name. Charts put a hash of their values into such a
// name, so that the Job runs again after every edit. The result maps each of the two objects to the other.
func (c *Comparison) findRenamedJobs() map[*Node]*Node {
	type group struct {
		section diffSection
		kind    string
	}
	groupOf := func(n *Node) group {
		return group{section: c.sectionOf(n), kind: kindAndHook(n)}
	}

	removed := map[group][]*Node{}
	for _, change := range c.Changes {
		if change.After == nil && change.Before.runsOnce() && !change.Before.isLeftOut() {
			key := groupOf(change.Before)
			removed[key] = append(removed[key], change.Before)
		}
	}

	partners := map[*Node]*Node{}
	for _, change := range c.Changes {
		if change.Before != nil || !change.After.runsOnce() {
			continue
		}

		added := change.After
		key := groupOf(added)
		candidates := removed[key][:min(len(removed[key]), maxRenameCandidates)]
		if i := slices.IndexFunc(
			candidates,
			func(before *Node) bool { return differOnlyInName(before, added) },
		); i >= 0 {
			partners[candidates[i]], partners[added] = added, candidates[i]
			removed[key] = slices.Delete(removed[key], i, i+1)
		}
	}
	return partners
}

// runsOnce reports whether an object is a Job, or a hook without data.
func (n *Node) runsOnce() bool {
	return n.Kind == "Job.batch" || n.Role == deploy.Hook && !n.HoldsData()
}

// differOnlyInName also accepts the differences that a diff always folds, such as the label of the chart's version.
func differOnlyInName(before, after *Node) bool {
	fields := diff.Fields(before.withoutRandomOutput(), after.withoutRandomOutput())
	return !slices.ContainsFunc(fields, func(field diff.Field) bool {
		return field.Name != "metadata.name" && !field.IsNoise()
	})
}
