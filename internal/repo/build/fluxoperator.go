package build

import (
	"fmt"
	"path"
	"slices"
	"strings"

	nodes "go.yaml.in/yaml/v3"
	"sigs.k8s.io/kustomize/api/types"

	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/repo/resourceset"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// This file builds the two kinds of the Flux Operator that create other resources: ResourceSet and FluxInstance.

// buildResourceSet renders the templates of a ResourceSet with its inputs, and adds the objects to the result.
func (r *run) buildResourceSet(set *Resource) {
	// The first file of the build tells apart sets of the same name.
	firstFile := set.Inputs[:min(1, len(set.Inputs))]
	if !r.firstVisit(fmt.Sprint(set.Cluster, " ", set.name(), firstFile)) {
		return
	}

	namespace := values.StringAt(set.Object, "metadata", "namespace")
	inputProviders := r.objects.all(set.Cluster, flux.KindInputProvider.Name(), namespace)
	expanded := resourceset.Expand(set.Object, inputProviders)

	for _, problem := range expanded.Problems {
		r.reportObstacle(set.positionAt(problem.Field...), set.name(), obstacle{
			reason: problem.Message,
			cause:  "ResourceSet not rendered",
			// A set that still has variables may work once Flux has substituted them.
			certain: !problem.Unchecked && !mentions(set.Object, "${"),
		})
	}

	metadata := commonMetadataOf(set)
	for _, generated := range expanded.Objects {
		origins := set.origins.below(generated.Field...)
		if slices.Contains(generated.Field, "resourcesTemplate") {
			origins = originsInTemplate(origins, generated.Content)
		}

		r.addResource(Resource{
			Object:      metadata.AddTo(generated.Content),
			BuiltBy:     set.name(),
			Cluster:     set.Cluster,
			AppliedBy:   set,
			Inputs:      set.Inputs,
			Substituted: set.Substituted || set.AppliedBy == nil,
			origins:     origins,
		})
	}
}

// commonMetadataOf returns spec.commonMetadata of a ResourceSet. It is empty if a field has the wrong type.
func commonMetadataOf(set *Resource) CommonMetadata {
	var metadata CommonMetadata
	if err := convert(values.At(set.Object, "spec", "commonMetadata"), &metadata); err != nil {
		return CommonMetadata{}
	}
	return metadata
}

// originsInTemplate locates the fields of an object within resourcesTemplate, a string with several documents.
// If the object's document cannot be identified, every field is located at the template as a whole.
func originsInTemplate(templateOrigins *resourceOrigins, object map[string]any) *resourceOrigins {
	return &resourceOrigins{derived: func(field values.Path) *origin {
		template := templateOrigins.origin(nil)
		if template == nil || template.value == nil {
			return template
		}

		document := findTemplateDocument(target(template.value).Value, object)
		if document == nil {
			return template
		}
		return writtenIn(template.within(), document).origin(field)
	}}
}

// findTemplateDocument returns the document of a template with the kind and name of an object.
// Names are often templated, so the only document of that kind matches too. It returns nil if none does.
func findTemplateDocument(template string, object map[string]any) *nodes.Node {
	// A ResourceSet writes its actions as << inputs.count >>.
	goTemplate := strings.NewReplacer("<<", "{{", ">>", "}}").Replace(template)
	documents, err := parse(values.Untemplated([]byte(goTemplate)))
	if err != nil {
		return nil
	}

	var sameKind []*nodes.Node
	for _, document := range documents {
		if text(document, "kind") != values.StringAt(object, "kind") {
			continue
		}
		if text(document, "metadata", "name") == values.StringAt(object, "metadata", "name") {
			return document
		}
		sameKind = append(sameKind, document)
	}

	if len(sameKind) == 1 {
		return sameKind[0]
	}
	return nil
}

// buildFluxInstance adds the source and the root Kustomization that the Flux Operator creates from spec.sync.
func (r *run) buildFluxInstance(instance *Resource) {
	if values.At(instance.Object, "spec", "sync") == nil {
		return
	}

	// An instance that nothing applies starts a cluster, which is named after the folder that it syncs.
	cluster := instance.Cluster
	if !r.isDeclared(cluster) && instance.AppliedBy == nil {
		syncPath := values.StringAt(instance.Object, "spec", "sync", "path")
		cluster = r.clusterName(path.Join(".", syncPath))
	}
	if !r.firstVisit(cluster + " " + instance.name()) {
		return
	}

	objects, err := patchedSyncObjects(instance.Object)
	if err != nil {
		r.reportObstacle(instance.positionAt("spec", "kustomize"), instance.name(), buildFailure(err))
	}

	// A field such as spec.path is located at spec.sync.path of the instance.
	origins := &resourceOrigins{derived: func(field values.Path) *origin {
		syncField := values.Path{"spec", "sync"}
		if len(field) > 0 {
			syncField = append(syncField, field[1:]...)
		}
		return instance.origins.origin(syncField)
	}}

	for _, object := range objects {
		r.addResource(Resource{
			Object:  object,
			BuiltBy: instance.name(),
			Cluster: cluster,
			Inputs:  instance.Inputs,
			origins: origins,
		})
	}
}

// patchedSyncObjects returns the objects for spec.sync of a FluxInstance, with the patches of spec.kustomize.
// If spec.kustomize cannot be decoded, it returns the unpatched objects together with the error.
func patchedSyncObjects(instance map[string]any) ([]map[string]any, error) {
	objects := flux.SyncObjects(instance)

	var transformation Transformation
	if err := convert(values.At(instance, "spec", "kustomize"), &transformation); err != nil {
		return objects, err
	}

	// A patch without a target may be for one of the Flux controllers, which are not built here.
	hasNoTarget := func(patch types.Patch) bool { return patch.Target == nil }
	transformation.Patches = slices.DeleteFunc(transformation.Patches, hasNoTarget)
	return transformation.Apply(objects)
}
