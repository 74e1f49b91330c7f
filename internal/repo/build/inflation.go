package build

import (
	"errors"
	"maps"
	"path"
	"slices"
	"strings"

	"sigs.k8s.io/kustomize/api/konfig"
	"sigs.k8s.io/kustomize/api/types"
	"sigs.k8s.io/yaml"

	"github.com/portcullis-operator/portcullis/internal/memo"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// chartMark is a field that follows an object of a chart through Kustomize. An annotation would create a map that a patch may depend on.
const chartMark = "portcullisChart"

// Inflation is the build around the charts of a kustomization file. Kustomize would render them with a process, so the caller renders
// them and passes the objects through it.
type Inflation struct {
	// ID identifies all that Apply reads besides its arguments.
	ID memo.Digest
	// Entangled says that the other objects of the build depend on those of its charts, as when both are renamed. The build is then
	// only right with Options.Charts.
	Entangled bool
	// Incomplete says that the build lacks a part or fails by itself, so that an error of Apply is not certain.
	Incomplete bool

	// build identifies the copy without any chart, and dir has the kustomization file.
	build   memo.Digest
	dir     string
	folders []*folder
}

// ChartKey names one chart of one build.
type ChartKey struct {
	build      memo.Digest
	dir, field string
}

// Key returns that of the chart in a field of the kustomization file.
func (i *Inflation) Key(field string) ChartKey { return ChartKey{i.build, i.dir, field} }

// Apply returns what the build makes of the objects that the chart in a field renders.
func (i *Inflation) Apply(field string, objects []map[string]any) ([]map[string]any, error) {
	key := i.Key(field)
	resources, _, err := buildTolerantly(withChart(i.folders, key, objects), func(folders []*folder) ([]resource, error) {
		return copiedBuild(folders[0], folders, asWritten.text)
	})
	if err != nil {
		return nil, errors.New(strings.TrimPrefix(err.Error(), errBuild.Error()+": "))
	}
	var out []map[string]any
	for _, r := range resources {
		if r.object[chartMark] == key.file() {
			delete(r.object, chartMark)
			out = append(out, r.object)
		}
	}
	return out, nil
}

// file returns where the copy has the objects of the chart.
func (k ChartKey) file() string {
	return copyPath(repositoryRoot, path.Join(k.dir, "portcullis-chart-"+k.field))
}

// inflation returns the build around the charts of one folder, nil if it changes nothing or cannot be prepared.
func (p *planner) inflation(b kustomized, dir string) *Inflation {
	folders, err := p.closure(b.root)
	if err != nil {
		return nil
	}
	out := &Inflation{dir: dir, Entangled: slices.ContainsFunc(folders, (*folder).entangles)}
	out.Incomplete = slices.ContainsFunc(b.folders, func(f *folder) bool { return len(f.skipped)+len(f.problems) > 0 })
	if out.Entangled {
		out.build = copyDigest(folders[0], folders, asWritten)
		out.folders = p.withCharts(folders)
		out.Incomplete = out.Incomplete || b.err != nil || slices.ContainsFunc(out.folders, func(f *folder) bool { return f.inflated < len(f.charts) })
	} else if out.folders = withoutManifests(folders); !slices.ContainsFunc(out.folders, (*folder).transforms) {
		return nil
	}
	if root := out.folders[0]; root.kustomization.Kind == types.ComponentKind { // Nothing is known to include it.
		root = root.clone()
		root.kustomization.TypeMeta = types.TypeMeta{}
		out.folders = append([]*folder{root}, out.folders[1:]...)
	}
	out.ID = copyDigest(out.folders[0], out.folders, asWritten)
	return out
}

// entangles reports whether a folder makes one object depend on another, or fails if an object is missing.
func (f *folder) entangles() bool {
	k := f.kustomization
	merges := slices.ContainsFunc(k.ConfigMapGenerator, func(g types.ConfigMapArgs) bool { return g.Behavior != "" }) ||
		slices.ContainsFunc(k.SecretGenerator, func(g types.SecretArgs) bool { return g.Behavior != "" })
	copies := len(k.Replacements)+len(k.Vars) > 0 //nolint:staticcheck // many repositories have them
	return merges || copies || k.NamePrefix+k.NameSuffix != "" || len(k.Replicas)+len(k.Transformers) > 0
}

// transforms reports whether a folder may change the objects of a chart. Its namespace only reaches Helm.
func (f *folder) transforms() bool {
	k := f.kustomization
	k.Resources, k.Components, k.Namespace, k.MetaData, k.BuildMetadata = nil, nil, "", nil, nil
	return k.CheckEmpty() == nil
}

// withoutManifests returns the folders without their files of resources. Each trial render of a chart repeats the build.
func withoutManifests(folders []*folder) []*folder {
	out := make([]*folder, len(folders))
	for i, f := range folders {
		f = f.clone()
		k := &f.kustomization
		k.Resources = slices.DeleteFunc(slices.Clone(k.Resources), func(name string) bool {
			_, isFile := f.copied[name]
			delete(f.copied, name)
			return isFile
		})
		if len(k.Resources) == 0 {
			k.Resources = nil
		}
		(&rewriter{folder: f}).finish()
		out[i] = f
	}
	return out
}

// withCharts returns the folders of a build with the objects that Options.Charts has for it.
func (p *planner) withCharts(folders []*folder) []*folder {
	if len(p.charts) == 0 || !slices.ContainsFunc(folders, func(f *folder) bool { return len(f.charts) > 0 }) {
		return folders
	}
	build := copyDigest(folders[0], folders, asWritten)
	for _, key := range slices.SortedFunc(maps.Keys(p.charts), func(a, b ChartKey) int { return strings.Compare(a.file(), b.file()) }) {
		if key.build == build {
			folders = withChart(folders, key, p.charts[key])
		}
	}
	return folders
}

// withChart returns the folders with the objects of a chart, as Kustomize's generator would add them.
func withChart(folders []*folder, key ChartKey, objects []map[string]any) []*folder {
	var text []byte
	for _, object := range objects {
		data, _ := yaml.Marshal(asGenerated(object, key)) // They were read from YAML.
		text = append(append(text, "---\n"...), data...)
	}
	out := slices.Clone(folders)
	for i, f := range out {
		if f.dir != key.dir {
			continue
		}
		f = f.clone()
		if _, has := f.copied[key.file()]; !has {
			f.kustomization.Resources = append(slices.Clip(f.kustomization.Resources), key.file())
			f.inflated++
		}
		f.copied[key.file()] = fixed(text, text)
		f.kustomization.BuildMetadata = nil
		out[i] = f
	}
	return out
}

// asGenerated returns a marked copy of an object. Kustomize leaves the namespace of what has its annotation to Helm.
func asGenerated(object map[string]any, key ChartKey) map[string]any {
	with := func(table any, name string, value any) map[string]any {
		out := map[string]any{}
		if written, ok := table.(map[string]any); ok {
			maps.Copy(out, written)
		}
		out[name] = value
		return out
	}
	annotations := with(values.At(object, "metadata", "annotations"), konfig.HelmGeneratedAnnotation, "true")
	out := with(object, "metadata", with(object["metadata"], "annotations", annotations))
	out[chartMark] = key.file()
	return out
}
