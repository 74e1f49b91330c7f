package compare

import (
	"path"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/repo/applicationset"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// markPlaceholders keeps the comparison from taking a placeholder of the new revision for the
// absence of what it may stand for. It returns the first Application of each set of the base whose
// change is not compared for that reason.
func (s *Side) markPlaceholders() []*Node {
	generated := s.generatedBy()
	var out []*Node
	for _, set := range s.Nodes {
		if len(generated[set]) == 0 {
			continue
		}

		var first *Node
		var before, after *applicationset.Expansion
		for _, n := range generated[set] {
			if n.unknown || (n.InOtherRevision != nil && !n.markUnknownFolder()) {
				continue
			}
			if n.InOtherRevision == nil && before == nil {
				before, after = new(set.Expansion()), new(set.InOtherRevision.Expansion())
			}
			uncompared := n.InOtherRevision != nil || n.markStillGenerated(*before, *after)
			if uncompared && first == nil {
				first = n
			}
		}

		if first != nil {
			out = append(out, first)
		}
	}

	return out
}

// markUnknownFolder reports whether an Application gets other folders, one of which only Argo CD
// knows, and then marks its objects.
func (n *Node) markUnknownFolder() bool {
	before := sourceFolders(n.Object)
	after := sourceFolders(n.InOtherRevision.Object)
	if slices.Equal(before, after) || !slices.ContainsFunc(slices.Concat(before, after), applicationset.HasMark) {
		return false
	}
	for _, child := range n.Children() {
		child.unknown = child.unknown || !child.keepsOwner(n.InOtherRevision)
	}
	return true
}

// markStillGenerated marks an Application of the base for which the new revision has only a
// placeholder. It reports whether the user must be told that the change is not compared.
func (n *Node) markStillGenerated(before, after applicationset.Expansion) bool {
	i := indexOfName(before, n.ID.Name)
	if i >= 0 && !before.Assumed[i] && applicationset.NeedsCluster(n.Owner.Object) {
		return false // The files tell that its cluster drops out.
	}

	for j, application := range after.Applications {
		name := values.StringAt(application, "metadata", "name")
		if !after.Assumed[j] || !applicationset.MayBeEqual(n.ID.Name, name) {
			continue
		}
		// No setting lists pull requests, so the end of a preview must pass.
		if i < 0 && !n.Owner.SpecChanged() && (after.UnknownClusters() == 0 || n.losesFolderOfOther()) {
			n.mayStay = true
			return false
		}
		n.unknown = true
		return true
	}

	return false
}

// losesFolderOfOther reports whether the change deletes the folders of an inferred Application, and
// a written one applied each of them. The findings of that one tell what becomes of the objects.
func (n *Node) losesFolderOfOther() bool {
	written := map[string]bool{}
	for _, other := range n.Side.Nodes {
		if other.Kind == argocd.KindApplication && !other.OwnedBy(argocd.KindApplicationSet) {
			for _, folder := range sourceFolders(other.Object) {
				written[path.Join(".", folder)] = true
			}
		}
	}
	folders := slices.DeleteFunc(sourceFolders(n.Object), func(folder string) bool { return folder == "" })
	return len(folders) > 0 && !slices.ContainsFunc(folders, func(folder string) bool {
		folder = path.Join(".", folder)
		return !written[folder] || n.Side.Other.HasPath(folder)
	})
}

func indexOfName(in applicationset.Expansion, name string) int {
	return slices.IndexFunc(in.Applications, func(application map[string]any) bool {
		return values.StringAt(application, "metadata", "name") == name
	})
}

// InferredApplication returns the Application that applies an object, if only the names of files
// suggest that its set generates it.
func (n *Node) InferredApplication() *Node {
	for at := range n.SelfAndOwners() {
		isGenerated := at.OwnedBy(argocd.KindApplicationSet) && len(at.Owner.OwnEntries) > 0
		if !isGenerated {
			continue
		}
		expanded := at.Owner.Expansion()
		if i := indexOfName(expanded, at.ID.Name); i < 0 || expanded.Unbound[i] != nil {
			return at
		}
	}
	return nil
}

// hasTwin reports whether an object of the other revision is what another Application of the same
// set has had all along, at an API server that is a placeholder. That is most likely another
// cluster.
func (n *Node) hasTwin(other *Node) bool {
	twin := other.InOtherRevision
	if twin == nil || twin.Owner == nil || n.Owner == nil || twin.Owner == n.Owner {
		return false
	}
	return n.Owner.OwnedBy(argocd.KindApplicationSet) && twin.Owner.Owner == n.Owner.Owner &&
		applicationset.HasMark(n.Destination())
}
