package render

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"

	helmchart "helm.sh/helm/v3/pkg/chart"
	"helm.sh/helm/v4/pkg/chart/common"
	commonutil "helm.sh/helm/v4/pkg/chart/common/util"
	chart4 "helm.sh/helm/v4/pkg/chart/v2"
	chartutil4 "helm.sh/helm/v4/pkg/chart/v2/util"

	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/render/templates"
)

// executeHelm4 runs the templates with the steps of Helm 4. After a template fails, the output
// still says what was asked.
func (p *Prepared) executeHelm4(ctx context.Context, req Request) (output, error) {
	pristine, err := p.helm4()
	if err != nil {
		return output{}, &Error{Kind: Internal, Text: err.Error(), Cause: err}
	}
	c, data, err := p.helm4Data(req, pristine)
	if err != nil {
		return output{}, err
	}
	return p.runTemplates(ctx, req, templates.Helm4(ctx, c, data), asHelm3(c))
}

// helm4Data returns the chart with its enabled subcharts, and what its templates see.
func (p *Prepared) helm4Data(req Request, pristine *chart4.Chart) (*chart4.Chart, common.Values, error) {
	if chartutil4.ValidateReleaseName(req.Release.Name) != nil {
		return nil, nil, &Error{
			Kind: Input,
			Text: fmt.Sprintf(
				`invalid release name %q (%d characters): Helm allows at most 53 lowercase letters, digits, "-" and "."`,
				req.Release.Name,
				len(req.Release.Name),
			),
		}
	}

	version, err := common.ParseKubeVersion(req.Capabilities.KubeVersion)
	if err != nil {
		return nil, nil, &Error{
			Kind:  Input,
			Text:  fmt.Sprintf("invalid Kubernetes version %q", req.Capabilities.KubeVersion),
			Cause: err,
		}
	}
	if err := installable(p.pristine, version.String()); err != nil {
		return nil, nil, err
	}

	c, err := p.processed4.Get(req.Values, func(map[string]any) (*chart4.Chart, error) {
		c := copyChart4(pristine)
		return c, chartutil4.ProcessDependencies(c, req.Values)
	})
	if err != nil {
		return nil, nil, explainValues(asHelm3(c), err)
	}

	capabilities := common.DefaultCapabilities.Copy()
	capabilities.KubeVersion = *version
	capabilities.APIVersions = req.Capabilities.APIVersions
	// The SDK names no patch version, and charts match the three numbers of a released Helm.
	capabilities.HelmVersion.Version += ".0"
	options := common.ReleaseOptions{
		Name:      req.Release.Name,
		Namespace: req.Release.Namespace,
		Revision:  max(req.Revision, 1),
		IsInstall: req.Revision <= 1,
		IsUpgrade: req.Revision > 1,
	}
	data, err := commonutil.ToRenderValuesWithSchemaValidation(c, req.Values, options, capabilities, true)
	if err != nil {
		return nil, nil, explainValues(asHelm3(c), err)
	}

	return c, data, nil
}

// asHelm4 converts a loaded chart, which saves parsing it a second time.
func asHelm4(c *helmchart.Chart) (*chart4.Chart, error) {
	out := &chart4.Chart{Values: chart.Helm4Defaults(c)}
	metadata, err := json.Marshal(c.Metadata)
	if err == nil {
		err = json.Unmarshal(metadata, &out.Metadata)
	}
	if err != nil {
		return nil, fmt.Errorf("convert Chart.yaml of %s: %w", c.Name(), err)
	}

	for _, f := range c.Templates {
		out.Templates = append(out.Templates, &common.File{Name: f.Name, Data: f.Data})
	}

	for _, f := range c.Files {
		out.Files = append(out.Files, &common.File{Name: f.Name, Data: f.Data})
	}

	for _, sub := range c.Dependencies() {
		converted, err := asHelm4(sub)
		if err != nil {
			return nil, err
		}
		out.AddDependency(converted)
	}

	return out, nil
}

// asHelm3 returns the names and files of a processed chart in the type that the rest of this package reads.
func asHelm3(c *chart4.Chart) *helmchart.Chart {
	out := &helmchart.Chart{Metadata: &helmchart.Metadata{Name: c.Name(), AppVersion: c.AppVersion()}}
	for _, f := range c.Templates {
		out.Templates = append(out.Templates, &helmchart.File{Name: f.Name, Data: f.Data})
	}
	for _, f := range c.Files {
		out.Files = append(out.Files, &helmchart.File{Name: f.Name, Data: f.Data})
	}
	for _, sub := range c.Dependencies() {
		out.AddDependency(asHelm3(sub))
	}
	return out
}

// copyChart4 copies what dependency processing changes, as copyChart does.
func copyChart4(c *chart4.Chart) *chart4.Chart {
	out := &chart4.Chart{Metadata: new(*c.Metadata), Templates: c.Templates, Values: c.Values, Files: c.Files}
	out.Metadata.Dependencies = slices.Clone(c.Metadata.Dependencies)
	for i, dependency := range c.Metadata.Dependencies {
		out.Metadata.Dependencies[i] = new(*dependency)
	}
	for _, sub := range c.Dependencies() {
		out.AddDependency(copyChart4(sub))
	}
	return out
}
