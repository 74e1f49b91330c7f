package compare

import (
	"bytes"
	"maps"
	"path"
	"reflect"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/kube/diff"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// Input is one input of a Helm release that differs between the two revisions, and so may cause a change of the
// rendered objects. It is a value if Path is set, a file of the chart if file is set, and otherwise the whole chart.
type Input struct {
	// Path leads to the changed value. Each changed key of a map is an Input of its own.
	Path values.Path
	// Before is the value in the base revision, with the chart's defaults applied.
	Before any
	// After is the value in the head revision, with the chart's defaults applied.
	After any
	// isDefault is true if the value differs only because the chart's default does.
	isDefault bool
	// file is a path within the chart, such as templates/pvc.yaml.
	file string
}

func (in Input) isWholeChart() bool { return in.Path == nil && in.file == "" }

// ChartChanged reports whether the content of the chart differs between the revisions.
func (u *Upgrade) ChartChanged() bool { return u.Before.Chart.Digest != u.After.Chart.Digest }

// changedValues returns the values that the user has changed, and the values that differ through the chart's defaults.
func (u *Upgrade) changedValues() (userValues, defaults []Input) {
	for _, input := range changedLeaves(nil, u.Before.valuesWithDefaults(), u.After.valuesWithDefaults()) {
		if u.isChangedByUser(input.Path) {
			userValues = append(userValues, input)
			continue
		}

		// A key that a new chart version adds or drops counts as a part of the whole chart.
		isInBothCharts := input.Before != nil && input.After != nil
		if len(u.Bumps()) == 0 || isInBothCharts {
			input.isDefault = true
			defaults = append(defaults, input)
		}
	}

	return userValues, defaults
}

// isChangedByUser reports whether the release's own values add, remove or change the value at a path.
func (u *Upgrade) isChangedByUser(valuePath values.Path) bool {
	oldValue, wasSet := u.Before.Effective.Lookup(valuePath)
	newValue, isSet := u.After.Effective.Lookup(valuePath)
	if wasSet != isSet {
		return true
	}

	return isSet && !reflect.DeepEqual(oldValue, newValue)
}

// changedLeaves compares two trees of values below a prefix, and returns the differing leaves in the order of their
// keys. A list counts as one leaf.
func changedLeaves(prefix values.Path, before, after any) []Input {
	if reflect.DeepEqual(before, after) {
		return nil
	}

	oldMap, wasMap := before.(map[string]any)
	newMap, isMap := after.(map[string]any)
	keys := sortedKeysOfBoth(oldMap, newMap)

	wasLeaf := !wasMap && before != nil
	isLeaf := !isMap && after != nil
	if wasLeaf || isLeaf || len(keys) == 0 {
		return []Input{{Path: prefix, Before: before, After: after}}
	}

	leavesByKey := make([][]Input, len(keys))
	for i, key := range keys {
		childPath := append(slices.Clip(prefix), key)
		leavesByKey[i] = changedLeaves(childPath, oldMap[key], newMap[key])
	}

	return slices.Concat(leavesByKey...)
}

// sortedKeysOfBoth returns the union of the keys of two maps.
func sortedKeysOfBoth[V any](a, b map[string]V) []string {
	keys := slices.Collect(maps.Keys(a))
	keys = slices.AppendSeq(keys, maps.Keys(b))
	slices.Sort(keys)

	return slices.Compact(keys)
}

// changedFiles returns the edited templates and other files of a chart that stays in one folder of the repository.
func (u *Upgrade) changedFiles() []Input {
	folder, isLocal := u.After.ChartFolder()
	oldFolder, _ := u.Before.ChartFolder()
	if !isLocal || oldFolder != folder || !u.ChartChanged() {
		return nil
	}

	oldFiles := chartFilesByName(u.Before.Chart)
	newFiles := chartFilesByName(u.After.Chart)
	head := u.After.Resource.Side

	var inputs []Input
	for _, name := range sortedKeysOfBoth(oldFiles, newFiles) {
		if !isSeparateInput(name) || bytes.Equal(oldFiles[name], newFiles[name]) {
			continue
		}

		// A loaded chart also has the files of its dependencies, which may come from outside its folder.
		file := path.Join(folder, name)
		if head.HasPath(file) || head.Other.HasPath(file) {
			inputs = append(inputs, Input{file: name})
		}
	}

	return inputs
}

// isSeparateInput reports whether a chart file is an Input of its own. Defaults are compared key by key instead, and
// metadata and archives count as a part of the whole chart.
func isSeparateInput(name string) bool {
	switch path.Base(name) {
	case "values.yaml", "Chart.yaml", "Chart.lock", "README.md":
		return false
	default:
		return path.Ext(name) != ".tgz"
	}
}

func chartFilesByName(c *chart.Chart) map[string][]byte {
	files := map[string][]byte{}
	for _, file := range c.Files() {
		files[file.Name] = file.Data
	}

	return files
}

// mergeValues turns plain trees into the values of a render. Later trees override earlier trees.
func mergeValues(trees ...map[string]any) values.Effective {
	layers := make([]values.Layer, len(trees))
	for i, tree := range trees {
		layers[i] = values.Tree(values.FreeForm, "", tree)
	}

	return values.Merge(layers...)
}

// maxValuesDepth is the depth of the deepest field that holds Helm values, which is
// spec.template.spec.sources.0.helm.values in an ApplicationSet.
const maxValuesDepth = 7

// isValuesField reports whether a field of a resource sets Helm values, as spec.values.image.tag does.
func isValuesField(field diff.Field) bool {
	for _, key := range firstN(field.Path, maxValuesDepth) {
		switch key {
		case "values", "valuesFrom", "valuesObject", "valueFiles", "valuesInline", "parameters":
			return true
		}
	}

	return field.Key() == "helm"
}

// isChartField reports whether a field of a resource selects its chart, as spec.chart.spec.version does.
func isChartField(field diff.Field) bool {
	switch field.Key() {
	case "version", "targetRevision", "chart":
		return !isValuesField(field) && field.Path[0] != "metadata"
	default:
		return false
	}
}

// isRenderSetting reports whether a field of a resource affects the rendered objects other than through the chart and
// the values, as spec.targetNamespace does.
func isRenderSetting(field diff.Field) bool {
	for _, key := range field.Path {
		switch key {
		case "releaseName", "targetNamespace", "postRenderers", "commonMetadata", "destination", "helm":
			return !isValuesField(field)
		}
	}

	return false
}
