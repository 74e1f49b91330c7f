package compare

import (
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/lint"
)

// attach makes a node known by its name and its owner.
func (s *Side) attach(n *Node) {
	n.Side, s.NodesByID[n.ID] = s, append(s.NodesByID[n.ID], n)
	s.below()[n.Owner] = append(s.below()[n.Owner], n)
}

// hasUnknownSource reports whether Argo CD refuses a source of a resource, or may get manifests
// from it that no build here has.
func (n *Node) hasUnknownSource() bool {
	for _, e := range n.OwnEntries {
		for _, f := range e.Findings {
			refused := f.Severity == finding.Error && e.Release == nil
			if refused || f.Code == finding.NotBuilt {
				return true
			}
		}
	}
	return false
}

// pairEmptyApplications finds the counterparts of generated Applications among those that apply
// nothing, and so have no node yet.
func (s *Side) pairEmptyApplications() {
	generated := map[*Node]map[string]map[string]any{}
	for _, n := range s.Nodes {
		if n.InOtherRevision != nil || n.Kind != argocd.KindApplication || !n.OwnedBy(argocd.KindApplicationSet) ||
			n.Owner.InOtherRevision == nil {
			continue
		}

		set := n.Owner.InOtherRevision
		if generated[set] == nil {
			generated[set] = map[string]map[string]any{}
			for _, application := range set.OwnEntry().Applications() {
				generated[set][lint.Identify(application.Object).Name] = application.Object
			}
		}

		content := generated[set][n.ID.Name]
		if content == nil || slices.ContainsFunc(set.Children(), func(other *Node) bool {
			return other.ID.Name == n.ID.Name
		}) {
			continue
		}

		n.InOtherRevision = &Node{
			Placed: set.OwnEntry().PlaceGenerated(&unstructured.Unstructured{Object: content}, set.ID.Namespace),
			Entry:  set.OwnEntry(),
		}
		n.InOtherRevision.InOtherRevision = n
		n.InOtherRevision.Owner = set
		n.InOtherRevision.Implied = true
		s.Other.attach(n.InOtherRevision)
		for _, child := range n.Children() {
			if !child.unknown && set.hasUnknownSource() {
				child.unknown, s.hidden = true, append(s.hidden, child)
			}
		}
	}
}
