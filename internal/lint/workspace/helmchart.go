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
	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/gitops"
)

// helmChart is the chart that the CHART argument of a helm command names: a folder, an archive, or a download.
type helmChart struct {
	opened *chart.Chart
	// loaded keeps the parsed chart in memory for the whole run. It is nil for an invalid chart, which the check of
	// the release reports.
	loaded *helmchart.Chart
	source gitops.Source
	// folder holds the files of an unpacked chart, named by their paths in the repository.
	folder []chart.File
}

func (c helmChart) isFolder() bool { return c.source.Files != nil }

// isPath reports whether Helm treats a chart argument as a local folder or archive.
func (r *HelmRun) isPath(argument string) bool {
	if r.HasRepo && argument == r.Chart {
		return false
	}
	return r.exists(argument) || filepath.IsAbs(argument) || strings.HasPrefix(argument, ".")
}

// openChart downloads or reads a chart. For a local chart, it ignores the version, as Helm does.
func (r *HelmRun) openChart(argument, version string) (helmChart, error) {
	if !r.isPath(argument) {
		opened, err := r.Helm.Chart(argument, version)
		if err != nil {
			return helmChart{}, fmt.Errorf("get chart %s: %w", displayName(argument), err)
		}
		return packedChart(opened), nil
	}

	if !r.exists(argument) {
		return helmChart{}, fmt.Errorf("chart %q not found", argument)
	}
	if name, inside := r.inRepository(argument); inside {
		return openLocalChart(r.workspace.DirFS(r.location.Root), name, argument)
	}
	return r.openChartOutsideRepository(argument)
}

func (r *HelmRun) openChartOutsideRepository(argument string) (helmChart, error) {
	parent, name := filepath.Split(r.workspace.absolute(argument))
	local, err := openLocalChart(r.workspace.DirFS(parent), name, argument)
	if err != nil || !local.isFolder() {
		return local, err
	}

	// The files are named relative to the parent folder, but findings need their names in the snapshot.
	local.source.Label = func(file string) string { return r.snapshotName(filepath.Join(parent, file)) }
	for i, file := range local.folder {
		local.folder[i].Name = local.source.Label(file.Name)
	}
	return local, nil
}

// packedChart prepares a chart that comes as an archive.
func packedChart(opened *chart.Chart) helmChart {
	opened = opened.Unpacked() // Several checks read the chart's files.

	loaded, _ := opened.Shared() // The check of the release reports an invalid chart.
	return helmChart{
		opened: opened,
		loaded: loaded,
		source: gitops.Source{Name: opened.Ref.Name, Version: opened.Ref.Version},
	}
}

// openLocalChart opens a chart folder or an archive. The argument is the user's spelling of it, for errors.
func openLocalChart(files fs.FS, name, argument string) (helmChart, error) {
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

	loaded, _ := opened.Shared() // The check of the release reports an invalid chart.
	return helmChart{
		opened: opened,
		loaded: loaded,
		source: gitops.Source{Name: opened.Ref.Name, Files: files, Path: name},
		folder: folder,
	}, nil
}

// checkDependencies refuses a chart whose dependencies are missing from its folder charts, as Helm does.
func (r *HelmRun) checkDependencies() error {
	loaded := r.next.chart.loaded
	willDownload := r.DependencyUpdate && r.next.chart.isFolder()
	if loaded == nil || willDownload {
		return nil
	}

	for _, dependency := range loaded.Metadata.Dependencies {
		isDependency := func(subchart *helmchart.Chart) bool { return subchart.Name() == dependency.Name }
		if !slices.ContainsFunc(loaded.Dependencies(), isDependency) {
			return fmt.Errorf("dependency %q of chart %q is missing in its folder charts; "+
				`run "helm dependency build %s", or pass --dependency-update`,
				dependency.Name, r.Chart, deploy.ShellQuote(r.Chart))
		}
	}
	return nil
}

// chartSources tells the checker where to find one revision's chart, or the dependencies of a chart folder.
func (r *HelmRun) chartSources(own helmChart) gitops.Charts {
	sources := gitops.Charts{Limits: chart.DefaultLimits()}
	if !own.isFolder() {
		sources.Pull = func(_ context.Context, query chart.Query) (*chart.Chart, error) {
			// A check may ask for the newest version of a chart that --version pins.
			if query.Version == gitops.AnyVersion && r.Version != "" && !r.isPath(r.Chart) {
				return r.Helm.Chart(r.Chart, "")
			}
			return own.opened, nil
		}
		return sources
	}

	// Dependencies are seldom committed, so the former chart may use the downloads in the work tree, if their
	// versions fit. A download that cannot be read is simply not found.
	isFormerChart := own.opened != r.next.chart.opened
	if isFormerChart {
		downloads := r.workspace.DirFS(filepath.Join(r.Chart, "charts"))
		sources.Catalogue, _ = chart.OpenCatalogue(downloads, sources.Limits)
	}
	if r.workspace.Puller != nil {
		sources.Pull = r.workspace.Puller.Find
	}
	return sources
}
