package workspace

import (
	"context"
	"fmt"
	"io/fs"
	"path"
	"path/filepath"
	"slices"
	"strings"

	helmchart "helm.sh/helm/v3/pkg/chart"

	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/gitops"
)

// helmChart is the chart that an argument of Helm names.
type helmChart struct {
	opened *chart.Chart
	// loaded keeps the parsed chart in memory for the whole run. It is nil if the chart does not
	// load, which its check reports.
	loaded *helmchart.Chart
	source gitops.Source
	// folder has the files of an unpacked chart in the repository, by their names there.
	folder []chart.File
}

// isPath reports whether Helm takes a chart argument for a folder or an archive.
func (r *HelmRun) isPath(argument string) bool {
	inRepo := r.HasRepo && argument == r.Chart
	return !inRepo && (r.exists(argument) || filepath.IsAbs(argument) || strings.HasPrefix(argument, "."))
}

// openChart ignores the version for a path, as Helm does.
func (r *HelmRun) openChart(argument, version string) (helmChart, error) {
	if !r.isPath(argument) {
		opened, err := r.Helm.Chart(argument, version)
		if err != nil {
			return helmChart{}, fmt.Errorf("get chart %s: %w", shownAs(argument), err)
		}
		return packedChart(opened), nil
	}
	if !r.exists(argument) {
		return helmChart{}, fmt.Errorf("chart %q not found", argument)
	}
	if name, inside := r.inRepository(argument); inside {
		return chartIn(r.w.DirFS(r.location.Root), name, argument)
	}

	parent, name := filepath.Split(r.w.absolute(argument))
	found, err := chartIn(r.w.DirFS(parent), name, argument)
	if found.source.Files != nil {
		found.source.Label = func(file string) string { return r.nameOf(filepath.Join(parent, file)) }
		for i, file := range found.folder {
			found.folder[i].Name = found.source.Label(file.Name)
		}
	}

	return found, err
}

func packedChart(opened *chart.Chart) helmChart {
	unpacked, err := chart.FromFiles(opened.Files(), chart.DefaultLimits())
	if err == nil { // Several checks read its files.
		opened = unpacked
	}
	loaded, _ := opened.Shared()
	return helmChart{
		opened: opened,
		loaded: loaded,
		source: gitops.Source{Name: opened.Ref.Name, Version: opened.Ref.Version},
	}
}

// chartIn opens a folder or an archive, which messages call by its argument.
func chartIn(files fs.FS, name, argument string) (helmChart, error) {
	limits := chart.DefaultLimits()
	limits.FollowLinks = true
	opened, err := chart.OpenNamed(files, name, limits)
	switch {
	case err != nil:
		return helmChart{}, fmt.Errorf("chart %q cannot be used: %w", argument, err)
	case opened == nil:
		return helmChart{}, fmt.Errorf("%q is neither a folder with a Chart.yaml nor an archive", argument)
	}

	if info, err := fs.Stat(files, name); err == nil && !info.IsDir() {
		return packedChart(opened), nil
	}

	folder := opened.Files()
	for i, file := range folder {
		folder[i].Name = path.Join(name, file.Name)
	}

	loaded, _ := opened.Shared()
	return helmChart{
		opened: opened,
		loaded: loaded,
		source: gitops.Source{Name: opened.Ref.Name, Files: files, Path: name},
		folder: folder,
	}, nil
}

// checkDependencies refuses a chart that does not hold its dependencies, as Helm does.
func (r *HelmRun) checkDependencies() error {
	loaded := r.next.chart.loaded
	if loaded == nil || (r.DependencyUpdate && r.next.chart.source.Files != nil) {
		return nil
	}
	for _, wanted := range loaded.Metadata.Dependencies {
		if !slices.ContainsFunc(loaded.Dependencies(), func(held *helmchart.Chart) bool {
			return held.Name() == wanted.Name
		}) {
			return fmt.Errorf(
				`dependency %q of chart %q is missing in its folder charts; run "helm dependency build", or pass --dependency-update`,
				wanted.Name,
				r.Chart,
			)
		}
	}
	return nil
}

// charts returns what opens the source of a chart. A commit seldom has the dependencies of a chart
// folder, so it gets those that were downloaded into the work tree, if their versions fit.
func (r *HelmRun) charts(of helmChart) gitops.Charts {
	charts := gitops.Charts{Limits: chart.DefaultLimits()}
	if of.source.Files == nil {
		charts.Pull = func(_ context.Context, q chart.Query) (*chart.Chart, error) {
			if q.Version == gitops.AnyVersion && r.Version != "" && !r.isPath(r.Chart) {
				return r.Helm.Chart(r.Chart, "")
			}
			return of.opened, nil
		}
		return charts
	}
	if of.opened != r.next.chart.opened {
		charts.Catalogue, _ = chart.OpenCatalogue(r.w.DirFS(filepath.Join(r.Chart, "charts")), charts.Limits)
	}
	if r.w.Puller != nil {
		charts.Pull = r.w.Puller.Find
	}

	return charts
}
