package gitops

import (
	"cmp"
	"io/fs"
	"path"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/gitops/applicationset"
	"github.com/portcullis-operator/portcullis/internal/kube/object"
)

const (
	groupArgo       = "argoproj.io"
	kindApplication = "Application"
)

// application is what the sources of an Application have in common.
type application struct {
	name, namespace string
	spec            fields
	facts           Facts
	// sources are all of them: values may come from the files of another one.
	sources []fields
	// generated says that an ApplicationSet makes it, which leaves marks for what is not known.
	generated bool
}

func (a application) hasMark(text string) bool { return a.generated && applicationset.HasMark(text) }

// applicationReleases returns a release for each source of an Application that is a chart. The spec is the field that a person wrote it in.
func applicationReleases(u *unstructured.Unstructured, spec string, facts Facts) []Release {
	app := application{
		name: u.GetName(), namespace: u.GetNamespace(), spec: fields(u.Object).sub("spec"), facts: facts, generated: spec != "spec",
	}
	field := func(int) string { return spec + ".source" }
	switch {
	case app.spec.sub("sourceHydrator") != nil:
		app.sources = []fields{app.spec.sub("sourceHydrator").sub("drySource")}
		field = func(int) string { return spec + ".sourceHydrator.drySource" }
	case len(app.spec.maps("sources")) > 0:
		app.sources = app.spec.maps("sources")
		field = func(i int) string { return item(spec+".sources", i) }
	default:
		app.sources = []fields{app.spec.sub("source")}
	}
	var out []Release
	for i, source := range app.sources {
		if chart, ok := app.chart(source); ok {
			out = append(out, app.release(source, field(i), chart))
		}
	}
	return out
}

// chart returns the chart of a source. False is a source of plain manifests, or of files for the others.
func (a application) chart(source fields) (Source, bool) {
	url, revision := source.text("repoURL"), source.text("targetRevision")
	for _, name := range []string{"repoURL", "chart", "path"} {
		if text := source.text(name); a.hasMark(text) {
			known := name == "path" && source.sub("helm") == nil && !mayInstall(a.facts.Repository(url), relative(text))
			return Source{Unresolved: name + " is " + text + ", which only Argo CD knows"}, !known
		}
	}
	if name := source.text("chart"); name != "" {
		if !strings.Contains(url, "://") {
			url = "oci://" + url
		}
		return Source{Repository: strings.TrimSuffix(url, "/"), Name: name, Version: revision}, true
	}
	if source.text("path") == "" {
		return Source{}, false
	}
	folder := relative(source.text("path"))
	files := a.facts.Repository(url)
	if files == nil {
		// Whether a folder is a chart shows only in its files.
		return Source{Name: path.Base(folder), Path: folder, Unresolved: "the files of " + url + " are not known here"}, source.sub("helm") != nil
	}
	return Source{Name: path.Base(folder), Path: folder, Files: files}, !exists(files, folder) || exists(files, path.Join(folder, "Chart.yaml"))
}

// mayInstall reports whether a folder whose name is partly known may hold a chart that is not checked by itself.
func mayInstall(files fs.FS, folder string) bool {
	if files == nil {
		return true
	}
	folders, err := fs.Glob(files, applicationset.Pattern(folder))
	return err != nil || len(folders) == 0 || slices.ContainsFunc(folders, func(name string) bool {
		return exists(files, path.Join(name, "Chart.yaml")) && !InstallsCharts(files, name)
	})
}

// relative returns a path below the root of a repository, which it never leaves.
func relative(name string) string { return cmp.Or(strings.TrimPrefix(path.Clean("/"+name), "/"), ".") }

func (a application) release(source fields, field string, from Source) Release {
	helm := source.sub("helm")
	return Release{
		Key: object.ReleaseKey{
			Name:      applicationset.Example(cmp.Or(helm.text("releaseName"), a.name)),
			Namespace: applicationset.Example(cmp.Or(helm.text("namespace"), a.spec.sub("destination").text("namespace"), "default")),
		},
		Chart:       from,
		AsItIs:      helm == nil && from.Files != nil && len(from.subcharts()) > 0,
		Applier:     chartcheck.ArgoCD,
		KeepsLast:   true,
		SkipsSchema: helm.is("skipSchemaValidation"),
		KubeVersion: helm.text("kubeVersion"),
		APIVersions: helm.texts("apiVersions"),
		Fields:      chartcheck.Fields{Spec: field, Chart: field + "." + chartField(source)},
		ValuesField: field + ".helm.valuesObject",
		layers: func(c *chart.Chart) layers {
			return argoValues{application: a, source: source, helm: helm, field: field + ".helm", chart: c, from: from}.layers()
		},
	}
}

// chartField is where a source names its chart.
func chartField(source fields) string {
	if source.text("chart") != "" {
		return "chart"
	}
	return "path"
}

// files returns the files that a source brings, and the folder that its paths start from. Those of a chart of a chart repository are
// its own.
func (v argoValues) files() (files, string) {
	if v.from.Files != nil {
		return folderFiles{v.from.Files}, v.from.Path
	}
	if v.chart != nil {
		return chartFiles(v.chart.Files()), "."
	}
	return nil, ""
}
