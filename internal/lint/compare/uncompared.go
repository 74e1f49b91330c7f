package compare

import (
	"encoding/json"
	"io/fs"
	"path"
	"slices"

	"sigs.k8s.io/kustomize/api/konfig"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/repo"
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
	// Still says that the new revision has the same problem.
	Still bool
	// owners are the resources of the base that apply it.
	owners []*Node
}

// Gaps returns those that the change repairs or deletes, and those that it edits and leaves broken.
func (c *Comparison) Gaps() []Gap {
	type failure struct{ build, file string }
	inHead, seen := map[failure]bool{}, map[failure]bool{}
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
			out = append(out, Gap{Entry: e, Problem: d.Problem.Fault, Still: inHead[key], owners: owners})
		}
		seen[key] = true
	}
	for _, r := range c.Base.Releases {
		if r.Rendered == nil && r.matters() {
			still := r.Counterpart != nil && r.Counterpart.Rendered == nil
			out = append(out, Gap{Entry: r.Entry, Problem: r.Obstacle(), Release: r, Still: still, owners: []*Node{r.Resource}})
		}
	}
	return append(out, c.Base.sourceGaps()...)
}

// matters reports whether the change deletes, edits or repairs a release that the base does not render.
func (r *ReleaseNode) matters() bool {
	if r.Counterpart == nil {
		return r.Entry.Document.ChartFolder == "" && r.Resource.Deletion() != nil
	}
	repaired := r.Entry.Refused() && r.Counterpart.Rendered != nil
	return r.Edited || repaired
}

// Covers reports whether an object of any revision is a part of the gap, or a resource that applies it.
func (g Gap) Covers(n *Node) bool {
	for at := range n.Chain() {
		isOwner := func(owner *Node) bool { return owner.ID == at.ID && sameOrNoCluster(owner.Cluster(), at.Cluster()) }
		if slices.ContainsFunc(g.owners, isOwner) {
			return true
		}
		if built := at.Entry.Document.Built; built != nil && len(g.owners) == 0 && built.BuiltBy == g.Entry.Document.FailedBuild {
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
	return repaired[failed.FailedBuild] || slices.ContainsFunc(owners, func(n *Node) bool { return n.Counterpart != nil || n.Deletion() != nil })
}

// editsBuild reports whether the change edits something that a failed or skipped build is known to read.
func (s *Side) editsBuild(failed *repo.Document) bool {
	file, _ := s.Snapshot.Inside(failed.Problem.File)
	owners, partial := s.ownersOf(failed)
	if partial { // The rest of it is compared.
		return s.files.changed(file) && !slices.Contains(konfig.RecognizedKustomizationFileNames(), path.Base(file))
	}
	if !namesOwner(failed.FailedBuild) && s.files.changedIn(path.Dir(file)) {
		return true
	}
	return slices.ContainsFunc(failed.Suspects, s.files.changed) || slices.ContainsFunc(owners, (*Node).sourceChanged)
}

// sourceChanged reports whether a resource that both revisions have gets another spec, source, variables or files.
func (n *Node) sourceChanged() bool {
	if n.Counterpart == nil {
		return false
	}
	source := n.source("sourceRef")
	otherSource := source != nil && source.Counterpart != nil && source.SpecChanged()
	variables := slices.Concat(n.referenced("spec", "postBuild", "substituteFrom"), n.Counterpart.referenced("spec", "postBuild", "substituteFrom"))
	otherVariables := slices.ContainsFunc(variables, func(source *Node) bool { return !source.Unchanged() })
	return n.SpecChanged() || otherVariables || otherSource || slices.ContainsFunc(sourceFolders(n.Object), n.Side.files.changedIn)
}

// sourceFolders returns the folders that a Kustomization or an Application reads.
func sourceFolders(resource map[string]any) []string {
	sources := values.MapsAt(resource, "spec", "sources")
	folders := make([]string, 0, len(sources)+2)
	for _, source := range sources {
		folders = append(folders, values.StringAt(source, "path"))
	}
	return append(folders, values.StringAt(resource, "spec", "path"), values.StringAt(resource, "spec", "source", "path"))
}

// reachUnbuilt reports whether a resource has a source that is not built, such as that of a plugin, and one with changed files.
func (f *fileChanges) reachUnbuilt(e *lint.Entry) bool {
	if e.Resource == nil || !slices.ContainsFunc(e.Findings, func(f lint.Finding) bool { return f.Code == finding.NotBuilt }) {
		return false
	}
	folders := sourceFolders(e.Object.Object)
	if deploy.KindOf(e.Object) == argocd.KindApplicationSet {
		for _, application := range e.Generated().Applications {
			folders = append(folders, sourceFolders(application)...)
		}
	}
	return slices.ContainsFunc(withBases(f.head, folders), f.changedIn)
}

// withBases returns some folders and what their kustomization files include, since a plugin usually runs Kustomize.
func withBases(files fs.FS, folders []string) []string {
	out := slices.DeleteFunc(slices.Clone(folders), func(folder string) bool { return folder == "" })
	for next := 0; next < len(out); {
		folder := out[next]
		next++
		for _, name := range konfig.RecognizedKustomizationFileNames() {
			var listed struct{ Resources, Components, Bases []string }
			text, err := fs.ReadFile(files, path.Join(folder, name))
			if err != nil {
				continue
			}
			if text, err = values.YAMLToJSON(text); err != nil || json.Unmarshal(text, &listed) != nil {
				continue
			}
			for _, entry := range slices.Concat(listed.Resources, listed.Components, listed.Bases) {
				out = appendNew(out, path.Join(folder, entry))
			}
		}
	}
	return out
}
