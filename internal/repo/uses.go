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

// uses returns what the resources of Flux and Argo CD read from Git, as they are written. It
// searches the whole repository, so that a run on one folder takes the checkout for the same
// repository as a run on all.
func (r *Snapshot) uses() []remote.Use {
	var out []remote.Use
	for _, d := range r.withoutSamples(r.findGroup(argocd.Group)) {
		out = append(out, argoUses(d.Object["spec"])...)
	}

	sources := slices.DeleteFunc(r.withoutSamples(r.sources()), func(d *Document) bool {
		return d.GetKind() != "GitRepository"
	})
	if len(sources) == 0 {
		return out
	}

	for _, d := range r.withoutSamples(r.appliers()) {
		out = append(out, fluxUses(sources, d.Object["spec"], "path")...)
	}

	for _, d := range r.withoutSamples(r.findGroup(flux.GroupHelm)) {
		out = append(out, fluxUses(sources, values.At(d.Object, "spec", "chart", "spec"), "chart")...)
	}

	return out
}

// UnavailablePaths returns the files and folders that the spec of an Application or ApplicationSet
// names in repositories that are not available. One of those may be the checkout under another
// address.
func (r *Snapshot) UnavailablePaths(spec any) []string {
	var out []string
	for _, use := range argoUses(spec) {
		if _, err := r.options.Repositories.Open(use.URL, ""); err != nil {
			out = append(out, use.FixedPath())
		}
	}
	return out
}

// withoutSamples returns the documents that are neither examples nor excluded.
func (r *Snapshot) withoutSamples(documents []*Document) []*Document {
	return slices.DeleteFunc(slices.Clone(documents), func(d *Document) bool {
		file, _ := r.Inside(d.File)
		return convention.Samples.In(path.Dir(file)) || r.excludes(file)
	})
}

// fluxUses returns the path in a field of a spec for each source that its sourceRef may name.
// Namespaces are often set by an overlay.
func fluxUses(sources []*Document, spec any, field string) []remote.Use {
	var out []remote.Use
	for _, source := range sources {
		if values.StringAt(spec, "sourceRef", "kind") == source.GetKind() &&
			values.StringAt(spec, "sourceRef", "name") == source.GetName() {
			out = append(out, remote.Use{
				URL:  remote.ReadGitRepository(source.Object).URL,
				Path: values.StringAt(spec, field),
			})
		}
	}
	return out
}

// argoUses returns the paths of the Git sources and Git generators at any depth of a spec.
func argoUses(node any) []remote.Use {
	var out []remote.Use
	switch node := node.(type) {
	case []any:
		for _, item := range node {
			out = append(out, argoUses(item)...)
		}
	case map[string]any:
		url := values.StringAt(node, "repoURL")
		if url == "" {
			for _, below := range node {
				out = append(out, argoUses(below)...)
			}
			return append(out, valueFileUses(values.MapsAt(node, "sources"))...)
		}
		for _, entry := range slices.Concat([]map[string]any{node}, values.MapsAt(node, "directories"), values.MapsAt(node, "files")) {
			name := values.StringAt(entry, "path")
			if name != "" && values.StringAt(node, "chart") == "" && !strings.HasPrefix(url, "oci://") {
				out = append(out, remote.Use{URL: url, Path: name})
			}
		}
	}

	return out
}

// valueFileUses returns the value files that the sources of an Application read from each other.
func valueFileUses(sources []map[string]any) []remote.Use {
	urls := map[string]string{}
	for _, source := range sources {
		urls["$"+values.StringAt(source, "ref")] = values.StringAt(source, "repoURL")
	}

	var out []remote.Use
	for _, source := range sources {
		files, _ := values.At(source, "helm", "valueFiles").([]any)
		for _, file := range files {
			name, _ := file.(string)
			if ref, below, _ := strings.Cut(name, "/"); urls[ref] != "" {
				out = append(out, remote.Use{URL: urls[ref], Path: below})
			}
		}
	}

	return out
}

// IsPathInOtherRepository reports whether a path that is not available is certainly one of another repository.
func (r *Snapshot) IsPathInOtherRepository(name string) bool {
	return r.options.Repositories.ReadElsewhere(name)
}

// IsOtherRepository is remote.Resolver.IsOther.
func (r *Snapshot) IsOtherRepository(url string) bool { return r.options.Repositories.IsOther(url) }

// IsElsewhere is remote.Resolver.IsElsewhere. It is false for an address with a placeholder.
func (r *Snapshot) IsElsewhere(url string) bool {
	return !values.Unknown(url) && r.options.Repositories.IsElsewhere(url)
}
