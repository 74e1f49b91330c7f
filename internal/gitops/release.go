package gitops

import (
	"errors"
	"fmt"
	"io/fs"
	"path"
	"slices"
	"sync"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/objectcheck"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/repo/argosource"
	"github.com/portcullis-operator/portcullis/internal/repo/remote"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// Release is one chart that a resource installs, as its controller would hand it to Helm.
type Release struct {
	// Key is the name and namespace that the templates see.
	Key object.ReleaseKey
	// Chart says where the chart comes from.
	Chart Source
	// Applier is the program that applies the objects.
	Applier chartcheck.Applier
	// Helm3 says that an Argo CD before 3.5 renders it.
	Helm3 bool
	// SkipsSchema says that the controller does not check the values against the schema of the chart.
	SkipsSchema bool
	// SecretFiles are the values files of which no line is printed.
	SecretFiles []string
	// SkipsCRDs says that the source of an Application leaves out the crds folders.
	SkipsCRDs bool
	// KeepsLast says that the controller applies the last of several objects with the same name, and warns.
	KeepsLast bool
	// KubeVersion and APIVersions replace those of the cluster, where they are set.
	KubeVersion string
	APIVersions []string
	// Fields are where a person finds the release and its chart in the resource.
	Fields chartcheck.Fields
	// Application is the name of the one that an ApplicationSet generates for the release, empty for any other resource.
	Application string
	// AsItIs says that a chart folder with dependencies is installed without further values. It can be checked by itself.
	AsItIs bool
	// ValuesField is where the resource itself can hold values as a map.
	ValuesField string
	// Resource is the one that installs the release: for an ApplicationSet, the generated Application.
	Resource *unstructured.Unstructured
	// BuildTarget says how the Application that builds a kustomization file applies the objects of its helmCharts.
	// It is nil for any other release.
	BuildTarget *objectcheck.Target
	// PostRender changes what the chart renders.
	PostRender PostRender

	// Unread are the chart folder and the patterns of values files that lie in a Git repository which is not available. That may be the
	// checkout under another address.
	Unread []string

	// overrides are the files that change the source of an Application.
	overrides []argosource.Override
	// written reads the chart folder once, for all findings of what it renders.
	written func() writtenChart
	// layers returns the values; some controllers take them from files of the chart.
	layers func(c *chart.Chart, cache *Cache) layers
}

// Lacking returns the release with one more source of values that is not known.
func (r Release) Lacking(source string) Release {
	known := r.layers
	r.layers = func(c *chart.Chart, cache *Cache) layers {
		out := known(c, cache)
		out.lacks(source)
		return out
	}
	return r
}

// Source says where a chart comes from.
type Source struct {
	// Repository is the address of a chart repository or registry, https://… or oci://…; empty where it is not known.
	Repository string
	// Name is that of the chart, and Version a version or a range of them; empty is the newest.
	Name, Version string
	// Tag, Digest, TagFilter, LayerType and Flux are those of chart.Query.
	Tag, Digest, TagFilter, LayerType string
	Flux                              bool
	// Files hold the chart at Path, a folder or an archive; nil for a chart of a chart repository.
	Files fs.FS
	Path  string
	// ValuesFiles replace the default values of the chart, the last first. They are files of the chart, or of Files.
	ValuesFiles        []string
	IgnoreMissingFiles bool
	// Unresolved says why nothing more is known, such as «HelmRepository flux-system/podinfo not found».
	Unresolved string
	// Cause and Remedy go with Unresolved, where they are more specific than those of a missing chart.
	Cause  finding.Cause
	Remedy string
	// ByName says that the chart lies in a Git repository that is not available, so that one of the same name from --charts may stand in.
	ByName bool
	// Label names a file of Files in findings. It is nil if they are the work tree that is being checked.
	Label func(file string) string

	// unavailable says that the chart lies in a repository or another source that is not known to differ from the work tree.
	unavailable bool
	// standalone says that no resource installs the chart folder.
	standalone bool
}

// Unreadable reports whether the source cannot be read here, although nothing says that it is missing in the cluster.
func (s Source) Unreadable() bool { return s.Cause != "" }

// Facts are what the resources refer to.
type Facts interface {
	// Resource returns a resource, nil where it is not known.
	Resource(group, kind, namespace, name string) map[string]any
	// Repository returns a revision of a Git repository. The empty URL is the work tree that the resource is in.
	Repository(url, ref string) (remote.Tree, error)
}

// Values are what a release sets.
type Values struct {
	// Effective are the values above the chart's defaults.
	Effective values.Effective
	// Missing names what further values come from and is not known here, such as «Secret default/app».
	Missing []string
	// Unknown says which values each of those sources can set.
	Unknown values.UnknownSources
	// Concealed are those of Missing that are whole files of values which are encrypted, or which Git ignores.
	Concealed []string
	// AnyKey says that what is Missing may set any key. Otherwise each key that it sets has a stand-in.
	AnyKey bool
	// Faults are about the values as such, whatever the chart is.
	Faults []finding.Fault

	// defaultsTooLarge says that one of the Faults is about the aliases in the values.yaml of the chart.
	defaultsTooLarge bool
	// hasUnparsedFile says that one of the Faults is about a text that cannot be parsed as values.
	hasUnparsedFile bool
}

// layers are values before they are merged, the lowest first.
type layers struct {
	list      []values.Layer
	missing   []string
	concealed []string
	faults    []finding.Fault
	// anyKey says that what is missing may set any key, and not only those that have a stand-in.
	anyKey bool
	// hasUnparsedFile is set by markUnparsed.
	hasUnparsedFile bool
	// unknown says which values each missing source can set.
	unknown values.UnknownSources
	// readsFiles is set while sources are read that each later layer wins over.
	readsFiles bool
	// overridable are the indexes in unknown of such sources.
	overridable []int
	// items counts those that single values add to lists.
	items int
	// cache has the values files that were decoded. It may be nil.
	cache *Cache
}

func (l *layers) add(layer values.Layer) {
	l.list = append(l.list, layer)
	l.overrideUnknown(layer)
}

// addText adds a layer that was read from a text, in which a key may stand twice and a part may never be read.
func (l *layers) addText(layer values.Layer, text []byte, read values.Documents) {
	l.add(layer)
	l.faults = append(l.faults, chartcheck.UnreadValues(layer.OriginOf(nil), l.cache.unread(text, read))...)
	l.faults = append(l.faults, chartcheck.RepeatedValues(layer, l.cache.duplicates(text))...)
}

// conceal notes a file of values that exists and cannot be read here.
func (l *layers) conceal(name string) {
	if !slices.Contains(l.concealed, name) {
		l.concealed = append(l.concealed, name)
	}
	l.lacks(name)
}

func (l *layers) fault(severity finding.Severity, code finding.Code, field, message string) {
	l.faults = append(l.faults, chartcheck.Fault(severity, code, field, message))
}

// advise gives the last finding its remedy.
func (l *layers) advise(remedy string) { l.faults[len(l.faults)-1].Remedy = remedy }

// addNote adds a further fact to the last finding.
func (l *layers) addNote(note string) {
	last := len(l.faults) - 1
	l.faults[last] = l.faults[last].WithNote(note)
}

// invalidFile reports a file that is no map of values, at the line where it goes wrong.
func (l *layers) invalidFile(field, file string, err error) {
	l.fault(finding.Error, finding.ValuesReferenceInvalid, field, file+" "+problemOf(err))
	l.advise(adviseInvalidValues(err))
	l.faults[len(l.faults)-1].Source = values.Source{Reference: field, Name: file}
	l.lacks("file " + file)
}

// markUnparsed records a text that cannot be parsed as values, so that the release is not rendered without it.
// A file that git-crypt has encrypted is no mistake, and only counts as an unknown source.
func (l *layers) markUnparsed(text []byte) {
	if !values.IsLocked(text) {
		l.hasUnparsedFile = true
	}
}

// unreadFile reports a values file that is not available here.
func (l *layers) unreadFile(field, file, reason, remedy string) {
	l.lacks("file " + file)
	l.faults = append(l.faults, finding.Fault{
		Severity: finding.Warning, Code: finding.ReferenceMissing, Field: field, Unchecked: "values file not available", Remedy: remedy,
		Message: fmt.Sprintf("file %q is not checked: %s", file, reason), SharedCause: reason, // One unknown source hides all its values files.
	})
}

// Values merges the values of a release. The chart may be nil, where what it brings itself is not needed.
func (r Release) Values(c *chart.Chart) Values { return r.values(c, nil) }

func (r Release) values(c *chart.Chart, cache *Cache) Values {
	l := r.layers(c, cache)
	file := r.Chart.label(path.Join(r.Chart.Path, "values.yaml"))
	tree, err := r.Chart.ofSubcharts(l.list)
	if err != nil {
		l.invalidFile(r.Fields.Chart, file, err)
	} else if len(tree) > 0 {
		layer := values.ReferenceTree(r.Fields.Chart, file, false, tree)
		l.list = slices.Insert(l.list, 0, layer)
		text, _ := fs.ReadFile(r.Chart.Files, path.Join(r.Chart.Path, "values.yaml")) // The tree was read from it.
		l.faults = append(l.faults, chartcheck.RepeatedValues(layer, cache.duplicates(text))...)
	}
	l.faults = append(l.faults, r.unreadDefaults(cache)...)
	l.faults = append(l.faults, r.Chart.strayValues(r.Fields.Chart)...)
	_, tooLarge := errors.AsType[*values.ExpansionError](err)
	return Values{
		Effective: values.Merge(l.list...), Missing: l.missing, Unknown: l.unknown, Concealed: l.concealed,
		AnyKey: l.anyKey, Faults: l.faults, defaultsTooLarge: tooLarge, hasUnparsedFile: l.hasUnparsedFile,
	}
}

// Kinds are the resources of a cluster that Releases reads.
func Kinds() []schema.GroupVersionKind {
	return []schema.GroupVersionKind{
		{Group: flux.GroupHelm, Version: "v2", Kind: flux.KindHelmRelease.Name()},
		{Group: flux.GroupHelm, Version: "v2beta2", Kind: flux.KindHelmRelease.Name()},
		{Group: flux.GroupHelm, Version: "v2beta1", Kind: flux.KindHelmRelease.Name()},
		{Group: argocd.Group, Version: "v1alpha1", Kind: argocd.KindApplication.Name()},
	}
}

// FileKinds are what Releases reads besides, in the files of a repository: resources that others are generated from, kustomization files and
// charts. The name of a file is its folder.
func FileKinds() []schema.GroupVersionKind {
	return []schema.GroupVersionKind{
		{Group: argocd.Group, Version: "v1alpha1", Kind: argocd.KindApplicationSet.Name()},
		{Group: groupKustomize, Version: "v1beta1", Kind: kindKustomization},
		{Group: groupKustomize, Version: "v1alpha1", Kind: kindComponent},
		ChartKind(),
	}
}

// Releases returns what a resource installs, and the faults of the resource itself. An Application may install several charts, or none.
func Releases(u *unstructured.Unstructured, facts Facts) ([]Release, []finding.Fault) {
	releases, faults := releasesOfKind(u, facts)
	for i := range releases {
		// In a repository of Argo CD, its Helm also renders the charts of kustomization files and the chart folders.
		releases[i].Helm3 = releases[i].Applier != chartcheck.Flux && ArgoCDOf(facts).ArgoCDHasHelm3()
		releases[i].Unread = append(releases[i].Unread, releases[i].Chart.unread()...)
		releases[i].written = sync.OnceValue(releases[i].Chart.written)
	}
	return releases, faults
}

func releasesOfKind(u *unstructured.Unstructured, facts Facts) ([]Release, []finding.Fault) {
	switch u.GetKind() {
	case kindChart:
		return []Release{folderRelease(u, facts)}, nil
	case argocd.KindApplicationSet.Name():
		return applicationSetReleases(u, facts)
	case argocd.KindApplication.Name():
		return application{resource: u, field: "spec", facts: facts, built: isBuilt(u, facts)}.releases()
	case kindKustomization, kindComponent:
		return kustomizationReleases(u, facts), misspelled(u)
	}
	return []Release{helmRelease(u, facts)}, nil
}

// OverrideFiles returns the files that change the source of the release's Application.
func (r Release) OverrideFiles() []string {
	names := make([]string, len(r.overrides))
	for i, override := range r.overrides {
		names[i] = override.File
	}
	return names
}
