package admission

import (
	"context"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/repo/remote"
)

// sources are what a release refers to in the cluster. The content of ConfigMaps and Secrets counts as unknown: none is read.
type sources struct {
	ctx       context.Context //nolint:containedctx // of the one review that it is made for
	resources client.Reader
}

// Resource returns a source, nil for any other resource and for one that cannot be read.
func (s sources) Resource(group, kind, namespace, name string) map[string]any {
	// A cache that is asked for a kind which it may not read waits for it.
	if group != flux.GroupSource || name == "" || !slices.Contains([]string{"HelmRepository", "OCIRepository", "HelmChart", "GitRepository", "Bucket"}, kind) {
		return nil
	}
	found := &unstructured.Unstructured{}
	found.SetGroupVersionKind(schema.GroupVersionKind{Group: flux.GroupSource, Version: "v1", Kind: kind})
	if err := s.resources.Get(s.ctx, client.ObjectKey{Namespace: namespace, Name: name}, found); err != nil {
		return nil
	}
	return found.Object
}

// Repository returns no files: those of a Git repository are checked in it.
func (sources) Repository(string, string) (remote.Tree, error) {
	return remote.Tree{}, remote.ErrNoFiles
}

// Lean drops what a cache of releases and their sources does not need: values and statuses, which make up most of them.
func Lean(o any) (any, error) {
	if metadata, ok := o.(client.Object); ok {
		metadata.SetManagedFields(nil)
	}
	u, ok := o.(*unstructured.Unstructured)
	if !ok {
		return o, nil
	}
	u.SetAnnotations(nil)
	delete(u.Object, "status")
	spec, _ := u.Object["spec"].(map[string]any)
	delete(spec, "values")
	sources, _ := spec["sources"].([]any)
	for _, source := range append(slices.Clip(sources), spec["source"]) {
		if table, ok := source.(map[string]any); ok {
			delete(table, "helm")
		}
	}
	return u, nil
}
