package compare

import (
	"bytes"
	"fmt"
	"maps"
	"path"
	"reflect"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/diff"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// input is one difference between what a release is rendered from in the two revisions: a value, a file of its chart, or, with
// neither, the whole chart.
type input struct {
	// path leads to a value that is no map. Before and after include the chart's defaults.
	path          values.Path
	before, after any
	// isDefault marks a value that only the chart changes.
	isDefault bool
	file      string
}

// defaults returns the values of the chart and its subcharts.
func (r *release) defaults() map[string]any {
	tree, err := r.Tools.Schemas.Defaults(r.Chart)
	if err != nil {
		return nil // It has rendered, so this only costs precision.
	}
	return tree
}

func asValues(trees ...map[string]any) values.Effective {
	layers := make([]values.Layer, len(trees))
	for i, tree := range trees {
		layers[i] = values.Tree(values.FreeForm, "", tree)
	}
	return values.Merge(layers...)
}

// folder returns where the repository has the chart, or false for a chart from elsewhere.
func (r *release) folder() (string, bool) {
	if r.GitOps == nil || r.GitOps.Chart.Files == nil || r.GitOps.Chart.Label != nil {
		return "", false
	}
	return r.GitOps.Chart.Path, r.resource.side.has(path.Join(r.GitOps.Chart.Path, "Chart.yaml"))
}

func (u *upgrade) chartChanged() bool { return u.before.Chart.Digest != u.after.Chart.Digest }

// changedValues returns the written values and the defaults that differ. Keys that a bump adds or drops count as part of the chart.
func (u *upgrade) changedValues() (written, defaults []input) {
	full := func(r *release) map[string]any { return asValues(r.defaults(), r.Effective.Values()).Values() }
	for _, in := range changedLeaves(nil, full(u.before), full(u.after)) {
		before, had := u.before.Effective.Lookup(in.path)
		after, has := u.after.Effective.Lookup(in.path)
		if in.isDefault = had == has && (!has || reflect.DeepEqual(before, after)); !in.isDefault {
			written = append(written, in)
		} else if len(u.bumps()) == 0 || in.before != nil && in.after != nil {
			defaults = append(defaults, in)
		}
	}
	return written, defaults
}

func changedLeaves(at values.Path, before, after any) []input {
	if reflect.DeepEqual(before, after) {
		return nil
	}
	a, wasMap := before.(map[string]any)
	b, isMap := after.(map[string]any)
	keys := slices.AppendSeq(slices.Collect(maps.Keys(a)), maps.Keys(b))
	if !wasMap && before != nil || !isMap && after != nil || len(keys) == 0 {
		return []input{{path: at, before: before, after: after}}
	}
	slices.Sort(keys)
	found := make([][]input, len(keys))
	for i, key := range slices.Compact(keys) {
		found[i] = changedLeaves(append(slices.Clip(at), key), a[key], b[key])
	}
	return slices.Concat(found...)
}

func filesOf(c *chart.Chart) map[string][]byte {
	out := map[string][]byte{}
	for _, f := range c.Files() {
		out[f.Name] = f.Data
	}
	return out
}

// changedFiles returns the edited files of a chart that the repository holds, other than its values and metadata.
func (u *upgrade) changedFiles() []input {
	folder, local := u.after.folder()
	if old, _ := u.before.folder(); !local || old != folder || !u.chartChanged() {
		return nil
	}
	before, after := filesOf(u.before.Chart), filesOf(u.after.Chart)
	all, s := maps.Clone(before), u.after.resource.side
	maps.Copy(all, after)
	var out []input
	for _, name := range slices.Sorted(maps.Keys(all)) {
		skipped := slices.Contains([]string{"values.yaml", "Chart.yaml", "Chart.lock", "README.md"}, path.Base(name)) || path.Ext(name) == ".tgz"
		if file := path.Join(folder, name); !skipped && !bytes.Equal(before[name], after[name]) && (s.has(file) || s.other.has(file)) {
			out = append(out, input{file: name})
		}
	}
	return out
}

// edits returns where an input was written. The field, which it affects, chooses among several lines.
func (u *upgrade) edits(in input, f diff.Field) []edit {
	if in.path == nil {
		return []edit{u.chartEdit(in.file, f)}
	}
	items := diff.Fields(map[string]any{"": in.before}, map[string]any{"": in.after})
	if len(items) == 0 {
		items = []diff.Field{{Path: values.Path{""}, OldPath: values.Path{""}, Before: in.before, After: in.after}}
	}
	items = prefer(items, func(item diff.Field) bool { return shows(f, item.Before, item.After) })
	out := make([]edit, len(items))
	for i, item := range items {
		item = firstItem(item)
		item.Path, item.OldPath = slices.Concat(in.path, item.Path[1:]), slices.Concat(in.path, item.OldPath[1:])
		if in.isDefault {
			out[i] = u.defaultEdit(item)
		} else {
			out[i] = u.valueEdit(item)
		}
	}
	return out
}

func (u *upgrade) valueEdit(f diff.Field) edit {
	before, after := u.before.Effective.Origin(f.OldPath), u.after.Effective.Origin(f.Path)
	if after.Field == "" {
		after = before
	}
	out := u.after.resource.locate(f, u.before.entry.Locate(finding.Fault{}.At(before)), u.after.entry.Locate(finding.Fault{}.At(after)))
	out.cause.What, out.origin = f.Path.String(), after
	if _, isSwitch := f.After.(bool); !isSwitch {
		out.value = f.Path
	}
	out.origin.Sensitive = before.Sensitive || after.Sensitive
	return out
}

func (u *upgrade) defaultEdit(f diff.Field) edit {
	out := u.chartEdit("", f)
	for _, at := range []struct {
		*release
		path  values.Path
		value any
	}{{u.before, f.OldPath, f.Before}, {u.after, f.Path, f.After}} {
		folder, local := at.folder()
		if !local || at.value == nil {
			continue
		}
		for _, file := range append([]string{path.Join(folder, "values.yaml")}, at.GitOps.Chart.ValuesFiles...) {
			s, fault := at.resource.side, finding.Fault{}.At(values.InFile("", path.Clean(file), at.path.String()))
			if p, ok := s.editedValue(s.Snapshot.Locate(at.entry.Document, fault), at.value); ok {
				out.cause, out.position = editAt(p, s.isBase).cause, p
			}
		}
	}
	out.cause.What = strings.TrimPrefix(out.cause.What+", default of "+f.Path.String(), ", ")
	return out
}

// chartEdit returns the line of a file of the chart or, without a file, the line that chooses the chart.
func (u *upgrade) chartEdit(file string, f diff.Field) edit {
	r, s := u.after, u.after.resource.side
	out := r.fieldEdit(r.Check.Fields.Chart)
	files, hints := append([]string{out.position.File}, r.resource.inputs()...), []string{r.Chart.Ref.Version}
	if own, ok := u.versionEdit(); ok && file == "" {
		out, hints = own, nil
	} else if folder, local := r.folder(); local {
		files, hints = []string{s.Snapshot.Display(path.Join(folder, "Chart.yaml"))}, []string{"version:", ""}
		if file != "" {
			files, hints = []string{s.Snapshot.Display(path.Join(folder, file))}, []string{f.Key() + ":", fmt.Sprint(f.After), ""}
		}
		out.inChart, out.origin = true, values.Origin{}
	}
	if found, ok := s.search(files, hints...); ok {
		if out.cause = found.cause; !found.cause.Removed {
			out.position = found.position
		}
	}
	if out.cause.What = "chart " + r.Chart.Ref.Name; len(u.bumps()) > 0 {
		out.cause.What = "chart " + u.bumps()[0].String() // The release's heading lists those of its dependencies.
	}
	return out
}

// versionEdit finds the changed version in the resource itself, or in the OCIRepository or HelmChart that it refers to.
func (u *upgrade) versionEdit() (edit, bool) {
	r := u.after.resource
	for _, f := range diff.Fields(u.before.resource.Object, r.Object) {
		if choosesChart(f) {
			return u.after.fieldEdit(f.Path.String()), true
		}
	}
	for _, n := range r.side.nodes {
		if n.twin == nil || n.id.name != r.text("spec", "chartRef", "name") || n.GetKind() != r.text("spec", "chartRef", "kind") || n.cluster() != r.cluster() {
			continue
		}
		if fields := diff.Fields(n.twin.Object, n.Object); len(fields) > 0 {
			out := n.written(prefer(fields, func(f diff.Field) bool { return diff.Within(f.Name, "spec.ref") || f.Name == "spec.version" })[0])
			out.origin.Field = "spec.chartRef"
			return out, true
		}
	}
	return edit{}, false
}

// holdsValues reports whether a field of a resource sets the values of its release.
func holdsValues(f diff.Field) bool {
	return slices.ContainsFunc(f.Path[:min(len(f.Path), 7)], func(key string) bool {
		return slices.Contains([]string{"values", "valuesFrom", "valuesObject", "valueFiles", "valuesInline", "parameters"}, key)
	}) || f.Key() == "helm"
}

func choosesChart(f diff.Field) bool {
	return !holdsValues(f) && slices.Contains([]string{"version", "targetRevision", "chart"}, f.Key()) && f.Path[0] != "metadata"
}

// shapesOutput reports whether a field of a resource changes what its release renders, other than through its chart and values.
func shapesOutput(f diff.Field) bool {
	return !holdsValues(f) && slices.ContainsFunc(f.Path, func(key string) bool {
		return slices.Contains([]string{"releaseName", "targetNamespace", "postRenderers", "commonMetadata", "destination", "helm"}, key)
	})
}
