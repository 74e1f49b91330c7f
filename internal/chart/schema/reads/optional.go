package reads

import (
	"cmp"
	"slices"

	helmchart "helm.sh/helm/v3/pkg/chart"
)

// This file records which subcharts read a value, so that one Tree serves every selection of enabled subcharts.

// chartSet has one bit for the top chart, and one for each optional subchart: a dependency with a condition or tags.
// Any other subchart is rendered whenever its parent is, and has its parent's bit.
type chartSet uint64

const (
	topChart chartSet = 1
	// maxOptionalCharts is the number of remaining bits. Further subcharts count as part of their parents.
	maxOptionalCharts = 63
)

// optionalChart returns the bit for an index of Tree.optionalCharts.
func optionalChart(index int) chartSet { return topChart << (index + 1) }

// chartPosition locates a chart among the subcharts of the top chart.
type chartPosition struct {
	// path leads to the chart's values.
	path []string
	bit  chartSet
}

// registerSubchart returns the position of a subchart, and assigns a new bit if the subchart is optional.
func (r *reader) registerSubchart(parent *helmchart.Chart, parentPosition chartPosition, name string) chartPosition {
	position := chartPosition{path: append(slices.Clip(parentPosition.path), name), bit: parentPosition.bit}
	if isOptional(parent, name) && len(r.optionalCharts) < maxOptionalCharts {
		position.bit = optionalChart(len(r.optionalCharts))
		r.optionalCharts = append(r.optionalCharts, position.path)
	}
	return position
}

func isOptional(parent *helmchart.Chart, name string) bool {
	for _, dependency := range parent.Metadata.Dependencies {
		if dependency != nil && cmp.Or(dependency.Alias, dependency.Name) == name {
			return dependency.Condition != "" || len(dependency.Tags) > 0
		}
	}
	return false
}

// OptionalReaders returns the sorted paths of the subcharts that may read the value at a path, if each of them can be
// disabled. It returns nil if no chart reads the value, or if a chart that is always rendered does.
func (t *Tree) OptionalReaders(path []string) [][]string {
	readers := t.root.readersOf(path)
	if readers&topChart != 0 {
		return nil
	}

	var subcharts [][]string
	for i, subchart := range t.optionalCharts {
		if readers&optionalChart(i) != 0 {
			subcharts = append(subcharts, subchart)
		}
	}

	slices.SortFunc(subcharts, slices.Compare)
	return subcharts
}

// readersOf returns the charts that read the value at a path below a node: by name, in a loop, or with a whole map.
func (node *read) readersOf(path []string) chartSet {
	if node == nil {
		return 0
	}
	if len(path) == 0 {
		return node.reachedBy | node.wholeBy
	}

	byName := node.keys[path[0]].readersOf(path[1:])
	byLoop := node.each.readersOf(path[1:])
	return node.wholeBy | byName | byLoop
}

// isWhole reports whether any chart uses the node's value as a whole.
func (node *read) isWhole() bool { return node.wholeBy != 0 }
