package lint

import (
	"fmt"
	"sync"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/portcullis-operator/portcullis/internal/kube/definition"
	"github.com/portcullis-operator/portcullis/internal/kube/gitopscrds"
	"github.com/portcullis-operator/portcullis/internal/memo"
)

// KnownCRDs are the CRDs that every cluster is assumed to have. They make it possible to validate a custom
// resource whose CRD is not in the repository.
type KnownCRDs struct {
	// given are the CRDs that the user supplied, for example with --crds.
	given crdsByKind
	// bundled are the CRDs of Flux and Argo CD that ship with the program.
	bundled *gitopscrds.Bundle
	// deferred holds the loaders of the CRDs that are only read once an object has their kind.
	deferred map[schema.GroupKind]func() ([]digestedCRD, error)
}

// NewKnownCRDs returns the given CRDs together with the bundled CRDs of Flux and Argo CD.
// An error means that the bundle is damaged.
func NewKnownCRDs(given []*unstructured.Unstructured) (*KnownCRDs, error) {
	known := &KnownCRDs{deferred: map[schema.GroupKind]func() ([]digestedCRD, error){}}
	for _, manifest := range given {
		known.given.add(manifest)
	}

	var err error
	known.bundled, err = gitopscrds.Open()
	return known, err
}

// AddDeferred registers the CRD of a kind that few repositories use. The read function is called at most once,
// when the CRD is first needed. A given CRD of the same kind takes precedence.
func (k *KnownCRDs) AddDeferred(kind schema.GroupKind, read func() (*unstructured.Unstructured, error)) {
	k.deferred[kind] = sync.OnceValues(func() ([]digestedCRD, error) {
		manifest, err := read()
		if err != nil {
			return nil, fmt.Errorf("read the CRD of %s: %w", kind, err)
		}

		var parsed crdsByKind
		parsed.add(manifest)
		return parsed[kind], nil
	})
}

// hasKind reports whether a kind has a given or a deferred CRD.
func (k *KnownCRDs) hasKind(kind schema.GroupKind) bool {
	return len(k.given[kind]) > 0 || k.deferred[kind] != nil
}

// lookup returns the given CRDs of a kind, or else its deferred CRD. It does not search the bundle.
func (k *KnownCRDs) lookup(kind schema.GroupKind) ([]digestedCRD, error) {
	if given := k.given[kind]; len(given) > 0 {
		return given, nil
	}
	if load := k.deferred[kind]; load != nil {
		return load()
	}

	return nil, nil
}

// lookupBundled returns the bundled CRDs that have an API version, the oldest first.
// The cluster may run another release than the bundled ones, so an unknown version gets no CRD.
func (k *KnownCRDs) lookupBundled(gvk schema.GroupVersionKind) ([]*definition.CRD, error) {
	bundled, err := k.bundled.Lookup(gvk.GroupKind())
	if err != nil {
		return nil, err
	}
	ofNewestFlux, err := k.bundled.LookupNewestFlux(gvk.GroupKind())
	if err != nil {
		return nil, err
	}

	var serving []*definition.CRD
	for _, crd := range []*definition.CRD{bundled, ofNewestFlux} {
		if crd == nil {
			continue
		}
		if _, served := crd.Version(gvk.Version); served {
			serving = append(serving, crd)
		}
	}

	return serving, nil
}

// crdsByKind indexes CRDs by the kind that they define. A kind has several if more than one chart ships its CRD.
// The zero value is ready to use.
type crdsByKind map[schema.GroupKind][]digestedCRD

// digestedCRD is a parsed CRD that can be part of a cache key.
type digestedCRD struct {
	*definition.CRD
	// digest returns the hash of the CRD's spec, which is computed on first use.
	digest func() memo.Digest
}

// add parses and indexes a CRD. It ignores a manifest that cannot be read as a CRD.
func (c *crdsByKind) add(manifest *unstructured.Unstructured) {
	crd := definition.ReadCRD(manifest)
	if crd == nil {
		return
	}

	if *c == nil {
		*c = crdsByKind{}
	}

	digest := sync.OnceValue(func() memo.Digest { return memo.Sum(manifest.Object["spec"]) })
	(*c)[crd.Kind] = append((*c)[crd.Kind], digestedCRD{CRD: crd, digest: digest})
}
