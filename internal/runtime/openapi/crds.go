// Package openapi reads the schemas of custom resources from the OpenAPI documents of a cluster.
// Unlike the CRDs themselves, those need no permission.
package openapi

import (
	"context"
	"sync"
	"time"

	"github.com/go-logr/logr"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	utiljson "k8s.io/apimachinery/pkg/util/json"
	"k8s.io/client-go/rest"

	"github.com/portcullis-operator/portcullis/internal/kube/definition"
)

// timeout bounds one request: an admission review waits for it.
const timeout = 2 * time.Second

// CRDs keeps each group version until the cluster publishes another hash for it. It is safe for concurrent use.
type CRDs struct {
	// Client is that of a discovery client.
	Client rest.Interface

	groups sync.Map // schema.GroupVersion to group
}

type group struct {
	url     string
	catalog *definition.Catalog
}

type index struct {
	Paths map[string]struct {
		URL string `json:"serverRelativeURL"`
	} `json:"paths"`
}

// Current returns a lookup for one check, which is not safe for concurrent use. A schema that
// cannot be read is logged and left out: the API server still validates the apply. If the read ran
// out of time, timedOut is called.
func (c *CRDs) Current(ctx context.Context, timedOut func()) func(schema.GroupVersionKind) []*definition.CRD {
	published := sync.OnceValue(func() (out index) {
		c.get(ctx, "/openapi/v3", &out, timedOut)
		return out
	})
	return func(gvk schema.GroupVersionKind) []*definition.CRD {
		path := "apis/" + gvk.GroupVersion().String()
		url := published().Paths[path].URL
		if url == "" {
			return nil
		}

		stored, _ := c.groups.Load(gvk.GroupVersion())
		known, _ := stored.(group)
		if known.url != url {
			var d document
			if !c.get(ctx, "/openapi/v3/"+path, &d, timedOut) {
				delete(published().Paths, path)
				return nil
			}
			known = group{url, d.catalog(gvk.GroupVersion())}
			c.groups.Store(gvk.GroupVersion(), known)
		}

		return known.catalog.Lookup(gvk.GroupKind())
	}
}

func (c *CRDs) get(ctx context.Context, path string, into any, timedOut func()) bool {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	data, err := c.Client.Get().AbsPath(path).SetHeader("Accept", "application/json").DoRaw(ctx)
	if err == nil {
		err = utiljson.Unmarshal(data, into)
	}
	if err != nil && ctx.Err() != nil {
		timedOut()
	}
	if err != nil {
		logr.FromContextOrDiscard(ctx).
			Info("custom resources are not checked against their schemas", "path", path, "cause", err.Error())
	}
	return err == nil
}

type document struct {
	Components struct {
		Schemas map[string]map[string]any `json:"schemas"`
	} `json:"components"`
}

func (d document) catalog(version schema.GroupVersion) *definition.Catalog {
	var crds []*unstructured.Unstructured
	for _, content := range d.Components.Schemas {
		kinds, _ := content["x-kubernetes-group-version-kind"].([]any)
		properties, _ := content["properties"].(map[string]any)
		if len(kinds) != 1 || properties == nil {
			continue
		}
		if kind, _ := kinds[0].(map[string]any); kind["group"] == version.Group {
			openReferences(content)
			properties["metadata"] = map[string]any{"type": "object"}
			crds = append(crds, &unstructured.Unstructured{Object: map[string]any{
				"apiVersion": "apiextensions.k8s.io/v1",
				"kind":       "CustomResourceDefinition",
				"spec": map[string]any{
					"group": version.Group,
					"names": map[string]any{"kind": kind["kind"]},
					"versions": []any{map[string]any{
						"name":         version.Version,
						"served":       true,
						"schema":       map[string]any{"openAPIV3Schema": content},
						"subresources": map[string]any{"status": map[string]any{}},
					}},
				},
			}})
		}
	}

	return definition.NewCatalog(crds...)
}

// openReferences lets anything pass where a schema refers to another, as embedded metadata and aggregated APIs do.
func openReferences(node map[string]any) {
	target := node
	if all, _ := node["allOf"].([]any); len(all) == 1 {
		target, _ = all[0].(map[string]any)
	}
	if _, refers := target["$ref"].(string); refers {
		clear(node)
		node["x-kubernetes-preserve-unknown-fields"] = true
	}
	for _, child := range node {
		if table, ok := child.(map[string]any); ok {
			openReferences(table)
		}
	}
}
