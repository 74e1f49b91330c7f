package build

import (
	"errors"
	"path"

	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/repo/argosource"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// buildApplication builds the Kustomize and directory sources of an Argo CD Application.
// The release checker handles the other sources, such as charts, and reports sources that are not available.
func (r *run) buildApplication(application *Resource) {
	r.applications = append(r.applications, application)
	cluster := r.destinationCluster(application)
	r.building = Gap{Cluster: cluster, Owner: application}

	for i, source := range argosource.Of(application.Object, r.options.Repositories.Open) {
		r.buildSource(cluster, application, i, source)
	}

	// The charts of an Application can render further Applications.
	if len(r.rendered) > 0 && r.firstVisitOfOwner(application) {
		for _, rendered := range r.rendered[digestOfOwner(application.Object)] {
			r.followRendered(rendered, application)
		}
	}
}

// buildSource adds the resources of one source of an Application to a cluster.
func (r *run) buildSource(cluster string, application *Resource, sourceIndex int, source argosource.Source) {
	// Plugins are never run. Most of them call Kustomize, so a plain build is the best approximation.
	isPlugin := source.Tool == argosource.Plugin && source.Has(".") && application.APIServer() == ""
	if !isBuildable(source) && !isPlugin {
		return
	}

	mountPoint := r.repository.files.mount(source.Tree, values.StringAt(source.Spec, "repoURL"), source.Ref())
	dir := path.Join(mountPoint, source.Dir)

	// A root Application is often written twice: once to install it, and once in the folder that it applies.
	name := application.Unstructured().GetName()
	namespace := argocd.DestinationOf(application.Unstructured()).Namespace
	key := buildKey(dir, cluster, application.APIServer(), namespace, name, sourceIndex, source.Options())
	if !r.firstVisit(key) {
		return
	}

	provenance := Resource{
		BuiltBy:   application.name(),
		Cluster:   cluster,
		AppliedBy: application,
		Source:    sourceIndex,
		dir:       dir,
	}
	isGuess := application.inferred || isPlugin

	switch {
	case isGuess && r.options.Exclude(dir):
		// The user's exclusion outweighs a guess that the cluster gets this build.
		r.recordGap(dir)
	case source.Tool == argosource.Directory:
		application.readsDirectory = true
		r.addDirectorySource(dir, source.Options(), provenance)
	case r.repository.kustomizationFile(dir) == "":
		// There is nothing for Kustomize to build.
	case isPlugin:
		r.addPluginSource(dir, provenance)
	default:
		r.addKustomizeSource(dir, source, provenance)
	}
}

// isBuildable reports whether a source is a Kustomize or directory source whose folder is available.
func isBuildable(source argosource.Source) bool {
	isSupported := source.Tool == argosource.Kustomize || source.Tool == argosource.Directory
	return isSupported && source.Conflict == "" && source.Has(".")
}

// destinationCluster returns the cluster that gets the objects of an Application. That is the Application's
// own cluster, unless spec.destination names a cluster that the user has declared.
func (r *run) destinationCluster(application *Resource) string {
	destination := argocd.DestinationOf(application.Unstructured())
	name := destination.Name
	server := destination.APIServer()

	canResolveServer := len(r.options.Clusters) > 0 && r.options.ArgoCD != nil
	if name == "" && server != "" && canResolveServer {
		name = r.options.ArgoCD(application.Cluster, "").APIServer(server)
	}

	if r.isDeclared(name) {
		return name
	}
	return application.Cluster
}

// addKustomizeSource builds an overlay with the "kustomize" options of its source, and adds the resources.
// Each resource starts as a copy of provenance, which holds the cluster and the Application.
func (r *run) addKustomizeSource(dir string, source argosource.Source, provenance Resource) {
	application := provenance.AppliedBy
	sourceField := append(values.Path{"spec"}, source.Field...)
	optionsField := childPath(sourceField, "kustomize")
	pathPosition := func() Position { return application.positionAt(childPath(sourceField, "path")...) }

	var options kustomizeOptions
	if err := convert(source.Options(), &options); err != nil {
		r.reportObstacle(pathPosition(), provenance.BuiltBy, buildFailure(err))
		return
	}
	options.expandVariables(func(text string) string { return source.Expand(application.Object, text) })
	r.checkKustomizeOptions(dir, options, application, optionsField)

	build := r.buildWithOptions(dir, source, options, application.origins.below(optionsField...))
	file := r.repository.kustomizationFile(dir)
	hasOptions := source.Options() != nil

	// Argo CD writes the options into the kustomization file, so an empty file may work if there are options.
	if build.err != nil && !hasOptions && !application.Assumed && r.isEmptyFile(file) {
		r.recordBuild(build)
		r.reportProblem(Problem{
			File:    r.repository.files.label(file),
			Line:    1,
			Name:    provenance.BuiltBy,
			Message: "the kustomization file is empty, which Kustomize refuses",
		})
		return
	}
	if build.err == nil && !application.Assumed && !r.pluginMayDecrypt(build) {
		build = r.checkWithoutDecryption(build, provenance.BuiltBy, "Argo CD needs a plugin for that")
	}

	provenance.failsByItself = application.inferred && !hasOptions
	r.recordChartUses(build, provenance)
	r.addOverlay(build, provenance, pathPosition)
}

// buildWithOptions runs Kustomize on a folder after adding the options of a source to its kustomization file.
func (r *run) buildWithOptions(
	dir string,
	source argosource.Source,
	options kustomizeOptions,
	optionOrigins *resourceOrigins,
) folderBuild {
	key := dir
	if source.Options() != nil {
		key = buildKey(dir, options)
	}

	return r.buildFolder(key, func() *folder {
		overlay := r.edited(r.folder(dir), options.edits, options.Namespace, options.parseImages(), optionOrigins)
		options.addTo(&overlay.kustomization)

		// Files such as .argocd-source.yaml override the options, which makes them inputs of the build.
		for _, override := range source.Overrides {
			overlay.reads = append(overlay.reads, path.Join(mountOf(dir), override.File))
		}
		return overlay
	})
}

// addPluginSource builds the overlay of a plugin source with plain Kustomize, and adds the resources.
// They get no owner, because the plugin may make the Application apply something else.
func (r *run) addPluginSource(dir string, provenance Resource) {
	build := r.buildFolder(dir, func() *folder { return r.folder(dir) })

	// The plugin may complete an overlay that fails here, and the Application is already reported as not checked.
	// A build with charts goes on, because the check of the charts reports the failure.
	if errors.Is(build.err, errBuild) && !hasCharts(build.folders) {
		r.recordBuild(build)
		r.recordGap(provenance.BuiltBy)
		return
	}
	if provenance.Cluster == "" || !r.firstVisit(provenance.Cluster+" "+dir) {
		return
	}

	provenance.AppliedBy = nil
	failurePosition := func() Position { return Position{File: r.repository.kustomizationFile(dir), Line: 1} }
	r.recordChartUses(build, provenance)
	r.addOverlay(build, provenance, failurePosition)
}
