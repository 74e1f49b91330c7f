package build

import (
	"context"
	"io/fs"
	"sync"
	"testing"
	"testing/fstest"

	"github.com/portcullis-operator/portcullis/config/crd"
	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/chart/schema"
	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/gitlab/admit"
	"github.com/portcullis-operator/portcullis/internal/gitlab/derive"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/binding"
	"github.com/portcullis-operator/portcullis/internal/kube/definition"
	"github.com/portcullis-operator/portcullis/internal/kube/objectcheck"
	"github.com/portcullis-operator/portcullis/internal/render"
)

// Renderer is a function that renders. Renderer(render.Render) renders in the test's process.
type Renderer func(context.Context, render.Request) (render.Result, error)

// Render calls the function.
func (r Renderer) Render(ctx context.Context, req render.Request) (render.Result, error) {
	return r(ctx, req)
}

// Tools returns a schema checker and a renderer.
func Tools(renderer Renderer) chartcheck.Tools {
	return chartcheck.Tools{Schemas: schema.NewChecker(), Renderer: renderer, Passed: objectcheck.NewPassed()}
}

// Reviewer returns the check all doors make, with the project's definitions and settings as the manager has them.
func Reviewer(tb testing.TB, facts plan.Facts, renderer Renderer) *admit.Reviewer {
	tb.Helper()
	return &admit.Reviewer{
		Definitions: Definitions(tb), Tools: Tools(renderer), Facts: facts, Settings: derive.Settings{ManagerServiceAccount: "gitlab-manager"},
		Files: &binding.Recent{},
	}
}

var compiledCRDs = sync.OnceValues(func() (*definition.Set, error) { return definition.Load(crd.Files) })

// Definitions returns the project's resource definitions, which all tests share.
func Definitions(tb testing.TB) *definition.Set {
	tb.Helper()
	set, err := compiledCRDs()
	if err != nil {
		tb.Fatal(err)
	}
	return set
}

// Chart is a chart written for tests: those of test/charts.
type Chart interface {
	Name() string
	Archive(version string) ([]byte, error)
}

// Archives returns the given versions of a chart, as a manager finds them in its folder.
func Archives(tb testing.TB, c Chart, versions ...string) fstest.MapFS {
	tb.Helper()
	folder := fstest.MapFS{}
	for _, version := range versions {
		archive, err := c.Archive(version)
		if err != nil {
			tb.Fatal(err)
		}
		folder[c.Name()+"-"+version+".tgz"] = &fstest.MapFile{Data: archive}
	}
	return folder
}

// Catalogue opens the charts of a folder, each of which must be usable.
func Catalogue(tb testing.TB, folder fs.FS) *chart.Catalogue {
	tb.Helper()
	catalogue, problems := chart.OpenCatalogue(folder, chart.DefaultLimits())
	if len(problems) > 0 {
		tb.Fatalf("charts that cannot be used: %v", problems)
	}
	return catalogue
}

// Unrecorded is the admit.LastCheck of a release that has no record of its last apply.
type Unrecorded struct{}

// Tolerance implements admit.LastCheck.
func (Unrecorded) Tolerance(context.Context, *plan.Plan) (plan.Tolerance, error) {
	return plan.Tolerance{}, nil
}
