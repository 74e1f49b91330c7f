package render

import (
	"context"
	"errors"
	"slices"
	"sync"

	helmchart "helm.sh/helm/v3/pkg/chart"
	chart4 "helm.sh/helm/v4/pkg/chart/v2"

	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/render/templates"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// Prepared is a chart that is parsed and can be rendered again and again. To parse a chart of GitLab's size takes a
// good part of its render. Any number of goroutines may share one.
type Prepared struct {
	// pristine is never handed to Helm: a render spends the chart it is given.
	pristine   *helmchart.Chart
	helm4      func() (*chart4.Chart, error)
	engine     templates.Engine
	processed3 chart.Selections[*helmchart.Chart]
	processed4 chart.Selections[*chart4.Chart]
	// crds has the decoded documents of each file in a crds folder, by its path.
	crds sync.Map
	// decoded has a decodedFile for each template.
	decoded sync.Map
}

// Prepare parses a chart. A failure is an *Error.
func Prepare(c *chart.Chart) (*Prepared, error) {
	if c == nil {
		return nil, &Error{Kind: Input, Text: "there is no chart to render"}
	}
	parsed, err := c.Shared()
	if err != nil {
		return nil, &Error{Kind: Chart, Text: err.Error(), Cause: err}
	}
	helm4 := sync.OnceValues(func() (*chart4.Chart, error) { return asHelm4(parsed) })
	const selections = 4
	return &Prepared{
		pristine: parsed, helm4: helm4,
		processed3: chart.NewSelections[*helmchart.Chart](parsed, selections), processed4: chart.NewSelections[*chart4.Chart](parsed, selections),
	}, nil
}

// Render renders the prepared chart; the chart of the request is not looked at. It behaves as the function Render does.
func (p *Prepared) Render(ctx context.Context, req Request) (Result, error) {
	req = isolate(req)
	return interruptible(ctx, func() (Result, error) { return p.render(ctx, req) })
}

// interruptible returns when work does or when ctx ends, whichever is first.
func interruptible[T any](ctx context.Context, work func() (T, error)) (T, error) {
	var none, result T
	if ctx.Err() != nil {
		return none, canceled()
	}
	if ctx.Done() == nil {
		return work()
	}
	done := make(chan error, 1)
	go func() {
		var err error
		result, err = work()
		done <- err
	}()
	select {
	case <-ctx.Done():
		return none, canceled()
	case err := <-done:
		return result, err
	}
}

// render composes the release of a request that nobody else holds.
func (p *Prepared) render(ctx context.Context, req Request) (result Result, err error) {
	out, err := p.execute(ctx, req)
	if err == nil {
		result, err = p.compose(req, out)
	}
	if failure, ok := errors.AsType[*Error](err); ok {
		failure.Text = escapeQuotedValues(values.WithoutCredentials(failure.Text), req.Values)
		failure.AfterLookup, failure.APIs = slices.Contains(out.LookedUp, failure.Template), out.APIs
		if failure.AfterLookup {
			failure.Lookups = out.lookups
		}
	}
	return result, err
}

// copy returns a chart of which a render may change what renders change: the tree of subcharts and the list of
// dependencies. Templates, files and default values are shared, since Helm copies the values itself before it merges
// them and reads the rest only.
func (p *Prepared) copy() *helmchart.Chart { return copyChart(p.pristine) }

func copyChart(c *helmchart.Chart) *helmchart.Chart {
	metadata := *c.Metadata
	metadata.Dependencies = slices.Clone(c.Metadata.Dependencies)
	for i, dependency := range metadata.Dependencies {
		if dependency != nil {
			d := *dependency
			metadata.Dependencies[i] = &d
		}
	}
	out := &helmchart.Chart{
		Raw: c.Raw, Metadata: &metadata, Lock: c.Lock, Templates: c.Templates, Values: c.Values, Schema: c.Schema, Files: c.Files,
	}
	for _, sub := range c.Dependencies() {
		out.AddDependency(copyChart(sub))
	}
	return out
}
