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

// envCharts is the environment variable that names the charts. The manager reads it as well.
const envCharts = "HELM_CHARTS"

const defaultCharts = "charts"

// choosesCharts reports whether a person said where charts are.
func (w *Workspace) choosesCharts() bool { return w.Charts != "" || w.Variable(envCharts, "") != "" }

// openCharts opens the charts and logs which of them cannot be used. Without any directory there are none.
func (w *Workspace) openCharts() (*chart.Catalogue, error) {
	dir := w.Charts
	setBy := "--charts"
	if dir == "" {
		dir = w.Variable(envCharts, "")
		setBy = envCharts
	}
	if dir == "" {
		dir = defaultCharts
		setBy = ""
	}

	tree := w.DirFS(dir)
	if info, err := fs.Stat(tree, "."); err != nil || !info.IsDir() {
		if setBy != "" {
			return nil, &lint.FatalError{Err: fmt.Errorf("%s: %q is not a directory", setBy, dir)}
		}
		if err == nil || errors.Is(err, fs.ErrNotExist) {
			return &chart.Catalogue{}, nil
		}
	}

	catalogue, problems := w.readCatalogue(dir)
	for _, p := range problems {
		w.Logf("warning: skipped chart %q: %s", p.Entry, p.Sentence)
	}

	return catalogue, nil
}

// readCatalogue follows the links inside charts only where they can lead neither out of the
// directory nor to Git's credentials.
func (w *Workspace) readCatalogue(dir string) (*chart.Catalogue, []chart.Problem) {
	limits := chart.DefaultLimits()
	catalogue, problems := chart.OpenCatalogue(w.DirFS(dir), limits)
	hasLinks := slices.ContainsFunc(problems, func(p chart.Problem) bool { return errors.Is(&p, chart.ErrNoFile) })
	if _, err := fs.Stat(w.DirFS(dir), ".git"); !hasLinks || err == nil || w.Root == nil {
		return catalogue, problems
	}
	if confined, err := w.Root(dir); err == nil {
		limits.FollowLinks = true
		if linked, fewer := chart.OpenCatalogue(confined, limits); len(fewer) < len(problems) {
			return linked, fewer
		}
	}
	return catalogue, problems
}

// gitopsChecker returns the checker of Flux, Argo CD and Kustomize releases.
func (w *Workspace) gitopsChecker(ctx context.Context) fleet.GitOps {
	checker := schemas.NewChecker()
	from := gitops.Charts{Limits: chart.DefaultLimits(), Folders: &gitops.Folders{}}
	checker.Helm4 = true
	if w.Puller != nil {
		from.Pull = w.Puller.Find
		checker.Fetch = func(address string) ([]byte, error) { return w.Puller.File(ctx, address, true) }
	}
	if !w.Pull {
		checker.FetchAdvice = "use --pull"
	}
	if !w.Pull &&
		!w.choosesCharts() { // A folder named charts may hold others than those of chart repositories, so it comes last.
		from.Nearby = func() *chart.Catalogue {
			nearby, _ := w.Catalogue() // It fails only for a folder that the user named.
			return nearby
		}
	}

	return fleet.GitOps{
		Tools: chartcheck.Tools{Schemas: checker, Renderer: render.NewInProcess(), Passed: objectcheck.NewPassed()},
		Charts: sync.OnceValues(func() (_ gitops.Charts, err error) {
			if w.choosesCharts() {
				from.Catalogue, err = w.Catalogue()
			}
			return from, err
		}),
	}
}

// fetcher returns what downloads the remote resources of kustomizations; nil without --pull.
func (w *Workspace) fetcher(ctx context.Context) func(url string) ([]byte, error) {
	if w.Puller == nil || !w.Pull {
		return nil
	}
	return func(url string) ([]byte, error) { return w.Puller.File(ctx, url, false) }
}
