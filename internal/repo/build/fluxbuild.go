package build

import (
	"cmp"
	"path"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/memo"
	"github.com/portcullis-operator/portcullis/internal/repo/convention"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// buildFlux adds the resources of a Flux Kustomization to a cluster. Like kustomize-controller, it builds
// spec.path, substitutes the postBuild variables, and adds commonMetadata.
func (r *run) buildFlux(cluster string, kustomization *fluxKustomization) {
	if !r.firstVisit(cluster + " " + kustomization.name()) {
		return
	}
	r.building = Gap{Cluster: cluster, Owner: kustomization.resource}

	source, failure := r.resolveSource(cluster, kustomization)
	if failure != nil {
		// A patch of the parent may correct the path, and no cluster applies a sample.
		isSample := kustomization.resource.AppliedBy == nil && convention.Samples.In(cluster)
		if kustomization.unpatched || isSample {
			failure.certain = false
		}
		r.reportObstacle(kustomization.position("spec", "path"), kustomization.name(), *failure)
		return
	}

	build := r.buildFluxFolder(source, kustomization)
	vars := r.objects.variables(cluster, kustomization)
	r.building.Inputs = memo.Sum(vars.known, vars.unknown)

	provenance := Resource{BuiltBy: kustomization.name(), Cluster: cluster, Inputs: build.inputs, dir: source.dir}
	if kustomization.unpatched {
		vars.open = true // The parent failed to build, and its patches may add variables.
	} else {
		provenance.AppliedBy = kustomization.resource
	}
	provenance.Substituted = vars.apply()

	// Missing decryption is only an error if no unknown parent can patch the Kustomization.
	isSettled := build.err == nil && r.isSettled(cluster, kustomization, build)
	if isSettled {
		build = r.checkFluxDecryption(build, kustomization)
	}
	if build.err != nil {
		r.reportFailedBuild(build, provenance, kustomization.position("spec", "path"))
		return
	}

	provenance.Settled = isSettled
	r.checkFluxRestrictions(build, source, kustomization)
	r.recordBuild(build)
	r.addFluxResources(build, kustomization, vars, provenance)
}

// buildFluxFolder runs Kustomize on a folder with the patches and other settings of a Flux Kustomization.
func (r *run) buildFluxFolder(source location, kustomization *fluxKustomization) folderBuild {
	spec := kustomization.Spec
	key := buildKey(
		source.dir, source.ignore.Patterns, source.ignore.Sparse,
		spec.TargetNamespace, spec.NamePrefix, spec.NameSuffix, spec.Patches, spec.Images, spec.Components,
	)
	if spec.IgnoreMissingComponents {
		key += " optional"
	}

	return r.buildFolder(key, func() *folder {
		specOrigins := kustomization.resource.origins.below("spec")
		return r.edited(r.prepareFluxFolder(source), spec.edits, spec.TargetNamespace, spec.Images, specOrigins)
	})
}

// addFluxResources takes the steps that follow Kustomize in Flux, and adds the resources to the result.
// Each resource starts as a copy of provenance, which holds the cluster and the owner.
func (r *run) addFluxResources(
	build folderBuild,
	kustomization *fluxKustomization,
	vars variables,
	provenance Resource,
) {
	r.result.substitutions = append(r.result.substitutions, substitution{
		variables: vars,
		inputs:    build.inputs,
		owner:     kustomization.resource,
		disputed:  r.objects.disputedSources(provenance.Cluster, kustomization),
	})

	decrypted := make([]shared, len(build.resources))
	for i, output := range build.resources {
		decrypted[i] = r.withoutSOPSMetadata(output.shared)
	}

	for i, replaced := range r.repository.cache.substitute(vars, decrypted) {
		output := build.resources[i]
		resource := provenance
		resource.Object = replaced.object
		resource.origins = output.origins

		_, resource.Encrypted = output.object["sops"]
		if resource.Encrypted {
			resource.Undecryptable = flux.FirstUndecryptablePath(output.object)
		}
		if hasEncryptedKind(output.object) {
			r.reportEncryptedKind(resource, kustomization)
			continue
		}
		resource.ValuesPatch = r.findEncryptedValuesPatch(build, resource)

		resource.Undefined = findVariableUses(decrypted[i].object, replaced.undefined)
		if replaced.err != nil {
			position := resource.positionAt()
			r.reportProblem(Problem{
				File:    position.File,
				Line:    position.Line,
				Name:    resource.BuiltBy,
				Message: replaced.err.Error(),
			})
		}

		resource.MistypedLabel = findMistypedLabel(resource.Object)
		dropLabels := resource.MistypedLabel != ""
		if object, changed := kustomization.withMetadata(resource.Object, dropLabels); changed {
			resource.Object = r.repository.cache.share(object).object
		}

		r.addResource(resource)
	}
}

// findSelfApplying returns the Flux Kustomization in the build of dir that applies dir itself, or nil.
// "flux bootstrap" writes such a Kustomization into the folder of each cluster.
func (r *run) findSelfApplying(cluster, dir string, build folderBuild) *fluxKustomization {
	for _, output := range build.resources {
		if !isFluxKustomization(output.object) {
			continue
		}

		specPath := values.StringAt(output.object, "spec", "path")
		mayMatch := strings.Contains(specPath, "${") || strings.HasSuffix(dir, path.Join(".", specPath))
		if !mayMatch {
			continue
		}

		kustomization, err := build.readKustomization(cluster, output)
		if err != nil {
			continue
		}

		// A Kustomization that applies itself also substitutes the variables in its own path.
		replaced := r.objects.variables(cluster, kustomization).replace(map[string]any{"path": specPath})
		kustomization.Spec.Path = values.StringAt(replaced.object, "path")

		source, failure := r.resolveSource(cluster, kustomization)
		if failure == nil && source.dir == dir {
			return kustomization
		}
	}

	return nil
}

// withOwnPatches returns a root Flux Kustomization as it is after it has applied itself, since its folder
// often has patches for it. A Kustomization that does not apply itself is returned as written.
func (r *run) withOwnPatches(start *startPoint) *fluxKustomization {
	written := start.flux
	source, failure := r.resolveSource(start.cluster, written)
	if failure != nil {
		return written
	}

	build := r.buildFluxFolder(source, written)
	patched := r.findSelfApplying(start.cluster, source.dir, build)
	if patched != nil && patched.key() == written.key() {
		return patched
	}

	if !start.isInOwnPath() {
		return written
	}
	if redirected := r.findRedirect(start.cluster, written, source, build); redirected != nil {
		return redirected
	}
	return written
}

// findRedirect returns the version of a Flux Kustomization that its own build produces, if that version points
// to another folder. It returns nil otherwise.
func (r *run) findRedirect(
	cluster string,
	current *fluxKustomization,
	source location,
	build folderBuild,
) *fluxKustomization {
	for _, output := range build.resources {
		if !isFluxKustomization(output.object) {
			continue
		}

		next, err := build.readKustomization(cluster, output)
		if err != nil || next.key() != current.key() {
			continue
		}

		nextSource, failure := r.resolveSource(cluster, next)
		pointsElsewhere := failure == nil && nextSource.dir != source.dir
		keepsSourceRef := next.Spec.SourceRef == current.Spec.SourceRef
		pointsToMissingFolder := failure != nil && failure.cause != causeVariable && keepsSourceRef
		if pointsElsewhere || pointsToMissingFolder {
			return next
		}
	}

	return nil
}

// readKustomization decodes a Flux Kustomization among the resources of the build.
func (b folderBuild) readKustomization(cluster string, output built) (*fluxKustomization, error) {
	return readFlux(&Resource{Object: output.object, Cluster: cluster, Inputs: b.inputs, origins: output.origins})
}

// isSettled reports whether a cluster starts from the Kustomization or from one of its ancestors.
// Any other Kustomization may be a leftover, or may be patched by a parent that is not known.
func (r *run) isSettled(cluster string, kustomization *fluxKustomization, build folderBuild) bool {
	if kustomization.unpatched {
		return false
	}

	ancestor := kustomization.resource
	for ancestor.AppliedBy != nil && !ancestor.Settled {
		ancestor = ancestor.AppliedBy
	}

	// Templates and mirrors often lack the folder that "flux bootstrap" adds,
	// so a plain file such as clusters/production/apps.yaml counts too.
	firstInput := cmp.Or(ancestor.Inputs...)
	dir := path.Dir(firstInput)
	isPlainFile := ancestor.BuiltBy == ""
	isInClusterFolder := isPlainFile && convention.Clusters.In(dir) && r.repository.kustomizationFile(dir) == ""

	isFromFluxInstance := strings.HasPrefix(ancestor.BuiltBy, flux.KindInstance.Name()+" ")
	appliesItself := slices.ContainsFunc(build.resources, func(output built) bool {
		return isFluxKustomization(output.object) && (Resource{Object: output.object}).name() == kustomization.name()
	})

	return ancestor.Settled || r.isDeclared(cluster) || isInClusterFolder || appliesItself || isFromFluxInstance
}
