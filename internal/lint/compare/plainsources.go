package compare

import (
	"context"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/repo"
)

// addPlainSources builds the Kustomize and directory sources of the Applications that charts render. The run knows their objects only
// without an owner, so these nodes tell what becomes of them. They count for deletions alone.
func addPlainSources(ctx context.Context, base, head *side) {
	failed := map[*node]bool{}
	for _, s := range []*side{base, head} {
		for _, n := range s.nodes {
			if n.hasUnbuiltSources() && !n.addPlainSource(ctx) {
				failed[n] = true
			}
		}
	}
	match(base.sourced, head.sourced, func(a, b *node) { a.twin, b.twin = b, a }, (*node).keyWithOwner, (*node).key)
	for _, n := range base.sourced {
		next := n.owner.twin
		n.unknown = next != nil && (failed[next] || len(next.installs) > 0 && next.unresolved())
	}
}

// hasUnbuiltSources reports whether a node is a rendered Application or ApplicationSet that may have other sources than charts.
func (n *node) hasUnbuiltSources() bool {
	if n.release == nil || n.role != regular || n.entry.Guessed() {
		return false
	}
	return n.id.kind == kindApplicationSet || n.id.kind == kindApplication && (len(n.installs) == 0 || n.value("spec", "sources") != nil)
}

// addPlainSource reports whether all sources of the resource are known.
func (n *node) addPlainSource(ctx context.Context) bool {
	s := n.side
	snapshot, err := s.Snapshot.Reapply(ctx, n.asResource(), nil)
	if err != nil {
		return false
	}
	entries := make([]*lint.Entry, len(snapshot.Documents))
	for i, d := range snapshot.Documents {
		entries[i] = lint.NewEntry(snapshot, d, s.Options.Checkers)
	}
	built := &side{Revision: s.Revision, named: map[identity][]*node{}}
	for _, e := range entries {
		if e.Resource != nil && e.Object.GetKind() != "" {
			built.addDocument(e)
		}
	}
	root := built.nodes[0]
	for _, child := range slices.Clone(built.nodes[1:]) {
		built.setOwner(child, child.entry.Document.AppliedBy(), 0)
	}
	for _, child := range built.nodes[1:] {
		if child.owner == root || child.owner == nil {
			child.owner = n
		}
		child.implied, s.sourced = true, append(s.sourced, child)
		s.attach(child)
	}
	return !n.hasUnknownSource() && !slices.ContainsFunc(snapshot.Documents, func(d *repo.Document) bool { return d.Problem != nil })
}

// attach makes a node known by its name and its owner.
func (s *side) attach(n *node) {
	n.side, s.named[n.id] = s, append(s.named[n.id], n)
	s.below()[n.owner] = append(s.below()[n.owner], n)
}

// hasUnknownSource reports whether Argo CD refuses a source of a resource, or may get manifests from it that no build here has.
func (n *node) hasUnknownSource() bool {
	for _, e := range n.checks {
		for _, f := range e.Findings {
			if f.Severity == finding.Error && e.Release == nil || f.Code == finding.NotBuilt && f.Unchecked != "source of a rendered Application" {
				return true
			}
		}
	}
	return false
}

// pairEmptyApplications finds the twins of generated Applications among those that apply nothing, and so have no node yet.
func (s *side) pairEmptyApplications() {
	generated := map[*node]map[string]map[string]any{}
	for _, n := range s.withSourced() {
		if n.twin != nil || n.id.kind != kindApplication || !n.ownedBy(kindApplicationSet) || n.owner.twin == nil {
			continue
		}
		set := n.owner.twin
		if generated[set] == nil {
			generated[set] = map[string]map[string]any{}
			for _, content := range set.expansion().Applications {
				generated[set][identify(content).name] = content
			}
		}
		content := generated[set][n.id.name]
		if content == nil || slices.ContainsFunc(set.children(), func(other *node) bool { return other.id.name == n.id.name }) {
			continue
		}
		n.twin = newNode(&unstructured.Unstructured{Object: content}, set.ownEntry(), set.id.namespace)
		n.twin.twin, n.twin.owner, n.twin.implied = n, set, true
		s.other.attach(n.twin)
		for _, child := range n.children() {
			child.unknown = child.unknown || set.hasUnknownSource()
		}
	}
}

// writtenObject names an object by the file that holds it, or at which its build starts.
type writtenObject struct{ kind, name, file string }

func (n *node) asWritten() writtenObject {
	d := n.entry.Document
	file, _ := n.side.Snapshot.Inside(d.File)
	if d.Built != nil && len(d.Built.Inputs) > 0 {
		file = d.Built.Inputs[0]
	}
	return writtenObject{n.id.kind, n.id.name, file}
}

func (s *side) withSourced() []*node { return slices.Concat(s.nodes, s.sourced) }
