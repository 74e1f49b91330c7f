package compare

import (
	"path"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitops"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/repo"
)

// markUnknown marks the objects that the other revision lacks only because a part of it was not built or rendered.
// Without this mark, a syntax error in a kustomization file would look like the deletion of all its objects.
func (s *Side) markUnknown() {
	failures := s.Other.FailuresOnlyInRevision()
	other := otherRevision{
		failures:     failures,
		builds:       s.Other.indexBuilds(),
		failedOwners: s.Other.failedOwners(failures),
	}

	for _, n := range s.Nodes {
		state := other.stateOf(n)
		n.unknown = state != stateKnown || n.HasUnclearMove
		if state == stateHiddenByGap {
			s.hiddenByGaps = append(s.hiddenByGaps, n)
		}
	}
}

// objectState says how much the other revision shows of an object.
type objectState int

const (
	// stateKnown means that the other revision certainly has, or certainly lacks, the object.
	stateKnown objectState = iota
	// stateHiddenByGap means that the object may be in a part of the other revision that was not built or rendered.
	stateHiddenByGap
	// stateAdopted means that nothing applies the object here, and the other revision uses it in a build or release.
	stateAdopted
)

// otherRevision has the facts about a revision that can explain why it lacks an object.
type otherRevision struct {
	// failures are the files and builds that fail only in that revision.
	failures []*repo.Document
	// builds describes the builds that produce objects.
	builds buildIndex
	// failedOwners has the resources whose controllers stop at one of the failures.
	failedOwners map[*Node]bool
}

func (o otherRevision) stateOf(n *Node) objectState {
	var otherOwner *Node
	if n.Owner != nil {
		otherOwner = n.Owner.InOtherRevision
	}

	// An owner that fails in the head prunes nothing.
	if n.Side.IsBase && o.failedOwners[otherOwner] && !n.keepsOwner(otherOwner) {
		return stateHiddenByGap
	}

	if n.InOtherRevision != nil {
		losesOwner := n.Owner != nil && n.InOtherRevision.Owner == nil
		if !losesOwner {
			return stateKnown
		}
	}

	if n.Release != nil && n.Release.InOtherRevision != nil {
		if n.Release.InOtherRevision.Rendered == nil {
			return stateHiddenByGap
		}
		return stateKnown
	}

	if otherOwner != nil && otherOwner.mayApplyUnknownObjects() && !n.Owner.isUninstalled() {
		return stateHiddenByGap
	}
	if n.Release != nil {
		return stateKnown
	}

	return o.stateOfManifest(n)
}

// stateOfManifest decides for an object that no chart renders, and whose owner does not explain its absence.
func (o otherRevision) stateOfManifest(n *Node) objectState {
	if n.Owner == nil && (n.isAdoptedBy(o.builds) || n.startsBeingApplied()) {
		return stateAdopted
	}
	if slices.ContainsFunc(o.failures, n.isHiddenBy) {
		return stateHiddenByGap
	}

	return stateKnown
}

// isUninstalled reports whether a base resource is rendered in the head only because its chart, which no release
// installs any more, is checked on its own.
func (n *Node) isUninstalled() bool {
	wasInstalledByRelease := !n.Entry.UsesGuessedValues() && !n.Entry.Document.InstallsItself

	return n.Side.IsBase && wasInstalledByRelease && n.InOtherRevision.Entry.UsesGuessedValues()
}

// mayApplyUnknownObjects reports whether a resource has a source or a release that was not built or rendered.
func (n *Node) mayApplyUnknownObjects() bool {
	isRenderedWithoutSources := n.Release != nil && len(n.Releases) == 0 && !n.OwnEntry().HasFollowedSources()
	if isRenderedWithoutSources {
		return true
	}

	for _, release := range n.Side.unrenderedReleases() {
		if release.Resource == n || release.objectOwner() == n {
			return true
		}
	}

	for _, entry := range n.OwnEntries {
		for _, f := range entry.Findings {
			if n.suggestsUnknownObjects(entry, f) {
				return true
			}
		}
	}

	return false
}

// suggestsUnknownObjects reports whether a finding about a resource means that some of its objects may be missing.
func (n *Node) suggestsUnknownObjects(entry *lint.Entry, f lint.Finding) bool {
	if f.Unchecked == gitops.CauseOCI && !n.editsOCISources() {
		return false // An unchanged artifact has the same objects in both revisions.
	}
	if f.Code == finding.NotBuilt {
		return true
	}

	failsWithoutObjects := f.Severity == finding.Error && len(n.Children()) == 0
	isIncomplete := failsWithoutObjects || f.Unchecked != ""

	return isIncomplete && entry.Release == nil
}

// mayDiffer reports whether an unrendered release may have other objects than in the other revision. Inputs from its
// cluster, such as the labels of its Namespace, are not enough, because they do not make it take over an object.
func (r *ReleaseNode) mayDiffer() bool {
	if r.HasSameInputs {
		return false
	}

	return r.Edited || r.InOtherRevision.Rendered != nil || r.Entry.HasError()
}

// FailuresOnlyInRevision returns the files and builds that fail in this revision and not in the other.
func (s *Side) FailuresOnlyInRevision() []*repo.Document {
	keyOf := func(failure *repo.Document) string { return failure.Problem.File + failure.Problem.Statement() }

	failsInOther := map[string]bool{}
	for _, document := range s.Other.Snapshot.Documents {
		if document.Problem != nil {
			failsInOther[keyOf(document)] = true
		}
	}

	var failures []*repo.Document
	for _, document := range s.Snapshot.Documents {
		if document.Problem != nil && !failsInOther[keyOf(document)] {
			failures = append(failures, document)
		}
	}

	return failures
}

// isHiddenBy reports whether a failure of the other revision concerns the file, the build or the owner of a manifest.
func (n *Node) isHiddenBy(failure *repo.Document) bool {
	document := n.Entry.Document
	if document.Built != nil && document.Built.BuiltBy == failure.FailedBuild {
		return true
	}

	failedFile := failure.Problem.File
	if n.Owner != nil {
		// The failure of another resource is reported in that resource's file, which this object's build may read too.
		if n.isBuildOfUnrelatedOwner(failure.FailedBuild) {
			return false
		}

		otherOwner := n.Owner.InOtherRevision
		if otherOwner != nil && otherOwner.Entry.Document.Position("").File == failedFile {
			return true
		}
	}

	return document.File == failedFile || n.isBuiltFrom(failedFile)
}

// isBuildOfUnrelatedOwner reports whether a build is named after a resource other than the object and its owners.
func (n *Node) isBuildOfUnrelatedOwner(buildName string) bool {
	if !isOwnerBuild(buildName) {
		return false
	}

	for current := range n.SelfAndOwners() {
		if current.OwnsBuild(buildName) {
			return false
		}
	}

	return true
}

// buildIndex describes the builds of a revision that produce objects.
type buildIndex struct {
	names map[string]bool
	// inputs has the files that the builds read.
	inputs map[string]bool
}

func (s *Side) indexBuilds() buildIndex {
	index := buildIndex{names: map[string]bool{}, inputs: map[string]bool{}}
	seen := map[buildID]bool{}

	for _, document := range s.Snapshot.Documents {
		if document.Built == nil {
			continue
		}

		id := buildID{cluster: document.Cluster, name: document.Built.BuiltBy}
		if seen[id] {
			continue
		}
		seen[id] = true

		index.names[id.name] = true
		for _, name := range document.Built.Inputs {
			index.inputs[name] = true
		}
	}

	return index
}

// isAdoptedBy reports whether an object without an owner is missing from the other revision only because a build or
// release uses its files there. For example, enabling an application does not remove its manifests.
func (n *Node) isAdoptedBy(otherBuilds buildIndex) bool {
	document := n.Entry.Document
	if document.ChartFolder != "" {
		return n.Side.Other.HasPath(document.ChartFolder + "/Chart.yaml")
	}
	if document.Built == nil {
		return otherBuilds.inputs[n.Side.repositoryPath(document.File)]
	}

	// An overlay is adopted if it has no build of its own there, and another build reads a file of its folder.
	overlay := document.Built.BuiltBy
	isReadByOtherBuild := func(name string) bool { return otherBuilds.inputs[name] && path.Dir(name) == overlay }

	return !otherBuilds.names[overlay] && slices.ContainsFunc(document.Built.Inputs, isReadByOtherBuild)
}

// NodesHiddenByGaps returns the objects that could not be compared, because they may be in a part of the other revision
// that was not built or rendered.
func (c *Comparison) NodesHiddenByGaps() []*Node {
	hidden := slices.Concat(c.Base.hiddenByGaps, c.Head.hiddenByGaps)

	return slices.DeleteFunc(hidden, func(n *Node) bool {
		coversNode := func(earlier EarlierComparison) bool { return earlier.Gap.Covers(n) }

		return n.Implied || n.ofDroppedCopy || n.IsUnchanged() || slices.ContainsFunc(c.Earlier, coversNode)
	})
}
