package compare

import (
	"io/fs"
	"maps"
	"path"
	"reflect"
	"slices"
	"strings"

	"sigs.k8s.io/kustomize/api/konfig"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/memo"
	"github.com/portcullis-operator/portcullis/internal/repo"
	"github.com/portcullis-operator/portcullis/internal/repo/build"
	"github.com/portcullis-operator/portcullis/internal/repo/remote"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// Gap is a build or a Helm release whose objects in the base revision are unknown, and that the change may affect.
// An example is an edited HelmRelease whose chart is not available. The change could delete data there unnoticed, so a
// gap must be reported, or be compared with an earlier commit.
type Gap struct {
	// Entry is the check result in the base.
	Entry *lint.Entry
	// Problem says why the objects are unknown.
	Problem finding.Fault
	// Release is the release whose objects are unknown. It is nil for a build.
	Release *ReleaseNode
	// Application is the Application or ApplicationSet whose source is not built, or nil.
	Application *Node
	// PersistsInHead is true if the objects are unknown in the head too.
	PersistsInHead bool
	// owners are the base resources that apply the unknown objects.
	owners []*Node
}

// Name returns the name of the build or the resource that fails.
func (g Gap) Name() string {
	if failedBuild := g.Entry.Document.FailedBuild; failedBuild != "" {
		return failedBuild
	}

	return g.owners[0].String()
}

// Covers reports whether an object of any revision is a part of the gap, or is one of the gap's owners.
func (g Gap) Covers(n *Node) bool {
	// The kustomization file that declares a chart is not always the owner of the chart's objects.
	if n.Release != nil && n.Release.Resource != n.Owner && g.Covers(n.Release.Resource) {
		return true
	}

	for current := range n.SelfAndOwners() {
		if g.hasOwner(current) {
			return true
		}

		built := current.Entry.Document.Built
		if len(g.owners) == 0 && built != nil && built.BuiltBy == g.Entry.Document.FailedBuild {
			return true
		}
	}

	return false
}

// hasOwner reports whether a node of any revision is one of the gap's owners.
func (g Gap) hasOwner(n *Node) bool {
	return slices.ContainsFunc(g.owners, func(owner *Node) bool {
		if owner.ID != n.ID {
			return false
		}

		// A root can lose its cluster while its build fails.
		return owner.Cluster() == n.Cluster() || owner.Cluster() == "" || n.Cluster() == ""
	})
}

// Includes reports whether another gap, of any revision, is this gap or lies below it.
func (g Gap) Includes(other Gap) bool {
	if len(other.owners) == 0 {
		return g.Entry.Document.FailedBuild == other.Entry.Document.FailedBuild
	}

	return slices.ContainsFunc(other.owners, g.Covers)
}

// Gaps returns the unknown parts of the base that the change repairs, deletes, or edits and leaves broken.
func (c *Comparison) Gaps() []Gap {
	return slices.Concat(c.buildGaps(), c.releaseGaps(), c.Base.sourceGaps())
}

// failureKey identifies the failure of a build in both revisions.
type failureKey struct {
	build string
	file  string
}

func failureKeyOf(failure *repo.Document) failureKey {
	return failureKey{build: failure.FailedBuild, file: failure.Problem.File}
}

// buildGaps returns a gap for each failed or skipped build of the base that the change affects.
func (c *Comparison) buildGaps() []Gap {
	failsInHead := map[failureKey]bool{}
	for _, document := range c.Head.Snapshot.Documents {
		if document.FailedBuild != "" {
			failsInHead[failureKeyOf(document)] = true
		}
	}

	var gaps []Gap
	seen := map[failureKey]bool{}
	for _, entry := range c.Base.Entries {
		failure := entry.Document
		if failure.FailedBuild == "" {
			continue
		}

		key := failureKeyOf(failure)
		if seen[key] {
			continue
		}
		seen[key] = true

		if c.affectsFailedBuild(failure, failsInHead[key]) {
			owners, _ := c.Base.ownersOfFailedBuild(failure)
			gap := Gap{Entry: entry, Problem: failure.Problem.Fault, PersistsInHead: failsInHead[key], owners: owners}
			gaps = append(gaps, gap)
		}
	}

	return gaps
}

// releaseGaps returns a gap for each affected base release whose real chart was not rendered.
func (c *Comparison) releaseGaps() []Gap {
	var gaps []Gap //nolint:prealloc // Most releases have no gap.
	for _, release := range c.Base.Releases {
		gap := Gap{Entry: release.Entry, Release: release}

		switch {
		case c.Base.lacksEditedValues(release.Entry):
			continue // LockedEdits names the file.
		case release.Rendered == nil && release.isAffectedGap():
			gap.Problem = release.RenderFailure()
			gap.PersistsInHead = release.InOtherRevision != nil && release.InOtherRevision.Rendered == nil
		case release.isEditHiddenByStandIn():
			gap.Problem = finding.Fault{
				Severity:  finding.Warning,
				Message:   release.GitOps.Chart.Unresolved,
				Unchecked: remote.Cause,
				Remedy:    release.GitOps.Chart.Remedy,
			}
			gap.PersistsInHead = true
		default:
			continue
		}

		gap.owners = []*Node{release.Resource}
		gaps = append(gaps, gap)
	}

	return gaps
}

// isAffectedGap reports whether the change deletes, edits or repairs a release that the base does not render.
func (r *ReleaseNode) isAffectedGap() bool {
	if r.InOtherRevision == nil {
		isChartFolder := r.Entry.Document.ChartFolder != ""
		deletion := r.Resource.Deletion()

		return !isChartFolder && deletion != nil && !deletion.IsOfUnappliedObject()
	}

	isRepaired := r.Entry.HasError() && r.InOtherRevision.Rendered != nil

	return r.Edited || isRepaired || r.failsAboveChange()
}

// failsAboveChange reports whether an error keeps an app of apps from rendering, and its releases may read a changed
// file. The Applications of its last good render go on syncing.
func (r *ReleaseNode) failsAboveChange() bool {
	return slices.ContainsFunc(r.Entry.Findings, func(f lint.Finding) bool {
		return f.Unchecked == "" && len(r.Resource.Side.readBehind(r.Entry, f)) > 0
	})
}

// isEditHiddenByStandIn reports whether the change edits the real chart of a release, while both revisions render the
// same stand-in. A stand-in is a chart of the same name from --charts.
func (r *ReleaseNode) isEditHiddenByStandIn() bool {
	other := r.InOtherRevision
	if !r.isRenderedInBothRevisions() || r.GitOps == nil || other.GitOps == nil {
		return false
	}

	hasSameStandIn := r.GitOps.Chart.ByName && other.GitOps.Chart.ByName && r.Chart.Digest == other.Chart.Digest

	return hasSameStandIn && r.signature.unread != other.signature.unread
}

// affectsFailedBuild reports whether the change may delete an object that a failed build of the base does not show.
func (c *Comparison) affectsFailedBuild(failure *repo.Document, failsInHead bool) bool {
	if failsInHead {
		// A build that is only skipped keeps its own finding in the head.
		return failure.Problem.Severity == finding.Error && c.Base.editsBuild(failure)
	}

	owners, _ := c.Base.ownersOfFailedBuild(failure)
	isRepaired := c.Head.indexBuilds().names[failure.FailedBuild]
	if isRepaired || slices.ContainsFunc(owners, (*Node).staysOrIsDeleted) {
		return true
	}

	return len(owners) == 0 && c.Base.dropsSkippedPart(failure)
}

// staysOrIsDeleted reports whether a base owner is in the head too, or is deleted from the cluster. In either case its
// objects can be deleted.
func (n *Node) staysOrIsDeleted() bool { return n.InOtherRevision != nil || n.Deletion() != nil }

// usesOfSkippedPart returns a record for each build that includes a skipped part of an overlay, such as a remote base.
// If some of these builds have an owner, it leaves out the others.
func (s *Side) usesOfSkippedPart(skipped *repo.Document) []build.Gap {
	var uses []build.Gap
	for _, use := range s.Snapshot.Gaps() {
		if use.Name != skipped.FailedBuild || use.File == "" {
			continue
		}
		if s.Snapshot.DisplayPath(use.File) == skipped.Problem.File {
			uses = append(uses, use)
		}
	}

	return FilterOrAll(uses, func(use build.Gap) bool { return use.Owner != nil })
}

// skippedPartInputs returns the digests of the inputs that the builds would give a skipped part.
func (s *Side) skippedPartInputs(skipped *repo.Document) map[memo.Digest]bool {
	digests := map[memo.Digest]bool{}
	for _, use := range s.usesOfSkippedPart(skipped) {
		digests[use.Inputs] = true
	}

	return digests
}

// filesOfEditedPart returns the files of the builds that give a skipped part other inputs than the other revision does.
// One of them may be a patch of a remote base.
func (s *Side) filesOfEditedPart(skipped *repo.Document) []string {
	if skipped.FailedBuild == "" {
		return nil
	}

	otherInputs := s.Other.skippedPartInputs(skipped)

	var files []string
	for inputs := range s.skippedPartInputs(skipped) {
		if !otherInputs[inputs] {
			files = append(files, s.Snapshot.FilesAroundGap(inputs)...)
		}
	}

	return files
}

// dropsSkippedPart reports whether a base build that loses a skipped part goes on, or is deleted with its owner.
func (s *Side) dropsSkippedPart(skipped *repo.Document) bool {
	return slices.ContainsFunc(s.usesOfSkippedPart(skipped), func(use build.Gap) bool {
		if use.Owner == nil {
			return s.Other.HasPath(use.File)
		}

		owners := s.NodesByID[lint.Identify(use.Owner.Object)]

		return slices.ContainsFunc(owners, (*Node).staysOrIsDeleted)
	})
}

// editsBuild reports whether the change edits a known input of a failed or skipped build.
func (s *Side) editsBuild(failure *repo.Document) bool {
	file := s.repositoryPath(failure.Problem.File)
	owners, isPartial := s.ownersOfFailedBuild(failure)

	inputs := s.skippedPartInputs(failure)
	if len(inputs) > 0 && !maps.Equal(inputs, s.Other.skippedPartInputs(failure)) {
		return true
	}

	// The rest of a partial build is compared, so only the failed file matters.
	if isPartial {
		isKustomizationFile := slices.Contains(konfig.RecognizedKustomizationFileNames(), path.Base(file))
		return s.files.isChanged(file) && !isKustomizationFile
	}

	if !isOwnerBuild(failure.FailedBuild) && s.files.editsOverlay(path.Dir(file)) {
		return true
	}

	return slices.ContainsFunc(failure.Suspects, s.files.isChanged) ||
		slices.ContainsFunc(owners, (*Node).hasChangedBuildInputs) ||
		len(owners) > 0 && s.editsReleaseIn(failure.Suspects)
}

// editsReleaseIn reports whether the change edits a release that is declared in one of the files, or its chart.
// Such a release goes on running while the build of its file fails, but seems to have no owner.
func (s *Side) editsReleaseIn(files []string) bool {
	return slices.ContainsFunc(s.Releases, func(release *ReleaseNode) bool {
		return release.Edited && release.Resource.Owner == nil && slices.Contains(files, release.Resource.ownFile())
	})
}

// hasChangedBuildInputs reports whether an owner that is in both revisions gets another spec, source, variable or file.
func (n *Node) hasChangedBuildInputs() bool {
	if n.InOtherRevision == nil {
		return false
	}

	source := n.Source()
	sourceChanged := source != nil && source.InOtherRevision != nil && source.relevantSpecChanged()

	return n.relevantSpecChanged() || n.mayGetOtherVariables() || sourceChanged ||
		n.mayReadChangedFile() || n.mayNameChangedFolder()
}

// mayNameChangedFolder reports whether a path such as ./apps/${STAGE} can lead to a changed file. A Kustomization that
// nothing applies is taken for a template.
func (n *Node) mayNameChangedFolder() bool {
	folder := n.StringAt("spec", "path")
	if n.Owner == nil || !values.HasVariable(folder) || n.Entry.IsPathInOtherRepository(folder) {
		return false
	}

	files := n.Side.files
	pattern := path.Join(".", variableReference.ReplaceAllString(folder, "*"))
	if strings.Trim(pattern, "*/") == "" {
		return false // Every change would match.
	}

	folders, _ := fs.Glob(n.Side.Snapshot.Files, pattern) // A malformed pattern matches nothing.

	return len(files.changedInSources(folders)) > 0
}

// relevantSpecChanged compares the specs of both revisions, apart from fields such as intervals and credentials.
func (n *Node) relevantSpecChanged() bool {
	return !reflect.DeepEqual(deploy.RelevantSpec(n.Object), deploy.RelevantSpec(n.InOtherRevision.Object))
}
