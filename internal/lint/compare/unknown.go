package compare

import (
	"io/fs"
	"path"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/deploy/tools"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitops"
	"github.com/portcullis-operator/portcullis/internal/repo"
)

// markUnknown marks the objects that the other revision lacks only because it could not be rendered or built.
func (s *Side) markUnknown() {
	problems := s.Other.FailuresOnlyInRevision()
	builds, inputs := s.Other.builds()
	failed := s.Other.failedOwners(problems)
	for _, n := range s.Nodes {
		adopted := false
		lostOwner := n.Owner != nil && n.InOtherRevision != nil && n.InOtherRevision.Owner == nil
		switch {
		case s.IsBase && n.Owner != nil && failed[n.Owner.InOtherRevision] && !n.keepsOwner(n.Owner.InOtherRevision):
			n.unknown = true
		case n.InOtherRevision != nil && !lostOwner:
		case n.Release != nil && n.Release.InOtherRevision != nil:
			n.unknown = n.Release.InOtherRevision.Rendered == nil
		case n.Owner != nil && n.Owner.InOtherRevision != nil && n.Owner.InOtherRevision.unresolved() && !n.Owner.uninstalled():
			n.unknown = true
		case n.Release == nil:
			adopted = n.Owner == nil && (n.adopted(builds, inputs) || n.startsBeingApplied())
			n.unknown = adopted || slices.ContainsFunc(problems, n.hiddenBy)
		}

		if n.unknown && !adopted {
			s.hidden = append(s.hidden, n)
		}
	}
}

// uninstalled reports whether a resource of the base is rendered in the new revision only because
// its chart is checked by itself.
func (n *Node) uninstalled() bool {
	return n.Side.IsBase && !n.Entry.UsesGuessedValues() && n.InOtherRevision.Entry.UsesGuessedValues()
}

// unresolved reports whether a resource may apply objects that this run does not have.
func (n *Node) unresolved() bool {
	if n.Release != nil && len(n.Releases) == 0 && !n.OwnEntry().HasFollowedSources() {
		return true
	}
	if slices.ContainsFunc(n.Side.unrendered(), func(r *ReleaseNode) bool {
		return r.Resource == n || r.applier() == n
	}) {
		return true
	}

	for _, e := range n.OwnEntries {
		for _, f := range e.Findings {
			if f.Unchecked == gitops.CauseOCI && !n.editsOCISources() {
				continue
			}
			appliesNothing := f.Severity == finding.Error && len(n.Children()) == 0
			incomplete := appliesNothing || f.Unchecked != ""
			ofResource := incomplete && e.Release == nil
			if ofResource || f.Code == finding.NotBuilt {
				return true
			}
		}
	}

	return false
}

// FailuresOnlyInRevision returns the files and builds that fail in this revision and not in the other.
func (s *Side) FailuresOnlyInRevision() []*repo.Document {
	shared := map[string]bool{}
	for _, d := range s.Other.Snapshot.Documents {
		if d.Problem != nil {
			shared[d.Problem.File+d.Problem.Statement()] = true
		}
	}
	var out []*repo.Document
	for _, d := range s.Snapshot.Documents {
		if d.Problem != nil && !shared[d.Problem.File+d.Problem.Statement()] {
			out = append(out, d)
		}
	}
	return out
}

// hiddenBy reports whether a problem of the other revision concerns the file or build of a written object.
func (n *Node) hiddenBy(failed *repo.Document) bool {
	d := n.Entry.Document
	problem := failed.Problem
	if n.Owner != nil && n.apartFrom(failed.FailedBuild) {
		return false
	}
	if n.Owner != nil && n.Owner.InOtherRevision != nil &&
		n.Owner.InOtherRevision.Entry.Document.Position("").File == problem.File {
		return true
	}
	sameBuild := d.Built != nil && d.Built.BuiltBy == failed.FailedBuild
	return sameBuild || d.File == problem.File || n.builtFrom(problem.File)
}

// apartFrom reports whether a build is that of a resource which is none of the object's owners. Its
// problem stands at that resource, in a file that the build of the object may read too.
func (n *Node) apartFrom(build string) bool {
	if built := n.Entry.Document.Built; built != nil && built.BuiltBy == build {
		return false
	}
	return namesOwner(build) && !slices.ContainsFunc(slices.Collect(n.SelfAndOwners()), func(at *Node) bool {
		return at.OwnsBuild(build)
	})
}

// namesOwner tells the build of a resource from that of an overlay, which is named after its folder.
func namesOwner(build string) bool {
	kind, _, _ := strings.Cut(build, " ")
	return slices.ContainsFunc(tools.APIs(), func(api deploy.API) bool { return slices.Contains(api.Kinds, kind) })
}

// OwnsBuild reports whether a build is named after the resource.
func (n *Node) OwnsBuild(build string) bool {
	kind, name, _ := strings.Cut(build, " ")
	return n.ID.Kind == kind && n.ID.Name == path.Base(name) && tools.IsOwner(n.Kind)
}

// builds returns the names of the builds and the files that they read.
func (s *Side) builds() (names, inputs map[string]bool) {
	names = map[string]bool{}
	inputs = map[string]bool{}
	seen := map[[2]string]bool{}
	for _, d := range s.Snapshot.Documents {
		if d.Built == nil || seen[[2]string{d.Cluster, d.Built.BuiltBy}] {
			continue
		}
		names[d.Built.BuiltBy], seen[[2]string{d.Cluster, d.Built.BuiltBy}] = true, true
		for _, name := range d.Built.Inputs {
			inputs[name] = true
		}
	}
	return names, inputs
}

// adopted reports whether an object without an owner is missing from the other revision only
// because a build or release uses its file there. Enabling an application does not remove its
// files.
func (n *Node) adopted(builds, inputs map[string]bool) bool {
	d := n.Entry.Document
	other := n.Side.Other
	switch {
	case d.ChartFolder != "":
		return other.HasPath(d.ChartFolder + "/Chart.yaml")
	case d.Built != nil:
		return !builds[d.Built.BuiltBy] && slices.ContainsFunc(d.Built.Inputs, func(name string) bool {
			return inputs[name] && path.Dir(name) == d.Built.BuiltBy
		})
	}
	name, _ := n.Side.Snapshot.Inside(d.File)
	return inputs[name]
}

// HasPath reports whether the revision has a file or folder.
func (s *Side) HasPath(name string) bool {
	_, err := fs.Stat(s.Snapshot.Files, name)
	return err == nil
}

// mayDiffer reports whether a release that is not rendered may have other objects than in the other
// revision. What it shares with its cluster, such as the labels of its Namespace, does not make it
// take over an object.
func (r *ReleaseNode) mayDiffer() bool {
	return !r.HasSameInputs && (r.Edited || r.InOtherRevision.Rendered != nil || r.Entry.HasError())
}

// NodesHiddenByGaps returns the objects that only one revision shows, because the other one has a gap where they may be.
func (c *Comparison) NodesHiddenByGaps() []*Node {
	return slices.DeleteFunc(slices.Concat(c.Base.hidden, c.Head.hidden), func(n *Node) bool {
		comparedEarlier := slices.ContainsFunc(c.Earlier, func(earlier EarlierComparison) bool { return earlier.Gap.Covers(n) })
		return n.Implied || n.ofDroppedCopy || n.IsUnchanged() || comparedEarlier
	})
}
