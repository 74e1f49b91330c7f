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

// VersionSuffix stands for the commit or digest that Flux can append to a chart's version, as in 1.2.3+0123456789ab.
// A template that prints the version then renders differently in the cluster than it does from the files.
const VersionSuffix = "+0123456789ab"

// HelmChartSpec returns the spec of the HelmChart that the entry's HelmRelease installs. That is the HelmChart
// which spec.chartRef names, or else the template in spec.chart.
func (e *Entry) HelmChartSpec() any {
	chartRef := values.At(e.Object.Object, "spec", "chartRef")
	if values.StringAt(chartRef, "kind") != "HelmChart" {
		return values.At(e.Object.Object, "spec", "chart", "spec")
	}

	name := values.StringAt(chartRef, "name")
	namespace := cmp.Or(values.StringAt(chartRef, "namespace"), e.Object.GetNamespace())
	helmChart := e.snapshot.Cluster(e.Cluster).Resource(flux.GroupSource, "HelmChart", namespace, name)
	return helmChart["spec"]
}

// VersionHasRevision reports whether Flux appends the source's revision to the chart version of the entry's
// HelmRelease. The strategy "Revision" does that for every source except a HelmRepository.
func (e *Entry) VersionHasRevision() bool {
	spec := e.HelmChartSpec()
	strategy := values.StringAt(spec, "reconcileStrategy")
	sourceKind := values.StringAt(spec, "sourceRef", "kind")
	return strategy == "Revision" && sourceKind != "HelmRepository"
}

// MayReadVersion reports whether a template may read the version of its chart. Every ".Version" counts except
// the Kubernetes version, because a template can also write {{ with .Chart }}{{ .Version }}{{ end }}.
func MayReadVersion(template []byte) bool {
	allVersions := bytes.Count(template, []byte(".Version"))
	kubeVersions := bytes.Count(template, []byte("KubeVersion.Version"))
	return allVersions > kubeVersions
}

// WithVersionSuffix returns a copy of a chart whose version ends in VersionSuffix.
// It returns nil if the copy cannot be loaded.
func WithVersionSuffix(original *chart.Chart) *chart.Chart {
	files := slices.Clone(original.Files())
	for i, file := range files {
		if file.Name == "Chart.yaml" {
			files[i].Data = gitops.WithBuildMetadata(file.Data, original.Ref.Version, VersionSuffix)
		}
	}

	suffixed, err := chart.FromFiles(files, chart.DefaultLimits())
	if err != nil {
		return nil
	}

	return suffixed
}
