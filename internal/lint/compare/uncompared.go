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
	"github.com/portcullis-operator/portcullis/internal/repo/argosource"
	"github.com/portcullis-operator/portcullis/internal/repo/build"
	"github.com/portcullis-operator/portcullis/internal/repo/remote"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// Gap is a build or a release whose objects in the base are not known, and that the change may affect.
type Gap struct {
	// Entry is that of the base, and Problem its finding that says why.
	Entry   *lint.Entry
	Problem finding.Fault
	// Release is nil for a build.
	Release *ReleaseNode
	// Application is the Application or ApplicationSet whose source is not built, or nil.
	Application *Node
	// PersistsInHead says that the new revision has the same problem.
	PersistsInHead bool
	// owners are the resources of the base that apply it.
	owners []*Node
}

// Name returns the name of the build or the resource that fails.
func (g Gap) Name() string {
	if failed := g.Entry.Document.FailedBuild; failed != "" {
		return failed
	}

	return g.owners[0].String()
}

// Gaps returns those that the change repairs or deletes, and those that it edits and leaves broken.
func (c *Comparison) Gaps() []Gap {
	type failure struct{ build, file string }
	inHead := map[failure]bool{}
	seen := map[failure]bool{}
	for _, d := range c.Head.Snapshot.Documents {
		if d.FailedBuild != "" {
			inHead[failure{d.FailedBuild, d.Problem.File}] = true
		}
	}

	var out []Gap
	for _, e := range c.Base.Entries {
		d := e.Document
		if d.FailedBuild == "" {
			continue
		}
		key := failure{d.FailedBuild, d.Problem.File}
		if !seen[key] && c.affects(d, inHead[key]) {
			owners, _ := c.Base.ownersOf(d)
			out = append(out, Gap{Entry: e, Problem: d.Problem.Fault, PersistsInHead: inHead[key], owners: owners})
		}
		seen[key] = true
	}

	for _, r := range c.Base.Releases {
		if r.Rendered == nil && r.isAffectedGap() {
			still := r.InOtherRevision != nil && r.InOtherRevision.Rendered == nil
			out = append(out, Gap{
				Entry:          r.Entry,
				Problem:        r.RenderFailure(),
				Release:        r,
				PersistsInHead: still,
				owners:         []*Node{r.Resource},
			})
		} else if r.editedBehindStandIn() {
			from := r.GitOps.Chart
			problem := finding.Fault{
				Severity:  finding.Warning,
				Message:   from.Unresolved,
				Unchecked: remote.Cause,
				Remedy:    from.Remedy,
			}
			out = append(out, Gap{
				Entry:          r.Entry,
				Problem:        problem,
				Release:        r,
				PersistsInHead: true,
				owners:         []*Node{r.Resource},
			})
		}
	}

	return append(out, c.Base.sourceGaps()...)
}

// isAffectedGap reports whether the change deletes, edits or repairs a release that the base does not render.
func (r *ReleaseNode) isAffectedGap() bool {
	if r.InOtherRevision == nil {
		d := r.Resource.Deletion()
		return r.Entry.Document.ChartFolder == "" && d != nil && !d.IsOfUnappliedObject()
	}
	repaired := r.Entry.HasError() && r.InOtherRevision.Rendered != nil
	return r.Edited || repaired
}

// editedBehindStandIn reports whether the change edits the real chart of a release, while one chart
// of that name stands in for it in both revisions.
func (r *ReleaseNode) editedBehindStandIn() bool {
	next := r.InOtherRevision
	if next == nil || r.Rendered == nil || next.Rendered == nil || r.GitOps == nil || next.GitOps == nil {
		return false
	}
	return r.GitOps.Chart.ByName && next.GitOps.Chart.ByName && r.Chart.Digest == next.Chart.Digest &&
		r.signature.unread != next.signature.unread
}

// Covers reports whether an object of any revision is a part of the gap, or a resource that applies it.
func (g Gap) Covers(n *Node) bool {
	if n.Release != nil && n.Release.Resource != n.Owner && g.Covers(n.Release.Resource) {
		return true
	}

	for at := range n.SelfAndOwners() {
		isOwner := func(owner *Node) bool { return owner.ID == at.ID && sameOrNoCluster(owner.Cluster(), at.Cluster()) }
		if slices.ContainsFunc(g.owners, isOwner) {
			return true
		}
		built := at.Entry.Document.Built
		if built != nil && len(g.owners) == 0 && built.BuiltBy == g.Entry.Document.FailedBuild {
			return true
		}
	}

	return false
}

// sameOrNoCluster allows for a root that loses its cluster while its build fails.
func sameOrNoCluster(a, b string) bool { return a == b || a == "" || b == "" }

// Includes reports whether a gap of any revision is this one, or lies below it.
func (g Gap) Includes(other Gap) bool {
	if len(other.owners) == 0 {
		return g.Entry.Document.FailedBuild == other.Entry.Document.FailedBuild
	}
	return slices.ContainsFunc(other.owners, g.Covers)
}

// affects reports whether the change may delete something that a failed build of the base does not show.
func (c *Comparison) affects(failed *repo.Document, still bool) bool {
	if still { // One that is only skipped keeps its own finding.
		return failed.Problem.Severity == finding.Error && c.Base.editsBuild(failed)
	}
	owners, _ := c.Base.ownersOf(failed)
	repaired, _ := c.Head.builds()
	if repaired[failed.FailedBuild] || slices.ContainsFunc(owners, (*Node).staysOrIsDeleted) {
		return true
	}
	return len(owners) == 0 && c.Base.dropsSkippedPart(failed)
}

func (n *Node) staysOrIsDeleted() bool { return n.InOtherRevision != nil || n.Deletion() != nil }

// usesOf returns a gap for each build that has a skipped part of an overlay. Builds that something
// applies come before all others.
func (s *Side) usesOf(skipped *repo.Document) []build.Gap {
	uses := slices.DeleteFunc(slices.Clone(s.Snapshot.Gaps()), func(g build.Gap) bool {
		return g.Name != skipped.FailedBuild || g.File == "" || s.Snapshot.DisplayPath(g.File) != skipped.Problem.File
	})
	return FilterOrAll(uses, func(g build.Gap) bool { return g.Owner != nil })
}

// editsSkippedPart reports whether the builds of the two revisions would make other objects of a part that both skip.
func (s *Side) editsSkippedPart(skipped *repo.Document) bool {
	inputs := func(of *Side) map[memo.Digest]bool {
		out := map[memo.Digest]bool{}
		for _, use := range of.usesOf(skipped) {
			out[use.Inputs] = true
		}
		return out
	}
	return !maps.Equal(inputs(s), inputs(s.Other))
}

// dropsSkippedPart reports whether a build of the base loses a skipped part while it goes on, or is
// deleted with its owner.
func (s *Side) dropsSkippedPart(skipped *repo.Document) bool {
	return slices.ContainsFunc(s.usesOf(skipped), func(use build.Gap) bool {
		if use.Owner == nil {
			return s.Other.HasPath(use.File)
		}
		return slices.ContainsFunc(s.NodesByID[lint.Identify(use.Owner.Object)], (*Node).staysOrIsDeleted)
	})
}

// editsBuild reports whether the change edits something that a failed or skipped build is known to read.
func (s *Side) editsBuild(failed *repo.Document) bool {
	file, _ := s.Snapshot.Inside(failed.Problem.File)
	owners, partial := s.ownersOf(failed)
	if len(s.usesOf(failed)) > 0 && s.editsSkippedPart(failed) {
		return true
	}
	if partial { // The rest of it is compared.
		return s.files.changed(file) && !slices.Contains(konfig.RecognizedKustomizationFileNames(), path.Base(file))
	}
	if !namesOwner(failed.FailedBuild) && s.files.editsOverlay(path.Dir(file)) {
		return true
	}
	return slices.ContainsFunc(failed.Suspects, s.files.changed) || slices.ContainsFunc(owners, (*Node).sourceChanged)
}

// sourceChanged reports whether a resource that both revisions have gets another spec, source, variables or files.
func (n *Node) sourceChanged() bool {
	if n.InOtherRevision == nil {
		return false
	}
	source := n.source("sourceRef")
	otherSource := source != nil && source.InOtherRevision != nil && source.relevantSpecChanged()
	variables := slices.Concat(
		n.referencedInputs("spec", "postBuild", "substituteFrom"),
		n.InOtherRevision.referencedInputs("spec", "postBuild", "substituteFrom"),
	)
	otherVariables := slices.ContainsFunc(variables, (*Node).mayGiveOtherVariables)
	return n.relevantSpecChanged() || otherVariables || otherSource || n.mayReadChangedFile()
}

func (n *Node) relevantSpecChanged() bool {
	return !reflect.DeepEqual(deploy.RelevantSpec(n.Object), deploy.RelevantSpec(n.InOtherRevision.Object))
}

// sourceFolders returns the folders of Git repositories that a Kustomization or an Application reads.
func sourceFolders(resource map[string]any) []string {
	var folders []string
	for _, source := range sourcesOf(resource) {
		if !source.IsOCI() {
			folders = append(folders, values.StringAt(source.Spec, "path"))
		}
	}
	return append(folders, values.StringAt(resource, "spec", "path"))
}

// sourcesOf returns those of an Application as they are written.
func sourcesOf(resource map[string]any) []argosource.Source {
	single, _ := values.At(resource, "spec", "source").(map[string]any)
	specs := append(values.MapsAt(resource, "spec", "sources"), single)
	out := make([]argosource.Source, len(specs))
	for i, spec := range specs {
		out[i].Spec = spec
	}
	return out
}

// withBases returns some folders, and all that their kustomization files and the dependencies of
// their charts name outside of them.
func withBases(files fs.FS, folders []string) []string {
	out := slices.DeleteFunc(slices.Clone(folders), func(folder string) bool { return folder == "" })
	for next := 0; next < len(out); next++ {
		folder := out[next]
		if info, err := fs.Stat(files, folder); err == nil && !info.IsDir() {
			continue
		}

		for _, name := range append(konfig.RecognizedKustomizationFileNames(), "Chart.yaml") {
			text, err := fs.ReadFile(files, path.Join(folder, name))
			if err != nil {
				continue
			}

			content, _ := values.Decode(text) // An edit of a file that cannot be read still counts.
			var named []string
			for at, entry := range values.All[string](content, nil) {
				entry = strings.TrimPrefix(entry[strings.Index(entry, "=")+1:], "file://")
				if strings.HasPrefix(entry, "../") ||
					slices.Contains([]string{"resources", "components", "bases"}, at[0]) {
					named = append(named, path.Join(folder, entry))
				}
			}

			for _, entry := range slices.Sorted(slices.Values(named)) {
				out = appendNew(out, entry)
			}
		}
	}

	return out
}
