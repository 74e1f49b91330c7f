package compare

import (
	"context"
	"maps"
	"slices"
	"strings"
)

const (
	// dependencyPrefix marks the name of a dependency among the chart versions of a release. It sorts dependencies
	// last, and keeps a wrapper chart apart from a dependency with the same name.
	dependencyPrefix = "~"

	// maxDefaultTrials limits the renders that search for the changed defaults of one release.
	maxDefaultTrials = 4 * maxProbes
)

// ChartBump is a change of a chart's version.
type ChartBump struct {
	Name string
	From string
	To   string
}

// String returns a text such as "web 1.0.0 -> 1.1.0".
func (b ChartBump) String() string { return b.Name + " " + b.From + " -> " + b.To }

// Bumps returns the version changes in the upgrade. The release's own chart comes first. Dependencies are included only
// for a chart that is stored in the repository.
func (u *Upgrade) Bumps() []ChartBump {
	u.bumpOnce.Do(func() { u.bumps = u.findBumps() })

	return u.bumps
}

func (u *Upgrade) findBumps() []ChartBump {
	if !u.ChartChanged() {
		return nil
	}

	oldVersions := u.Before.ChartVersions()
	newVersions := u.After.ChartVersions()

	var bumps []ChartBump
	for _, name := range slices.Sorted(maps.Keys(newVersions)) {
		from := oldVersions[name]
		to := newVersions[name]
		if from != "" && from != to {
			bumps = append(bumps, ChartBump{Name: strings.TrimPrefix(name, dependencyPrefix), From: from, To: to})
		}
	}

	return bumps
}

// ChartVersions maps the name of the release's chart to its version. For a chart that is stored in the repository, the
// map also has the dependencies, each with "~" before its name.
func (r *ReleaseNode) ChartVersions() map[string]string {
	versions := map[string]string{r.Chart.Ref.Name: r.Chart.Ref.Version}
	if _, isLocal := r.ChartFolder(); !isLocal {
		return versions
	}

	helmChart, err := r.Chart.Helm()
	if err != nil {
		return versions // A chart that Helm cannot load has no known dependencies.
	}

	for _, dependency := range helmChart.Dependencies() {
		versions[dependencyPrefix+dependency.Name()] = dependency.Metadata.Version
	}

	return versions
}

// BumpText returns the version changes as a comma-separated list.
func (u *Upgrade) BumpText() string {
	bumps := u.Bumps()
	texts := make([]string, len(bumps))
	for i, bump := range bumps {
		texts[i] = bump.String()
	}

	return strings.Join(texts, ", ")
}

// ChangedDefaults returns the default values that a new chart version changes and that affect the rendered objects.
// It leaves out image versions, because they are the purpose of a bump.
func (u *Upgrade) ChangedDefaults(ctx context.Context) []Input {
	bumps := u.Bumps()
	if len(bumps) == 0 {
		return nil
	}

	_, isLocal := u.After.ChartFolder()
	bumpsOnlyOwnChart := len(bumps) == 1 && bumps[0].To == u.After.Chart.Ref.Version
	if isLocal && bumpsOnlyOwnChart {
		return nil // The author of the change has edited these defaults, and so knows about them.
	}

	_, defaults := u.changedValues()
	defaults = slices.DeleteFunc(defaults, isImageVersion)

	budget := maxDefaultTrials

	return bisect(defaults, &budget, func(inputs []Input) bool {
		effect := u.revert(ctx, inputs)
		if effect == nil {
			// The new chart refuses an old default. Keep splitting a group, so that this default hides no others.
			return len(inputs) > 1
		}

		return !effect.isEmpty()
	})
}

// isImageVersion guesses from the last key of a value, such as image.tag, whether it selects a container image.
func isImageVersion(input Input) bool {
	key := strings.ToLower(lastKey(input.Path))
	suffixes := []string{"tag", "digest", "sha", "version", "image"}

	return slices.ContainsFunc(suffixes, func(suffix string) bool { return strings.HasSuffix(key, suffix) })
}

// bisect returns the items that pass a test on their own. The test must pass for every group that has such an item.
// Each test lowers the budget by one, and the search ends when the budget is spent.
func bisect[T any](items []T, budget *int, test func([]T) bool) []T {
	*budget--
	if len(items) == 0 || *budget < 0 || !test(items) {
		return nil
	}
	if len(items) == 1 {
		return items
	}

	middle := len(items) / 2
	left := bisect(items[:middle], budget, test)
	right := bisect(items[middle:], budget, test)

	return slices.Concat(left, right)
}
