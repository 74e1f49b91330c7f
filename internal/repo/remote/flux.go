package remote

import (
	"fmt"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
)

// Bootstrap is the name of the source and the Kustomization that Flux installs itself with.
const Bootstrap = flux.DefaultRoot

// GitRepository is what a Flux source selects.
type GitRepository struct {
	URL, Ref string
	Ignore   Filter
	// Bootstrap says that it is the source which Flux was installed from.
	Bootstrap bool
	includes  bool
}

// ReadGitRepository reads a GitRepository. A field of the wrong type counts as not set.
func ReadGitRepository(object map[string]any) GitRepository {
	metadata, _ := object["metadata"].(map[string]any)
	spec, _ := object["spec"].(map[string]any)
	ref, _ := spec["ref"].(map[string]any)
	out := GitRepository{Bootstrap: metadata["name"] == Bootstrap, includes: spec["include"] != nil}
	out.URL, _ = spec["url"].(string)
	out.Ignore.Patterns, _ = spec["ignore"].(string)
	folders, _ := spec["sparseCheckout"].([]any)
	for _, folder := range folders {
		out.Ignore.Sparse = strings.TrimPrefix(fmt.Sprint(out.Ignore.Sparse, "\n", folder), "\n")
	}

	for _, choice := range []struct{ field, prefix string }{
		{"commit", ""}, {"name", ""}, {"semver", ""}, {"tag", "refs/tags/"}, {"branch", BranchPrefix},
	} {
		if value, _ := ref[choice.field].(string); value != "" {
			out.Ref = choice.prefix + value
			break
		}
	}

	return out
}

// Open returns the files in which to look for a folder. The branch of the bootstrap source is the
// work tree if that has the folder, even in a fork or a mirror. A variable in the URL is taken for
// this repository, and one in a branch for the default branch.
func (g GitRepository) Open(open func(url, ref string) (Tree, error), folder string) (Tree, error) {
	url := g.URL
	ref := g.Ref
	isBranch := ref == "" || strings.HasPrefix(ref, BranchPrefix)
	if own, err := open("", ""); err != nil || (g.Bootstrap && isBranch && !own.Lacks(folder)) {
		return own, err
	}
	if strings.Contains(ref, "${") && !isBranch {
		return Tree{}, fmt.Errorf("revision %q has a variable and %w", shortRef(ref), ErrPinned)
	}
	if strings.Contains(ref, "${") {
		ref = ""
	}
	if strings.Contains(url, "${") {
		url = ""
	}

	tree, err := open(url, ref)
	tree.Assumed = tree.Assumed || url == "" || ref != g.Ref || g.includes
	return tree, err
}
