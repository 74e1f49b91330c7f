package gitops

import (
	"cmp"
	"io/fs"
	"path"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/kube/object"
)

const (
	groupKustomize    = "kustomize.config.k8s.io"
	kindKustomization = "Kustomization"
	kindComponent     = "Component"
)

// kustomizedChart is an entry of helmCharts in a kustomization file.
type kustomizedChart struct {
	entry fields
	field string
	// folder is that of the kustomization file, from which all paths start.
	folder string
	// files are those of its repository, nil where they are not known.
	files fs.FS
}

// kustomizationReleases returns a release for each chart of a kustomization file.
func kustomizationReleases(u *unstructured.Unstructured, facts Facts) []Release {
	file := fields(u.Object)
	entries := file.maps("helmCharts")
	out := make([]Release, len(entries))
	for i, entry := range entries {
		k := kustomizedChart{entry: entry, field: item("helmCharts", i), folder: u.GetName(), files: facts.Repository("")}
		out[i] = Release{
			Key: object.ReleaseKey{
				Name:      cmp.Or(entry.text("releaseName"), "release-name"), // as helm template calls one without a name
				Namespace: cmp.Or(entry.text("namespace"), file.text("namespace"), "default"),
			},
			Chart:       k.source(file.sub("helmGlobals").text("chartHome")),
			KubeVersion: entry.text("kubeVersion"),
			APIVersions: entry.texts("apiVersions"),
			Fields:      chartcheck.Fields{Spec: k.field, Chart: k.field + ".name"},
			ValuesField: k.field + ".valuesInline",
			Applier:     chartcheck.Kustomize,
			layers:      k.layers,
		}
	}
	return out
}

// source is the chart that lies in the folder of charts, whatever its version is, or else that of the chart repository.
func (k kustomizedChart) source(home string) Source {
	name, version, url := k.entry.text("name"), k.entry.text("version"), strings.TrimSuffix(k.entry.text("repo"), "/")
	if name == "" {
		return Source{Unresolved: "it has no name"}
	}
	folder := path.Join(k.folder, cmp.Or(home, "charts"))
	if version != "" && url != "" {
		folder = path.Join(folder, name+"-"+version)
	}
	folder = path.Join(folder, name)
	if k.files != nil && exists(k.files, folder) {
		return Source{Name: name, Path: folder, Files: k.files}
	}
	if url == "" {
		return Source{Name: name, Path: folder, Unresolved: "folder " + folder + " not found, and repo is not set"}
	}
	if version == "" && k.entry.is("devel") {
		version = ">0.0.0-0"
	}
	return Source{Repository: url, Name: name, Version: version}
}
