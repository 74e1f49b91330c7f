package compare

import (
	"slices"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/lint"
)

// existingOrders decides whether an AppliedTooLate finding is older than the change. That finding says that an object
// is applied before something that it needs, such as its CRD.
//
// Other findings are matched with the base revision by their resource. A wrong order belongs to its cluster instead,
// because it is reported at any one of the objects that wait.
type existingOrders struct {
	// inBase has the wrong orders that the base reports.
	inBase map[wrongOrder]bool
	// newlyRendered are the head releases that could not be checked in the base, where they may hide a wrong order.
	newlyRendered []*ReleaseNode
	// editedEntries has the head entries with an added or changed object.
	editedEntries map[*lint.Entry]bool
	// reorderedClusters has the clusters in which a changed resource gets another owner or other dependencies.
	reorderedClusters map[string]bool
}

// wrongOrder identifies an AppliedTooLate finding in both revisions.
type wrongOrder struct {
	cluster string
	// identity is the Value of the finding.
	identity string
}

func (c *Comparison) newExistingOrders(baseFindings subjectFindings) existingOrders {
	orders := existingOrders{
		inBase:            collectWrongOrders(baseFindings),
		editedEntries:     map[*lint.Entry]bool{},
		reorderedClusters: map[string]bool{},
	}

	for _, change := range c.Changes {
		n := change.After
		if n == nil {
			continue
		}

		orders.editedEntries[n.Entry] = true
		if n.InOtherRevision != nil && !haveSameOrder(n, n.InOtherRevision) {
			orders.reorderedClusters[n.Cluster()] = true
		}
	}

	for _, release := range c.Head.Releases {
		if release.isNewlyRendered() {
			orders.newlyRendered = append(orders.newlyRendered, release)
		}
	}

	return orders
}

// mayInclude reports whether a head finding is a wrong order that the base has, or may have had unnoticed.
func (o existingOrders) mayInclude(entry *lint.Entry, f lint.Finding) bool {
	if f.Code != finding.AppliedTooLate {
		return false
	}
	if o.inBase[wrongOrder{cluster: entry.Cluster, identity: f.Value}] {
		return true
	}
	if o.reorderedClusters[entry.Cluster] {
		return false
	}

	// The finding may be new only because a release is now rendered. That release is reported as not compared.
	return slices.ContainsFunc(o.newlyRendered, func(release *ReleaseNode) bool {
		if release.Entry == entry {
			return true
		}

		isUneditedInSameCluster := release.Entry.Cluster == entry.Cluster && !o.editedEntries[entry]

		return isUneditedInSameCluster && slices.Contains(f.Involves, release.Resource.String())
	})
}

func collectWrongOrders(bySubject subjectFindings) map[wrongOrder]bool {
	orders := map[wrongOrder]bool{}
	for subject, findings := range bySubject {
		for _, f := range findings {
			if f.Code == finding.AppliedTooLate && f.Value != "" {
				orders[wrongOrder{cluster: subject.cluster, identity: f.Value}] = true
			}
		}
	}

	return orders
}

// haveSameOrder reports whether two revisions of a resource have the same owner, and wait for the same objects.
func haveSameOrder(a, b *Node) bool {
	if a.Owner != nil && a.Owner.InOtherRevision != b.Owner {
		return false
	}

	return haveSameSpecField(a, b, "dependsOn") &&
		haveSameSpecField(a, b, "wait") &&
		haveSameSpecField(a, b, "healthChecks")
}

// isNewlyRendered reports whether a changed release renders in the head, and could not be checked in the base.
// A release that failed in the base does not count, because it may be compared with an earlier commit.
func (r *ReleaseNode) isNewlyRendered() bool {
	oldRelease := r.InOtherRevision
	if r.Rendered == nil || oldRelease == nil {
		return false
	}

	return oldRelease.RenderFailure().Unchecked != "" && oldRelease.isAffectedGap()
}
