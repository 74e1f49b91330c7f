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

func (r *run) buildResourceSet(set *Resource) {
	if !r.first(fmt.Sprint(set.Cluster, " ", set.name(), set.Inputs[:min(1, len(set.Inputs))])) {
		return
	}

	expanded := resourceset.Expand(
		set.Object,
		r.objects.all(set.Cluster, flux.KindInputProvider.Name(), values.StringAt(set.Object, "metadata", "namespace")),
	)
	for _, p := range expanded.Problems {
		r.stopped(set.at(p.Field...), set.name(), obstacle{
			reason:  p.Message,
			cause:   "ResourceSet not rendered",
			certain: !p.Unchecked && !mentions(set.Object, "${"),
		})
	}

	for _, object := range expanded.Objects {
		origins := set.origins.below(object.Field...)
		if slices.Contains(object.Field, "resourcesTemplate") {
			origins = inTemplate(origins, object.Content)
		}
		r.add(Resource{
			Object:      object.Content,
			BuiltBy:     set.name(),
			Cluster:     set.Cluster,
			AppliedBy:   set,
			Inputs:      set.Inputs,
			origins:     origins,
			Substituted: set.Substituted || set.AppliedBy == nil,
		})
	}
}

// inTemplate returns the origins of a resource in a template of several documents: the one with its
// kind and name, or else its kind.
func inTemplate(template *resourceOrigins, object map[string]any) *resourceOrigins {
	return &resourceOrigins{derived: func(field values.Path) *origin {
		whole := template.origin(nil)
		if whole == nil || whole.value == nil {
			return whole
		}

		roots, _ := parse(
			values.Untemplated([]byte(strings.NewReplacer("<<", "{{", ">>", "}}").Replace(target(whole.value).Value))),
		)
		roots = slices.DeleteFunc(roots, func(root *nodes.Node) bool {
			return text(root, "kind") != values.StringAt(object, "kind")
		})
		i := slices.IndexFunc(roots, func(root *nodes.Node) bool {
			return text(root, "metadata", "name") == values.StringAt(object, "metadata", "name")
		})
		if i < 0 && len(roots) != 1 {
			return whole
		}

		return writtenIn(whole.within(), roots[max(i, 0)]).origin(field)
	}}
}

// buildInstance adds the source and the Kustomization that the operator makes of spec.sync.
func (r *run) buildInstance(instance *Resource) {
	if values.At(instance.Object, "spec", "sync") == nil {
		return
	}

	dir := path.Join(".", values.StringAt(instance.Object, "spec", "sync", "path"))
	cluster := instance.Cluster
	if _, declared := r.objects.declared[cluster]; !declared && instance.AppliedBy == nil {
		cluster = r.relative(dir)
	}
	if !r.first(cluster + " " + instance.name()) {
		return
	}

	var changes Transformation
	objects := flux.SyncObjects(instance.Object)
	err := convert(values.At(instance.Object, "spec", "kustomize"), &changes)
	if err == nil {
		// A patch without a target may be for one of the controllers, which are not built here.
		changes.Patches = slices.DeleteFunc(changes.Patches, func(p types.Patch) bool { return p.Target == nil })
		objects, err = changes.Apply(objects)
	}
	if err != nil {
		r.stopped(instance.at("spec", "kustomize"), instance.name(), obstacle{
			reason: err.Error(),
			cause:  causeBuildFailed,
		})
	}

	origins := &resourceOrigins{derived: func(field values.Path) *origin {
		return instance.origins.origin(append(values.Path{"spec", "sync"}, field[min(1, len(field)):]...))
	}}
	for _, object := range objects {
		r.add(Resource{
			Object:  object,
			BuiltBy: instance.name(),
			Cluster: cluster,
			Inputs:  instance.Inputs,
			origins: origins,
		})
	}
}
