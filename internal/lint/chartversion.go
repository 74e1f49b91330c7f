package lint

import (
	"bytes"
	"cmp"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/gitops"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// VersionSuffix stands for the commit or digest that Flux appends to a chart's version.
const VersionSuffix = "+0123456789ab"

// HelmChartSpec returns the spec of the HelmChart of a HelmRelease: its template, or that of the
// resource which spec.chartRef names.
func (e *Entry) HelmChartSpec() any {
	ref := values.At(e.Object.Object, "spec", "chartRef")
	if values.StringAt(ref, "kind") != "HelmChart" {
		return values.At(e.Object.Object, "spec", "chart", "spec")
	}
	namespace := cmp.Or(values.StringAt(ref, "namespace"), e.Object.GetNamespace())
	return e.snapshot.Cluster(e.Cluster).Resource(flux.GroupSource, "HelmChart", namespace, values.StringAt(ref, "name"))["spec"]
}

// VersionHasRevision reports whether Flux appends the revision of its source to the chart version of a HelmRelease.
func (e *Entry) VersionHasRevision() bool {
	spec := e.HelmChartSpec()
	return values.StringAt(spec, "reconcileStrategy") == "Revision" &&
		values.StringAt(spec, "sourceRef", "kind") != "HelmRepository"
}

// MayReadVersion reports whether the text of a template may read the version of its chart, also
// through "with .Chart" or a variable.
func MayReadVersion(text []byte) bool {
	return bytes.Count(text, []byte(".Version")) > bytes.Count(text, []byte("KubeVersion.Version"))
}

// WithVersionSuffix returns a chart with the VersionSuffix, or nil if that cannot be loaded.
func WithVersionSuffix(c *chart.Chart) *chart.Chart {
	files := slices.Clone(c.Files())
	for i, f := range files {
		if f.Name == "Chart.yaml" {
			files[i].Data = gitops.WithBuildMetadata(f.Data, c.Ref.Version, VersionSuffix)
		}
	}
	suffixed, err := chart.FromFiles(files, chart.DefaultLimits())
	if err != nil {
		return nil
	}
	return suffixed
}
