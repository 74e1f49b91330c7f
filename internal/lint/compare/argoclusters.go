package compare

import (
	"slices"

	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/repo/applicationset"
)

// markUnknownClusters marks the generated Applications that only seem to be added or removed, so that they cause no
// false findings.
//
// An ApplicationSet can generate an Application for each cluster that is registered in Argo CD. If the repository does
// not list those clusters, a placeholder Application stands in for them. A change that adds or removes the list
// therefore changes the Applications of the comparison, although Argo CD may keep the same ones.
func (s *Side) markUnknownClusters() {
	isUnpaired := func(n *Node) bool { return n.InOtherRevision == nil }

	for set, applications := range s.generatedApplications() {
		if !applicationset.NeedsCluster(set.Object) || !slices.ContainsFunc(applications, isUnpaired) {
			continue
		}

		expansion := set.Expansion()
		otherExpansion := set.InOtherRevision.Expansion()
		hasMorePlaceholders := expansion.UnknownClusters() > otherExpansion.UnknownClusters()

		for _, application := range applications {
			if !isUnpaired(application) {
				continue
			}

			isReplacedPlaceholder := hasMorePlaceholders && isAssumedApplication(application, expansion)
			// Argo CD deletes nothing from a cluster that is no longer registered.
			isLeftInCluster := s.IsBase && isDestinationUnregistered(application, set)
			if isReplacedPlaceholder || isLeftInCluster {
				application.unknown = true
			}
		}
	}
}

// generatedApplications maps each ApplicationSet that exists in both revisions to its Applications in this revision.
func (s *Side) generatedApplications() map[*Node][]*Node {
	bySet := map[*Node][]*Node{}
	for _, n := range s.Nodes {
		if n.isGeneratedApplication() && n.Owner.InOtherRevision != nil {
			bySet[n.Owner] = append(bySet[n.Owner], n)
		}
	}

	return bySet
}

func (n *Node) isGeneratedApplication() bool {
	return n.Kind == argocd.KindApplication && n.OwnedBy(argocd.KindApplicationSet)
}

// Expansion runs the generators of an ApplicationSet, and returns the resulting Applications.
func (n *Node) Expansion() applicationset.Expansion { return n.OwnEntry().ExpandApplicationSet() }

// isAssumedApplication reports whether only Argo CD knows if the ApplicationSet really generates the Application.
func isAssumedApplication(application *Node, expansion applicationset.Expansion) bool {
	i := indexOfApplication(expansion, application.ID.Name)
	isInferredFromFile := i < 0

	return isInferredFromFile || expansion.Assumed[i]
}

// isDestinationUnregistered reports whether the change removes the destination of an Application from the clusters
// that Argo CD knows. The Application and its ApplicationSet are nodes of the base revision.
func isDestinationUnregistered(application, set *Node) bool {
	isDestination := func(cluster applicationset.Cluster) bool {
		return cluster.Server == application.StringAt("spec", "destination", "server") ||
			cluster.Name == application.StringAt("spec", "destination", "name")
	}
	oldClusters := set.OwnEntry().ArgoCDController().Clusters
	newClusters := set.InOtherRevision.OwnEntry().ArgoCDController().Clusters

	i := slices.IndexFunc(oldClusters, isDestination)
	if i < 0 || slices.ContainsFunc(newClusters, isDestination) {
		return false
	}

	if oldClusters[i].Server == argocd.LocalServer {
		// Argo CD always reaches its own cluster. But if the repository no longer lists any cluster, the cluster's
		// Secret may be kept elsewhere.
		return len(newClusters) == 0
	}

	return true
}
