package gitops

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"path"
	"slices"
	"strings"

	helmchart "helm.sh/helm/v3/pkg/chart"
	"helm.sh/helm/v3/pkg/chartutil"

	"github.com/portcullis-operator/portcullis/internal/chart"
)

// withDependencies returns a chart with the dependencies that Chart.yaml lists but the charts folder does not contain.
// Flux and Argo CD complete a chart from Git in the same way before they render it.
func (c Charts) withDependencies(ctx context.Context, source Source, opened *chart.Chart) (*chart.Chart, error) {
	parent, err := opened.Shared()
	if err != nil {
		return opened, err
	}
	if len(parent.Metadata.Dependencies) == 0 && len(parent.Dependencies()) == 0 {
		return opened, nil
	}

	files := opened.Files()
	if len(source.ValuesFiles) == 0 && path.Ext(source.Path) != ".tgz" {
		// Remove the values that the chart sets for its subcharts. Source.ofSubcharts adds them to the release's
		// values instead, where they are checked.
		files = withoutSubcharts(files)
	}

	added := map[chart.Ref]bool{}
	for i, dependency := range parent.Metadata.Dependencies {
		if containsSubchart(parent, dependency.Name) {
			continue
		}

		subchart, err := c.openDependency(ctx, source, parent, i)
		if err != nil {
			return nil, dependencyError{withDependencyName(err, dependency.Name, opened.Ref.Name)}
		}
		if added[subchart.Ref] {
			continue // Helm itself copies a subchart for each alias.
		}
		added[subchart.Ref] = true

		folder := path.Join("charts", subchart.Ref.Name+"-"+subchart.Ref.Version)
		for _, file := range subchart.Files() {
			files = append(files, chart.File{Name: path.Join(folder, file.Name), Data: file.Data})
		}
	}

	complete, err := chart.FromFiles(files, c.Limits)
	if err != nil {
		return nil, dependencyError{fmt.Errorf("add the dependencies: %w", err)}
	}

	return complete, nil
}

func containsSubchart(parent *helmchart.Chart, name string) bool {
	return slices.ContainsFunc(parent.Dependencies(), func(subchart *helmchart.Chart) bool {
		return subchart.Name() == name
	})
}

// openDependency opens the dependency at an index of the parent's Chart.yaml, from a folder or a chart repository.
func (c Charts) openDependency(
	ctx context.Context, source Source, parent *helmchart.Chart, index int,
) (*chart.Chart, error) {
	dependency, err := source.lockedDependency(parent, index)
	if err != nil {
		return nil, err
	}

	if folder, isLocal := strings.CutPrefix(dependency.Repository, "file://"); isLocal {
		return c.openLocalDependency(source, dependency, folder)
	}

	var unresolvedReason string
	if dependency.Repository == "" {
		unresolvedReason = "it has no repository and is not in the chart's folder charts"
	}

	query := chart.Query{
		Repository: strings.TrimSuffix(dependency.Repository, "/"),
		Name:       dependency.Name,
		Version:    dependency.Version,
		Flux:       source.Flux,
	}
	return c.named(ctx, query, unresolvedReason)
}

// openLocalDependency opens a dependency such as file://../common, whose folder is relative to the parent chart.
func (c Charts) openLocalDependency(
	source Source, dependency *helmchart.Dependency, folder string,
) (*chart.Chart, error) {
	chartPath := path.Join(source.Path, folder)
	isOutsideRepository := path.IsAbs(folder) || !fs.ValidPath(chartPath)
	if isOutsideRepository || chartPath == source.Path {
		return nil, unread("%s is not a folder beside the chart", dependency.Repository)
	}

	subchart, err := c.inFiles(source.Files, chartPath)
	if err != nil {
		return nil, err
	}

	// No resource installs a standalone chart folder, so no controller would refuse the version.
	if !source.standalone && !allowsVersion(dependency.Version, subchart.Ref.Version) {
		return nil, impossible("%s has version %s, not %s", chartPath, subchart.Ref.Version, dependency.Version)
	}

	return subchart, nil
}

// lockedDependency returns the dependency at an index of Chart.yaml, with the version that Chart.lock pins.
func (s Source) lockedDependency(parent *helmchart.Chart, index int) (*helmchart.Dependency, error) {
	wanted := parent.Metadata.Dependencies[index]
	if parent.Lock == nil {
		return wanted, nil
	}

	pins := findPins(parent.Lock, wanted.Name, index)
	for _, pin := range pins {
		if allowsVersion(wanted.Version, pin.Version) {
			return pin, nil
		}
	}

	// The lock is stale. Flux trusts it anyway, but Argo CD runs "helm dependency build", which refuses it.
	if s.Flux && len(pins) > 0 {
		return pins[0], nil
	}
	if s.Flux || s.standalone {
		return wanted, nil
	}

	const format = `Chart.lock is out of sync with Chart.yaml, which asks for %s %s; ` +
		`run "helm dependency update" in the folder of the chart`
	return nil, &chart.Problem{Cause: chart.ErrUnreadable, Sentence: fmt.Sprintf(format, wanted.Name, wanted.Version)}
}

// findPins returns the entries of Chart.lock for a chart name. The lock records no aliases but keeps the order of
// Chart.yaml, so the search starts at the dependency's own index and wraps around.
func findPins(lock *helmchart.Lock, name string, index int) []*helmchart.Dependency {
	start := min(index, len(lock.Dependencies))

	var pins []*helmchart.Dependency
	for _, pin := range slices.Concat(lock.Dependencies[start:], lock.Dependencies[:start]) {
		if pin != nil && pin.Name == name {
			pins = append(pins, pin)
		}
	}
	return pins
}

// allowsVersion reports whether a constraint such as "1.x" allows a version. An empty constraint allows any version.
func allowsVersion(constraint, version string) bool {
	return constraint == "" || constraint == version || chartutil.IsCompatibleRange(constraint, version)
}

// dependencyError marks an error as caused by the dependencies of a chart rather than by the chart itself.
type dependencyError struct{ error }

func (e dependencyError) Unwrap() error { return e.error }

// withDependencyName adds the names of a dependency and its parent chart to an error. An UnreadError keeps its type.
func withDependencyName(err error, dependency, parent string) error {
	if unreadErr, ok := errors.AsType[*UnreadError](err); ok {
		named := *unreadErr
		named.Reason = fmt.Sprintf("dependency %s of chart %s: %s", dependency, parent, unreadErr.Reason)
		return &named
	}
	return fmt.Errorf("dependency %s of chart %s: %w", dependency, parent, err)
}
