package compare

import (
	"slices"

	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/repo/applicationset"
)

// generatedBy returns the Applications of each ApplicationSet that both revisions have.
func (s *Side) generatedBy() map[*Node][]*Node {
	out := map[*Node][]*Node{}
	for _, n := range s.Nodes {
		if n.Kind == argocd.KindApplication && n.OwnedBy(argocd.KindApplicationSet) && n.Owner.InOtherRevision != nil {
			out[n.Owner] = append(out[n.Owner], n)
		}
	}
	return out
}

// markUnknownClusters marks the generated Applications that only seem to come or go, because a
// placeholder takes the place of known clusters or the other way round. Argo CD also deletes
// nothing from a cluster that is no longer registered.
func (s *Side) markUnknownClusters() {
	for set, applications := range s.generatedBy() {
		if !applicationset.NeedsCluster(set.Object) || !slices.ContainsFunc(applications, func(n *Node) bool {
			return n.InOtherRevision == nil
		}) {
			continue
		}

		here := set.Expansion()
		there := set.InOtherRevision.Expansion()
		placeholdersGo := here.UnknownClusters() > there.UnknownClusters()
		for _, n := range applications {
			if n.InOtherRevision != nil {
				continue
			}
			replaced := placeholdersGo && standsForAny(n, here)
			leftInCluster := s.IsBase && unregistered(n, set)
			n.unknown = n.unknown || replaced || leftInCluster
		}
	}
}

// Expansion returns what the node of an ApplicationSet generates.
func (n *Node) Expansion() applicationset.Expansion { return n.OwnEntry().ExpandApplicationSet() }

// OwnEntry returns the entry that is about the resource itself, also if a release renders it.
func (n *Node) OwnEntry() *lint.Entry {
	if len(n.OwnEntries) > 0 {
		return n.OwnEntries[0]
	}
	return n.Entry
}

// standsForAny reports whether an Application is one that may not exist.
func standsForAny(application *Node, in applicationset.Expansion) bool {
	i := indexOfName(in, application.ID.Name)
	return i < 0 || in.Assumed[i] // A name that is not there was inferred from a file.
}

// unregistered reports whether the destination of an Application is a known cluster that the other
// revision of its set lacks.
func unregistered(application, set *Node) bool {
	isDestination := func(c applicationset.Cluster) bool {
		return c.Server == application.StringAt("spec", "destination", "server") ||
			c.Name == application.StringAt("spec", "destination", "name")
	}
	before := set.OwnEntry().ArgoCDController().Clusters
	after := set.InOtherRevision.OwnEntry().ArgoCDController().Clusters
	i := slices.IndexFunc(before, isDestination)
	switch {
	case i < 0 || slices.ContainsFunc(after, isDestination):
		return false
	case before[i].Server == argocd.LocalServer: // Argo CD always reaches its own cluster, but without any known one it may have a Secret elsewhere.
		return len(after) == 0
	}
	return true
}
