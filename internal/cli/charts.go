package cli

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"sync"

	"github.com/spf13/cobra"

	"github.com/portcullis-operator/portcullis/internal/chart"
	schemas "github.com/portcullis-operator/portcullis/internal/chart/schema"
	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/gitops"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/render"
)

// envCharts is the environment variable that names the charts. The manager reads it as well.
const envCharts = "HELM_CHARTS"

const defaultCharts = "charts"

// choosesCharts reports whether a person said where charts are.
func (c *command) choosesCharts() bool { return c.charts != "" || c.env(envCharts, "") != "" }

// openCharts opens the charts and logs which of them cannot be used. Without any directory there are none.
func (c *command) openCharts() (*chart.Catalogue, error) {
	dir, setBy := c.charts, "--charts"
	if dir == "" {
		dir, setBy = c.env(envCharts, ""), envCharts
	}
	if dir == "" {
		dir, setBy = defaultCharts, ""
	}
	tree := c.DirFS(dir)
	if info, err := fs.Stat(tree, "."); err != nil || !info.IsDir() {
		if setBy != "" {
			return nil, &lint.FatalError{Err: fmt.Errorf("%s: %q is not a directory", setBy, dir)}
		}
		if err == nil || errors.Is(err, fs.ErrNotExist) {
			return &chart.Catalogue{}, nil
		}
	}
	catalogue, problems := chart.OpenCatalogue(tree, chart.DefaultLimits())
	for _, p := range problems {
		c.logf("warning: skipped chart %q: %s", p.Entry, p.Sentence)
	}
	return catalogue, nil
}

// gitopsChecker returns the checker of Flux, Argo CD and Kustomize releases.
func (c *command) gitopsChecker(ctx context.Context) lint.GitOps {
	checker, from := schemas.NewChecker(), gitops.Charts{Catalogue: &chart.Catalogue{}, Limits: chart.DefaultLimits()}
	checker.Helm4, checker.FetchAdvice = true, "use --pull"
	if c.puller != nil {
		from.Pull, checker.FetchAdvice = c.puller.Chart, ""
		checker.Fetch = func(address string) ([]byte, error) { return c.puller.File(ctx, address, true) }
	}
	return lint.GitOps{
		Tools: chartcheck.Tools{Schemas: checker, Renderer: render.NewInProcess()},
		Charts: sync.OnceValues(func() (_ gitops.Charts, err error) {
			if c.puller == nil || c.choosesCharts() { // A folder named charts holds others than those of chart repositories.
				from.Catalogue, err = c.catalogue()
			}
			return from, err
		}),
	}
}

// fetcher returns what downloads the remote resources of kustomizations; nil without --pull.
func (c *command) fetcher(ctx context.Context) func(url string) ([]byte, error) {
	if c.puller == nil {
		return nil
	}
	return func(url string) ([]byte, error) { return c.puller.File(ctx, url, false) }
}

// Puller downloads what a chart repository has.
type Puller interface {
	// Chart returns a chart of a repository, whose address starts with https:// or oci://. The version may be a range.
	Chart(ctx context.Context, repository, name, version string) (*chart.Chart, error)
	// File returns what an https:// address has. One whose content never changes may be kept for later runs.
	File(ctx context.Context, address string, fixed bool) ([]byte, error)
}

func (o *options) addChartsFlag(cmd *cobra.Command) {
	cmd.Flags().StringVar(&o.charts, "charts", "", "`DIR` with the charts, as archives or unpacked (default: HELM_CHARTS, then ./charts)")
	_ = cmd.MarkFlagDirname("charts") // fails for an undefined flag only, as the calls below do
	cmd.Flags().BoolVar(&o.pull, "pull", false, "get missing charts of Flux, Argo CD and Kustomize from their repositories")
}
