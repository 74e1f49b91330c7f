package compare

import (
	"path"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/deploy/tools"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/lint"
)

// sourceGaps returns the sources of Argo CD that the base does not build, and that the change
// deletes or replaces with one that is built. A source that the new revision does not build either
// has its own finding.
func (s *Side) sourceGaps() []Gap {
	var out []Gap
	for _, n := range s.Nodes {
		problem, unbuilt := n.unbuiltSource()
		if !unbuilt {
			continue
		}
		if n.deletesItsObjects() || n.getsBuiltSources() {
			out = append(out, Gap{Entry: n.OwnEntry(), Problem: problem, Application: n, owners: []*Node{n}})
		}
	}
	return out
}

// unbuiltSource returns the first finding that says why a source of an Application or ApplicationSet is not built.
func (n *Node) unbuiltSource() (finding.Fault, bool) {
	if !argocd.IsOwner(n.Kind) {
		return finding.Fault{}, false
	}
	for _, e := range n.OwnEntries {
		isUnbuilt := func(f lint.Finding) bool {
			lacksRevision := f.NotServed && e.Release == nil // A release has a gap of its own.
			return f.Code == finding.NotBuilt || lacksRevision
		}
		if i := slices.IndexFunc(e.Findings, isUnbuilt); i >= 0 {
			return e.Findings[i].Fault, true
		}
	}
	return finding.Fault{}, false
}

// IsSourceFolder reports whether a Kustomization or an Application may name a folder, whatever its
// revision and tool are.
func (s *Side) IsSourceFolder(dir string) bool {
	isFolder := func(written string) bool { return written != "" && path.Join(".", written) == dir }
	return s.Snapshot.MayGenerate(dir) || slices.ContainsFunc(s.Nodes, func(n *Node) bool {
		return tools.IsOwner(n.Kind) && slices.ContainsFunc(sourceFolders(n.Object), isFolder)
	})
}

// Excludes reports whether a path is excluded, and no owner of either revision has it in a source
// or has a source in it.
func (c *Comparison) Excludes(name string) bool {
	overlaps := func(folder string) bool {
		folder = path.Join(".", folder)
		return lint.IsAtOrBelow(folder, name) || (folder != "." && lint.IsAtOrBelow(name, folder))
	}
	applies := func(n *Node) bool {
		folders := append(sourceFolders(n.Object), n.StringAt("spec", "chart", "spec", "chart"))
		return tools.IsOwner(n.Kind) && slices.ContainsFunc(withBases(n.Side.Snapshot.Files, folders), overlaps)
	}
	return c.Head.Snapshot.IsExcluded(name) && !slices.ContainsFunc(slices.Concat(c.Base.Nodes, c.Head.Nodes), applies)
}

func (n *Node) getsBuiltSources() bool {
	if n.InOtherRevision == nil || !n.SpecChanged() {
		return false
	}
	_, unbuilt := n.InOtherRevision.unbuiltSource()
	return !unbuilt
}

// deletesItsObjects reports whether the change deletes an Application or ApplicationSet together
// with what it has applied.
func (n *Node) deletesItsObjects() bool {
	d := n.Deletion()
	if d == nil {
		return false
	}

	application := n.Unstructured
	state := deploy.OwnerState{}
	if n.Kind == argocd.KindApplicationSet {
		if d.Trigger == n && d.orphans {
			return false
		}
		template, _ := n.ValueAt("spec", "template").(map[string]any)
		application = &unstructured.Unstructured{Object: template}
		state.Parent = n.Unstructured
	}

	anyObject := deploy.Object{Unstructured: &unstructured.Unstructured{}}
	return argocd.Application{Resource: application}.Delete(anyObject, state).Cascades
}
