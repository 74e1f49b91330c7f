package compare

import (
	"cmp"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
)

// stopsApplyingItself reports whether a root of the base is missing from its own build in the new revision.
func (n *Node) stopsApplyingItself() bool {
	if n.Counterpart == nil {
		return n.AppliesItself()
	}
	return n.AppliesItself() && !n.Counterpart.AppliesItself()
}

// selfPruning returns the deletion of a root that its own build no longer has. Its old spec decides, since it never gets another.
func (n *Node) selfPruning() *Deletion {
	rule, early := n.Delete(), n.OldSpec()
	dropped := n.stopsApplyingItself() || early.missesOwnFile()
	if !dropped || !rule.Prunes {
		return nil
	}
	if early != nil && early.BuildsNothing() {
		return nil
	}
	d := &Deletion{Trigger: n, Unless: cmp.Or(rule.PruneUnless, n.suspension()), Manual: rule.Manual, Keep: n.KeepSetting()}
	if other := n.otherApplier(); other != nil {
		d.Unless = cmp.Or(d.Unless, other.String()+" takes it over first")
	}
	return d
}

// missesOwnFile reports whether the old spec of a root builds the commit without the file that now holds the root. The step may be nil.
func (s *Step) missesOwnFile() bool {
	if s == nil || s.Applier.Counterpart == nil {
		return false
	}
	root := s.Applier.Counterpart
	file, _ := root.Side.Snapshot.Inside(root.Entry.Document.Position("kind").File)
	applied := s.Change.Head.Nodes[0].Children()
	return len(applied) > 0 && !slices.ContainsFunc(applied, func(n *Node) bool {
		built := n.Entry.Document.Built
		return built == nil || slices.Contains(built.Inputs, file)
	})
}

// otherApplier returns what applies a former root in the new revision: another owner, or the Flux operator.
func (n *Node) otherApplier() *Node {
	if heir := n.Heir(); heir != nil {
		return heir.Owner
	}
	for _, other := range n.Side.Other.Nodes {
		isInstance := other.ID.Group == flux.GroupOperator && other.ID.Kind == "FluxInstance"
		if isInstance && other.Value("spec", "sync") != nil && other.Beside(n) {
			return other
		}
	}
	return nil
}
