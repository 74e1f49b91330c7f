package compare

import (
	"path"
	"slices"
	"sync"

	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/repo/applicationset"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// markPlaceholders keeps generated Applications of the base, and their objects, from wrongly counting as deleted.
//
// Some parameters of an ApplicationSet, such as its pull requests or clusters, are known only to Argo CD. Portcullis
// puts placeholders in their place, and a placeholder in the head may stand for the same Application or folder.
//
// It returns the first Application of each ApplicationSet whose change cannot be compared for that reason.
func (s *Side) markPlaceholders() []*Node {
	applicationsBySet := s.generatedApplications()

	var firstOfEachSet []*Node
	for _, set := range s.Nodes {
		applications := applicationsBySet[set]
		if len(applications) == 0 {
			continue
		}

		if uncompared := markPlaceholdersOfSet(set, applications); len(uncompared) > 0 {
			firstOfEachSet = append(firstOfEachSet, uncompared[0])
		}
	}

	return firstOfEachSet
}

// markPlaceholdersOfSet marks the Applications of one base ApplicationSet, and returns those that cannot be compared.
func markPlaceholdersOfSet(set *Node, applications []*Node) (uncompared []*Node) {
	// The generators have to run only if an Application is missing from the head.
	oldExpansion := sync.OnceValue(set.Expansion)
	newExpansion := sync.OnceValue(set.InOtherRevision.Expansion)

	for _, application := range applications {
		if application.unknown {
			continue
		}

		if application.InOtherRevision != nil {
			if application.changesUnknownFolder() {
				application.markMissingChildrenUnknown()
				uncompared = append(uncompared, application)
			}
			continue
		}

		if !application.mayStillBeGenerated(oldExpansion(), newExpansion()) {
			continue
		}

		if application.isHarmlessRemoval(oldExpansion(), newExpansion()) {
			application.mayStay = true
		} else {
			application.unknown = true
			uncompared = append(uncompared, application)
		}
	}

	return uncompared
}

// changesUnknownFolder reports whether an Application gets other source folders, and an old or new folder has a
// placeholder.
func (n *Node) changesUnknownFolder() bool {
	oldFolders := sourceFolders(n.Object)
	newFolders := sourceFolders(n.InOtherRevision.Object)
	if slices.Equal(oldFolders, newFolders) {
		return false
	}

	return slices.ContainsFunc(slices.Concat(oldFolders, newFolders), applicationset.HasMark)
}

// markMissingChildrenUnknown marks the objects that a base Application no longer seems to apply in the head.
func (n *Node) markMissingChildrenUnknown() {
	for _, child := range n.Children() {
		if !child.unknown && !child.keepsOwner(n.InOtherRevision) {
			child.unknown = true
		}
	}
}

// mayStillBeGenerated reports whether the head has a placeholder Application whose name can match a base Application.
func (n *Node) mayStillBeGenerated(before, after applicationset.Expansion) bool {
	if !isAssumedApplication(n, before) && applicationset.NeedsCluster(n.Owner.Object) {
		return false // The files show that the Application's cluster is no longer selected.
	}

	for i, application := range after.Applications {
		name := applicationset.Unqualified(values.StringAt(application, "metadata", "name"))
		if after.Assumed[i] && values.MayBeEqual(applicationset.Unqualified(n.ID.Name), name) {
			return true
		}
	}

	return false
}

// isHarmlessRemoval reports whether the change only deletes the files from which an Application was inferred, and needs
// no report. For example, the end of a preview must pass, because no setting could list the open pull requests.
func (n *Node) isHarmlessRemoval(before, after applicationset.Expansion) bool {
	isInferredFromFiles := indexOfApplication(before, n.ID.Name) < 0
	if !isInferredFromFiles || n.Owner.SpecChanged() {
		return false
	}

	return after.UnknownClusters() == 0 || n.losesOnlySharedFolders()
}

// losesOnlySharedFolders reports whether the change deletes all folders of a generated Application, and a hand-written
// Application applied each of them too. The findings of that other Application then cover the objects.
func (n *Node) losesOnlySharedFolders() bool {
	sharedFolders := map[string]bool{}
	for _, other := range n.Side.Nodes {
		if other.Kind == argocd.KindApplication && !other.isGeneratedApplication() {
			for _, folder := range sourceFolders(other.Object) {
				sharedFolders[path.Join(".", folder)] = true
			}
		}
	}

	folders := slices.DeleteFunc(sourceFolders(n.Object), func(folder string) bool { return folder == "" })
	for _, folder := range folders {
		folder = path.Join(".", folder)
		if !sharedFolders[folder] || n.Side.Other.HasPath(folder) {
			return false
		}
	}

	return len(folders) > 0
}

// indexOfApplication returns the index of the named Application in the output of an ApplicationSet, or -1.
func indexOfApplication(expansion applicationset.Expansion, name string) int {
	return slices.IndexFunc(expansion.Applications, func(application map[string]any) bool {
		return values.StringAt(application, "metadata", "name") == name
	})
}

// InferredApplication returns the Application at or above an object, if only the names of files suggest that its
// ApplicationSet generates it. It returns nil otherwise.
func (n *Node) InferredApplication() *Node {
	for current := range n.SelfAndOwners() {
		isGenerated := current.OwnedBy(argocd.KindApplicationSet) && len(current.Owner.OwnEntries) > 0
		if !isGenerated {
			continue
		}

		expansion := current.Owner.Expansion()
		i := indexOfApplication(expansion, current.ID.Name)
		if i < 0 || expansion.Unbound[i] != nil {
			return current
		}
	}

	return nil
}

// hasTwinInOtherCluster reports whether a head object with the ID of a base object is most likely in another cluster.
// That is assumed if the destination is a placeholder, and a sibling Application already had the object in the base.
func (n *Node) hasTwinInOtherCluster(headObject *Node) bool {
	twin := headObject.InOtherRevision
	if twin == nil || twin.Owner == nil || n.Owner == nil || twin.Owner == n.Owner {
		return false
	}

	isOfSameSet := n.Owner.OwnedBy(argocd.KindApplicationSet) && twin.Owner.Owner == n.Owner.Owner

	return isOfSameSet && applicationset.HasMark(n.Destination())
}
