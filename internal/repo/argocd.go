package repo

import (
	"bytes"
	"context"
	"path"
	"reflect"
	"slices"
	"strings"
	"sync"

	"sigs.k8s.io/kustomize/api/konfig"

	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/repo/applicationset"
	"github.com/portcullis-operator/portcullis/internal/repo/argoinstall"
	"github.com/portcullis-operator/portcullis/internal/repo/build"
	"github.com/portcullis-operator/portcullis/internal/repo/convention"
)

// argoFile is a file that says something about the installation of Argo CD.
type argoFile struct {
	name    string
	objects []map[string]any
	// unreadable is the text of a template, or of a file that cannot be parsed.
	unreadable []byte
}

// argoFiles searches the whole repository, so that a run on one folder sees the same Argo CD as a run on all.
func (r *Snapshot) argoFiles() []argoFile {
	keywords := argoinstall.Keywords()
	wanted := func(text []byte) bool {
		return !bytes.Contains(text, []byte("\nkind: CustomResourceDefinition\n")) &&
			slices.ContainsFunc(keywords, func(word string) bool { return bytes.Contains(text, []byte(word)) })
	}
	var out []argoFile
	r.eachYAML(func(name string, text []byte) {
		folders := strings.Split(path.Dir(name), "/")
		if convention.Samples.In(path.Dir(name)) || r.excludes(name) {
			return
		}
		if i := slices.Index(folders, "templates"); i >= 0 && build.IsChart(r.Files, path.Join(folders[:i]...)) {
			if bytes.Contains(text, []byte(argocd.LabelSecretType)) {
				out = append(out, argoFile{name: name, unreadable: text})
			}
			return
		}
		if !slices.ContainsFunc(keywords, func(word string) bool { return bytes.Contains(text, []byte(word)) }) {
			return
		}

		file := argoFile{name: name}
		for _, d := range documents(source{name: name, text: text, wanted: wanted, cache: r.Memo()}) {
			file.objects = append(file.objects, d.Object)
			if d.Problem != nil {
				file.unreadable = text
			}
		}

		out = append(out, file)
	})
	return out
}

// installation returns Argo CD as the files show it. Of the cluster Secrets that a build reads or
// leaves out, its result counts.
func (r *Snapshot) installation(files []argoFile, built *build.Result) *argoinstall.Installation {
	out := &argoinstall.Installation{Settings: r.options.ArgoCD}
	for _, file := range files {
		out.AddUnreadable(file.unreadable)
		replaced := built.Consumed[file.name] || isLeftOutOfOverlay(built, file.name)
		for _, object := range file.objects {
			if !replaced || !argoinstall.IsClusterSecret(object) {
				out.Add("", object)
			}
		}
	}

	for _, resource := range built.Resources {
		name := resource.Object["metadata"]
		metadata, _ := name.(map[string]any)
		if metadata["name"] == "argocd-cmd-params-cm" || argoinstall.IsClusterSecret(resource.Object) {
			if !convention.Samples.In(resource.Cluster) {
				out.Add(resource.Cluster, resource.Object)
			}
		}
	}

	return out
}

// isLeftOutOfOverlay reports whether nothing applies a file, although its folder is built with Kustomize.
func isLeftOutOfOverlay(built *build.Result, file string) bool {
	if built.Files[file].AppliedBy != nil {
		return false
	}
	return slices.ContainsFunc(konfig.RecognizedKustomizationFileNames(), func(name string) bool {
		return built.Consumed[path.Join(path.Dir(file), name)]
	})
}

// buildWithArgoCD builds the paths, and does so again if the builds change the clusters or settings
// that an ApplicationSet has used. Only a repository with an ApplicationSet, or with a chart that
// Argo CD renders, is searched for those.
func (r *Snapshot) buildWithArgoCD(ctx context.Context, paths []string) (*build.Result, error) {
	files := sync.OnceValue(r.argoFiles)
	written := sync.OnceValue(func() *argoinstall.Installation { return r.installation(files(), &build.Result{}) })
	used := map[[2]string]applicationset.Controller{}
	r.controller = func(scope, namespace string) applicationset.Controller {
		used[[2]string{scope, namespace}] = written().Controller(scope, namespace)
		return used[[2]string{scope, namespace}]
	}
	built, err := r.buildOverlays(ctx, paths, files)
	if err != nil {
		return nil, err
	}

	r.helms = sync.OnceValue(func() argoHelms { return r.argoHelms(files()) })
	installed := sync.OnceValue(func() *argoinstall.Installation { return r.installation(files(), built) })
	r.controller = func(scope, namespace string) applicationset.Controller {
		return installed().Controller(scope, namespace)
	}
	for key, controller := range used {
		if !reflect.DeepEqual(controller, r.controller(key[0], key[1])) {
			return r.buildOverlays(ctx, paths, files)
		}
	}

	return built, nil
}

// ArgoCDController returns what the ApplicationSets of a namespace are expanded with.
func (c *Cluster) ArgoCDController(namespace string) applicationset.Controller {
	return c.snapshot.controller(c.name, namespace)
}

// Expansions returns the cache of ApplicationSets that the builds have filled. It may be nil.
func (c *Cluster) Expansions() *applicationset.Cache {
	if cache := c.snapshot.options.Cache; cache != nil {
		return &cache.Expansions
	}
	return nil
}

// DeclaredClusters returns all clusters of Argo CD if the user has listed them, and nil otherwise.
func (c *Cluster) DeclaredClusters() []applicationset.Cluster {
	return c.snapshot.options.ArgoCD.Clusters
}

// APIServer returns the same name for a destination of Argo CD, whether it is written by its name or by its server.
func (c *Cluster) APIServer(written string) string {
	if written == "" {
		return ""
	}
	return c.apiServers.Get(written, func() string { return c.ArgoCDController("").APIServer(written) })
}
