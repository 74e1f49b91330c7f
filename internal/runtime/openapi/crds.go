// Package openapi reads the schemas of custom resources from a cluster's OpenAPI documents, so that the objects of
// a chart can be validated before they are applied. Unlike the CRDs, these documents need no extra permission.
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

// requestTimeout limits each request. It is short because an admission review waits for the response.
const requestTimeout = 2 * time.Second

// CRDs reads and caches the schemas of a cluster's custom resources. The schemas of a group version stay cached
// until the cluster publishes a changed document for it. CRDs is safe for concurrent use.
type CRDs struct {
	// Client is the REST client of a discovery client.
	Client rest.Interface

	// cache maps a schema.GroupVersion to its cachedSchemas.
	cache sync.Map
}

// cachedSchemas are the schemas of one group version.
type cachedSchemas struct {
	// url is the address of the OpenAPI document. It contains a hash, so it changes with the document.
	url     string
	catalog *definition.Catalog
}

// index is the response of /openapi/v3. It has a path such as "apis/cert-manager.io/v1" for each group version.
type index struct {
	Paths map[string]struct {
		URL string `json:"serverRelativeURL"`
	} `json:"paths"`
}

// document is the part of a group version's OpenAPI document that holds the schemas.
type document struct {
	Components struct {
		Schemas map[string]map[string]any `json:"schemas"`
	} `json:"components"`
}

// Current returns a function that looks up the schema of a kind. The function reads the cluster's index only once,
// so it is meant for a single check. It is not safe for concurrent use.
//
// If a schema cannot be read, the function logs the error and returns nil. The API server still validates the object
// when it is applied. onTimeout is called if the read has run out of time.
func (c *CRDs) Current(ctx context.Context, onTimeout func()) func(schema.GroupVersionKind) []*definition.CRD {
	readIndex := sync.OnceValue(func() index {
		var published index
		c.fetchJSON(ctx, "/openapi/v3", &published, onTimeout) // After a failure, the empty index finds no schemas.
		return published
	})

	return func(gvk schema.GroupVersionKind) []*definition.CRD {
		return c.lookup(ctx, readIndex(), gvk, onTimeout)
	}
}

// lookup returns the schema of a kind. It downloads the group version's document unless the cache is up to date.
func (c *CRDs) lookup(
	ctx context.Context,
	published index,
	gvk schema.GroupVersionKind,
	onTimeout func(),
) []*definition.CRD {
	groupVersion := gvk.GroupVersion()
	path := "apis/" + groupVersion.String()
	url := published.Paths[path].URL
	if url == "" {
		return nil
	}

	entry, _ := c.cache.Load(groupVersion)
	if cached, ok := entry.(cachedSchemas); ok && cached.url == url {
		return cached.catalog.Lookup(gvk.GroupKind())
	}

	var doc document
	if !c.fetchJSON(ctx, "/openapi/v3/"+path, &doc, onTimeout) {
		delete(published.Paths, path) // Do not request this document again during the same check.
		return nil
	}

	catalog := doc.toCatalog(groupVersion)
	c.cache.Store(groupVersion, cachedSchemas{url: url, catalog: catalog})
	return catalog.Lookup(gvk.GroupKind())
}

// fetchJSON decodes the API server's response for a path into target. It logs a failure and returns false.
func (c *CRDs) fetchJSON(ctx context.Context, path string, target any, onTimeout func()) bool {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()

	body, err := c.Client.Get().AbsPath(path).SetHeader("Accept", "application/json").DoRaw(ctx)
	if err == nil {
		err = utiljson.Unmarshal(body, target)
	}
	if err != nil {
		if ctx.Err() != nil {
			onTimeout()
		}
		log := logr.FromContextOrDiscard(ctx)
		log.Info("custom resources are not checked against their schemas", "path", path, "cause", err.Error())
		return false
	}

	return true
}

// toCatalog builds a CRD for each kind of the group version. It modifies the document's schemas in place.
func (d document) toCatalog(groupVersion schema.GroupVersion) *definition.Catalog {
	crds := make([]*unstructured.Unstructured, 0, len(d.Components.Schemas))

	for _, kindSchema := range d.Components.Schemas {
		// Skip the shared types that every document includes, such as ObjectMeta and DeleteOptions.
		gvks, _ := kindSchema["x-kubernetes-group-version-kind"].([]any)
		properties, _ := kindSchema["properties"].(map[string]any)
		if len(gvks) != 1 || properties == nil {
			continue
		}
		gvk, _ := gvks[0].(map[string]any)
		if gvk["group"] != groupVersion.Group {
			continue
		}

		replaceReferences(kindSchema)
		properties["metadata"] = map[string]any{"type": "object"}

		kind, _ := gvk["kind"].(string)
		crds = append(crds, newCRD(groupVersion.WithKind(kind), kindSchema))
	}

	return definition.NewCatalog(crds...)
}

// newCRD wraps a schema in a minimal CustomResourceDefinition, which is the input that a catalog expects.
func newCRD(gvk schema.GroupVersionKind, kindSchema map[string]any) *unstructured.Unstructured {
	version := map[string]any{
		"name":         gvk.Version,
		"served":       true,
		"schema":       map[string]any{"openAPIV3Schema": kindSchema},
		"subresources": map[string]any{"status": map[string]any{}},
	}

	return &unstructured.Unstructured{Object: map[string]any{
		"apiVersion": "apiextensions.k8s.io/v1",
		"kind":       "CustomResourceDefinition",
		"spec": map[string]any{
			"group":    gvk.Group,
			"names":    map[string]any{"kind": gvk.Kind},
			"versions": []any{version},
		},
	}}
}

// replaceReferences replaces each reference to another schema with a schema that accepts any value.
// A CRD cannot contain references, but the documents use them for embedded metadata and for aggregated APIs.
func replaceReferences(node map[string]any) {
	if isReference(node) {
		clear(node)
		node["x-kubernetes-preserve-unknown-fields"] = true
		return
	}

	for _, value := range node {
		if child, isMap := value.(map[string]any); isMap {
			replaceReferences(child)
		}
	}
}

// isReference reports whether a schema has the form {"$ref": ...} or {"allOf": [{"$ref": ...}]}.
func isReference(node map[string]any) bool {
	if allOf, _ := node["allOf"].([]any); len(allOf) == 1 {
		node, _ = allOf[0].(map[string]any)
	}

	_, hasRef := node["$ref"].(string)
	return hasRef
}
