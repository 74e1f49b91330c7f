package gitops

import (
	"cmp"
	"path"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/kustomize/api/types"

	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/kube/objectcheck"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/internal/repo/build"
	"github.com/portcullis-operator/portcullis/internal/repo/remote"
)

const (
	groupKustomize    = "kustomize.config.k8s.io"
	kindKustomization = types.KustomizationKind
	kindComponent     = "Component"
)

// kustomizedChart is an entry of helmCharts in a kustomization file, or a HelmChartInflationGenerator.
type kustomizedChart struct {
	entry fields
	field string
	// folder is that of the kustomization file, from which all paths start.
	folder string
	// tree is its repository, empty where that is not known.
	tree remote.Tree
	// fromGit says that a controller builds the folder from a commit, which has no file that Git ignores.
	fromGit bool
	// around is nil if the build is not known.
	around *build.Inflation
}

// kustomizationReleases returns a release for each chart of a kustomization file.
func kustomizationReleases(u *unstructured.Unstructured, facts Facts) []Release {
	file := fields(u.Object)
	tree, _ := facts.Repository(file.sub("repository").text("url"), file.sub("repository").text("ref")) // The build has opened it.
	var around *build.Inflation
	if built, ok := facts.(interface{ Inflation() *build.Inflation }); ok {
		around = built.Inflation()
	}
	applier, known := facts.(interface{ AppliedFromGit() bool })
	fromGit := known && applier.AppliedFromGit()
	out := make([]Release, 0, len(file.maps("helmCharts")))
	for i, entry := range file.maps("helmCharts") {
		k := kustomizedChart{entry: entry, field: item("helmCharts", i), folder: u.GetName(), tree: tree, around: around, fromGit: fromGit}
		out = append(out, k.release(u, file.text("namespace"), file.sub("helmGlobals").text("chartHome")))
	}
	for i, entry := range file.maps("generators") {
		k := kustomizedChart{entry: entry, field: item("generators", i), folder: u.GetName(), tree: tree, around: around, fromGit: fromGit}
		out = append(out, k.release(u, "", entry.text("chartHome")))
	}

	if built, ok := facts.(interface{ BuildTarget() objectcheck.Target }); ok {
		for i := range out {
			out[i].BuildTarget = new(built.BuildTarget())
		}
	}
	return out
}

func (k kustomizedChart) release(u *unstructured.Unstructured, namespace, home string) Release {
	entry := k.entry
	var inflated *Inflated
	if k.around != nil {
		flags := render.PrintFlags{IncludeCRDs: entry.is("includeCRDs"), NoHooks: entry.is("skipHooks"), SkipTests: entry.is("skipTests")}
		inflated = &Inflated{Inflation: k.around, Field: k.field, Flags: flags}
		if k.around.Kustomize57 {
			namespace = ""
		}
	}
	return Release{
		Key: object.ReleaseKey{
			Name:      cmp.Or(entry.text("releaseName"), "release-name"), // as helm template calls one without a name
			Namespace: cmp.Or(entry.text("namespace"), namespace, "default"),
		},
		Chart:       k.source(home),
		KubeVersion: entry.text("kubeVersion"),
		APIVersions: entry.texts("apiVersions"),
		Fields:      chartcheck.Fields{Spec: k.field, Chart: k.field + ".name"},
		ValuesField: k.field + ".valuesInline",
		Applier:     chartcheck.Kustomize,
		Resource:    u,
		layers:      k.layers,
		PostRender:  PostRender{Inflated: inflated},
	}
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
	if k.tree.Files != nil && (exists(k.tree.Files, folder) || url == "") {
		return gitChart(k.tree, nil, folder)
	}
	if url == "" {
		return Source{Name: name, Path: folder, Unresolved: "folder " + folder + " not found, and repo is not set"}
	}
	if version == "" && k.entry.is("devel") {
		version = ">0.0.0-0"
	}
	return Source{Repository: url, Name: name, Version: version}
}
