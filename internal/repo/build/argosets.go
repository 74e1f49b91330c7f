package build

import (
	"github.com/portcullis-operator/portcullis/internal/repo/applicationset"
	"github.com/portcullis-operator/portcullis/internal/repo/argosource"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// buildApplicationSet builds the Applications that an Argo CD ApplicationSet generates.
// Mistakes in the ApplicationSet itself are left to the release checker.
func (r *run) buildApplicationSet(set *Resource) {
	if !r.firstVisitOfOwner(set) {
		return
	}

	var controller applicationset.Controller
	if r.options.ArgoCD != nil {
		controller = r.options.ArgoCD(set.Cluster, values.StringAt(set.Object, "metadata", "namespace"))
	}

	expanded := r.repository.cache.Expansions.Expand(set.Object, r.options.Repositories.Open, controller)
	r.result.GeneratorFiles = append(r.result.GeneratorFiles, expanded.Files...)
	for _, application := range expanded.Applications {
		r.recordTemplatedPaths(application)
	}

	for _, generated := range argosource.GeneratedBy(expanded, r.options.Repositories.Open) {
		r.buildApplication(&Resource{
			Object:    generated.Object,
			BuiltBy:   set.name(),
			Cluster:   set.Cluster,
			AppliedBy: set,
			Inputs:    set.Inputs,
			Assumed:   set.Assumed || generated.Assumed,
			inferred:  generated.Inferred,
			origins:   set.origins.below("spec", "template"),
		})
	}
}

// recordTemplatedPaths remembers the source paths of a generated Application that are only partly known,
// such as apps/{{name}} when only Argo CD knows the name. The expansion leaves a mark for each such parameter.
func (r *run) recordTemplatedPaths(application map[string]any) {
	unknownParameters := values.Placeholders{Marks: true}
	if !unknownParameters.In(application["spec"]) {
		return
	}

	for _, source := range argosource.Of(application, r.options.Repositories.Open) {
		isInThisRepository := source.Err == nil && source.Tree.Key == ""
		if isInThisRepository && applicationset.HasMark(source.Dir) && !argosource.IsVague(source.Dir) {
			r.result.templatedPaths[source.Dir] = applicationset.NewWildcard(source.Dir)
		}
	}
}

// MayGenerate reports whether an ApplicationSet with unknown parameters may generate an Application for a folder.
func (r *Result) MayGenerate(dir string) bool {
	for _, wildcard := range r.templatedPaths {
		if wildcard.Matches(dir) {
			return true
		}
	}
	return false
}

// IsInferred reports whether the resource is a generated Application whose parameters were guessed from
// file names. It returns false for nil.
func (r *Resource) IsInferred() bool {
	return r != nil && r.inferred
}

// IsInferredDirectory reports whether the resource is an inferred Application that applies plain manifests.
func (r *Resource) IsInferredDirectory() bool {
	return r.IsInferred() && r.readsDirectory
}
