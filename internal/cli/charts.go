package cli

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"sync"

	"github.com/spf13/cobra"

	"github.com/portcullis-operator/portcullis/internal/chart"
	schemas "github.com/portcullis-operator/portcullis/internal/chart/schema"
	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/gitops"
	"github.com/portcullis-operator/portcullis/internal/kube/objectcheck"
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
	catalogue, problems := c.readCatalogue(dir)
	for _, p := range problems {
		c.logf("warning: skipped chart %q: %s", p.Entry, p.Sentence)
	}
	return catalogue, nil
}

// readCatalogue follows the links inside charts only where they can lead neither out of the directory nor to Git's credentials.
func (c *command) readCatalogue(dir string) (*chart.Catalogue, []chart.Problem) {
	limits := chart.DefaultLimits()
	catalogue, problems := chart.OpenCatalogue(c.DirFS(dir), limits)
	hasLinks := slices.ContainsFunc(problems, func(p chart.Problem) bool { return errors.Is(&p, chart.ErrNoFile) })
	if _, err := fs.Stat(c.DirFS(dir), ".git"); !hasLinks || err == nil || c.Root == nil {
		return catalogue, problems
	}
	if confined, err := c.Root(dir); err == nil {
		limits.FollowLinks = true
		if linked, fewer := chart.OpenCatalogue(confined, limits); len(fewer) < len(problems) {
			return linked, fewer
		}
	}
	return catalogue, problems
}

// gitopsChecker returns the checker of Flux, Argo CD and Kustomize releases.
func (c *command) gitopsChecker(ctx context.Context) lint.GitOps {
	checker, from := schemas.NewChecker(), gitops.Charts{Limits: chart.DefaultLimits(), Folders: &gitops.Folders{}}
	checker.Helm4 = true
	if c.puller != nil {
		from.Pull = c.puller.Find
		checker.Fetch = func(address string) ([]byte, error) { return c.puller.File(ctx, address, true) }
	}
	if !c.pull {
		checker.FetchAdvice = "use --pull"
	}
	if !c.pull && !c.choosesCharts() { // A folder named charts may hold others than those of chart repositories, so it comes last.
		from.Nearby = func() *chart.Catalogue {
			nearby, _ := c.catalogue() // It fails only for a folder that the user named.
			return nearby
		}
	}
	return lint.GitOps{
		Tools: chartcheck.Tools{Schemas: checker, Renderer: render.NewInProcess(), Passed: objectcheck.NewPassed()},
		Charts: sync.OnceValues(func() (_ gitops.Charts, err error) {
			if c.choosesCharts() {
				from.Catalogue, err = c.catalogue()
			}
			return from, err
		}),
	}
}

// fetcher returns what downloads the remote resources of kustomizations; nil without --pull.
func (c *command) fetcher(ctx context.Context) func(url string) ([]byte, error) {
	if c.puller == nil || !c.pull {
		return nil
	}
	return func(url string) ([]byte, error) { return c.puller.File(ctx, url, false) }
}

// PullOptions are the settings of a Puller.
type PullOptions struct {
	// Offline uses only what earlier runs downloaded, and PlainHTTP allows servers without TLS.
	Offline, PlainHTTP bool
	// Logf prints a warning.
	Logf func(format string, args ...any)
}

// Puller downloads what a chart repository has.
type Puller interface {
	// Find returns a chart of a repository or registry.
	Find(ctx context.Context, q chart.Query) (*chart.Chart, error)
	// File returns what an https:// address has. One whose content never changes may be kept for later runs.
	File(ctx context.Context, address string, fixed bool) ([]byte, error)
}

func (o *options) addChartsFlag(cmd *cobra.Command) {
	cmd.Flags().StringVar(&o.charts, "charts", "", "`DIR` with the charts, as archives or unpacked (default: HELM_CHARTS, then ./charts)")
	_ = cmd.MarkFlagDirname("charts") // fails for an undefined flag only, as the calls below do
	cmd.Flags().BoolVar(&o.pull, "pull", false, "get missing charts of Flux, Argo CD and Kustomize from their repositories")
	cmd.Flags().BoolVar(&o.plainHTTP, "plain-http", false, "let --pull use repositories and registries without TLS")
}
