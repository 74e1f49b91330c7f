package compare

import (
	"cmp"
	"io/fs"
	"path"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/repo"
)

// stopsApplyingItself reports whether a root of the base is missing from its own build in the new revision.
func (n *Node) stopsApplyingItself() bool {
	stays := n.InOtherRevision != nil && n.InOtherRevision.AppliesItself()
	return n.AppliesItself() && !stays
}

// isDroppedCopy reports whether a cluster of the base came from a copy of another cluster's
// bootstrap file, which is now gone or points elsewhere. A Flux that started from the copy follows
// the original's folder and never sees that edit. The original's cluster shows its changes.
func (n *Node) isDroppedCopy() bool {
	if n.Kind != flux.KindKustomization || !n.AppliesItself() {
		return false
	}
	isSameRoot := func(other *Node) bool { return other.AppliesItself() && other.sourcePath() == n.sourcePath() }
	keepsRoot := func(cluster string) bool {
		return slices.ContainsFunc(n.Side.Other.NodesByID[n.ID], func(other *Node) bool {
			return other.Cluster() == cluster && isSameRoot(other)
		})
	}
	isOriginal := func(other *Node) bool { return isSameRoot(other) && keepsRoot(other.Cluster()) }
	return !keepsRoot(n.Cluster()) && slices.ContainsFunc(n.Side.NodesByID[n.ID], isOriginal)
}

// markDroppedCopies marks the objects of the base that only a dropped copy leads to.
func (s *Side) markDroppedCopies() {
	for _, n := range s.Nodes {
		n.ofDroppedCopy = n.isDroppedCopy()
	}
	for _, n := range s.Nodes {
		for at := range n.Owner.SelfAndOwners() {
			n.ofDroppedCopy = n.ofDroppedCopy || at.ofDroppedCopy
		}
	}
}

// selfPruning returns the deletion of a root that its own build no longer has. Its old spec
// decides, since it never gets another.
func (n *Node) selfPruning() *Deletion {
	rule := n.DeleteRule()
	early := n.OldSpecStep()
	dropped := n.stopsApplyingItself() || early.missesOwnFile()
	if !dropped || !rule.Prunes || n.ofDroppedCopy || !n.Side.Other.hasFilesIn(n.sourcePath()) || early.fails() {
		return nil
	}

	d := &Deletion{
		Trigger:   n,
		Certainty: CertainUnless(rule.PruneUnless, n.suspendedCondition()),
		Manual:    rule.Manual,
		Keep:      n.KeepSetting(),
	}
	if other := n.otherApplier(); other != nil {
		d.Certainty.Unless = cmp.Or(d.Certainty.Unless, other.String()+" takes it over first")
	}

	return d
}

// renderedSelf returns the Application that a root chart renders to install itself, or nil. That
// one applies the chart once it runs.
func (n *Node) renderedSelf() *Node {
	if n.Owner != nil {
		return nil
	}
	for _, r := range n.Releases {
		for _, child := range r.Objects {
			installsChart := child.ID == n.ID || child.sourcePath() == n.Entry.Document.ChartFolder
			if child.Kind == argocd.KindApplication && installsChart {
				return child
			}
		}
	}
	return nil
}

// chartPruning returns the deletion of a root whose chart no longer renders it, or nil.
func (n *Node) chartPruning() *Deletion {
	self := n.renderedSelf()
	if self == nil || self.InOtherRevision != nil || n.InOtherRevision == nil || !self.IsKnownInBothRevisions() {
		return nil
	}
	rule := self.DeleteRule()
	if !rule.Prunes {
		return nil
	}
	return &Deletion{
		Trigger:   self,
		Certainty: CertainUnless(rule.PruneUnless),
		Manual:    rule.Manual,
		Keep:      self.KeepSetting(),
	}
}

// sourcePath returns the folder that a Kustomization or an Application with one source builds.
func (n *Node) sourcePath() string {
	return path.Join(".", cmp.Or(n.StringAt("spec", "path"), n.StringAt("spec", "source", "path")))
}

// hasFilesIn reports whether a commit would have a folder. Git keeps no empty ones.
func (s *Side) hasFilesIn(folder string) (found bool) {
	_ = fs.WalkDir(s.Snapshot.Files, folder, func(_ string, entry fs.DirEntry, err error) error {
		if err == nil && !entry.IsDir() {
			found = true
		}
		return nil
	})
	return found
}

// fails reports whether the build of the step's own applier has a problem, so that it applies and
// prunes nothing. The step may be nil.
func (s *Step) fails() bool {
	if s == nil {
		return false
	}
	head := s.Comparison.Head
	applier := head.Nodes[0]
	return slices.ContainsFunc(head.Snapshot.Documents, func(d *repo.Document) bool {
		if d.FailedBuild == "" || namesOwner(d.FailedBuild) {
			return applier.OwnsBuild(d.FailedBuild)
		}
		return d.FailedBuild == applier.sourcePath() || slices.ContainsFunc(applier.Children(), func(n *Node) bool {
			return n.builtFrom(d.Problem.File)
		})
	})
}

// builtFrom reports whether the build of an object reads a file, named as in the output.
func (n *Node) builtFrom(file string) bool {
	name, _ := n.Side.Snapshot.Inside(file)
	return n.hasInput(name)
}

// hasInput is builtFrom for a path in the repository.
func (n *Node) hasInput(name string) bool {
	return n.Entry.Document.Built != nil && slices.Contains(n.Entry.Document.Built.Inputs, name)
}

// missesOwnFile reports whether the old spec of a root builds the commit without the file that now
// holds the root, and without a copy of it. The step may be nil.
func (s *Step) missesOwnFile() bool {
	if s == nil {
		return false
	}
	step := s.Comparison.Head
	file := s.Applier.InOtherRevision.Entry.Document.Position("kind").File
	return len(step.Nodes[0].Children()) > 0 && !step.Snapshot.IsConsumedByBuild(file) && !step.Snapshot.HasReapplied()
}

// PrunesOwnSource returns the source that a root needs for its new spec and prunes with its old
// one, or nil. The step may be nil.
func (s *Step) PrunesOwnSource() *Node {
	if s == nil || s.Applier.InOtherRevision == nil || s.BreaksBuild() || s.fails() {
		return nil
	}
	next := s.Applier.InOtherRevision.source("sourceRef")
	if next == nil || !s.Applier.InOtherRevision.AppliesItself() {
		return nil
	}
	if old := next.InOtherRevision; old != nil && old.Owner == s.Applier && s.drops(old) && old.DeleteRule().Prunes {
		return old
	}
	return nil
}

// otherApplier returns what applies a former root in the new revision: another owner, or the Flux operator.
func (n *Node) otherApplier() *Node {
	if heir := n.AppliedInHead(); heir != nil && heir.Owner.ID != n.ID { // A copy of the root takes nothing over.
		return heir.Owner
	}
	for _, other := range n.Side.Other.Nodes {
		if other.Kind == flux.KindInstance && other.ValueAt("spec", "sync") != nil && other.SharesAPIServer(n) {
			return other
		}
	}
	return nil
}

// IsRoot reports whether no other resource of the repository applies a resource.
func (n *Node) IsRoot() bool {
	if n.Implied {
		return false
	}
	return n.Owner == nil || n.Owner.renderedSelf() == n
}

// Source returns the resource that spec.sourceRef of a Kustomization names, or nil.
func (n *Node) Source() *Node { return n.source("sourceRef") }
