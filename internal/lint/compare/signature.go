package compare

import (
	"cmp"
	"fmt"
	"io/fs"
	"maps"
	"path"
	"slices"

	"github.com/bmatcuk/doublestar/v4"

	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/memo"
	"github.com/portcullis-operator/portcullis/internal/repo/argosource"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// signature identifies the inputs of a release. Own has its resource, values, chart and the chain
// of resources that apply it, and includes unread, which has what no render could read. Shared has
// what it gets from its cluster, including the version of Helm.
type signature struct{ own, unread, shared memo.Digest }

func (s signature) String() string { return string(s.own[:]) + string(s.shared[:]) }

func (r Revision) signature(e *lint.Entry) signature {
	return r.signatures.Get(e, func() signature {
		namespace := r.Snapshot.Cluster(e.Cluster).Resource("", "Namespace", "", e.Release.Key.Namespace)
		unread := r.unreadInputs(e)
		return signature{
			own:    memo.Sum(ownInputs(e), unread),
			unread: unread,
			shared: memo.Sum(
				e.Cluster,
				r.target(e.Cluster),
				namespace,
				rendersWithHelm3(e.Release),
				inflationOf(e.Release),
			),
		}
	})
}

func rendersWithHelm3(r *lint.Release) bool { return r.GitOps != nil && r.GitOps.Helm3 }

// inflationOf identifies the build around the chart of a kustomization file, which the other
// objects of that build share.
func inflationOf(r *lint.Release) memo.Digest {
	if r.GitOps == nil || r.GitOps.PostRender.Inflated == nil {
		return memo.Digest{}
	}
	return r.GitOps.PostRender.Inflated.ID
}

func ownInputs(e *lint.Entry) memo.Digest {
	release := e.Release
	installer := e.Installer().Object
	if release.Chart == nil && release.GitOps != nil {
		installer = maps.Clone(installer)
		installer["spec"] = deploy.RelevantSpec(installer)
	}
	if release.Applier == chartcheck.Kustomize { // Its field transformations has what of these can reach the chart.
		installer = maps.Clone(installer)
		for _, field := range []string{"resources", "components", "patches", "configMapGenerator", "secretGenerator"} {
			delete(installer, field)
		}
	}

	inputs := []any{installer, release.Effective.Values(), release.Missing}
	for at := e; at != nil; at = at.Parent {
		inputs = append(inputs, at.Resource, at.Release.Key)
	}

	for by := e.Document.AppliedBy(); by != nil; by = by.AppliedBy {
		inputs = append(inputs, fmt.Sprint(lint.Identify(by.Object)))
	}

	if release.Chart != nil {
		inputs = append(inputs, release.Chart.Digest)
	}

	return memo.Sum(inputs...)
}

// unreadInputs identifies all that says which chart and which values files a release gets, where
// those could not be opened.
func (r Revision) unreadInputs(e *lint.Entry) memo.Digest {
	release := e.Release.GitOps
	if release == nil {
		return memo.Digest{}
	}

	var inputs []any
	if len(release.Unread) > 0 && r.mayMissCheckout(e) {
		for _, pattern := range release.Unread {
			names, _ := doublestar.Glob(r.Snapshot.Files, pattern) // A malformed pattern matches nothing.
			inputs = append(inputs, chartAndValues(r.Snapshot.Files, names...)...)
		}
	}
	if from := release.Chart; e.Release.Chart == nil || from.ByName {
		inputs = append(inputs, chartAndValues(from.Files, append([]string{from.Path}, from.ValuesFiles...)...)...)
		inputs = append(
			inputs,
			from.Repository,
			from.Name,
			from.Version,
			from.Tag,
			from.Digest,
			from.TagFilter,
			from.LayerType,
			from.Unresolved,
		)
		inputs = append(inputs, r.sourceSpecs(e)...)
	}
	if e.Release.Chart == nil {
		inputs = append(inputs, r.referencedValues(e)...)
		if by := e.Applier(); by != nil && e.Release.Applier == chartcheck.Kustomize {
			inputs = append(inputs, values.At(by.Object, "spec", "destination"))
		}
	}

	return memo.Sum(inputs...)
}

// mayMissCheckout reports whether a repository that a release could not open may be the checkout under another address.
func (r Revision) mayMissCheckout(e *lint.Entry) bool {
	if e.Release.Applier == chartcheck.Flux {
		return !slices.ContainsFunc(r.sourceSpecs(e), func(spec any) bool {
			return r.Snapshot.IsElsewhere(values.StringAt(spec, "url"))
		})
	}

	open := r.Snapshot.Cluster(e.Cluster).Repository
	return slices.ContainsFunc(argosource.Of(e.Installer().Object, open), func(s argosource.Source) bool {
		isGit := s.Dir != "" || s.Spec["ref"] != nil
		if !isGit || r.Snapshot.IsElsewhere(values.StringAt(s.Spec, "repoURL")) {
			return false
		}
		_, err := s.Repository(open)
		return err != nil
	})
}

// referencedValues returns the texts that the valuesFrom of a HelmRelease name. The values of the
// release lack those that are encrypted.
func (r Revision) referencedValues(e *lint.Entry) []any {
	var texts []any
	release := e.Installer()
	for _, ref := range values.MapsAt(release.Object, "spec", "valuesFrom") {
		holder := r.Snapshot.Cluster(e.Cluster).
			Resource("", values.StringAt(ref, "kind"), release.GetNamespace(), values.StringAt(ref, "name"))
		key := cmp.Or(values.StringAt(ref, "valuesKey"), "values.yaml")
		for _, field := range []string{"data", "stringData"} {
			if text := values.StringAt(holder, field, key); flux.HasCiphertext(text) {
				texts = append(texts, text)
			}
		}
	}
	return texts
}

// sourceSpecs returns those of the resources through which a HelmRelease gets its chart.
func (r Revision) sourceSpecs(e *lint.Entry) []any {
	const longestChain = 2 // A HelmChart has a source of its own.
	var specs []any
	spec := e.Installer().Object["spec"]
	namespace := e.Installer().GetNamespace()
	ref := values.At(spec, "chartRef")
	if ref == nil {
		ref = values.At(spec, "chart", "spec", "sourceRef")
	}

	for ref != nil && len(specs) < longestChain {
		namespace = cmp.Or(values.StringAt(ref, "namespace"), namespace)
		source := r.Snapshot.Cluster(e.Cluster).
			Resource(flux.GroupSource, values.StringAt(ref, "kind"), namespace, values.StringAt(ref, "name"))
		specs = append(specs, deploy.RelevantSpec(source))
		ref = values.At(source, "spec", "sourceRef")
	}

	return specs
}

// chartAndValues stands in for the digest of a chart that is not opened, and of values files. Of
// folders only charts count.
func chartAndValues(files fs.FS, names ...string) (contents []any) {
	if files == nil {
		return nil
	}

	for _, name := range withBases(files, names) {
		name = path.Join(".", name)
		_, noChart := fs.Stat(files, path.Join(name, "Chart.yaml"))
		switch text, err := fs.ReadFile(files, name); {
		case err == nil:
			contents = append(contents, name, text)
		case noChart != nil:
		case name == ".": // The repository holds more than the chart.
			for _, part := range append(chartParts(), "files") {
				contents = append(contents, folderContents(files, part)...)
			}
		default:
			contents = append(contents, folderContents(files, name)...)
		}
	}

	return contents
}
