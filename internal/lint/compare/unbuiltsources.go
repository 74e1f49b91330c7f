package compare

import (
	"path"
	"reflect"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/deploy/tools"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// sourceGaps returns a Gap for each Argo CD resource of the base that has an unbuilt source, such as a plugin, and that
// the change deletes or switches to built sources. The old objects are unknown, so a lost volume would go unnoticed.
//
// A source that is not built in the head either needs no Gap, because it has a finding of its own there.
func (s *Side) sourceGaps() []Gap {
	var gaps []Gap
	for _, n := range s.Nodes {
		problem, hasUnbuiltSource := n.findUnbuiltSource()
		if !hasUnbuiltSource {
			continue
		}

		if n.isDeletedWithItsObjects() || n.switchesToBuiltSources() {
			gaps = append(gaps, Gap{Entry: n.OwnEntry(), Problem: problem, Application: n, owners: []*Node{n}})
		}
	}

	return gaps
}

// findUnbuiltSource returns the first finding that says why a source of an Application or ApplicationSet is not built.
func (n *Node) findUnbuiltSource() (finding.Fault, bool) {
	if !argocd.IsOwner(n.Kind) {
		return finding.Fault{}, false
	}

	for _, entry := range n.OwnEntries {
		for _, f := range entry.Findings {
			lacksGitRevision := f.NotServed && entry.Release == nil // A Helm release gets a Gap of its own.
			if f.Code == finding.NotBuilt || lacksGitRevision {
				return f.Fault, true
			}
		}
	}

	return finding.Fault{}, false
}

// switchesToBuiltSources reports whether a base resource gets a new spec, all of whose sources are built.
func (n *Node) switchesToBuiltSources() bool {
	if n.InOtherRevision == nil || !n.SpecChanged() {
		return false
	}

	_, hasUnbuiltSource := n.InOtherRevision.findUnbuiltSource()

	return !hasUnbuiltSource
}

// isDeletedWithItsObjects reports whether the change deletes an Application or ApplicationSet, and Argo CD then deletes
// the objects that it has applied.
func (n *Node) isDeletedWithItsObjects() bool {
	deletion := n.Deletion()
	if deletion == nil {
		return false
	}

	// The real objects are unknown, so ask about an object without annotations.
	plainObject := deploy.Object{Unstructured: &unstructured.Unstructured{}}

	if n.Kind != argocd.KindApplicationSet {
		application := argocd.Application{Resource: n.Unstructured}
		return application.Delete(plainObject, deploy.OwnerState{}).Cascades
	}

	keepsApplications := deletion.Trigger == n && deletion.orphans
	if keepsApplications {
		return false
	}

	template, _ := n.ValueAt("spec", "template").(map[string]any)
	generated := argocd.Application{Resource: &unstructured.Unstructured{Object: template}}

	return generated.Delete(plainObject, deploy.OwnerState{Parent: n.Unstructured}).Cascades
}

// editsOCISources reports whether the change alters the OCI artifacts of an Argo CD resource, their options or their
// destination. These settings stand in for the content of the artifacts, which is not built.
func (n *Node) editsOCISources() bool {
	return n.InOtherRevision == nil || !reflect.DeepEqual(n.ociSettings(), n.InOtherRevision.ociSettings())
}

func (n *Node) ociSettings() []any {
	var settings []any
	for _, resource := range resourceAndGenerated(n.OwnEntry()) {
		for _, source := range declaredSources(resource) {
			if source.IsOCI() {
				destination := values.At(resource, "spec", "destination")
				settings = append(settings, lint.Identify(resource), source.Spec, destination)
			}
		}
	}

	return settings
}

// IsSourceFolder reports whether a Kustomization or an Application may name a folder, for any Git revision or tool.
func (s *Side) IsSourceFolder(dir string) bool {
	if s.Snapshot.MayGenerate(dir) {
		return true
	}

	isSameFolder := func(folder string) bool { return folder != "" && path.Join(".", folder) == dir }

	return slices.ContainsFunc(s.Nodes, func(n *Node) bool {
		return tools.IsOwner(n.Kind) && slices.ContainsFunc(sourceFolders(n.Object), isSameFolder)
	})
}

// Excludes reports whether the exclude setting hides a path. It never hides a path that overlaps a source of either
// revision.
func (c *Comparison) Excludes(name string) bool {
	if !c.Head.Snapshot.IsExcluded(name) {
		return false
	}

	for _, n := range slices.Concat(c.Base.Nodes, c.Head.Nodes) {
		if tools.IsOwner(n.Kind) && n.hasSourceOverlapping(name) {
			return false
		}
	}

	return true
}

// hasSourceOverlapping reports whether a path contains a folder that the resource reads, or lies in such a folder other
// than the root.
func (n *Node) hasSourceOverlapping(name string) bool {
	chartFolder := n.StringAt("spec", "chart", "spec", "chart")
	folders := append(sourceFolders(n.Object), chartFolder)

	return slices.ContainsFunc(withBases(n.Side.Snapshot.Files, folders), func(folder string) bool {
		folder = path.Join(".", folder)
		isInFolder := folder != "." && lint.IsAtOrBelow(name, folder)

		return isInFolder || lint.IsAtOrBelow(folder, name)
	})
}
