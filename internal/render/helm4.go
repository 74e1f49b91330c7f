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

// executeHelm4 runs the chart's templates as Helm 4 does, for a request that sets Helm4.
// If a template fails, the output still lists the lookups and API versions that the templates asked for.
func (p *Prepared) executeHelm4(ctx context.Context, req Request) (output, error) {
	pristine, err := p.helm4()
	if err != nil {
		return output{}, &Error{Kind: Internal, Text: err.Error(), Cause: err}
	}

	processed, data, err := p.helm4Data(req, pristine)
	if err != nil {
		return output{}, err
	}

	release := templates.Helm4(ctx, processed, data)
	return p.runTemplates(ctx, req, release, asHelm3(processed))
}

// helm4Data validates a request and prepares it for rendering. It returns a copy of the pristine chart without
// the disabled subcharts, and the template data, such as .Values, .Release and .Capabilities.
func (p *Prepared) helm4Data(req Request, pristine *chart4.Chart) (*chart4.Chart, common.Values, error) {
	if chartutil4.ValidateReleaseName(req.Release.Name) != nil {
		return nil, nil, invalidReleaseName(req.Release.Name)
	}

	kubeVersion, err := common.ParseKubeVersion(req.Capabilities.KubeVersion)
	if err != nil {
		text := fmt.Sprintf("invalid Kubernetes version %q", req.Capabilities.KubeVersion)
		return nil, nil, &Error{Kind: Input, Text: text, Cause: err}
	}
	if err := installable(p.pristine, kubeVersion.String()); err != nil {
		return nil, nil, err
	}

	processed, err := p.processed4.Get(req.Values, func(map[string]any) (*chart4.Chart, error) {
		copied := copyChart4(pristine)
		return copied, chartutil4.ProcessDependencies(copied, req.Values)
	})
	if err != nil {
		return nil, nil, explainValues(asHelm3(processed), err)
	}

	capabilities := common.DefaultCapabilities.Copy()
	capabilities.KubeVersion = *kubeVersion
	capabilities.APIVersions = req.Capabilities.APIVersions
	// The SDK's version has no patch number, but charts expect the three numbers of a released Helm.
	capabilities.HelmVersion.Version += ".0"

	options := common.ReleaseOptions{
		Name:      req.Release.Name,
		Namespace: req.Release.Namespace,
		Revision:  max(req.Revision, 1),
		IsInstall: req.Revision <= 1,
		IsUpgrade: req.Revision > 1,
	}

	const skipSchema = true // The values schema is checked separately from rendering.
	data, err := commonutil.ToRenderValuesWithSchemaValidation(processed, req.Values, options, capabilities, skipSchema)
	if err != nil {
		return nil, nil, explainValues(asHelm3(processed), err)
	}

	return processed, data, nil
}

func invalidReleaseName(name string) error {
	const format = `invalid release name %q (%d characters): ` +
		`Helm allows at most 53 lowercase letters, digits, "-" and "."`
	return &Error{Kind: Input, Text: fmt.Sprintf(format, name, len(name))}
}

// asHelm4 converts a chart that Helm 3 has loaded to the type of Helm 4, which saves parsing it a second time.
func asHelm4(source *helmchart.Chart) (*chart4.Chart, error) {
	converted := &chart4.Chart{Values: chart.Helm4Defaults(source)}

	// Both metadata types describe Chart.yaml, so JSON converts between them.
	metadata, err := json.Marshal(source.Metadata)
	if err != nil {
		return nil, fmt.Errorf("convert Chart.yaml of %s: %w", source.Name(), err)
	}
	if err := json.Unmarshal(metadata, &converted.Metadata); err != nil {
		return nil, fmt.Errorf("convert Chart.yaml of %s: %w", source.Name(), err)
	}

	for _, file := range source.Templates {
		converted.Templates = append(converted.Templates, &common.File{Name: file.Name, Data: file.Data})
	}
	for _, file := range source.Files {
		converted.Files = append(converted.Files, &common.File{Name: file.Name, Data: file.Data})
	}

	for _, subchart := range source.Dependencies() {
		convertedSubchart, err := asHelm4(subchart)
		if err != nil {
			return nil, err
		}
		converted.AddDependency(convertedSubchart)
	}

	return converted, nil
}

// asHelm3 converts a chart back to the type of Helm 3, which the rest of this package reads.
// It keeps only the name, the app version, the files and the subcharts.
func asHelm3(source *chart4.Chart) *helmchart.Chart {
	converted := &helmchart.Chart{
		Metadata: &helmchart.Metadata{Name: source.Name(), AppVersion: source.AppVersion()},
	}

	for _, file := range source.Templates {
		converted.Templates = append(converted.Templates, &helmchart.File{Name: file.Name, Data: file.Data})
	}
	for _, file := range source.Files {
		converted.Files = append(converted.Files, &helmchart.File{Name: file.Name, Data: file.Data})
	}
	for _, subchart := range source.Dependencies() {
		converted.AddDependency(asHelm3(subchart))
	}

	return converted
}

// copyChart4 copies the parts of a chart that Helm's ProcessDependencies modifies: the metadata and the subcharts.
// Templates, files and default values are shared with the source.
func copyChart4(source *chart4.Chart) *chart4.Chart {
	metadata := *source.Metadata
	metadata.Dependencies = slices.Clone(metadata.Dependencies)
	for i, dependency := range metadata.Dependencies {
		metadata.Dependencies[i] = new(*dependency)
	}

	copied := &chart4.Chart{
		Metadata:  &metadata,
		Templates: source.Templates,
		Values:    source.Values,
		Files:     source.Files,
	}
	for _, subchart := range source.Dependencies() {
		copied.AddDependency(copyChart4(subchart))
	}

	return copied
}
