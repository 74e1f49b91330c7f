package gitops

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"io/fs"
	"path"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/kube/object"
)

const (
	groupHelm       = "helm.toolkit.fluxcd.io"
	groupSource     = "source.toolkit.fluxcd.io"
	kindHelmRelease = "HelmRelease"
)

// maxReleaseName is the longest name that Helm takes.
const maxReleaseName = 53

func helmRelease(u *unstructured.Unstructured, facts Facts) Release {
	spec := fields(u.Object).sub("spec")
	name := u.GetName()
	if target := spec.text("targetNamespace"); target != "" {
		name = target + "-" + name
	}
	r := Release{
		Key: object.ReleaseKey{
			Name:      shortened(cmp.Or(spec.text("releaseName"), name)),
			Namespace: cmp.Or(spec.text("targetNamespace"), u.GetNamespace()),
		},
		// A release is installed once and upgraded ever after, and which comes next is not known here.
		SkipsSchema: spec.sub("install").is("disableSchemaValidation") || spec.sub("upgrade").is("disableSchemaValidation"),
		Fields:      chartcheck.Fields{Spec: "spec", Chart: "spec.chart"},
		ValuesField: "spec.values",
		Applier:     chartcheck.Flux,
	}
	if spec.sub("chartRef") != nil {
		r.Fields.Chart = "spec.chartRef"
	}
	r.Chart = fluxChart(spec, u.GetNamespace(), facts)
	r.layers = func(*chart.Chart) layers { return fluxLayers(spec, u.GetNamespace(), facts) }
	return r
}

// shortened returns the name of a release as helm-controller cuts it.
func shortened(name string) string {
	if len(name) <= maxReleaseName {
		return name
	}
	const kept, digits = 40, 12
	sum := sha256.Sum256([]byte(name))
	return name[:kept] + "-" + hex.EncodeToString(sum[:])[:digits]
}

// fluxChart follows spec.chart or spec.chartRef to the chart.
func fluxChart(spec fields, namespace string, facts Facts) Source {
	if ref := spec.sub("chartRef"); ref != nil {
		in := cmp.Or(ref.text("namespace"), namespace)
		return chartOfSource(ref.text("kind"), in, ref.text("name"), facts)
	}
	template := spec.sub("chart")
	if template == nil {
		return Source{Unresolved: "neither spec.chart nor spec.chartRef is set"}
	}
	if template.text("kind") == "OCIRepository" {
		return ociChart(template.sub("spec"))
	}
	return chartOfTemplate(template.sub("spec"), namespace, facts)
}

// chartOfSource is the chart of a source that holds nothing else.
func chartOfSource(kind, namespace, name string, facts Facts) Source {
	resource := fields(facts.Resource(groupSource, kind, namespace, name))
	switch {
	case resource == nil:
		return Source{Unresolved: unknownResource(kind, namespace, name)}
	case kind == "OCIRepository":
		return ociChart(resource.sub("spec"))
	case kind == "HelmChart":
		return chartOfTemplate(resource.sub("spec"), namespace, facts)
	}
	return Source{Unresolved: "what " + kind + " " + namespace + "/" + name + " holds is known only in the cluster"}
}

// ociChart is a chart whose address is that of one image.
func ociChart(spec fields) Source {
	url, ref := strings.TrimSuffix(spec.text("url"), "/"), spec.sub("ref")
	return Source{
		Repository: url[:max(0, strings.LastIndex(url, "/"))],
		Name:       path.Base(url),
		Version:    cmp.Or(ref.text("semver"), ref.text("tag")),
	}
}

// chartOfTemplate is the chart of a HelmChart, or of the part of a HelmRelease that one is made from.
func chartOfTemplate(spec fields, namespace string, facts Facts) Source {
	ref := spec.sub("sourceRef")
	kind, name, in := ref.text("kind"), ref.text("name"), cmp.Or(ref.text("namespace"), namespace)
	source := Source{ValuesFiles: spec.texts("valuesFiles"), IgnoreMissingFiles: spec.is("ignoreMissingValuesFiles")}
	resource := fields(facts.Resource(groupSource, kind, in, name))
	if kind == "HelmRepository" {
		source.Name, source.Version = spec.text("chart"), spec.text("version")
		source.Repository = strings.TrimSuffix(resource.sub("spec").text("url"), "/")
		if resource == nil {
			source.Unresolved = unknownResource(kind, in, name)
		}
		return source
	}
	source.Path = path.Clean(strings.TrimPrefix(path.Clean("/"+spec.text("chart")), "/"))
	source.Name = path.Base(source.Path)
	if kind == "GitRepository" && resource != nil {
		source.Files = facts.Repository(resource.sub("spec").text("url"))
	}
	if source.Files == nil {
		source.Unresolved = "the files of " + kind + " " + in + "/" + name + " are not known here"
	}
	return source
}

func unknownResource(kind, namespace, name string) string {
	return kind + " " + namespace + "/" + name + " not found"
}

// exists reports whether a file system has a path.
func exists(files fs.FS, name string) bool {
	_, err := fs.Stat(files, name)
	return err == nil
}
