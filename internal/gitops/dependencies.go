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

// withDependencies adds the subcharts that a chart names and does not hold, as the controllers do
// before they render a chart folder. What it sets for them is taken out: see Source.ofSubcharts.
func (c Charts) withDependencies(ctx context.Context, from Source, opened *chart.Chart) (*chart.Chart, error) {
	loaded, err := opened.Shared()
	if err != nil || len(loaded.Metadata.Dependencies)+len(loaded.Dependencies()) == 0 {
		return opened, err
	}

	files := opened.Files()
	if len(from.ValuesFiles) == 0 && path.Ext(from.Path) != ".tgz" {
		files = withoutSubcharts(files)
	}

	added := map[chart.Ref]bool{} // Helm makes a copy of one subchart for each alias.
	for i, d := range loaded.Metadata.Dependencies {
		if slices.ContainsFunc(loaded.Dependencies(), func(held *helmchart.Chart) bool {
			return held.Name() == d.Name
		}) {
			continue
		}

		sub, err := c.dependency(ctx, from, loaded, i)
		if err != nil {
			return nil, dependencyError{asDependency(err, d.Name, opened.Ref.Name)}
		}
		if added[sub.Ref] {
			continue
		}

		added[sub.Ref] = true
		for _, f := range sub.Files() {
			files = append(files, chart.File{
				Name: path.Join("charts", sub.Ref.Name+"-"+sub.Ref.Version, f.Name),
				Data: f.Data,
			})
		}
	}

	complete, err := chart.FromFiles(files, c.Limits)
	if err != nil {
		return nil, dependencyError{fmt.Errorf("add the dependencies: %w", err)}
	}

	return complete, nil
}

// dependencyError marks why a chart cannot be completed with its dependencies.
type dependencyError struct{ error }

func (e dependencyError) Unwrap() error { return e.error }

func asDependency(err error, dependency, parent string) error {
	if missing, ok := errors.AsType[*UnreadError](err); ok {
		return &UnreadError{
			Reason: fmt.Sprintf("dependency %s of chart %s: %s", dependency, parent, missing.Reason),
			Remote: missing.Remote,
			Failed: missing.Failed,
		}
	}
	return fmt.Errorf("dependency %s of chart %s: %w", dependency, parent, err)
}

// dependency returns one subchart of a chart: a folder of the same repository, or a chart of a chart repository.
func (c Charts) dependency(ctx context.Context, from Source, parent *helmchart.Chart, index int) (*chart.Chart, error) {
	d, err := from.locked(parent, index)
	if err != nil {
		return nil, err
	}

	folder, local := strings.CutPrefix(d.Repository, "file://")
	if !local {
		unresolved := ""
		if d.Repository == "" {
			unresolved = "it has no repository and is not in the chart's folder charts"
		}
		return c.named(ctx, chart.Query{
			Repository: strings.TrimSuffix(d.Repository, "/"),
			Name:       d.Name,
			Version:    d.Version,
			Flux:       from.Flux,
		}, unresolved)
	}

	beside := path.Join(from.Path, folder)
	if path.IsAbs(folder) || !fs.ValidPath(beside) || beside == from.Path {
		return nil, unread("%s is not a folder beside the chart", d.Repository)
	}

	sub, err := c.inFiles(from.Files, beside)
	if err == nil && !from.standalone && !allows(d.Version, sub.Ref.Version) {
		return nil, impossible("%s has version %s, not %s", beside, sub.Ref.Version, d.Version)
	}

	return sub, err
}

// locked returns a dependency as Chart.lock pins it. Flux trusts a stale lock, and "helm dependency
// build", which Argo CD runs, refuses it.
func (s Source) locked(parent *helmchart.Chart, index int) (*helmchart.Dependency, error) {
	wanted := parent.Metadata.Dependencies[index]
	if parent.Lock == nil {
		return wanted, nil
	}

	// The lock has no aliases, but the order of Chart.yaml.
	pins := parent.Lock.Dependencies
	pins = slices.DeleteFunc(slices.Concat(pins[min(index, len(pins)):], pins), func(pin *helmchart.Dependency) bool {
		return pin == nil || pin.Name != wanted.Name
	})
	switch i := slices.IndexFunc(pins, func(pin *helmchart.Dependency) bool {
		return allows(wanted.Version, pin.Version)
	}); {
	case i >= 0:
		return pins[i], nil
	case s.Flux && len(pins) > 0:
		return pins[0], nil
	case s.Flux || s.standalone:
		return wanted, nil
	}

	return nil, &chart.Problem{
		Cause: chart.ErrUnreadable,
		Sentence: fmt.Sprintf(
			`Chart.lock is out of sync with Chart.yaml, which asks for %s %s; run "helm dependency update"`,
			wanted.Name,
			wanted.Version,
		),
	}
}

func allows(constraint, version string) bool {
	return constraint == "" || constraint == version || chartutil.IsCompatibleRange(constraint, version)
}
