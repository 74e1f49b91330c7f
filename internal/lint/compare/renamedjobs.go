package compare

import (
	"slices"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/kube/diff"
)

// findRenamedJobs pairs the hooks and Jobs that only get a new name. Charts put a hash of their values into such a
// name, so that the Job runs again after every edit. The result maps each of the two objects to the other.
func (c *Comparison) findRenamedJobs() map[*Node]*Node {
	type group struct {
		section diffSection
		kind    string
		stem    string
	}
	groupOf := func(n *Node) group {
		return group{section: c.sectionOf(n), kind: kindAndHook(n), stem: nameStem(n.ID.Name)}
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
		for _, before := range removed[groupOf(added)] {
			if partners[before] == nil && differOnlyInName(before, added) {
				partners[before], partners[added] = added, before
				break
			}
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
