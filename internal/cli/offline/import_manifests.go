//go:build bridge

package offline

import (
	"errors"
	"fmt"
	"io/fs"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/gitops"
	"github.com/portcullis-operator/portcullis/internal/repo"
	"github.com/portcullis-operator/portcullis/internal/repo/remote"
)

// manifests are the documents that the user passes to an import: a Flux HelmRelease and the objects around it.
// The type implements gitops.Facts, so that the HelmRelease's references are resolved among these documents.
type manifests []*repo.Document

// findGitLabRelease returns the one HelmRelease that installs the GitLab chart. The optional name and namespace
// choose among several candidates.
func (m manifests) findGitLabRelease(name, namespace string) (*repo.Document, error) {
	var withGitLabChart, withUnknownChart []*repo.Document
	for _, document := range m {
		if problem := document.Problem; problem != nil {
			return nil, fmt.Errorf("%s:%d: %s", document.File, problem.Position.Line, problem.Text())
		}
		if !isHelmRelease(document) {
			continue
		}

		release := m.resolveRelease(&document.Unstructured)
		if !matchesName(document, release, name) || !matchesNamespace(document, release, namespace) {
			continue
		}

		switch release.Chart.Name {
		case gitLabChart:
			withGitLabChart = append(withGitLabChart, document)
		case "":
			withUnknownChart = append(withUnknownChart, document)
		}
	}

	// A HelmRelease whose chart cannot be told from the files may still install GitLab.
	candidates := withGitLabChart
	if len(candidates) == 0 {
		candidates = withUnknownChart
	}

	switch len(candidates) {
	case 0:
		return nil, errors.New(
			"the files hold no HelmRelease of the chart gitlab; check the paths, --name and --namespace")
	case 1:
		return candidates[0], nil
	default:
		locations := formatEach(candidates, (*repo.Document).FileLine)
		return nil, fmt.Errorf("several HelmReleases may install GitLab (%s); choose one with --name and --namespace, "+
			"or pipe in what kustomize build makes of them", strings.Join(locations, ", "))
	}
}

// resolveRelease returns the Helm release that a HelmRelease object installs.
func (m manifests) resolveRelease(helmRelease *unstructured.Unstructured) gitops.Release {
	// A HelmRelease has exactly one release. Its own faults are ignored, because the import replaces the object.
	releases, _ := gitops.Releases(helmRelease, m)
	return releases[0]
}

// Resource returns the content of an object, or nil if the object is not among the documents.
// It falls back to an object without a namespace, because a kustomization may set that namespace later.
func (m manifests) Resource(group, kind, namespace, name string) map[string]any {
	if found := m.findExact(group, kind, namespace, name); found != nil {
		return found
	}
	return m.findExact(group, kind, "", name)
}

// Repository always returns fs.ErrNotExist, because an import never reads the chart from a Git repository.
func (manifests) Repository(_, _ string) (remote.Tree, error) {
	return remote.Tree{}, fs.ErrNotExist
}

func (m manifests) findExact(group, kind, namespace, name string) map[string]any {
	for _, document := range m {
		hasKind := repo.GroupOf(document.GetAPIVersion()) == group && document.GetKind() == kind
		if hasKind && document.GetName() == name && document.GetNamespace() == namespace {
			return document.Object
		}
	}
	return nil
}

// matchesName reports whether the wanted name is empty, or names either the HelmRelease object or its Helm release.
func matchesName(document *repo.Document, release gitops.Release, wanted string) bool {
	return wanted == "" || wanted == document.GetName() || wanted == release.Key.Name
}

// matchesNamespace is like matchesName for the namespace. An object without a namespace matches any.
func matchesNamespace(document *repo.Document, release gitops.Release, wanted string) bool {
	if wanted == "" || document.GetNamespace() == "" {
		return true
	}
	return wanted == document.GetNamespace() || wanted == release.Key.Namespace
}

func isHelmRelease(document *repo.Document) bool {
	return deploy.KindOf(&document.Unstructured) == flux.KindHelmRelease
}
