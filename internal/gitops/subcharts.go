package gitops

import (
	"bytes"
	"cmp"
	"io/fs"
	"maps"
	"path"
	"slices"
	"strings"

	"helm.sh/helm/v3/pkg/chartutil"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/yaml"

	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/deploy/tools"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/repo/applicationset"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// ofSubcharts returns what the values.yaml of a chart folder sets for its subcharts. Many releases are written that way. They are judged as
// the values of a release, since those of a chart itself are right by definition.
func (s Source) ofSubcharts(above []values.Layer) (map[string]any, error) {
	if s.Files == nil || len(s.ValuesFiles) > 0 {
		return nil, nil
	}
	text, err := fs.ReadFile(s.Files, path.Join(s.Path, "values.yaml"))
	if err != nil {
		return nil, nil //nolint:nilerr // a chart needs no defaults
	}
	of, _, err := split(applicationset.Unmarked(text), s.subcharts())
	// In Helm 4, a null among them removes a default of the subchart only if the release sets any value for that subchart.
	release := values.Merge(above...)
	for name, value := range of {
		if table, ok := value.(map[string]any); ok && !release.SetAnywhere(values.Path{name}) {
			of[name] = values.MergePatch(nil, table)
		}
	}
	return of, err
}

// subcharts returns the names by which a chart folder knows its dependencies.
func (s Source) subcharts() []string {
	folder, err := fs.Sub(s.Files, s.Path)
	if err != nil {
		return nil
	}
	vendored, _ := fs.Glob(folder, vendoredCharts) // The pattern is valid.
	return subcharts(func(name string) ([]byte, error) { return fs.ReadFile(folder, name) }, vendored)
}

// vendoredCharts are subcharts whether or not Chart.yaml names them.
const vendoredCharts = "charts/[^._]*/Chart.yaml"

func subcharts(read func(name string) ([]byte, error), vendored []string) []string {
	var out, declared []string
	for _, name := range []string{"Chart.yaml", "requirements.yaml"} {
		text, err := read(name)
		if err != nil {
			continue
		}
		tree, _ := values.Decode(text) // What cannot be read names none.
		for _, d := range fields(tree).maps("dependencies") {
			out, declared = append(out, cmp.Or(d.text("alias"), d.text("name"))), append(declared, d.text("name"))
		}
	}
	for _, file := range vendored {
		text, _ := read(file)
		tree, _ := values.Decode(text)
		if name := fields(tree).text("name"); name != "" && tree["type"] != "library" && !slices.Contains(declared, name) {
			out, declared = append(out, name), append(declared, name)
		}
	}
	return out
}

// strayValues returns the keys of the values.yaml of a chart folder that nothing reads: the folder has no templates, and they are neither those
// of a dependency nor what decides on one.
func (s Source) strayValues(field string) []finding.Fault {
	if s.Files == nil || len(s.ValuesFiles) > 0 || exists(s.Files, path.Join(s.Path, "templates")) {
		return nil
	}
	names, file := s.subcharts(), path.Join(s.Path, "values.yaml")
	text, err := fs.ReadFile(s.Files, file)
	if err != nil || len(names) == 0 {
		return nil
	}
	described, err := fs.ReadFile(s.Files, path.Join(s.Path, "Chart.yaml"))
	if err != nil {
		return nil
	}
	var out []finding.Fault
	tree, _ := values.DecodeFile(text) // Where it cannot be read, the release says so.
	for _, key := range slices.Sorted(maps.Keys(tree)) {
		if slices.Contains(append(names, "global", "tags"), key) || strings.HasPrefix(key, "x-") || bytes.Contains(described, []byte(key+".")) {
			continue
		}
		f := chartcheck.Fault(finding.Warning, finding.UnknownValue, "", "is not a dependency of the chart, so it has no effect")
		out = append(out, f.Advise(finding.DidYouMean(finding.Nearest(key, names))).At(values.InFile(field, s.label(file), values.Path{key}.String())))
	}
	return out
}

// InstallsCharts reports whether a chart folder brings other charts: as dependencies, or by resources of its templates.
func InstallsCharts(files fs.FS, folder string) bool {
	return len(Source{Files: files, Path: folder}.subcharts()) > 0 || DeclaresReleases(files, folder)
}

// DeclaresReleases reports whether a chart folder has such a template.
func DeclaresReleases(files fs.FS, folder string) (found bool) {
	_ = fs.WalkDir(files, path.Join(folder, "templates"), func(name string, entry fs.DirEntry, err error) error {
		if found || err != nil || entry.IsDir() {
			return nil //nolint:nilerr // what cannot be read installs nothing
		}
		text, err := fs.ReadFile(files, name)
		found = err == nil && tools.IsTemplateOfRelease(text)
		return nil
	})
	return found
}

// withoutSubcharts returns the files of a chart without what ofSubcharts returns.
func withoutSubcharts(files []chart.File) []chart.File {
	i := slices.IndexFunc(files, func(f chart.File) bool { return f.Name == "values.yaml" })
	if i < 0 {
		return files
	}
	if of, own, err := split(files[i].Data, subcharts(chartFiles(files).read, chartFiles(files).match(vendoredCharts))); err == nil && len(of) > 0 {
		if text, err := yaml.Marshal(own); err == nil {
			files[i].Data = text
		}
	}
	return files
}

// split takes the values of subcharts out of those of a chart.
func split(text []byte, names []string) (ofSubcharts, own map[string]any, err error) {
	if own, err = values.DecodeFile(text); err != nil {
		return nil, nil, err
	}
	ofSubcharts = map[string]any{}
	for _, name := range names {
		if value, ok := own[name].(map[string]any); ok && ofSubcharts[name] == nil {
			ofSubcharts[name] = value
			own[name] = map[string]any{} // A release may take it away with null.
		}
	}
	return ofSubcharts, own, nil
}

// ChartKind returns the kind of a chart folder as a resource: the content of its Chart.yaml, named by the path of the folder. It is known to
// no cluster.
func ChartKind() schema.GroupVersionKind {
	return schema.GroupVersionKind{Group: "helm.sh", Version: "v2", Kind: kindChart}
}

const kindChart = "Chart"

// folderRelease returns a release of a chart folder with what it sets for its subcharts. The one who installs it may set more.
func folderRelease(u *unstructured.Unstructured, facts Facts) Release {
	name := path.Base(u.GetName())
	if chartutil.ValidateReleaseName(name) != nil || strings.Contains(name, ".") {
		name = defaultReleaseName
	}
	return Release{
		Key:    object.ReleaseKey{Name: name, Namespace: name},
		Chart:  Source{Name: path.Base(u.GetName()), Path: u.GetName(), Files: workTree(facts), standalone: true},
		Fields: chartcheck.Fields{Spec: "dependencies", Chart: "dependencies"}, KeepsLast: true, Applier: chartcheck.Helm,
		layers: func(*chart.Chart, *Cache) layers {
			const source = "the release that installs it"

			return layers{missing: []string{source}, unknown: values.UnknownSources{{Name: source}}}
		},
	}
}
