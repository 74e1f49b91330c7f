package remote

import (
	"fmt"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
)

// Bootstrap is the name of the GitRepository and the Kustomization that Flux installs itself with.
const Bootstrap = flux.DefaultRoot

// GitRepository holds the settings of a Flux GitRepository that decide which files the controllers see.
type GitRepository struct {
	// URL is spec.url.
	URL string
	// Ref is the revision that spec.ref selects, such as refs/heads/main. It is empty if spec.ref is not set.
	Ref string
	// Ignore holds the settings that leave files out.
	Ignore Filter
	// Bootstrap is true for the source that Flux was installed from.
	Bootstrap bool

	// hasIncludes is true if spec.include adds the files of other repositories.
	hasIncludes bool
}

// ReadGitRepository reads the manifest of a GitRepository. A field of the wrong type counts as not set.
func ReadGitRepository(object map[string]any) GitRepository {
	metadata, _ := object["metadata"].(map[string]any)
	spec, _ := object["spec"].(map[string]any)
	url, _ := spec["url"].(string)

	return GitRepository{
		URL:         url,
		Ref:         readRef(spec),
		Ignore:      readFilter(spec),
		Bootstrap:   metadata["name"] == Bootstrap,
		hasIncludes: spec["include"] != nil,
	}
}

// Open returns the revision in which to look for a folder of the source. The open function behaves like
// Resolver.Open: an empty URL is the checked work tree, and an empty ref is the default branch.
func (g GitRepository) Open(open func(url, ref string) (Tree, error), folder string) (Tree, error) {
	workTree, err := open("", "")
	if err != nil {
		return workTree, err
	}

	// The work tree stands in for the branch of the bootstrap source, even in a fork or a mirror.
	isBranch := g.Ref == "" || strings.HasPrefix(g.Ref, BranchPrefix)
	if g.Bootstrap && isBranch && !workTree.Lacks(folder) {
		return workTree, nil
	}

	// The value of a variable is unknown, so assume the default branch and this repository.
	ref := g.Ref
	if hasVariable(ref) {
		if !isBranch {
			return Tree{}, fmt.Errorf("revision %q has a variable and %w", shortRef(ref), ErrPinned)
		}
		ref = ""
	}

	url := g.URL
	if hasVariable(url) {
		url = ""
	}

	tree, err := open(url, ref)
	isGuess := url == "" || ref != g.Ref
	if isGuess || g.hasIncludes {
		tree.Assumed = true
	}

	return tree, err
}

// readRef converts spec.ref to a single ref. For example, {tag: v1.0.0} becomes refs/tags/v1.0.0.
func readRef(spec map[string]any) string {
	fieldsByPrecedence := []struct{ name, prefix string }{
		{name: "commit"},
		{name: "name"},
		{name: "semver"},
		{name: "tag", prefix: tagRefPrefix},
		{name: "branch", prefix: BranchPrefix},
	}

	ref, _ := spec["ref"].(map[string]any)
	for _, field := range fieldsByPrecedence {
		if value, _ := ref[field.name].(string); value != "" {
			return field.prefix + value
		}
	}

	return ""
}

// readFilter reads spec.ignore and spec.sparseCheckout.
func readFilter(spec map[string]any) Filter {
	patterns, _ := spec["ignore"].(string)
	folders, _ := spec["sparseCheckout"].([]any)

	filter := Filter{Patterns: patterns}
	for _, folder := range folders {
		lines := fmt.Sprint(filter.Sparse, "\n", folder)
		filter.Sparse = strings.TrimPrefix(lines, "\n")
	}

	return filter
}

// hasVariable reports whether a text has an unresolved postBuild variable, such as ${BRANCH}.
func hasVariable(text string) bool {
	return strings.Contains(text, "${")
}
