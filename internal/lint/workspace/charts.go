package workspace

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"sync"

	"github.com/portcullis-operator/portcullis/internal/chart"
	schemas "github.com/portcullis-operator/portcullis/internal/chart/schema"
	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/gitops"
	"github.com/portcullis-operator/portcullis/internal/kube/objectcheck"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/lint/fleet"
	"github.com/portcullis-operator/portcullis/internal/render"
)

// envCharts is the environment variable that names the directory of charts. The manager reads it too.
const envCharts = "HELM_CHARTS"

// defaultCharts is the directory of charts if neither the flag nor the variable is set.
const defaultCharts = "charts"

func (w *Workspace) chartsDir() string {
	if w.Charts != "" {
		return w.Charts
	}
	return w.Variable(envCharts, defaultCharts)
}

// hasChartsSetting reports whether the user has named a directory of charts.
func (w *Workspace) hasChartsSetting() bool { return w.Charts != "" || w.Variable(envCharts, "") != "" }

// openCharts opens the directory of charts, and logs the charts in it that cannot be used.
// A directory that the user has named must exist. The default directory is optional.
func (w *Workspace) openCharts() (*chart.Catalogue, error) {
	dir := w.chartsDir()

	info, err := fs.Stat(w.DirFS(dir), ".")
	if err != nil || !info.IsDir() {
		switch {
		case w.Charts != "":
			return nil, newNotADirectoryError("--charts", dir)
		case w.hasChartsSetting():
			return nil, newNotADirectoryError(envCharts, dir)
		case err == nil || errors.Is(err, fs.ErrNotExist):
			return &chart.Catalogue{}, nil
		}
		// Any other error, such as a missing permission, is logged below.
	}

	catalogue, problems := w.readCatalogue(dir)
	for _, problem := range problems {
		w.logSkippedChart(problem)
	}
	return catalogue, nil
}

func (w *Workspace) logSkippedChart(problem chart.Problem) {
	w.Logf("warning: skipped chart %q: %s", problem.Entry, problem.Sentence)
}

func newNotADirectoryError(setting, dir string) error {
	return &lint.FatalError{Err: fmt.Errorf("%s: %q is not a directory", setting, dir)}
}

// readCatalogue reads the charts in a directory. If some fail because they contain symbolic links, it tries again and
// follows the links, provided that they can reach neither the outside of the directory nor Git's credentials.
func (w *Workspace) readCatalogue(dir string) (*chart.Catalogue, []chart.Problem) {
	limits := chart.DefaultLimits()
	catalogue, problems := chart.ListCatalogue(w.DirFS(dir), limits, w.logSkippedChart)

	isLink := func(problem chart.Problem) bool { return errors.Is(&problem, chart.ErrNoFile) }
	canConfineLinks := !w.isGitCheckout(dir) && w.Root != nil
	if !canConfineLinks || !slices.ContainsFunc(problems, isLink) {
		return catalogue, problems
	}

	confined, err := w.Root(dir)
	if err != nil {
		return catalogue, problems
	}

	limits.FollowLinks = true
	withLinks, remainingProblems := chart.ListCatalogue(confined, limits, w.logSkippedChart)
	if len(remainingProblems) < len(problems) {
		return withLinks, remainingProblems
	}
	return catalogue, problems
}

// gitopsChecker returns the checker of Flux, Argo CD and Kustomize releases.
func (w *Workspace) gitopsChecker(ctx context.Context) fleet.GitOps {
	schemaChecker := schemas.NewChecker()
	schemaChecker.Helm4 = true
	schemaChecker.Cache = w.cache
	if !w.Pull {
		schemaChecker.FetchAdvice = "if your Helm is older than 3.22.2 or 4.3.3, use --pull"
	}

	sources := gitops.Charts{Limits: chart.DefaultLimits(), Folders: &gitops.Folders{}}
	if w.Puller != nil {
		sources.Pull = w.Puller.Find
		schemaChecker.Fetch = func(address string) ([]byte, error) { return w.Puller.File(ctx, address, true) }
	}

	// The default directory may hold the repository's own charts, whose names can collide with published charts.
	// So it is only the last resort, and only its archives count.
	if !w.Pull && !w.hasChartsSetting() {
		sources.Nearby = sync.OnceValue(func() *chart.Catalogue {
			nearby, _ := w.Catalogue() // It fails only for a directory that the user has named.
			return nearby.Archives()
		})
	}

	openSources := func() (gitops.Charts, error) {
		var err error
		if w.hasChartsSetting() {
			sources.Catalogue, err = w.Catalogue()
		}
		return sources, err
	}
	tools := chartcheck.Tools{Schemas: schemaChecker, Renderer: render.NewInProcess(), Passed: objectcheck.NewPassed()}
	return fleet.GitOps{Tools: tools, Charts: sync.OnceValues(openSources)}
}

// fetcher returns the function that downloads the remote resources of a kustomization file, or nil without --pull.
func (w *Workspace) fetcher(ctx context.Context) func(url string) ([]byte, error) {
	if w.Puller == nil || !w.Pull {
		return nil
	}
	return func(url string) ([]byte, error) { return w.Puller.File(ctx, url, false) }
}
