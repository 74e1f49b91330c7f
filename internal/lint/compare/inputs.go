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

// Input is one difference between what a release is rendered from in the two revisions: a value, a
// file of its chart, or, with neither, the whole chart.
type Input struct {
	// Path leads to a value that is no map. Before and after include the chart's defaults.
	Path          values.Path
	Before, After any
	// isDefault marks a value that only the chart changes.
	isDefault bool
	file      string
}

// defaults returns the values of the chart and its subcharts.
func (r *ReleaseNode) defaults() map[string]any {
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

// ChartFolder returns where the repository has the chart, or false for a chart from elsewhere.
func (r *ReleaseNode) ChartFolder() (string, bool) {
	if r.GitOps == nil || r.GitOps.Chart.Files == nil || r.GitOps.Chart.Label != nil {
		return "", false
	}
	return r.GitOps.Chart.Path, r.Resource.Side.HasPath(path.Join(r.GitOps.Chart.Path, "Chart.yaml"))
}

// ChartChanged reports whether the two revisions have different charts.
func (u *Upgrade) ChartChanged() bool { return u.Before.Chart.Digest != u.After.Chart.Digest }

// changedValues returns the written values and the defaults that differ. Keys that a bump adds or
// drops count as part of the chart.
func (u *Upgrade) changedValues() (written, defaults []Input) {
	full := func(r *ReleaseNode) map[string]any { return asValues(r.defaults(), r.Effective.Values()).Values() }
	for _, in := range changedLeaves(nil, full(u.Before), full(u.After)) {
		before, had := u.Before.Effective.Lookup(in.Path)
		after, has := u.After.Effective.Lookup(in.Path)
		inBoth := in.Before != nil && in.After != nil
		unset := !had && !has
		same := had && has && reflect.DeepEqual(before, after)
		in.isDefault = unset || same
		if !in.isDefault {
			written = append(written, in)
		} else if len(u.Bumps()) == 0 || inBoth {
			defaults = append(defaults, in)
		}
	}

	return written, defaults
}

func changedLeaves(at values.Path, before, after any) []Input {
	if reflect.DeepEqual(before, after) {
		return nil
	}

	a, wasMap := before.(map[string]any)
	b, isMap := after.(map[string]any)
	keys := slices.AppendSeq(slices.Collect(maps.Keys(a)), maps.Keys(b))
	wasLeaf := !wasMap && before != nil
	isLeaf := !isMap && after != nil
	if wasLeaf || isLeaf || len(keys) == 0 {
		return []Input{{Path: at, Before: before, After: after}}
	}

	slices.Sort(keys)
	found := make([][]Input, len(keys))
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
func (u *Upgrade) changedFiles() []Input {
	folder, local := u.After.ChartFolder()
	if old, _ := u.Before.ChartFolder(); !local || old != folder || !u.ChartChanged() {
		return nil
	}

	before := filesOf(u.Before.Chart)
	after := filesOf(u.After.Chart)
	all := maps.Clone(before)
	s := u.After.Resource.Side
	maps.Copy(all, after)
	var out []Input
	for _, name := range slices.Sorted(maps.Keys(all)) {
		skipped := slices.Contains([]string{"values.yaml", "Chart.yaml", "Chart.lock", "README.md"}, path.Base(name)) ||
			path.Ext(name) == ".tgz"
		if skipped || bytes.Equal(before[name], after[name]) {
			continue
		}
		if file := path.Join(folder, name); s.HasPath(file) || s.Other.HasPath(file) {
			out = append(out, Input{file: name})
		}
	}

	return out
}

// edits returns where an input was written. The field, which it affects, chooses among several lines.
func (u *Upgrade) edits(in Input, f diff.Field) []Edit {
	if in.Path == nil {
		return []Edit{u.ChartEdit(in.file, f)}
	}

	items := diff.Fields(map[string]any{"": in.Before}, map[string]any{"": in.After})
	if len(items) == 0 {
		items = []diff.Field{{Path: values.Path{""}, OldPath: values.Path{""}, Before: in.Before, After: in.After}}
	}

	shows := showsIn(f)
	items = FilterOrAll(items, func(item diff.Field) bool { return shows(Input{Before: item.Before, After: item.After}) })
	out := make([]Edit, len(items))
	for i, item := range items {
		item = firstItem(item)
		item.Path, item.OldPath = slices.Concat(in.Path, item.Path[1:]), slices.Concat(in.Path, item.OldPath[1:])
		if in.isDefault {
			out[i] = u.defaultEdit(item)
		} else {
			out[i] = u.valueEdit(item)
		}
	}

	return out
}

func (u *Upgrade) valueEdit(f diff.Field) Edit {
	before := u.Before.Effective.Origin(f.OldPath)
	after := u.After.Effective.Origin(f.Path)
	if after.Field == "" {
		after = before
	}
	out := u.After.Resource.locate(
		f,
		u.Before.Entry.Locate(finding.Fault{}.At(before)),
		u.After.Entry.Locate(finding.Fault{}.At(after)),
	)
	out.Cause.What = f.Path.String()
	out.Origin = after
	if _, isSwitch := f.After.(bool); !isSwitch {
		out.value = f.Path
	}
	out.Origin.Sensitive = before.Sensitive || after.Sensitive
	return out
}

func (u *Upgrade) defaultEdit(f diff.Field) Edit {
	out := u.ChartEdit("", f)
	for _, at := range []struct {
		*ReleaseNode
		path  values.Path
		value any
	}{{u.Before, f.OldPath, f.Before}, {u.After, f.Path, f.After}} {
		folder, local := at.ChartFolder()
		if !local || at.value == nil {
			continue
		}
		for _, file := range append([]string{path.Join(folder, "values.yaml")}, at.GitOps.Chart.ValuesFiles...) {
			s := at.Resource.Side
			fault := finding.Fault{}.At(values.InFile("", path.Clean(file), at.path.String()))
			if p, ok := s.editedValue(s.Snapshot.Locate(at.Entry.Document, fault), at.value); ok {
				out.Cause = EditAt(p, s.IsBase).Cause
				out.Position = p
			}
		}
	}

	out.Cause.What = strings.TrimPrefix(out.Cause.What+", default of "+f.Path.String(), ", ")
	return out
}

// ChartEdit returns the line of a file of the chart or, without a file, the line that chooses the chart.
func (u *Upgrade) ChartEdit(file string, f diff.Field) Edit {
	r := u.After
	s := u.After.Resource.Side
	out := r.FieldEdit(r.Check.Fields.Chart)
	files := append([]string{out.Position.File}, r.Resource.inputs()...)
	hints := []string{r.Chart.Ref.Version}
	if own, ok := u.versionEdit(); ok && file == "" {
		out = own
		hints = nil
	} else if folder, local := r.ChartFolder(); local {
		files = []string{s.Snapshot.DisplayPath(path.Join(folder, "Chart.yaml"))}
		hints = []string{"version:", ""}
		if file != "" {
			files, hints = []string{
				s.Snapshot.DisplayPath(path.Join(folder, file)),
			}, []string{
				f.Key() + ":",
				fmt.Sprint(f.After),
				"",
			}
		}
		out.InChart = true
		out.Origin = values.Origin{}
	}
	if found, ok := s.search(files, hints...); ok {
		out.Cause = found.Cause
		if !found.Cause.Removed {
			out.Position = found.Position
		}
	}

	out.Cause.What = "chart " + r.Chart.Ref.Name
	if len(u.Bumps()) > 0 {
		out.Cause.What = "chart " + u.Bumps()[0].String() // The release's heading lists those of its dependencies.
	}

	return out
}

// versionEdit finds the changed version in the resource itself, or in the OCIRepository or HelmChart that it refers to.
func (u *Upgrade) versionEdit() (Edit, bool) {
	r := u.After.Resource
	for _, f := range diff.Fields(u.Before.Resource.Object, r.Object) {
		if choosesChart(f) {
			return u.After.FieldEdit(f.Path.String()), true
		}
	}

	if n := r.ChartSource(); n != nil && n.InOtherRevision != nil {
		if fields := diff.Fields(n.InOtherRevision.Object, n.Object); len(fields) > 0 {
			out := n.manifestFieldEdit(FilterOrAll(fields, func(f diff.Field) bool {
				return diff.IsWithin(f.Name, "spec.ref") || f.Name == "spec.version"
			})[0])
			out.Origin.Field = "spec.chartRef"
			return out, true
		}
	}

	return Edit{}, false
}

// holdsValues reports whether a field of a resource sets the values of its release.
func holdsValues(f diff.Field) bool {
	return slices.ContainsFunc(f.Path[:min(len(f.Path), 7)], func(key string) bool {
		return slices.Contains(
			[]string{"values", "valuesFrom", "valuesObject", "valueFiles", "valuesInline", "parameters"},
			key,
		)
	}) || f.Key() == "helm"
}

func choosesChart(f diff.Field) bool {
	return !holdsValues(f) && slices.Contains([]string{"version", "targetRevision", "chart"}, f.Key()) &&
		f.Path[0] != "metadata"
}

// shapesOutput reports whether a field of a resource changes what its release renders, other than
// through its chart and values.
func shapesOutput(f diff.Field) bool {
	return !holdsValues(f) && slices.ContainsFunc(f.Path, func(key string) bool {
		return slices.Contains(
			[]string{"releaseName", "targetNamespace", "postRenderers", "commonMetadata", "destination", "helm"},
			key,
		)
	})
}
