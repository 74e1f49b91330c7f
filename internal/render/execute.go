package render

import (
	"context"
	"errors"
	"fmt"
	"strings"

	helmchart "helm.sh/helm/v3/pkg/chart"
	"helm.sh/helm/v3/pkg/chartutil"
	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/chart/schema"
	"github.com/portcullis-operator/portcullis/internal/render/templates"
)

// output is what the template engine left: the text of every template by its path, and the chart without its disabled
// subcharts.
type output struct {
	templates.Output
	chart   *helmchart.Chart
	lookups []LookupKey
}

// check refuses a request that no chart could be rendered with.
func check(req Request) error {
	for _, v := range []struct{ what, value string }{{"name", req.Release.Name}, {"namespace", req.Release.Namespace}} {
		if v.value == "" {
			return &Error{Kind: Input, Text: "the release has no " + v.what}
		}
		if reasons := validation.IsValidLabelValue(v.value); len(reasons) > 0 {
			return &Error{Kind: Input, Text: fmt.Sprintf("the %s %q cannot be a label value, and every object carries it as one: %s",
				v.what, v.value, strings.Join(reasons, "; "))}
		}
	}
	return nil
}

// execute runs the templates as the Helm version of the request does. They change its values.
func (p *Prepared) execute(ctx context.Context, req Request) (output, error) {
	if req.Helm4 {
		return p.executeHelm4(ctx, req)
	}
	c, values, err := p.helm3Data(req)
	if err != nil {
		return output{}, err
	}
	out, err := p.runTemplates(ctx, req, templates.Helm3(c, values), c)
	if !req.forOperator() {
		return out, err
	}
	out.LookedUp = nil // The operator answers lookups, so nothing depends on a guess about them.
	if err == nil && len(out.lookups) > req.Limits.Lookups {
		return output{}, &Error{Kind: Limit, Text: fmt.Sprintf("the templates look up %d objects, and at most %d are allowed", len(out.lookups), req.Limits.Lookups)}
	}
	return out, err
}

// helm3Data returns the chart with its enabled subcharts, and what its templates see.
func (p *Prepared) helm3Data(req Request) (*helmchart.Chart, chartutil.Values, error) {
	if err := check(req); err != nil {
		return nil, nil, err
	}
	caps, err := req.Capabilities.helm()
	if err != nil {
		return nil, nil, err
	}
	if err := installable(p.pristine, caps.KubeVersion.Version); err != nil {
		return nil, nil, err
	}
	c, err := p.processed3.Get(req.Values, func(map[string]any) (*helmchart.Chart, error) {
		c := p.copy()
		return c, chart.ProcessDependencies(c, req.Values)
	})
	if err != nil {
		return nil, nil, explainValues(c, err)
	}
	options := chartutil.ReleaseOptions{Name: req.Release.Name, Namespace: req.Release.Namespace, Revision: 1, IsInstall: true}
	// Helm copies the defaults by reflection, a quarter of a GitLab render. It gets the whole chart only to say why it fails.
	complete, ok := schema.Coalesce(c, req.Values)
	forHelm := &helmchart.Chart{Metadata: c.Metadata}
	if !ok {
		forHelm = c
	}
	data, err := chartutil.ToRenderValuesWithSchemaValidation(forHelm, req.Values, options, caps, true)
	if err != nil {
		return nil, nil, explainValues(c, err)
	}
	data["Values"] = chartutil.Values(complete)
	return c, data, nil
}

func (p *Prepared) runTemplates(ctx context.Context, req Request, release *templates.Release, c *helmchart.Chart) (output, error) {
	lookups := newRecorder(req.Found)
	ran, err := p.engine.Render(ctx, release, templates.Options{
		Limit:          req.Limits.Output,
		Lookup:         lookups.lookup,
		Comparable:     req.probe,
		ClockOffset:    req.ClockOffset,
		IgnoreRefusals: req.IgnoreRefusals,
	})
	out := output{Output: ran, chart: c, lookups: lookups.keys()}
	switch {
	case ctx.Err() != nil:
		return output{}, canceled()
	case errors.Is(err, templates.ErrLimit):
		return output{}, &Error{Kind: Limit, Text: "the templates produce more than " + mebibytes(req.Limits.Output) + " of output"}
	case err != nil:
		return out, withPaths(explain(err), err, c)
	}
	return out, nil
}

// installable refuses a chart that Helm would not install.
func installable(c *helmchart.Chart, kubeVersion string) error {
	if t := c.Metadata.Type; t != "" && t != "application" {
		return &Error{Kind: Chart, Text: fmt.Sprintf("the chart %s is of the type %s and cannot be installed by itself", c.Name(), t)}
	}
	if want := c.Metadata.KubeVersion; want != "" && !chartutil.IsCompatibleRange(want, kubeVersion) {
		return &Error{Kind: Chart, Text: fmt.Sprintf("the chart %s %s needs Kubernetes %s, and the cluster runs %s",
			c.Name(), c.Metadata.Version, want, kubeVersion), KubeVersions: want}
	}
	return nil
}
