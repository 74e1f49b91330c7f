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
	"github.com/portcullis-operator/portcullis/internal/values"
)

// argoParamsConfigMap is the name of the ConfigMap with the settings of Argo CD's controllers.
const argoParamsConfigMap = "argocd-cmd-params-cm"

// argoFile is a file that may describe the installation of Argo CD: its version, its settings or its clusters.
type argoFile struct {
	name string
	// objects are the documents of the file that mention the installation.
	objects []map[string]any
	// unparsedText is the content of a chart template or an invalid file, and nil for any other file.
	unparsedText []byte
}

// controllerKey selects the ApplicationSet controller that is responsible for a namespace of a cluster.
type controllerKey struct {
	cluster   string
	namespace string
}

// buildWithArgoCD builds the paths, and resolves a circular dependency: ApplicationSets are expanded with the cluster
// Secrets and settings of Argo CD, but those may come out of a build themselves.
//
// The first build uses them as they are written in the files. If its result changes anything that an
// ApplicationSet has used, the paths are built a second time.
func (r *Snapshot) buildWithArgoCD(ctx context.Context, paths []string) (*build.Result, error) {
	// The search is lazy, because only ApplicationSets and the tools that Argo CD bundles depend on it.
	argoFiles := sync.OnceValue(r.findArgoFiles)
	r.helmVersions = sync.OnceValue(func() helmVersions { return r.detectHelmVersions(argoFiles()) })

	asWritten := r.newControllerLookup(argoFiles, &build.Result{})
	usedControllers := map[controllerKey]applicationset.Controller{}
	r.argoController = func(cluster, namespace string) applicationset.Controller {
		controller := asWritten(cluster, namespace)
		usedControllers[controllerKey{cluster: cluster, namespace: namespace}] = controller

		return controller
	}

	built, err := r.buildOverlays(ctx, paths, argoFiles)
	if err != nil {
		return nil, err
	}

	r.argoController = r.newControllerLookup(argoFiles, built)
	for key, used := range usedControllers {
		if !reflect.DeepEqual(used, r.argoController(key.cluster, key.namespace)) {
			return r.buildOverlays(ctx, paths, argoFiles)
		}
	}

	return built, nil
}

// ArgoCDController returns the clusters and settings with which Argo CD expands the ApplicationSets of a namespace.
func (c *Cluster) ArgoCDController(namespace string) applicationset.Controller {
	return c.snapshot.argoController(c.name, namespace)
}

// Expansions returns the cache of the ApplicationSets that the builds have expanded, or nil if there is no cache.
func (c *Cluster) Expansions() *applicationset.Cache {
	cache := c.snapshot.options.Cache
	if cache == nil {
		return nil
	}

	return &cache.Expansions
}

// DeclaredClusters returns all clusters of Argo CD if the user has listed them, and nil otherwise.
func (c *Cluster) DeclaredClusters() []applicationset.Cluster {
	return c.snapshot.options.ArgoCD.Clusters
}

// APIServer normalizes the destination of an Application, so that a cluster's name and its server URL compare equal.
func (c *Cluster) APIServer(destination string) string {
	if destination == "" {
		return ""
	}

	return c.apiServers.Get(destination, func() string {
		return c.ArgoCDController("").APIServer(destination)
	})
}

// newControllerLookup returns a function that finds an ApplicationSet controller.
// The installation is read on the first call.
func (r *Snapshot) newControllerLookup(
	argoFiles func() []argoFile,
	built *build.Result,
) func(cluster, namespace string) applicationset.Controller {
	installation := sync.OnceValue(func() *argoinstall.Installation { return r.readInstallation(argoFiles(), built) })

	return func(cluster, namespace string) applicationset.Controller {
		return installation().Controller(cluster, namespace)
	}
}

// readInstallation combines the files and the built resources that describe the installation of Argo CD.
func (r *Snapshot) readInstallation(files []argoFile, built *build.Result) *argoinstall.Installation {
	installation := &argoinstall.Installation{Settings: r.options.ArgoCD}

	for _, file := range files {
		installation.AddUnreadable(file.unparsedText)

		// An overlay may patch a cluster Secret or leave it out, so only the overlay's result counts.
		isSuperseded := built.Consumed[file.name] || isLeftOutOfOverlay(built, file.name)
		for _, object := range file.objects {
			if isSuperseded && argoinstall.IsClusterSecret(object) {
				continue
			}
			installation.Add("", object)
		}
	}

	for _, resource := range built.Resources {
		name := values.StringAt(resource.Object, "metadata", "name")
		configuresArgoCD := name == argoParamsConfigMap || argoinstall.IsClusterSecret(resource.Object)
		if configuresArgoCD && !convention.Samples.In(resource.Cluster) {
			installation.Add(resource.Cluster, resource.Object)
		}
	}

	return installation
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

// findArgoFiles returns the files that mention the installation of Argo CD.
// It searches the whole repository, so that the result does not depend on which folder is checked.
func (r *Snapshot) findArgoFiles() []argoFile {
	keywords := argoinstall.Keywords()

	var files []argoFile
	r.forEachFile(isYAMLOrKustomization, func(name string, text []byte) {
		if r.isSampleOrExcluded(name) {
			return
		}

		// A template cannot be parsed, but its text shows whether it may create a Secret for Argo CD.
		if r.isChartTemplate(name) {
			if bytes.Contains(text, []byte(argocd.LabelSecretType)) {
				files = append(files, argoFile{name: name, unparsedText: text})
			}

			return
		}

		if containsKeyword(text, keywords) {
			files = append(files, r.parseArgoFile(name, text, keywords))
		}
	})

	return files
}

// isYAMLOrKustomization accepts YAML files, and the kustomization file "Kustomization", which has no extension.
func isYAMLOrKustomization(name string) bool {
	return isYAMLFile(name) || slices.Contains(konfig.RecognizedKustomizationFileNames(), path.Base(name))
}

// parseArgoFile parses the documents of a file that contain a keyword. It skips CRDs.
func (r *Snapshot) parseArgoFile(name string, text []byte, keywords []string) argoFile {
	isWorthParsing := func(docText []byte) bool { return !isCRDText(docText) && containsKeyword(docText, keywords) }

	file := argoFile{name: name}
	for _, doc := range documents(source{name: name, text: text, wanted: isWorthParsing, cache: r.Memo()}) {
		file.objects = append(file.objects, doc.Object)
		if doc.Problem != nil {
			file.unparsedText = text
		}
	}

	return file
}

// isChartTemplate reports whether a file is below the templates folder of a Helm chart.
func (r *Snapshot) isChartTemplate(name string) bool {
	folders := strings.Split(path.Dir(name), "/")
	i := slices.Index(folders, "templates")

	return i >= 0 && build.IsChart(r.Files, path.Join(folders[:i]...))
}

func containsKeyword(text []byte, keywords []string) bool {
	return slices.ContainsFunc(keywords, func(keyword string) bool { return bytes.Contains(text, []byte(keyword)) })
}
