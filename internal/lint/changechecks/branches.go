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

const kindGitRepository = "GitRepository." + flux.GroupSource

// rootSource is the Git source of a root: the Kustomization or Application that applies the rest of a cluster.
type rootSource struct {
	url string
	ref string
	// refPath is the field that sets the ref, such as spec.ref.branch.
	refPath values.Path
}

// checkRootBranches warns of a change that points the root of a cluster at a feature branch of this repository.
// The cluster then reads no later merge, not even the revert that points it back.
func checkRootBranches(ctx context.Context, comparison *compare.Comparison) []Finding {
	var findings []Finding
	for _, before := range comparison.Base.Nodes {
		after := before.InOtherRevision
		if after == nil || !selectsGitRevision(after) || !before.SpecChanged() || !after.MayBeApplied() {
			continue
		}

		oldSources := rootSources(before)
		for _, source := range rootSources(after) {
			branch := newFeatureBranch(comparison.Head, after, oldSources, source)
			if branch == "" {
				continue
			}

			edit := editCausingPaths(ctx, comparison, compare.ChangeOf(after), source.refPath)
			fault := featureBranchFault(after, source, branch)
			findings = append(findings, objectFinding(after, edit, fault, compare.Certainty{}))
			break
		}
	}

	return slices.DeleteFunc(slices.Clone(findings), func(warning Finding) bool {
		return slices.ContainsFunc(findings, func(other Finding) bool {
			return generatesSource(other.Subject, warning.Subject)
		})
	})
}

// generatesSource reports whether a resource is the FluxInstance that creates a GitRepository.
// A warning about the instance then covers both, at the field that the user wrote.
func generatesSource(resource, source *compare.Node) bool {
	if resource.Kind != flux.KindInstance || source.Kind != kindGitRepository {
		return false
	}

	generated := flux.SyncObjects(resource.Object)[0]
	return resource.Entry.Cluster == source.Entry.Cluster &&
		values.StringAt(generated, "metadata", "namespace") == source.ID.Namespace &&
		values.StringAt(generated, "metadata", "name") == source.ID.Name
}

func featureBranchFault(resource *compare.Node, source rootSource, branch string) finding.Fault {
	const format = "%s follows branch %q after this change, " +
		"so the cluster ignores later merges, also a revert of this one"

	return finding.Fault{
		Severity: finding.Warning,
		Code:     finding.SourceLeavesBranch,
		Object:   finding.Object{Field: source.refPath.String()},
		Message:  fmt.Sprintf(format, resource, branch),
		Remedy:   "undo this edit before the merge, unless the cluster is meant to follow that branch",
	}
}

// newFeatureBranch returns the feature branch of this repository to which the change switches a source, or "".
func newFeatureBranch(head *compare.Side, resource *compare.Node, oldSources []rootSource, source rootSource) string {
	var oldRefs []string
	for _, old := range oldSources {
		if remote.Key(old.url) == remote.Key(source.url) {
			oldRefs = append(oldRefs, old.ref)
		}
	}

	refChanged := len(oldRefs) > 0 && !slices.Contains(oldRefs, source.ref)
	if !refChanged || references.HasPlaceholder(source.ref) || head.Checkout == nil {
		return ""
	}

	checkout := head.Checkout()
	branch := checkout.LeavesFor(oldRefs[0], source.ref)
	if branch == "" || !isOwnRepository(head, resource, source.url) {
		return ""
	}

	return branch
}

// isOwnRepository reports whether a URL in a resource names the repository that is being checked.
// That is assumed for the source from which Flux is bootstrapped.
func isOwnRepository(head *compare.Side, resource *compare.Node, url string) bool {
	if resource.ID.Name == remote.Bootstrap || resource.Kind == flux.KindInstance {
		return true
	}

	// A tree with a key belongs to another repository.
	tree, err := head.Snapshot.Cluster(resource.Entry.Cluster).Repository(url, "")
	return err == nil && tree.Key == ""
}

func selectsGitRevision(resource *compare.Node) bool {
	return resource.Kind == kindGitRepository || resource.Kind == flux.KindInstance || argocd.IsOwner(resource.Kind)
}

// rootSources returns the Git sources that a resource selects for the root of a cluster.
// Both revisions must have the resource.
func rootSources(resource *compare.Node) []rootSource {
	switch {
	case resource.Kind == kindGitRepository && isSourceOfRoot(resource):
		return []rootSource{gitRepositorySource(resource)}
	case resource.Kind == flux.KindInstance && resource.StringAt("spec", "sync", "kind") == "GitRepository":
		return []rootSource{{
			url:     resource.StringAt("spec", "sync", "url"),
			ref:     resource.StringAt("spec", "sync", "ref"),
			refPath: values.Path{"spec", "sync", "ref"},
		}}
	case argocd.IsOwner(resource.Kind) && (resource.IsRoot() || resource.InOtherRevision.IsRoot()):
		return applicationSources(resource)
	}

	return nil
}

// gitRepositorySource reads the URL and the ref of a Flux GitRepository.
func gitRepositorySource(repository *compare.Node) rootSource {
	git := remote.ReadGitRepository(repository.Object)
	source := rootSource{url: git.URL, ref: git.Ref, refPath: values.Path{"spec", "ref", "branch"}}
	if repository.StringAt("spec", "ref", "name") != "" {
		source.refPath = values.Path{"spec", "ref", "name"}
	}

	// A version range or a commit is marked as a tag, so that it is never mistaken for a branch.
	if repository.StringAt("spec", "ref", "semver") != "" || repository.StringAt("spec", "ref", "commit") != "" {
		source.ref = "refs/tags/" + source.ref
	}

	return source
}

// applicationSources returns the sources of an Application or ApplicationSet that can follow a branch.
func applicationSources(resource *compare.Node) []rootSource {
	application := resource.Object
	specPath := values.Path{"spec"}
	if resource.Kind == argocd.KindApplicationSet {
		application, _ = resource.ValueAt("spec", "template").(map[string]any)
		specPath = values.Path{"spec", "template", "spec"}
	}

	// Only the written fields matter, so no repository is opened.
	openNothing := func(string, string) (remote.Tree, error) { return remote.Tree{}, remote.ErrNotCloned }

	var sources []rootSource
	for _, source := range argosource.Of(application, openNothing) {
		if values.StringAt(source.Spec, "chart") != "" || values.StringAt(source.Spec, "tagPrefix") != "" {
			continue
		}

		sources = append(sources, rootSource{
			url:     values.StringAt(source.Spec, "repoURL"),
			ref:     values.StringAt(source.Spec, "targetRevision"),
			refPath: slices.Concat(specPath, source.Field, values.Path{"targetRevision"}),
		})
	}

	return sources
}

// isSourceOfRoot reports whether a root Kustomization of the base reads a GitRepository of either revision.
func isSourceOfRoot(repository *compare.Node) bool {
	if !repository.Side.IsBase {
		repository = repository.InOtherRevision
	}
	if repository.ID.Name == remote.Bootstrap && repository.ID.Namespace == remote.Bootstrap {
		return true
	}

	return slices.ContainsFunc(repository.Side.Nodes, func(node *compare.Node) bool {
		return node.Kind == flux.KindKustomization && node.IsRoot() && node.Source() == repository
	})
}
