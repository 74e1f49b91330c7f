package compare

import (
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/lint"
)

// pairEmptyApplications pairs the generated Applications that apply no objects in the other revision.
//
// An Application of an ApplicationSet gets its node through the objects that it applies. An Application without objects
// therefore has no node, and would look added or deleted although the set generates it in both revisions.
func (s *Side) pairEmptyApplications() {
	manifestsBySet := map[*Node]applicationManifests{}

	for _, n := range s.Nodes {
		if n.InOtherRevision != nil || !n.isGeneratedApplication() {
			continue
		}

		otherSet := n.Owner.InOtherRevision
		if otherSet == nil {
			continue
		}
		if manifestsBySet[otherSet] == nil {
			manifestsBySet[otherSet] = generateManifests(otherSet)
		}

		manifest := manifestsBySet[otherSet][n.ID.Name]
		if manifest == nil || otherSet.hasChildNamed(n.ID.Name) {
			continue
		}

		pairNodes(n, s.Other.addEmptyApplication(otherSet, manifest))

		// If a source could not be built, the Application only looks empty, and may still have these objects.
		for _, child := range n.Children() {
			if !child.unknown && otherSet.hasUnknownSource() {
				child.unknown = true
				s.hiddenByGaps = append(s.hiddenByGaps, child)
			}
		}
	}
}

// applicationManifests has the Applications that one ApplicationSet generates, by name.
type applicationManifests map[string]map[string]any

func generateManifests(set *Node) applicationManifests {
	manifests := applicationManifests{}
	for _, application := range set.OwnEntry().Applications() {
		name := lint.Identify(application.Object).Name
		manifests[name] = application.Object
	}

	return manifests
}

func (n *Node) hasChildNamed(name string) bool {
	return slices.ContainsFunc(n.Children(), func(child *Node) bool { return child.ID.Name == name })
}

// addEmptyApplication creates the node of a generated Application. The node can be found by its ID and through its
// ApplicationSet, but is not added to s.Nodes.
func (s *Side) addEmptyApplication(set *Node, manifest map[string]any) *Node {
	entry := set.OwnEntry()
	application := &Node{
		Placed:  entry.PlaceGenerated(&unstructured.Unstructured{Object: manifest}, set.ID.Namespace),
		Side:    s,
		Entry:   entry,
		Owner:   set,
		Implied: true,
	}

	s.NodesByID[application.ID] = append(s.NodesByID[application.ID], application)

	children := s.childrenByOwner()
	children[set] = append(children[set], application)

	return application
}

// hasUnknownSource reports whether an Argo CD resource has a source that Argo CD refuses, or that was not built.
func (n *Node) hasUnknownSource() bool {
	for _, entry := range n.OwnEntries {
		for _, f := range entry.Findings {
			isRefused := f.Severity == finding.Error && entry.Release == nil
			if isRefused || f.Code == finding.NotBuilt {
				return true
			}
		}
	}

	return false
}
