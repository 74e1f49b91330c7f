// Package settings checks the values that GitLab's chart passes on to GitLab without validating them. A mistake in
// such a value, such as an unknown time zone, renders and applies cleanly. It then stops GitLab at startup, or silently
// breaks sign-in, mail or background jobs.
//
// The package reads only values. It renders nothing, and does not depend on the tool that installs the chart.
package settings

import (
	"maps"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// Release holds the values of one release of GitLab's chart. Its methods take dotted paths of that chart, such as
// "global.psql.host", even if the chart is a subchart of a wrapper chart.
type Release struct {
	// effective holds the values that are passed to Helm, each with its origin.
	effective values.Effective
	// prefix is the key of GitLab's chart in a wrapper chart. It is empty without a wrapper.
	prefix values.Path
	// tree holds the values as the templates of GitLab's chart see them, merged over the defaults.
	tree map[string]any
	// defaults holds the values that GitLab's chart sees if the release sets none.
	defaults map[string]any
	// chartFile names the values.yaml of GitLab's chart if that chart is a folder. See WithChartFile.
	chartFile string
}

// New returns the Release for values that are passed directly to GitLab's chart. The defaults may be nil.
func New(effective values.Effective, defaults map[string]any) Release {
	return Release{effective: effective, tree: values.MergePatch(defaults, effective.Values()), defaults: defaults}
}

// WithValues returns the Release for other values that are passed directly to the same chart.
func (r Release) WithValues(effective values.Effective) Release {
	return New(effective, r.defaults)
}

// WithChartFile returns the release of a chart folder. The values that the folder's values.yaml has for subcharts are
// among the effective values, with that file as their origin, instead of among the defaults.
func (r Release) WithChartFile(name string) Release {
	r.chartFile = name
	return r
}

// WithDefaultGlobals returns the release with the global defaults of GitLab's own chart. It is for a wrapper chart
// whose globals count as the user's values, and so must not be taken for defaults.
func (r Release) WithDefaultGlobals(chartDefaults map[string]any) Release {
	withoutGlobals := values.MergePatch(r.defaults, map[string]any{"global": nil})
	r.defaults = values.MergePatch(withoutGlobals, onlyGlobals(chartDefaults))
	return r
}

// Find returns the Release if a chart is GitLab's, or has GitLab's chart as an enabled subchart.
//
// Several unrelated charts are named "gitlab" too, so the chart is recognized by the keys in its defaults. The
// defaults must include the globals of the subcharts.
func Find(chartName string, effective values.Effective, defaults map[string]any) (Release, bool) {
	if values.At(defaults, "global", "appConfig") == nil || values.At(defaults, "global", "psql") == nil {
		return Release{}, false
	}

	for _, key := range slices.Sorted(maps.Keys(defaults)) {
		if hasWebservice(defaults[key]) {
			return subchartRelease(key, effective, defaults)
		}
	}

	if chartName != "gitlab" && !hasWebservice(defaults) {
		return Release{}, false
	}
	return New(effective, defaults), true
}

// Check returns the findings about the release's values. If incomplete is true, some values could not be read, and
// the rules that depend on a value being unset are skipped.
func (r Release) Check(incomplete bool) []finding.Fault {
	var faults []finding.Fault
	for _, rule := range rules() {
		if incomplete && rule.dependsOnUnset {
			continue
		}
		faults = append(faults, r.checkRule(rule)...)
	}
	return slices.Concat(faults, r.checkMilliBytes(), r.checkSharedSecretKeys())
}

// subchartRelease returns the Release of the subchart at key, and whether that subchart is enabled.
func subchartRelease(key string, effective values.Effective, defaults map[string]any) (Release, bool) {
	userValues := effective.Values()

	// The top-level globals include GitLab's own defaults, which give way to the wrapper's values for the subchart.
	subchartDefaults := values.MergePatch(onlyGlobals(defaults), mapOf(defaults[key]))

	// The user's values override the defaults. Among them, the wrapper's globals override the subchart's.
	tree := values.MergePatch(subchartDefaults, mapOf(userValues[key]))
	isEnabled := tree["enabled"] != false
	tree = values.MergePatch(tree, onlyGlobals(userValues))

	return Release{effective: effective, prefix: values.Path{key}, tree: tree, defaults: subchartDefaults}, isEnabled
}

// hasWebservice reports whether a chart's defaults have a section for GitLab's main component.
func hasWebservice(defaults any) bool {
	return values.At(defaults, "gitlab", "webservice") != nil
}

func onlyGlobals(tree map[string]any) map[string]any {
	return map[string]any{"global": mapOf(tree["global"])}
}

// mapOf returns a value as a map, or nil if it has another type.
func mapOf(value any) map[string]any {
	entries, _ := value.(map[string]any)
	return entries
}
