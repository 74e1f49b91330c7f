package changechecks

import (
	"context"
	"fmt"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/references"
	"github.com/portcullis-operator/portcullis/internal/lint/compare"
	"github.com/portcullis-operator/portcullis/internal/repo/argosource"
	"github.com/portcullis-operator/portcullis/internal/repo/remote"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// rootSource is a revision of a Git repository from which a cluster gets its root.
type rootSource struct {
	url, ref string
	// path leads to the ref.
	path values.Path
}

// leftBranches warns of a change that points the root of a cluster at a feature branch of this
// repository. The cluster then reads no later merge, not even the one that points it back.
func leftBranches(ctx context.Context, c *compare.Comparison) []Finding {
	var out []Finding
	for _, old := range c.Base.Nodes {
		n := old.InOtherRevision
		if n == nil || !selectsRevision(n) || !old.SpecChanged() || !n.MayBeApplied() {
			continue
		}

		before := rootSources(old)
		for _, source := range rootSources(n) {
			branch := leftFor(c, n, before, source)
			if branch == "" {
				continue
			}
			out = append(out, objectFinding(n, editCausingPaths(ctx, c, compare.ChangeOf(n), source.path), finding.Fault{
				Severity: finding.Warning,
				Code:     finding.SourceLeavesBranch,
				Object:   finding.Object{Field: source.path.String()},
				Message: fmt.Sprintf(
					"%s follows branch %q after this change, so the cluster ignores later merges, also a revert of this one",
					n,
					branch,
				),
				Remedy: "undo this edit before the merge, unless the cluster is meant to follow that branch",
			}, compare.Certainty{}))
			break
		}
	}

	return out
}

// leftFor returns the branch for which a source leaves the ref that it had, or nothing.
func leftFor(c *compare.Comparison, n *compare.Node, before []rootSource, source rootSource) string {
	before = slices.DeleteFunc(slices.Clone(before), func(old rootSource) bool {
		return remote.Key(old.url) != remote.Key(source.url)
	})
	stays := slices.ContainsFunc(before, func(old rootSource) bool { return old.ref == source.ref })
	if len(before) == 0 || stays || references.HasPlaceholder(source.ref) || c.Head.Checkout == nil {
		return ""
	}

	checkout := c.Head.Checkout()
	branch := checkout.LeavesFor(before[0].ref, source.ref)
	if branch == "" || n.ID.Name == remote.Bootstrap || n.Kind == flux.KindInstance {
		return branch
	}
	if tree, err := c.Head.Snapshot.Cluster(n.Entry.Cluster).Repository(source.url, ""); err != nil || tree.Key != "" {
		return "" // It is another repository.
	}

	return branch
}

const kindGitRepository = "GitRepository." + flux.GroupSource

func selectsRevision(n *compare.Node) bool {
	return n.Kind == kindGitRepository || n.Kind == flux.KindInstance || argocd.IsOwner(n.Kind)
}

// rootSources returns the revisions that a resource selects for the root of a cluster.
func rootSources(n *compare.Node) []rootSource {
	switch {
	case n.Kind == kindGitRepository && feedsRoot(n):
		git := remote.ReadGitRepository(n.Object)
		path := values.Path{"spec", "ref", "branch"}
		if n.StringAt("spec", "ref", "name") != "" {
			path = values.Path{"spec", "ref", "name"}
		}
		if n.StringAt("spec", "ref", "semver")+n.StringAt("spec", "ref", "commit") != "" {
			git.Ref = "refs/tags/" + git.Ref // Whatever it looks like, it is no branch.
		}
		return []rootSource{{git.URL, git.Ref, path}}
	case n.Kind == flux.KindInstance && n.StringAt("spec", "sync", "kind") == "GitRepository":
		return []rootSource{
			{n.StringAt("spec", "sync", "url"), n.StringAt("spec", "sync", "ref"), values.Path{"spec", "sync", "ref"}},
		}
	case argocd.IsOwner(n.Kind) && (n.IsRoot() || n.InOtherRevision.IsRoot()):
		return applicationSources(n)
	}

	return nil
}

func applicationSources(n *compare.Node) []rootSource {
	application := n.Object
	spec := values.Path{"spec"}
	if n.Kind == argocd.KindApplicationSet {
		application, _ = n.ValueAt("spec", "template").(map[string]any)
		spec = values.Path{"spec", "template", "spec"}
	}

	var out []rootSource
	for _, s := range argosource.Of(application, func(string, string) (remote.Tree, error) {
		return remote.Tree{}, remote.ErrNotCloned
	}) {
		if values.StringAt(s.Spec, "chart")+values.StringAt(s.Spec, "tagPrefix") == "" {
			path := slices.Concat(spec, s.Field, values.Path{"targetRevision"})
			out = append(
				out,
				rootSource{values.StringAt(s.Spec, "repoURL"), values.StringAt(s.Spec, "targetRevision"), path},
			)
		}
	}

	return out
}

// feedsRoot reports whether a GitRepository of either revision is the source of a cluster's first
// Kustomization in the base.
func feedsRoot(source *compare.Node) bool {
	if !source.Side.IsBase {
		source = source.InOtherRevision
	}
	if source.ID.Name == remote.Bootstrap && source.ID.Namespace == remote.Bootstrap {
		return true
	}
	return slices.ContainsFunc(source.Side.Nodes, func(n *compare.Node) bool {
		return n.Kind == flux.KindKustomization && n.IsRoot() && n.Source() == source
	})
}
