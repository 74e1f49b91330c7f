package judge

import (
	"context"
	"encoding/json"
	"fmt"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// object is a Kubernetes object of any kind, or a part of one.
type object map[string]any

func (o object) at(path ...string) any        { return values.At(map[string]any(o), path...) }
func (o object) text(path ...string) string   { return values.StringAt(map[string]any(o), path...) }
func (o object) kind() string                 { return o.text("kind") }
func (o object) name() string                 { return o.text("metadata", "name") }
func (o object) namespace() string            { return o.text("metadata", "namespace") }
func (o object) annotation(key string) string { return o.text("metadata", "annotations", key) }
func (o object) deleting() bool               { return o.at("metadata", "deletionTimestamp") != nil }
func (o object) id() string                   { return identity(o.kind(), o.namespace(), o.name()) }

// identity returns the id by which outcomes name an object, such as "Deployment shop/web".
func identity(kind, namespace, name string) string {
	if namespace == "" {
		return kind + " " + name
	}
	return kind + " " + namespace + "/" + name
}

// number returns the integer at a path, or 0.
func (o object) number(path ...string) int64 {
	n, _ := o.at(path...).(int64)
	return n
}

// part returns the mapping at a path, or nil.
func (o object) part(path ...string) object {
	fields, _ := o.at(path...).(map[string]any)
	return fields
}

// list returns the mappings of the list at a path.
func (o object) list(path ...string) []object {
	items, _ := o.at(path...).([]any)
	var found []object
	for _, item := range items {
		if fields, ok := item.(map[string]any); ok {
			found = append(found, fields)
		}
	}
	return found
}

// condition returns the status condition of a type, or nil.
func (o object) condition(name string) object {
	for _, c := range o.list("status", "conditions") {
		if c.text("type") == name {
			return c
		}
	}
	return nil
}

// reference returns an empty object of the same identity, for a request to fill.
func (o object) reference() *unstructured.Unstructured {
	return reference(o.text("apiVersion"), o.kind(), o.namespace(), o.name())
}

func reference(apiVersion, kind, namespace, name string) *unstructured.Unstructured {
	return &unstructured.Unstructured{Object: map[string]any{
		"apiVersion": apiVersion,
		"kind":       kind,
		"metadata":   map[string]any{"namespace": namespace, "name": name},
	}}
}

// list returns the objects of a kind in some namespaces.
func list(ctx context.Context, reader client.Reader, apiVersion, kind string, namespaces []string) ([]object, error) {
	var found []object
	for _, namespace := range namespaces {
		page := &unstructured.UnstructuredList{Object: map[string]any{"apiVersion": apiVersion, "kind": kind + "List"}}
		if err := reader.List(ctx, page, client.InNamespace(namespace)); err != nil {
			return nil, fmt.Errorf("list %s in %s: %w", kind, namespace, err)
		}
		for _, item := range page.Items {
			found = append(found, item.Object)
		}
	}
	return found, nil
}

// patch sends a merge patch to an object, if it still exists.
func patch(ctx context.Context, cluster client.Client, o object, change object) error {
	text, err := json.Marshal(change)
	if err != nil {
		return err
	}
	err = cluster.Patch(ctx, o.reference(), client.RawPatch(types.MergePatchType, text), client.FieldOwner("judge"))
	if client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("patch %s: %w", o.id(), err)
	}
	return nil
}

// annotate sets an annotation, or removes it if the value is nil.
func annotate(ctx context.Context, cluster client.Client, o object, key string, value any) error {
	return patch(ctx, cluster, o, object{"metadata": object{"annotations": object{key: value}}})
}

// apply sends an object by server-side apply, and takes over conflicting fields.
func apply(ctx context.Context, cluster client.Client, o object, manager string) error {
	configuration := client.ApplyConfigurationFromUnstructured(&unstructured.Unstructured{Object: values.DeepCopy(o)})
	if err := cluster.Apply(ctx, configuration, client.FieldOwner(manager), client.ForceOwnership); err != nil {
		return fmt.Errorf("apply %s: %w", o.id(), err)
	}
	return nil
}

// applyText applies the manifests of a YAML text.
func applyText(ctx context.Context, cluster client.Client, text string) error {
	for _, d := range documents(map[string]string{"all.yaml": text}) {
		if err := apply(ctx, cluster, d.object, "judge"); err != nil {
			return err
		}
	}
	return nil
}
