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

// signature is a set of digests of everything that decides the objects of a Helm release. Two releases with the same
// signature count as unchanged, even if they cannot be rendered.
type signature struct {
	// own covers the release's resource, values and chart, and the resources that apply it. It includes unread.
	own memo.Digest
	// unread covers the settings and files that select a chart or values which could not be loaded.
	unread memo.Digest
	// shared covers the inputs that the release gets from its cluster, such as the version of Helm.
	shared memo.Digest
}

// String returns the raw bytes of the digests, for use as a map key.
func (s signature) String() string { return string(s.own[:]) + string(s.shared[:]) }

// signatureOf returns the signature of an entry's release.
func (r Revision) signatureOf(entry *lint.Entry) signature {
	return r.signatures.Get(entry, func() signature {
		unread := r.digestUnreadInputs(entry)

		return signature{
			own:    memo.Sum(digestOwnInputs(entry), unread),
			unread: unread,
			shared: r.digestSharedInputs(entry),
		}
	})
}

func (r Revision) digestSharedInputs(entry *lint.Entry) memo.Digest {
	release := entry.Release
	target := r.targetDigest(entry.Cluster)
	namespace := r.Snapshot.Cluster(entry.Cluster).Resource("", "Namespace", "", release.Key.Namespace)

	return memo.Sum(entry.Cluster, target, namespace, rendersWithHelm3(release), inflationOf(release))
}

func rendersWithHelm3(release *lint.Release) bool {
	return release.GitOps != nil && release.GitOps.Helm3
}

// inflationOf returns a digest of the Kustomize build around a chart in the helmCharts of a kustomization file.
// The chart shares that build with other objects. For any other release, the digest is zero.
func inflationOf(release *lint.Release) memo.Digest {
	if release.GitOps == nil || release.GitOps.PostRender.Inflated == nil {
		return memo.Digest{}
	}

	return release.GitOps.PostRender.Inflated.ID
}

func digestOwnInputs(entry *lint.Entry) memo.Digest {
	release := entry.Release
	inputs := []any{relevantInstaller(entry), release.Effective.Values(), release.Missing}

	for current := entry; current != nil; current = current.Parent {
		inputs = append(inputs, current.Resource, current.Release.Key)
	}
	for owner := entry.Document.AppliedBy(); owner != nil; owner = owner.AppliedBy {
		inputs = append(inputs, fmt.Sprint(lint.Identify(owner.Object)))
	}
	if release.Chart != nil {
		inputs = append(inputs, release.Chart.Digest)
	}

	return memo.Sum(inputs...)
}

// relevantInstaller returns the resource that installs a release, without fields that must not count as a change.
func relevantInstaller(entry *lint.Entry) map[string]any {
	release := entry.Release
	installer := entry.Installer().Object

	// Without the chart, no render can show that a field such as spec.interval is harmless.
	if release.Chart == nil && release.GitOps != nil {
		installer = maps.Clone(installer)
		installer["spec"] = deploy.RelevantSpec(installer)
	}

	// The installer's field "transformations" already has the parts of these fields that can affect the chart.
	if release.Applier == chartcheck.Kustomize {
		installer = maps.Clone(installer)
		for _, field := range []string{"resources", "components", "patches", "configMapGenerator", "secretGenerator"} {
			delete(installer, field)
		}
	}

	return installer
}

// digestUnreadInputs covers everything that selects a chart or a values file which could not be loaded.
func (r Revision) digestUnreadInputs(entry *lint.Entry) memo.Digest {
	release := entry.Release
	if release.GitOps == nil {
		return memo.Digest{}
	}

	var inputs []any
	if len(release.GitOps.Unread) > 0 && r.mayReadThisRepository(entry) {
		for _, pattern := range release.GitOps.Unread {
			names, _ := doublestar.Glob(r.Snapshot.Files, pattern) // A malformed pattern matches nothing.
			inputs = append(inputs, readChartsAndFiles(r.Snapshot.Files, names)...)
		}
	}

	if built := entry.Document.Built; built != nil && built.ChartArtifact.Digest != (memo.Digest{}) {
		artifact := built.ChartArtifact
		inputs = append(inputs, artifact.Digest, readChartsAndFiles(r.Snapshot.Files, artifact.Files))
	}

	// With ByName, the loaded chart only stands in for the real chart.
	if release.Chart == nil || release.GitOps.Chart.ByName {
		inputs = append(inputs, r.chartSelection(entry)...)
	}

	if release.Chart == nil {
		inputs = append(inputs, r.encryptedValues(entry)...)
		if owner := entry.Applier(); owner != nil && release.Applier == chartcheck.Kustomize {
			inputs = append(inputs, values.At(owner.Object, "spec", "destination"))
		}
	}

	return memo.Sum(inputs...)
}

// chartSelection returns the files, settings and Flux sources that decide which chart a release gets.
func (r Revision) chartSelection(entry *lint.Entry) []any {
	source := entry.Release.GitOps.Chart
	paths := append([]string{source.Path}, source.ValuesFiles...)
	settings := []any{
		source.Repository,
		source.Name,
		source.Version,
		source.Tag,
		source.Digest,
		source.TagFilter,
		source.LayerType,
		source.Unresolved,
	}

	return slices.Concat(readChartsAndFiles(source.Files, paths), settings, r.chartSourceSpecs(entry))
}

// mayReadThisRepository reports whether a Git repository that a release could not open may be the checked repository
// under another URL.
func (r Revision) mayReadThisRepository(entry *lint.Entry) bool {
	if entry.Release.Applier == chartcheck.Flux {
		isElsewhere := func(spec any) bool { return r.Snapshot.IsElsewhere(values.StringAt(spec, "url")) }

		return !slices.ContainsFunc(r.chartSourceSpecs(entry), isElsewhere)
	}

	openRepository := r.Snapshot.Cluster(entry.Cluster).Repository
	for _, source := range argosource.Of(entry.Installer().Object, openRepository) {
		isGit := source.Dir != "" || source.Spec["ref"] != nil
		if !isGit || r.Snapshot.IsElsewhere(values.StringAt(source.Spec, "repoURL")) {
			continue
		}

		if _, err := source.Repository(openRepository); err != nil {
			return true
		}
	}

	return false
}

// encryptedValues returns the encrypted texts that spec.valuesFrom of a HelmRelease refers to. The merged values of the
// release do not include them.
func (r Revision) encryptedValues(entry *lint.Entry) []any {
	helmRelease := entry.Installer()

	var texts []any
	for _, ref := range values.MapsAt(helmRelease.Object, "spec", "valuesFrom") {
		kind := values.StringAt(ref, "kind")
		name := values.StringAt(ref, "name")
		key := cmp.Or(values.StringAt(ref, "valuesKey"), "values.yaml")
		source := r.Snapshot.Cluster(entry.Cluster).Resource("", kind, helmRelease.GetNamespace(), name)

		for _, field := range []string{"data", "stringData"} {
			if text := values.StringAt(source, field, key); flux.HasCiphertext(text) {
				texts = append(texts, text)
			}
		}
	}

	return texts
}

// chartSourceSpecs returns the specs of the Flux sources through which a HelmRelease gets its chart.
func (r Revision) chartSourceSpecs(entry *lint.Entry) []any {
	const longestChain = 2 // A HelmChart has a source of its own.

	helmRelease := entry.Installer()
	namespace := helmRelease.GetNamespace()

	ref := values.At(helmRelease.Object, "spec", "chartRef")
	if ref == nil {
		ref = values.At(helmRelease.Object, "spec", "chart", "spec", "sourceRef")
	}

	var specs []any
	for ref != nil && len(specs) < longestChain {
		kind := values.StringAt(ref, "kind")
		name := values.StringAt(ref, "name")
		namespace = cmp.Or(values.StringAt(ref, "namespace"), namespace)

		source := r.Snapshot.Cluster(entry.Cluster).Resource(flux.GroupSource, kind, namespace, name)
		specs = append(specs, deploy.RelevantSpec(source))
		ref = values.At(source, "spec", "sourceRef")
	}

	return specs
}

// readChartsAndFiles returns the names and contents of files and chart folders, with their local dependencies, as the
// input of a digest. It skips missing paths, and folders that are not charts.
func readChartsAndFiles(files fs.FS, names []string) []any {
	if files == nil {
		return nil
	}

	var contents []any
	for _, name := range withBases(files, names) {
		name = path.Join(".", name)
		if data, err := fs.ReadFile(files, name); err == nil {
			contents = append(contents, name, data)
			continue
		}

		if _, err := fs.Stat(files, path.Join(name, "Chart.yaml")); err != nil {
			continue
		}

		chartPaths := []string{name}
		if name == "." {
			chartPaths = append(standardChartPaths(), "files") // The repository holds more than the chart.
		}
		for _, chartPath := range chartPaths {
			contents = append(contents, readFolder(files, chartPath)...)
		}
	}

	return contents
}

// readFolder returns the name and the content of each regular file at or below a path.
func readFolder(files fs.FS, folder string) []any {
	var contents []any

	// The path may not exist, and a file that cannot be read counts as empty.
	_ = fs.WalkDir(files, folder, func(name string, entry fs.DirEntry, err error) error {
		if err == nil && entry.Type().IsRegular() {
			data, _ := fs.ReadFile(files, name)
			contents = append(contents, name, data)
		}
		return nil
	})

	return contents
}
