package schema

import (
	"slices"

	"helm.sh/helm/v3/pkg/chartutil"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// keyIndex looks up the paths that a chart knows by their words. It is built when the first wrong key needs advice.
type keyIndex struct {
	// bySubject holds the paths by the subjectOf their last key.
	bySubject map[string][]values.Path
	// byWords holds the paths by their wordSet.
	byWords map[string][]values.Path
	// subcharts holds the paths of the subcharts by their names without separators.
	subcharts map[string][]values.Path
	// umbrellas are the paths of the charts that only group their subcharts.
	umbrellas []values.Path
}

func newKeyIndex(chartPlan *plan) *keyIndex {
	index := &keyIndex{
		bySubject: map[string][]values.Path{},
		byWords:   map[string][]values.Path{},
		subcharts: map[string][]values.Path{},
	}
	index.addMap(chartPlan, chartPlan.known().defaults, nil)
	index.addChart(chartPlan.root, nil)
	return index
}

// addMap adds the declared and the read keys of a map, and goes on to the declared maps below it.
func (x *keyIndex) addMap(chartPlan *plan, defaults map[string]any, mapPath values.Path) {
	keys := slices.Concat(sortedKeys(defaults), chartPlan.reads().Keys(mapPath))
	slices.Sort(keys)

	for _, key := range slices.Compact(keys) {
		isCopyOfGlobals := key == chartutil.GlobalKey && len(mapPath) > 0
		if isCopyOfGlobals {
			continue
		}

		path := join(mapPath, key)
		subject := subjectOf(key)
		words := wordSet(path...)
		x.bySubject[subject] = append(x.bySubject[subject], path)
		x.byWords[words] = append(x.byWords[words], path)

		if defaultValue, hasDefault := defaults[key]; hasDefault {
			childDefaults, _ := defaultValue.(map[string]any)
			x.addMap(chartPlan, childDefaults, path)
		}
	}
}

func (x *keyIndex) addChart(parent *outline, chartPath values.Path) {
	if parent.isUmbrella() {
		x.umbrellas = append(x.umbrellas, chartPath)
	}

	for _, sub := range parent.subcharts {
		if sub.of.meta.Type == "library" {
			continue
		}

		name := finding.WithoutSeparators(sub.name)
		path := join(chartPath, sub.name)
		x.subcharts[name] = append(x.subcharts[name], path)
		x.addChart(sub.of, path)
	}
}

// isUmbrella reports whether a chart has subcharts, and no image of its own.
func (o *outline) isUmbrella() bool {
	for key, value := range o.values {
		isSubchart := slices.ContainsFunc(o.subcharts, func(sub subchart) bool { return sub.name == key })
		if isSubchart || key == chartutil.GlobalKey {
			continue
		}
		if key == "image" || values.Any(value, nil, hasImage) {
			return false
		}
	}

	return len(o.subcharts) > 0
}

func hasImage(_ values.Path, value any) bool {
	return values.At(value, "image") != nil
}
