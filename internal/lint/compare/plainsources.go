package compare

import (
	"context"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/repo"
)

// addPlainSources builds the Kustomize and directory sources of the Applications that charts render. The run knows their objects only
// without an owner, so these nodes tell what becomes of them. They count for deletions alone.
func addPlainSources(ctx context.Context, base, head *Side) {
	failed := map[*Node]bool{}
	for _, s := range []*Side{base, head} {
		for _, n := range s.Nodes {
			if n.hasUnbuiltSources() && !n.addPlainSource(ctx) {
				failed[n] = true
			}
		}
	}
	match(base.Sourced, head.Sourced, func(a, b *Node) { a.Counterpart, b.Counterpart = b, a }, (*Node).keyWithOwner, (*Node).key)
	for _, n := range base.Sourced {
		next := n.Owner.Counterpart
		n.unknown = next != nil && (failed[next] || len(next.Installs) > 0 && next.unresolved())
	}
}

// hasUnbuiltSources reports whether a node is a rendered Application or ApplicationSet that may have other sources than charts.
func (n *Node) hasUnbuiltSources() bool {
	if n.Release == nil || n.Role != deploy.Regular || n.Entry.Guessed() {
		return false
	}
	return n.Kind == argocd.KindApplicationSet || n.Kind == argocd.KindApplication && (len(n.Installs) == 0 || n.Value("spec", "sources") != nil)
}

// addPlainSource reports whether all sources of the resource are known.
func (n *Node) addPlainSource(ctx context.Context) bool {
	s := n.Side
	snapshot, err := s.Snapshot.Reapply(ctx, n.asResource(), nil)
	if err != nil {
		return false
	}
	entries := make([]*lint.Entry, len(snapshot.Documents))
	for i, d := range snapshot.Documents {
		entries[i] = lint.NewEntry(snapshot, d, s.Options.Checkers)
	}
	built := newSide(s.Revision, entries)
	root := built.Nodes[0]
	for _, child := range built.Nodes[1:] {
		if child.Owner == root || child.Owner == nil {
			child.Owner = n
		}
		child.Implied, s.Sourced = true, append(s.Sourced, child)
		s.attach(child)
	}
	return !n.hasUnknownSource() && !slices.ContainsFunc(snapshot.Documents, func(d *repo.Document) bool { return d.Problem != nil })
}

// attach makes a node known by its name and its owner.
func (s *Side) attach(n *Node) {
	n.Side, s.Named[n.ID] = s, append(s.Named[n.ID], n)
	s.below()[n.Owner] = append(s.below()[n.Owner], n)
}

// hasUnknownSource reports whether Argo CD refuses a source of a resource, or may get manifests from it that no build here has.
func (n *Node) hasUnknownSource() bool {
	for _, e := range n.Checks {
		for _, f := range e.Findings {
			if f.Severity == finding.Error && e.Release == nil || f.Code == finding.NotBuilt && f.Unchecked != "source of a rendered Application" {
				return true
			}
		}
	}
	return false
}

// pairEmptyApplications finds the counterparts of generated Applications among those that apply nothing, and so have no node yet.
func (s *Side) pairEmptyApplications() {
	generated := map[*Node]map[string]map[string]any{}
	for _, n := range s.withSourced() {
		if n.Counterpart != nil || n.Kind != argocd.KindApplication || !n.OwnedBy(argocd.KindApplicationSet) || n.Owner.Counterpart == nil {
			continue
		}
		set := n.Owner.Counterpart
		if generated[set] == nil {
			generated[set] = map[string]map[string]any{}
			for _, content := range set.Expansion().Applications {
				generated[set][identify(content).Name] = content
			}
		}
		content := generated[set][n.ID.Name]
		if content == nil || slices.ContainsFunc(set.Children(), func(other *Node) bool { return other.ID.Name == n.ID.Name }) {
			continue
		}
		n.Counterpart = newNode(&unstructured.Unstructured{Object: content}, set.OwnEntry(), set.ID.Namespace)
		n.Counterpart.Counterpart, n.Counterpart.Owner, n.Counterpart.Implied = n, set, true
		s.Other.attach(n.Counterpart)
		for _, child := range n.Children() {
			child.unknown = child.unknown || set.hasUnknownSource()
		}
	}
}

// WrittenObject names an object by the file that holds it, or at which its build starts.
type WrittenObject struct{ kind, name, file string }

// AsWritten returns the name that the object has with and without its owner.
func (n *Node) AsWritten() WrittenObject {
	d := n.Entry.Document
	file, _ := n.Side.Snapshot.Inside(d.File)
	if d.Built != nil && len(d.Built.Inputs) > 0 {
		file = d.Built.Inputs[0]
	}
	return WrittenObject{string(n.Kind), n.ID.Name, file}
}

func (s *Side) withSourced() []*Node { return slices.Concat(s.Nodes, s.Sourced) }
