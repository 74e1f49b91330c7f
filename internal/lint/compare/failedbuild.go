package compare

import (
	"slices"

	"github.com/portcullis-operator/portcullis/internal/deploy/tools"
	"github.com/portcullis-operator/portcullis/internal/repo"
)

// builder is an owner with the folder that it builds, or an object that stands for all of its build and owner.
type builder struct {
	*Node
	// folder is empty for what is no owner.
	folder string
}

// buildersOf returns the nodes that can tell who applies a failed build. A repository has hundreds
// of those, and tens of thousands of nodes.
func buildersOf(nodes []*Node) []builder {
	var out []builder
	var last *Node
	for _, n := range nodes {
		built := n.Entry.Document.Built
		switch {
		case tools.IsOwner(n.Kind):
			out = append(out, builder{n, n.sourcePath()})
		case built == nil:
		case last == nil || last.Owner != n.Owner || !slices.Equal(last.Entry.Document.Built.Inputs, built.Inputs):
			out = append(out, builder{Node: n})
			last = n
		}
	}

	return out
}

// ownersOf returns the resources that apply a failed build. Partial says that it went on without a
// part, such as a missing file.
func (s *Side) ownersOf(failed *repo.Document) (owners []*Node, partial bool) {
	var named []*Node
	isOverlay := !namesOwner(failed.FailedBuild)
	file, _ := s.Snapshot.Inside(failed.Problem.File)
	for _, b := range s.builders() {
		n := b.Node
		startsThere := b.folder != "" && b.folder == failed.FailedBuild
		switch {
		case n.OwnsBuild(failed.FailedBuild):
			named = append(named, n)
		case startsThere:
			owners = appendNew(owners, n)
		case isOverlay && n.hasInput(file):
			partial, owners = true, appendNew(owners, n.Owner)
		}
	}

	// Another cluster may have a resource of that name, whose build works.
	return append(owners, FilterOrAll(named, func(n *Node) bool { return len(n.Children()) == 0 })...), partial
}
