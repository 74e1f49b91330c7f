package build

import (
	"cmp"
	"encoding/json"
	"strings"

	"sigs.k8s.io/kustomize/api/types"
)

// folderBuild is the outcome of one Kustomize build. Several clusters and passes share it.
type folderBuild struct {
	// root is the folder that the build starts from, as it was prepared for Kustomize.
	root *folder
	// resources are the objects that Kustomize returned.
	resources []built
	// folders are the root and then all of its bases and components, as they were built.
	folders []*folder
	// inputs are the files that the build read.
	inputs []string
	// err is set if the build failed.
	err error
}

// buildOverlay builds a folder for which no Flux Kustomization or Application is known yet, and adds its resources
// to a cluster. If the folder holds the Flux Kustomization that applies it, that Kustomization is built instead.
func (r *run) buildOverlay(cluster, dir string) {
	overlay := r.prepareFluxFolder(location{dir: dir})
	if overlay.isComponent() {
		return
	}
	if moved := r.buildMovedRoot(cluster, dir); moved {
		return
	}

	build := r.buildFolder(dir, func() *folder { return overlay })
	if kustomization := r.findSelfApplying(cluster, dir, build); kustomization != nil {
		r.buildFlux(cluster, kustomization)
		return
	}
	if !r.firstVisit(cluster + " " + dir) {
		return
	}

	owner := r.impliedRoot(cluster, dir, build)
	r.building = Gap{Cluster: cluster, Owner: owner}
	provenance := Resource{BuiltBy: dir, Cluster: cluster, AppliedBy: owner, Substituted: owner != nil, dir: dir}
	if owner == nil { // An implied owner is a Flux Kustomization, and Flux does not render helmCharts.
		r.recordChartUses(build, provenance)
	}

	failurePosition := func() Position { return Position{File: cmp.Or(overlay.file, dir), Line: 1} }
	r.addOverlay(build, provenance, failurePosition)
}

// addOverlay adds the resources of a build that no Flux Kustomization of this repository applies, or reports
// its failure. Each resource starts as a copy of provenance, which holds the cluster and the owner.
func (r *run) addOverlay(build folderBuild, provenance Resource, failurePosition func() Position) {
	if build.err != nil {
		r.reportFailedBuild(build, provenance, failurePosition())
		return
	}
	r.recordBuild(build)

	clusterVariables := variables{known: r.objects.declared[provenance.Cluster], open: true}
	isOwnerUnknown := provenance.AppliedBy == nil || provenance.AppliedBy.Implied

	for _, output := range build.resources {
		resource := provenance
		resource.Object = r.withoutSOPSMetadata(output.shared).object
		resource.Inputs = build.inputs
		resource.origins = output.origins

		if isOwnerUnknown && hasEncryptedKind(output.object) {
			r.reportSkipped(skippedEncryptedFile(resource.positionAt().File))
			continue
		}

		// A Flux Kustomization of another repository may build the folder and set its variables.
		if isOwnerUnknown && len(clusterVariables.known) > 0 {
			resource.Object = clusterVariables.replace(resource.Object).object
		}

		resource.ValuesPatch = r.findEncryptedValuesPatch(build, resource)
		r.addResource(resource)
	}
}

// addResource adds a resource to the result. If the resource applies others, it queues their build.
func (r *run) addResource(resource Resource) {
	r.result.Resources = append(r.result.Resources, resource)
	r.objects.add(resource.Cluster, resource.Object)

	if resource.AppliesOthers() {
		r.enqueue(func() { r.follow(&resource) })
	}
}

// buildFolder runs Kustomize on the folder that prepare returns. Later calls with the same key reuse the outcome.
func (r *run) buildFolder(key string, prepare func() *folder) folderBuild {
	if build, ok := r.builds[key]; ok {
		return build
	}

	build := folderBuild{root: prepare()}
	build.resources, build.folders, build.err = r.kustomize(build.root)
	for _, f := range build.folders {
		build.inputs = append(build.inputs, f.reads...)
	}

	r.builds[key] = build
	return build
}

// buildKey identifies the build of a folder with some settings. If all settings are empty, such as ["",null,[]],
// the key is the folder alone, so that the build is shared with the plain overlay.
func buildKey(dir string, settings ...any) string {
	encoded, _ := json.Marshal(settings) // The settings were read from JSON, so this cannot fail.

	withoutNulls := strings.ReplaceAll(string(encoded), "null", "")
	if strings.Trim(withoutNulls, `[],"`) == "" {
		return dir
	}
	return dir + " " + string(encoded)
}

// isComponent reports whether the folder is a Kustomize component, which only works as part of an overlay.
func (f *folder) isComponent() bool {
	return f.kustomization.Kind == types.ComponentKind
}
