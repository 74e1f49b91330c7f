package repo

import (
	"path"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/repo/convention"
	"github.com/portcullis-operator/portcullis/internal/repo/remote"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// findGitUses returns the URL and the path of everything that the Flux and Argo CD resources read from Git.
// The resolver compares these uses with the local files to tell which URL names the checkout.
// The whole repository is searched, so that the answer does not depend on which folder is checked.
func (r *Snapshot) findGitUses() []remote.Use {
	var uses []remote.Use
	for _, doc := range r.dropSamples(r.findGroup(argocd.Group)) {
		uses = append(uses, findArgoUses(doc.Object["spec"])...)
	}

	gitRepositories := slices.DeleteFunc(r.dropSamples(r.fluxSources()), func(doc *Document) bool {
		return doc.GetKind() != "GitRepository"
	})
	if len(gitRepositories) == 0 {
		return uses
	}

	for _, kustomization := range r.dropSamples(r.fluxKustomizations()) {
		uses = append(uses, findFluxUses(gitRepositories, kustomization.Object["spec"], "path")...)
	}

	for _, release := range r.dropSamples(r.findGroup(flux.GroupHelm)) {
		chartSpec := values.At(release.Object, "spec", "chart", "spec")
		uses = append(uses, findFluxUses(gitRepositories, chartSpec, "chart")...)
	}

	return uses
}

// ReadByArgoCD reports whether the spec of an Application or ApplicationSet reads any path from this repository.
func (r *Snapshot) ReadByArgoCD(spec any) bool {
	return slices.ContainsFunc(findArgoUses(spec), func(use remote.Use) bool {
		return r.options.Repositories.MayBe(use.URL)
	})
}

// UnavailablePaths returns the paths that the spec of an Application or ApplicationSet reads from repositories that
// cannot be opened. Such a repository may be the checkout itself under another URL.
func (r *Snapshot) UnavailablePaths(spec any) []string {
	var paths []string
	for _, use := range findArgoUses(spec) {
		if _, err := r.options.Repositories.Open(use.URL, ""); err != nil {
			paths = append(paths, use.FixedPath())
		}
	}

	return paths
}

// IsPathInOtherRepository reports whether an unavailable path certainly belongs to another repository.
func (r *Snapshot) IsPathInOtherRepository(name string) bool {
	return r.options.Repositories.ReadElsewhere(name)
}

// IsOtherRepository reports whether the repository at a URL has another name than the checkout's remotes.
func (r *Snapshot) IsOtherRepository(url string) bool {
	return r.options.Repositories.IsOther(url)
}

// IsElsewhere reports whether the manifests confirm that a URL names another repository than the checkout.
// Unlike IsOtherRepository, it is not misled by a renamed fork. It is false for a URL with an unresolved variable.
func (r *Snapshot) IsElsewhere(url string) bool {
	return !values.Unknown(url) && r.options.Repositories.IsElsewhere(url)
}

// dropSamples returns a copy of docs without the documents of sample files and excluded files.
func (r *Snapshot) dropSamples(docs []*Document) []*Document {
	return slices.DeleteFunc(slices.Clone(docs), func(doc *Document) bool {
		file, _ := r.Inside(doc.File)
		return r.isSampleOrExcluded(file)
	})
}

// isSampleOrExcluded reports whether a file is in a folder such as examples/, or is excluded.
func (r *Snapshot) isSampleOrExcluded(file string) bool {
	return convention.Samples.In(path.Dir(file)) || r.excludes(file)
}

// findFluxUses pairs the path in spec[pathField] with each GitRepository that spec.sourceRef may name.
// It ignores namespaces, because an overlay often sets them.
func findFluxUses(gitRepositories []*Document, spec any, pathField string) []remote.Use {
	sourceKind := values.StringAt(spec, "sourceRef", "kind")
	sourceName := values.StringAt(spec, "sourceRef", "name")

	var uses []remote.Use
	for _, repository := range gitRepositories {
		if repository.GetKind() == sourceKind && repository.GetName() == sourceName {
			uses = append(uses, remote.Use{
				URL:  remote.ReadGitRepository(repository.Object).URL,
				Path: values.StringAt(spec, pathField),
			})
		}
	}

	return uses
}

// findArgoUses returns the paths that an Argo CD spec reads from Git. It looks for a repoURL at any depth, because
// ApplicationSets nest their generators and templates.
func findArgoUses(node any) []remote.Use {
	var uses []remote.Use

	switch node := node.(type) {
	case []any:
		for _, item := range node {
			uses = append(uses, findArgoUses(item)...)
		}
	case map[string]any:
		if url := values.StringAt(node, "repoURL"); url != "" {
			return findSourceUses(url, node)
		}

		for _, child := range node {
			uses = append(uses, findArgoUses(child)...)
		}
		uses = append(uses, findValueFileUses(values.MapsAt(node, "sources"))...)
	}

	return uses
}

// findSourceUses returns the path of an Application's source, or the directories and files of a Git generator.
func findSourceUses(url string, source map[string]any) []remote.Use {
	isGit := values.StringAt(source, "chart") == "" && !strings.HasPrefix(url, "oci://")
	if !isGit {
		return nil
	}

	directories := values.MapsAt(source, "directories")
	files := values.MapsAt(source, "files")

	var uses []remote.Use
	for _, entry := range slices.Concat([]map[string]any{source}, directories, files) {
		if name := values.StringAt(entry, "path"); name != "" {
			uses = append(uses, remote.Use{URL: url, Path: name})
		}
	}

	return uses
}

// findValueFileUses returns the value files that the sources of an Application read from each other.
// For example, $values/web/prod.yaml is the file web/prod.yaml of the source with "ref: values".
func findValueFileUses(sources []map[string]any) []remote.Use {
	urlByRef := map[string]string{}
	for _, source := range sources {
		urlByRef["$"+values.StringAt(source, "ref")] = values.StringAt(source, "repoURL")
	}

	var uses []remote.Use
	for _, source := range sources {
		valueFiles, _ := values.At(source, "helm", "valueFiles").([]any)
		for _, item := range valueFiles {
			valueFile, _ := item.(string)
			ref, name, _ := strings.Cut(valueFile, "/")
			if url := urlByRef[ref]; url != "" {
				uses = append(uses, remote.Use{URL: url, Path: name})
			}
		}
	}

	return uses
}
